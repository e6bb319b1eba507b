from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.campaign.member_events.schemas import (
    ErasedData,
    JoinedData,
    LeftData,
    MergedData,
    TransferredData,
    VoidedMergeData,
    WithdrawnData,
)
from services.campaign.member_events.use_cases import (
    erase_members,
    follow_memberships,
    merge_members,
)
from services.campaign.members.former_members import void_merge
from services.campaign.members.known_members import store_units


class MemberHandlers(Service):
    @subscribe("membership.member_joined.v1", JoinedData)
    def store_joins(self, session: Session, events: list[Event]) -> None:
        follow_memberships(session, events)
        store_units(session, events, "joined_on", "unit")

    @subscribe("membership.member_left.v1", LeftData)
    def store_leaves(self, session: Session, events: list[Event]) -> None:
        follow_memberships(session, events)

    @subscribe("membership.member_transferred.v1", TransferredData)
    def store_transfers(self, session: Session, events: list[Event]) -> None:
        store_units(session, events, "on", "to_unit")

    @subscribe("membership.member_erased.v1", ErasedData)
    def forget_members(self, session: Session, events: list[Event]) -> None:
        erase_members(session, {event.data["member_id"] for event in events})

    @subscribe("membership.prospect_withdrawn.v1", WithdrawnData)
    def forget_prospects(self, session: Session, events: list[Event]) -> None:
        erase_members(session, {event.data["prospect_id"] for event in events})

    @subscribe("membership.member_merged.v1", MergedData)
    def merge_members(self, session: Session, events: list[Event]) -> None:
        for event in events:
            merge_members(session, **event.data)

    @subscribe("membership.merge_voided.v1", VoidedMergeData)
    def void_merges(self, session: Session, events: list[Event]) -> None:
        for event in events:
            void_merge(session, **event.data)

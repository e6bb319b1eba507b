"""Handlers for membership events. Events may arrive out of order or more than once."""

from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.organisation.assignments import AssignmentData, EndedData, StartedData
from infra.organisation.departures import LeftData
from infra.organisation.merges import MergeData
from infra.service import Service, subscribe
from services.training.calendars.use_cases import delete_calendars
from services.training.member_changes import schemas
from services.training.member_changes.enrolments import erase_participants
from services.training.member_changes.member_events import (
    apply_leaves,
    apply_merges,
    apply_transfers,
    follow_memberships,
    void_merges,
)
from services.training.member_changes.restorations import erase_restorations
from services.training.members.elected_posts import store_posts
from services.training.obligations.schemas import JoinedSourceData
from services.training.obligations.use_cases import open_obligations, recompute_leader_education
from services.training.offers.use_cases import erase_offer_details


class MemberHandlers(Service):
    @subscribe("membership.member_joined.v1")
    def open_obligations(self, session: Session, events: list[Event[JoinedSourceData]]) -> None:
        open_obligations(session, events)
        follow_memberships(session, events)

    @subscribe("membership.member_left.v1")
    def cancel_obligations(self, session: Session, events: list[Event[LeftData]]) -> None:
        apply_leaves(session, events)

    @subscribe("membership.member_transferred.v1")
    def move_obligations(
        self, session: Session, events: list[Event[schemas.TransferredData]]
    ) -> None:
        apply_transfers(session, events)

    @subscribe("membership.member_merged.v1")
    def merge_members(self, session: Session, events: list[Event[MergeData]]) -> None:
        apply_merges(session, events)

    @subscribe("membership.merge_voided.v1")
    def void_merges(self, session: Session, events: list[Event[MergeData]]) -> None:
        void_merges(session, events)

    @subscribe("membership.assignment_started.v1", StartedData)
    @subscribe("membership.assignment_ended.v1", EndedData)
    @subscribe("membership.assignment_voided.v1")
    def follow_posts(self, session: Session, events: list[Event[AssignmentData]]) -> None:
        recompute_leader_education(session, store_posts(session, events))

    @subscribe("membership.member_erased.v1")
    def erase_members(self, session: Session, events: list[Event[schemas.ErasedData]]) -> None:
        """Erase the members' personal data, keeping only ids, dates and kinds of training."""
        members = {event.data.member_id for event in events}
        erase_participants(session, members)
        erase_offer_details(session, members)
        delete_calendars(session, members)
        erase_restorations(session, members)

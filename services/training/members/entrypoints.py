"""Handlers for membership's events about a member, and the internal calls for personal data."""

from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.privacy import (
    FIND_SEATS,
    GET_HISTORY,
    LIST_NOT_RESTORED,
    History,
    PersonRequest,
    Seats,
    SeatsRequest,
)
from infra.domain.organisation.departures import LeftData
from infra.domain.organisation.held_roles import EndedData, RoleData, StartedData, TermData
from infra.domain.organisation.merges import MergeData
from infra.events.event import Event
from infra.service import PersonExports, event_handler, internal_rpc
from infra.service.token_revocations import TokenRevocations
from services.training.known_members import load_members
from services.training.members import changes, merges
from services.training.members.privacy import SECTIONS, find_seats, history_of
from services.training.members.restorations import list_not_restored, restore_seat_offers
from services.training.obligations import use_cases as obligations
from services.training.obligations.elected_offices import store_offices
from services.training.obligations.schemas import JoinedSourceData


class MemberEntrypoints(PersonExports, TokenRevocations):
    export_sections = SECTIONS

    def find_units_of_people(self, session: Session, ids: Collection[UUID]) -> Mapping[UUID, str]:
        members = load_members(session, ids)
        return {member_id: member.unit for member_id, member in members.items() if member.unit}

    @internal_rpc(GET_HISTORY["training"], "person:export")
    def internal_get_history(self, body: PersonRequest) -> History:
        """Get this service's part of a person's history."""
        with self.database.read_only() as session:
            return History(entries=history_of(session, body.ids))

    @internal_rpc(FIND_SEATS, "person:export")
    def internal_find_seats(self, body: SeatsRequest) -> Seats:
        """Find the members whose names the organisers of a course session may read."""
        with self.database.read_only() as session:
            return find_seats(session, body)

    @internal_rpc(LIST_NOT_RESTORED["training"], "person:export")
    def internal_list_not_restored(self, body: PersonRequest) -> History:
        """List what a member has not got back after the undo of a merge or a departure."""
        self.event_wait.wait_for("membership")
        with self.database.read_only() as session:
            return History(entries=list_not_restored(session, body.ids))

    @event_handler("membership", "member_joined")
    def open_obligations(self, session: Session, events: list[Event[JoinedSourceData]]) -> None:
        corrected = {event.data.member_id for event in events if event.data.is_correction}
        if corrected:  # Only a correction gives seats back.
            changes.lock_members_and_seats(session, {event.data.member_id for event in events})
        obligations.open_obligations(session, events)
        changes.apply_membership_changes(session, events)
        restore_seat_offers(session, corrected)

    @event_handler("membership", "member_left")
    def cancel_obligations(self, session: Session, events: list[Event[LeftData]]) -> None:
        changes.apply_departures(session, events)

    @event_handler("membership", "member_transferred")
    def move_obligations(
        self, session: Session, events: list[Event[changes.TransferredData]]
    ) -> None:
        changes.apply_transfers(session, events)

    @event_handler("membership", "member_merged")
    def merge_members(self, session: Session, events: list[Event[MergeData]]) -> None:
        merges.apply_merges(session, events)

    @event_handler("membership", "merge_voided")
    def void_merges(self, session: Session, events: list[Event[MergeData]]) -> None:
        merges.void_merges(session, events)

    @event_handler("membership", "role_started", data_class=StartedData)
    @event_handler("membership", "role_ended", data_class=EndedData)
    @event_handler("membership", "role_term_changed", data_class=TermData)
    @event_handler("membership", "role_voided")
    def follow_offices(self, session: Session, events: list[Event[RoleData]]) -> None:
        last_event_by_member = store_offices(session, events)  # This also locks the members.
        obligations.recompute_leader_education(session, last_event_by_member)

    @event_handler("membership", "member_erased")
    def erase_members(self, session: Session, events: list[Event[changes.ErasedData]]) -> None:
        member_ids = {event.data.member_id for event in events}
        changes.lock_members_and_seats(session, member_ids)
        changes.erase_members(session, member_ids)

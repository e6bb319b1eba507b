"""Handles the events from membership that change who may sign in, and with which roles."""

from typing import cast

from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, advisory_lock
from infra.domain.organisation.erasures import find_erased
from infra.domain.organisation.held_roles import EndedData, RoleData
from infra.events.event import Event
from infra.service import PersonExports, event_handler
from services.access.invitations.schemas import AppointmentData
from services.access.invitations.use_cases import invite_appointed
from services.access.links.revocations import revoke_tokens
from services.access.members.changes import (
    AddressData,
    LeftData,
    MemberData,
    erase_members,
    revoke_mailed_sign_ins,
    revoke_sign_ins,
    revoke_single_sign_on_sessions,
)
from services.access.members.owners import sync_suspensions
from services.access.members.privacy import SECTIONS
from services.access.roles import holders


class MemberEntrypoints(PersonExports):
    export_sections = SECTIONS

    @event_handler("membership", "role_started", data_class=AppointmentData)
    @event_handler("membership", "role_ended", data_class=EndedData)
    @event_handler("membership", "role_voided", data_class=holders.VoidedData)
    @event_handler("membership", "member_erased", data_class=MemberData)
    def sync_roles(self, session: Session, events: list[Event[RoleData | MemberData]]) -> None:
        """Update this service's copy of the members' roles, and then remove erased members."""
        advisory_lock(session, AdvisoryLock.KNOWN_ROLES)
        already_erased_ids = find_erased(session, {event.data.member_id for event in events})
        events = [event for event in events if event.data.member_id not in already_erased_ids]
        role_events = [event for event in events if isinstance(event.data, RoleData)]
        if role_events:
            role_changes = cast("list[Event[RoleData]]", role_events)
            members_who_lost_a_role = holders.sync_roles(session, role_changes)
            for member_id in sorted(members_who_lost_a_role):
                revoke_tokens(session, self.units.tree(session), member_id, "role")
            invite_appointed(session, self.units.tree(session), role_changes)
        # Of the four event types, only `member_erased` has MemberData.
        erasures = [event for event in events if type(event.data) is MemberData]
        if erasures:
            erase_members(session, cast("list[Event[MemberData]]", erasures))
        # Suspend the connections and webhooks whose owner is no longer a chair.
        sync_suspensions(session)

    @event_handler("membership", "address_changed")
    def sign_out_former_addresses(self, session: Session, events: list[Event[AddressData]]) -> None:
        """End the sessions that relied on a member's former e-mail address or member number."""
        tree = self.units.tree(session)
        # The event also reports member numbers, with the cause `number_added` or `number_changed`.
        addresses = [event for event in events if not event.data.cause.startswith("number_")]
        numbers = [event for event in events if event.data.cause == "number_changed"]
        revoke_mailed_sign_ins(session, tree, addresses)
        revoke_single_sign_on_sessions(session, tree, numbers)

    @event_handler("membership", "member_left")
    def sign_out_former_members(self, session: Session, events: list[Event[LeftData]]) -> None:
        revoke_sign_ins(session, [event for event in events if not event.data.rejoined])

    @event_handler("membership", "member_merged")
    def merge_members(self, session: Session, events: list[Event[MemberData]]) -> None:
        """Sign out members who were merged into another record, and revoke their passkeys."""
        revoke_sign_ins(session, events)
        for member_id in sorted({event.data.member_id for event in events}):
            revoke_tokens(session, self.units.tree(session), member_id, "account")

"""Ends a membership, and with it the member's roles and mentorships.

A departure is normally published as one event. But news can come late, as when a death in December
is reported after a transfer in January. The change is then made in `republishing_history`, which
voids the member's events and publishes them again, and also tells the fee system and the member.

`note_membership` remembers the old values for the fee system, and `with_notice` mails the member.
`republish_if_outdated` does nothing, except after a failover that may have lost a correction.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import validate
from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.core.errors import Problem
from infra.core.ids import new_id
from infra.database import Updated
from infra.domain.revisions import Revised
from infra.events import outbox
from infra.validation.fields import ChoiceField, NewId, check_distinct
from services.membership.member_details.events import (
    DEPARTURE_REASONS,
    MemberLeft,
)
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import PastMembership
from services.membership.member_details.transfers import (
    transfers_after,
)
from services.membership.register.fee_system.changes import note_membership
from services.membership.register.late_ends import backdate_ends
from services.membership.register.notices import with_notice
from services.membership.register.published_history import (
    republish_if_outdated,
    republishing_history,
)
from services.membership.roles.endings import end_roles
from services.membership.roles.held_roles import lock_open_roles
from services.membership.roles.holders import check_may_change, would_lose_office
from services.membership.roles.models import Period
from services.membership.welcome.mentorship_upkeep import lock_open_mentorships
from services.membership.welcome.mentorships import end_mentorships


@dataclass(frozen=True, kw_only=True)
class DepartureRequest(Revised):
    left_on: date
    """The day on which the member left, which is today or earlier."""
    reason: Annotated[str, ChoiceField(*DEPARTURE_REASONS)]
    """Why the member left."""


DepartingIds = Annotated[list[UUID], validate.Length(min=1, max=100), check_distinct]
"""The members of one request, who are few enough not to delay other requests."""


@dataclass(frozen=True, kw_only=True)
class DeparturesRequest:
    """Several members who left on the same day, for the same reason."""

    id: NewId = field(default_factory=new_id)
    member_ids: DepartingIds
    left_on: date
    reason: Annotated[str, ChoiceField(*DEPARTURE_REASONS)]


@dataclass(frozen=True, kw_only=True)
class DeparturesResponse:
    """`ended_ids` were ended by this request, and `already_ended_ids` alike by an earlier one."""

    ended_ids: list[UUID]
    already_ended_ids: list[UUID]


def end_memberships(
    session: Session, members: Sequence[Member], request: DeparturesRequest
) -> DeparturesResponse:
    """End the locked members' memberships, and pass over office holders and any that is refused.

    Raises the first refusal, if there is one and no membership could be ended.
    """
    departure = DepartureRequest(left_on=request.left_on, reason=request.reason)
    ended_ids: list[UUID] = []
    already_ended_ids: list[UUID] = []
    refusals = []
    for member in members:
        if would_lose_office(session, member):
            continue
        try:
            with session.begin_nested():
                if end_membership(session, member, departure).has_changed:
                    member.departure_request_id = request.id
            is_own = member.departure_request_id == request.id
            (ended_ids if is_own else already_ended_ids).append(member.id)
        except Problem as refusal:
            refusals.append(refusal)
    if refusals and not ended_ids and not already_ended_ids:
        raise refusals[0]
    return DeparturesResponse(ended_ids=ended_ids, already_ended_ids=already_ended_ids)


def end_membership(
    session: Session, member: Member, request: DepartureRequest, *, who_unit: str | None = None
) -> Updated[Member]:
    """End a membership, along with the member's roles and mentorships.

    The departure counts for the unit that the member belonged to on its day. `has_changed` is False
    for a replayed request. The member must be locked.

    The audit log says in which unit the caller acted, which is normally the unit of their token.
    For a member who leaves on their own pages, pass the member's unit as `who_unit`.
    """
    left_on = request.left_on
    reason = request.reason
    if _has_ended_earlier_membership(session, member, request):
        return Updated(member, has_changed=False)
    if member.status != "member":
        # Here `leave` changes nothing. It raises Conflict unless the request is a replay.
        member.leave(left_on, reason)
        return Updated(member, has_changed=False)
    check_may_change(session, member)
    if transfers_after(session, member, left_on):
        # Subscribers have counted those transfers, and must take them back. The republished history
        # ends with the MemberLeft event.
        with republishing_history(session, member):
            member.leave(left_on, reason)
    else:
        republish_if_outdated(session, member)
        with note_membership(session, member), with_notice(session, member):
            member.leave(left_on, reason)
        outbox.append(
            session,
            MemberLeft(
                member_id=member.id,
                unit=member.unit,
                left_on=left_on,
                reason=reason,
                revision=member.event_revision,
            ),
        )
    end_roles_and_mentorships(session, member.id, left_on, who_unit=who_unit)
    return Updated(member, has_changed=True)


def _has_ended_earlier_membership(
    session: Session, member: Member, request: DepartureRequest
) -> bool:
    """Return whether the request is a delayed retry from before the member rejoined."""
    if member.previous_left_on is None or request.left_on > member.previous_left_on:
        return False
    replay_condition = exists().where(
        PastMembership.member_id == member.id,
        PastMembership.left_on == request.left_on,
        PastMembership.reason == request.reason,
    )
    return bool(session.scalar(select(replay_condition)))


def end_roles_and_mentorships(
    session: Session, member_id: UUID, left_on: date, *, who_unit: str | None = None
) -> None:
    """End the open roles and mentorships of a member who leaves the party.

    The date is also stored in `departure_or_merge_on`, so that they can be reopened if the
    departure is undone.
    """
    held_roles = lock_open_roles(session, member_id)
    mentorships = lock_open_mentorships(session, member_id)
    # Roles that a transfer or a unit's closing ended after `left_on` now end on `left_on`.
    backdate_ends(session, member_id, left_on)
    end_roles(session, held_roles, left_on, who_unit=who_unit)
    end_mentorships(session, mentorships, left_on)
    periods: list[Period] = [*held_roles, *mentorships]
    for period in periods:
        period.departure_or_merge_on = left_on

"""Undoes mistaken departures from the party, and corrects the details of memberships."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.domain.date_checks import check_not_before, check_not_future
from infra.localisation import clock
from infra.programme.tree import Tree, check_open_unit
from infra.programme.vocabulary import SOURCES
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate, first_day, updated
from infra.validation.schema import UNSET
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.formats import birth_date_of
from services.membership.member_details.identities import check_not_backdated_into_erasure
from services.membership.member_details.member import (
    HOME_KINDS,
    Member,
    PastMembership,
    Transfer,
    check_born_first,
)
from services.membership.member_details.permissions import RequireUnit
from services.membership.member_details.schemas import (
    MemberResponse,
    Revised,
    changed_fields,
    check_any_field,
    check_not_erased_or_merged,
)
from services.membership.member_details.transfers import (
    archived_transfers,
    follow_unit_merges,
    is_unit_merge,
    transfers_since_joining,
    update_moved_on,
)
from services.membership.member_details.vault import PersonalData
from services.membership.register.late_ends import restore_ends
from services.membership.register.memberships import (
    DepartureRequest,
    end_membership,
    end_roles_and_mentorships,
)
from services.membership.register.published_history import past_memberships, republishing_history
from services.membership.roles.held_roles import (
    Refusals,
    correcting_role,
    lock_open_roles,
    resume_roles,
)
from services.membership.roles.holders import check_may_change
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorships import resume_mentorships
from services.membership.welcome.onboarding import erase_owed_training

COLUMNS = {
    "unit": "joined_unit",
    "joined_on": "joined",
    "source": "source",
    "left_on": "left_on",
    "reason": "departure_reason",
}
"""Maps each field of a correction request to its `Member` attribute."""

START_FIELDS = frozenset({"unit", "joined_on", "source"})
"""The fields that only a caller with access to the unit that the member joined may correct."""


@dataclass(frozen=True, kw_only=True)
class VoidDepartureRequest(Revised):
    """A request to undo a member's departure from the party.

    `left_on` must match the stored date on which the member left.
    """

    left_on: date


@dataclass(frozen=True, kw_only=True)
class EndedResponse:
    """A role or mentorship that could not be reopened when a member's departure was undone."""

    id: UUID
    reason: str


@dataclass(frozen=True, kw_only=True)
class RestoredMemberResponse(MemberResponse):
    not_restored: list[EndedResponse]


@dataclass(frozen=True, kw_only=True)
class CorrectionRequest(Revised):
    """Corrected values for the latest membership. Omitted fields stay unchanged."""

    unit: UnitCode = UNSET
    """The code of the unit that the member joined."""
    joined_on: PartialDate | None = UNSET
    """The first day of the membership, or only its month or year. Null makes it unknown.

    A year or a month does not replace a stored day that lies within it.
    """
    source: Annotated[str, ChoiceField(*SOURCES)] = UNSET
    """How the member was recruited."""
    left_on: date = UNSET
    """The day on which a former member left."""
    reason: Annotated[str, ChoiceField(*DEPARTURE_REASONS)] = UNSET
    """Why a former member left."""

    def __post_init__(self) -> None:
        check_any_field(self)


def void_departure(
    session: Session, tree: Tree, member: Member, left_on: date, require_access: RequireUnit
) -> Refusals:
    """Undo the member's departure from the party on `left_on`.

    The roles and mentorships that ended with the departure are reopened. Returns an error message,
    by id, for each one that could not be reopened.

    If the member has since rejoined, the old and new memberships are combined. The caller then
    needs access to the units of both.

    The caller must hold the row lock on the member.
    """
    check_not_erased_or_merged(member)
    if member.status == "left":
        if member.left_on != left_on:
            raise invalid("left_on", "Use the day on which the member last left.")
        member.check_home(tree)
    elif member.previous_left_on != left_on:
        # The departure has already been voided.
        return {}
    check_may_change(session, member, moves_roles=True, left_on=left_on)
    joined = member.joined
    with republishing_history(session, member):
        if member.status == "left":
            member.status = "member"
            member.left_on = None
            member.departure_reason = None
        else:
            _combine_memberships(session, tree, member, require_access)
        if member.unpublished_until == left_on:
            member.unpublished_until = None
    if member.joined != joined:
        update_days_since_joined(session, member)
    return _resume_roles_and_mentorships(session, tree, member, left_on)


def void_rejoin(session: Session, member: Member) -> None:
    """Make a member a former member again, as when a merge is undone. Lock them first."""
    past = past_memberships(session, member)
    earlier = past[-1]
    today = clock.today()
    if not member.is_published(earlier.left_on) and earlier.left_on < today:
        member.is_fee_exempt = False
        # Subscribers need a departure, and the earlier one has no event. It is voided below.
        end_membership(session, member, DepartureRequest(left_on=today, reason=earlier.reason))
    end_roles_and_mentorships(session, member.id, today)
    with republishing_history(session, member):
        _delete_transfers_after(session, earlier)
        restored = archived_transfers(earlier)
        session.add_all(restored)
        _restore_start(session, member, past)
        member.status = "left"
        member.unit = restored[-1].to_unit if restored else earlier.left_unit
        member.left_on = earlier.left_on
        member.departure_reason = earlier.reason
        member.unlisted_on = earlier.unlisted_on
        member.is_fee_exempt = earlier.is_fee_exempt
        follow_unit_merges(session, member)
        update_moved_on(session, member)


def _restore_start(session: Session, member: Member, past: Sequence[PastMembership]) -> None:
    """Delete the last of the `past` memberships, and give its start to the member's latest one."""
    *before, earlier = past
    member.joined_unit = earlier.unit
    member.joined = earlier.joined
    member.source = earlier.source
    member.previous_left_on = before[-1].left_on if before else None
    session.delete(earlier)


def _delete_transfers_after(session: Session, earlier: PastMembership) -> list[Transfer]:
    """Delete and return the transfers made since a membership ended, even on its last day."""
    own = select(Transfer).filter_by(member_id=earlier.member_id).order_by(Transfer.on, Transfer.id)
    moves = session.scalars(own.where(Transfer.on >= first_day(earlier.joined))).all()
    # The membership's own transfers form a chain from its first unit to the one that it ended in.
    units = [earlier.unit]
    for move in moves:
        if move.on > earlier.left_on or move.from_unit != units[-1]:
            break
        units.append(move.to_unit)
    ends = (count for count, unit in enumerate(units) if unit == earlier.left_unit)
    kept = moves[: max(ends, default=len(moves))]
    deleted = []
    for move in moves:
        if move.on > earlier.left_on or (move.on == earlier.left_on and move not in kept):
            session.delete(move)
            deleted.append(move)
    return deleted


def correct_membership(
    session: Session, tree: Tree, member: Member, changes: CorrectionRequest, personal: PersonalData
) -> None:
    """Correct a locked member's latest membership. `personal` has their date of birth."""
    check_not_erased_or_merged(member)
    joined = member.joined if changes.joined_on is UNSET else changes.joined_on
    changes = replace(changes, joined_on=updated(member.joined, joined))
    wrong = {
        name
        for name, value in changed_fields(changes).items()
        if getattr(member, COLUMNS[name]) != value
    }
    if wrong:
        check_may_change(session, member)
    if "joined_on" in wrong:
        born = birth_date_of(personal.get("birth_date"), personal.get("personal_number"))
        check_born_first("joined_on", born, changes.joined_on)
        check_not_backdated_into_erasure(session, tree, member, changes.joined_on)
    if wrong & START_FIELDS:
        member.check_no_code_name()
        _correct_membership_start(session, tree, member, changes)
    if wrong & {"left_on", "reason"}:
        _correct_departure(session, tree, member, changes)


def _resume_roles_and_mentorships(
    session: Session, tree: Tree, member: Member, left_on: date
) -> Refusals:
    held_roles = resume_roles(session, tree, member.id, member.unit, left_on)
    restore_ends(session, member.id, left_on)
    return held_roles | resume_mentorships(session, member.id, left_on)


def _combine_memberships(
    session: Session, tree: Tree, member: Member, require_access: RequireUnit
) -> None:
    """Combine the member's two latest memberships into one."""
    past = past_memberships(session, member)
    earlier = past[-1]
    for unit in (earlier.unit, earlier.left_unit, member.joined_unit):
        require_access(unit)
    if earlier.later_transfers or earlier.left_unit != member.joined_unit:
        _connect_memberships(session, tree, member, earlier)
    member.is_fee_exempt |= earlier.is_fee_exempt
    _restore_start(session, member, past)
    update_moved_on(session, member)


def _connect_memberships(
    session: Session, tree: Tree, member: Member, earlier: PastMembership
) -> None:
    """Store the transfers from the unit that the member left to the unit that they rejoined."""
    day = member.joined_on
    restored = archived_transfers(earlier, until=day)
    moves = [(move.from_unit, move.to_unit, move.on) for move in restored]
    last_unit = tree.check_known(restored[-1].to_unit if restored else earlier.left_unit)
    if not last_unit.open and earlier.left_on <= last_unit.valid_from < day:
        # A unit has no members after it has closed.
        day = last_unit.valid_from
    if last_unit.code != member.joined_unit:
        moves.append((last_unit.code, member.joined_unit, day))
    # The later transfers are stored again, because ids give the order within a day.
    later = _delete_transfers_after(session, earlier)
    moves += [(move.from_unit, move.to_unit, move.on) for move in later]
    for from_unit, to_unit, on in moves:
        session.add(Transfer(member_id=member.id, from_unit=from_unit, to_unit=to_unit, on=on))


def _correct_departure(
    session: Session, tree: Tree, member: Member, changes: CorrectionRequest
) -> None:
    if member.left_on is None:
        raise invalid(
            "left_on" if changes.left_on else "reason",
            "The member has not left. Leave this field out.",
        )
    before = member.left_on
    left_on = changes.left_on or member.left_on
    member.check_departure_day(left_on)
    with republishing_history(session, member):
        if left_on != before:
            # Move the end of the roles too. Only a current member's roles can be resumed.
            member.status = "member"
            session.flush()
            _resume_roles_and_mentorships(session, tree, member, before)
            end_roles_and_mentorships(session, member.id, left_on)
        member.status = "left"
        member.left_on = left_on
        member.departure_reason = changes.reason or member.departure_reason
        if member.unpublished_until == before:
            member.unpublished_until = left_on


def _correct_membership_start(
    session: Session, tree: Tree, member: Member, changes: CorrectionRequest
) -> None:
    before = member.joined_on
    joined_on = first_day(changes.joined_on)
    transfers = transfers_since_joining(session, member)
    if joined_on != before:
        _check_joined_on(session, member, joined_on, transfers)
    with republishing_history(session, member):
        if changes.unit and changes.unit != member.joined_unit:
            _correct_unit(session, tree, member, changes.unit, transfers)
        member.joined = changes.joined_on
        member.source = changes.source or member.source
        if joined_on != before:
            of_member = update(Prospect).where(
                Prospect.member_id == member.id, Prospect.joined_on == before
            )
            session.execute(of_member.values(joined_on=joined_on))
            erase_owed_training(session, member.id, before)
    update_days_since_joined(session, member)


def _check_joined_on(
    session: Session, member: Member, joined_on: date, transfers: Sequence[Transfer]
) -> None:
    check_not_future("joined_on", joined_on)
    if member.previous_left_on is not None:
        check_not_before("joined_on", joined_on, member.previous_left_on, "the member left")
    days = [member.left_on or clock.today(), *(transfer.on for transfer in transfers)]
    days += [held_role.started_on for held_role in _roles_since_joining(session, member)]
    if min(days) < joined_on:
        message = "The day is after the member's first role, transfer or departure."
        raise invalid("joined_on", message)


def _roles_since_joining(session: Session, member: Member) -> Sequence[HeldRole]:
    query = select(HeldRole).where(
        HeldRole.member_id == member.id,
        HeldRole.started_on >= member.joined_on,
        ~HeldRole.voided,
    )
    return session.scalars(query.order_by(HeldRole.id).with_for_update()).all()


def update_days_since_joined(session: Session, member: Member) -> None:
    """Recompute `days_since_joined` on the member's roles after the join date changed."""
    for held_role in _roles_since_joining(session, member):
        days = member.days_since_joined(held_role.started_on)
        if days != held_role.days_since_joined:
            with correcting_role(session, held_role):
                held_role.days_since_joined = days


def _correct_unit(
    session: Session, tree: Tree, member: Member, unit: str, transfers: Sequence[Transfer]
) -> None:
    check_open_unit(tree, unit, HOME_KINDS)
    if (transfers[0].from_unit if transfers else member.unit) != member.joined_unit:
        raise Conflict(
            "unit_not_correctable",
            "The member left, rejoined and moved on one day. The unit must stay.",
        )
    member.joined_unit = unit
    # The member never belonged to the wrong unit, and so took no part in its merge.
    while transfers and is_unit_merge(session, transfers[0]):
        session.delete(transfers[0])
        transfers = transfers[1:]
    if not transfers:
        member.unit = unit
        held_roles = lock_open_roles(session, member.id)
        if not all(tree.within(unit, held_role.unit) for held_role in held_roles):
            raise Conflict(
                "member_has_roles_in_unit",
                "The member has roles in the wrong unit. Ask a chair to end or void them.",
            )
    elif transfers[0].to_unit != unit:
        transfers[0].from_unit = unit
    else:
        session.delete(transfers[0])
        update_moved_on(session, member)

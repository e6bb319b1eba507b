"""Merges a unit into another. A merge is never backdated, so past statistics do not change."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import Row, exists, func, select, update
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict, invalid
from infra.database import Database, insert_all
from infra.database.change_log import recording
from infra.domain.organisation.units import Unit, load_tree
from infra.events import outbox
from infra.events.versions import may_be_outdated
from infra.localisation import clock
from infra.programme.tree import Tree, check_open_unit
from infra.validation.fields import UnitCode
from services.membership.events import MembershipEvent
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.models import Petition
from services.membership.joining.prospects.models import OPEN_STATUSES, Prospect
from services.membership.member_details.audit_log import record_moves
from services.membership.member_details.erased_people import ErasedIndex
from services.membership.member_details.events import MemberTransferred
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.unit_versions import UnitVersion
from services.membership.organisation.units import (
    MAX_POPULATION,
    close_unit,
    get_unit,
    update_unit,
)
from services.membership.register.published_history import (
    republish_if_outdated,
    republishing_history,
)
from services.membership.roles.endings import end_roles
from services.membership.roles.held_roles import lock_open_roles
from services.membership.roles.holders import (
    OFFICER_CONDITION,
    check_may_change,
    check_move_keeps_offices,
)
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorship_upkeep import end_mentorships_after_unit_move
from services.membership.welcome.mentorships import Mentorship, end_mentorships

MEMBERS_PER_PART = 500
REPUBLISHED_PER_TRANSACTION = 50

LockedMember = Row[UUID, int | None]
"""A member's id and `event_revision`."""

_HOLDER_CONDITION = OFFICER_CONDITION | exists().where(
    HeldRole.member_id == Member.id, HeldRole.ended_on.is_(None)
)
"""SQL condition: the member is an officer, or holds any other role, such as a task."""


@dataclass(frozen=True, kw_only=True)
class UnitMergeRequest:
    into: UnitCode
    """The code of the unit that takes over. It must be open, and of the same kind."""


@dataclass(frozen=True, kw_only=True)
class UnitMerged(MembershipEvent, subject="unit/{code}"):
    """A unit was closed on `merged_on`, and the unit `into` takes over everything it had planned.

    The closing, each child unit's move and each member's transfer have their own events.
    """

    code: UnitCode
    into: UnitCode
    merged_on: date


def check_merge(session: Session, tree: Tree, unit: Unit, into: str) -> None:
    """Raise Conflict or Invalid unless the unit can be merged into `into`, or already has been."""
    if unit.kind in ("party", "side_organisation"):
        raise Conflict("unit_not_mergeable", "A unit of this kind cannot be merged.")
    is_replay = session.get_one(UnitVersion, (unit.code, unit.version)).merged_into == into
    if is_replay:
        return
    if not unit.open:
        raise Conflict("unit_closed", "The unit is closed.")
    if into == unit.code:
        raise invalid("into", "This is the unit itself. Use another one.")
    check_open_unit(tree, into, [unit.kind], "into")


def republish_outdated_members(database: Database, code: str) -> None:
    """Do `republish_if_outdated` for a unit's members, in transactions that hold nobody up.

    After a failover or a restore, every member may be outdated. Call this before locking the tree
    for a merge, which would otherwise take several times as long, while registrations wait.
    """
    current_condition = (Member.unit == code) & Member.current_condition()
    with database.read_only() as session:
        rows = session.execute(select(Member.id, Member.event_revision).where(current_condition))
        outdated = [row.id for row in rows.all() if may_be_outdated(session, row.event_revision)]
    for part in in_chunks(outdated, REPUBLISHED_PER_TRANSACTION):
        query = select(Member).where(Member.id.in_(part), current_condition).order_by(Member.id)
        # The change log gets its entry from the merge itself.
        with recording(None), database.transaction() as session:
            for member in session.scalars(query.with_for_update()).all():
                republish_if_outdated(session, member)


def merge_on_request(session: Session, tree: Tree, code: str, into: str) -> Unit:
    """Merge a unit into `into`, which also gains its number of inhabitants. Lock the tree first."""
    unit = get_unit(session, code)
    check_merge(session, tree, unit, into)
    if not unit.open:  # The request is a repetition.
        return unit
    merge_unit(session, unit, into)
    successor = get_unit(session, into)
    if unit.population and successor.population:
        population = min(successor.population + unit.population, MAX_POPULATION)
        update_unit(session, successor, clock.today(), population=population)
    return unit


def merge_unit(session: Session, unit: Unit, into: str) -> None:
    """Move the unit's open child units, members and prospects to `into`, and close it.

    The unit's roles, tasks and mentorships end, so nobody gains permissions in `into`. As in any
    transfer, a member keeps the roles in `into` and above it, such as in the district. Lock the
    tree first.
    """
    today = clock.today()
    tree = load_tree(session)
    members = _lock_members(session, unit.code)
    holders = _load_holders(session, unit.code)
    # Only a caller who could appoint an officer may move them. Check that first, because the check
    # looks at the officer's roles, which are about to end.
    for holder in holders:
        check_may_change(session, holder)
    check_move_keeps_offices(session, tree, unit.code, into)
    for child in tree.children(unit.code):
        if tree.check_known(child).open:
            update_unit(session, get_unit(session, child), today, parent=into)
    for part in in_chunks(members, MEMBERS_PER_PART):
        _transfer(session, part, unit.code, into, today)
    _move_former_records(session, unit.code, into, today)
    for holder in holders:
        _end_roles_left_behind(session, tree, holder, into, today)
    _end_mentorships_in(session, unit.code, today)
    end_mentorships_after_unit_move(session, tree.left_by_move(unit.code, into), today)
    _move_prospects(session, unit.code, into)
    session.execute(update(Petition).filter_by(unit=unit.code).values(unit=into))
    # The successor's officers get the unit's old files, which must not bring erased people back.
    session.execute(update(ErasedIndex).filter_by(unit=unit.code).values(unit=into))
    close_unit(session, unit, today)
    session.get_one(UnitVersion, (unit.code, unit.version)).merged_into = into
    outbox.append(session, UnitMerged(code=unit.code, into=into, merged_on=today))


def _lock_members(session: Session, unit: str) -> Sequence[LockedMember]:
    """Return the current members. The former ones are locked with them, to keep the id order."""
    records = select(Member.id, Member.event_revision).filter_by(unit=unit).order_by(Member.id)
    session.execute(records.where(Member.status != "erased").with_for_update())
    return session.execute(records.where(Member.current_condition()).with_for_update()).all()


def _load_holders(session: Session, unit: str) -> Sequence[Member]:
    query = select(Member).where(Member.unit == unit, Member.current_condition(), _HOLDER_CONDITION)
    return session.scalars(query.order_by(Member.id)).all()


def _end_roles_left_behind(
    session: Session, tree: Tree, member: Member, into: str, on: date
) -> None:
    """End the member's roles, except those in the new unit and in the units above it."""
    into_and_above = tree.path(into)
    held_roles = lock_open_roles(session, member.id)
    end_roles(session, [role for role in held_roles if role.unit not in into_and_above], on)


def _end_mentorships_in(session: Session, unit: str, on: date) -> None:
    query = select(Mentorship).filter_by(unit=unit, ended_on=None).order_by(Mentorship.id)
    end_mentorships(session, session.scalars(query.with_for_update()).all(), on)


def _transfer(
    session: Session, members: Sequence[LockedMember], code: str, into: str, on: date
) -> None:
    """Move current members to `into`, and publish their transfers."""
    events = []
    for member_id, revision in members:
        event_revision = revision
        if may_be_outdated(session, revision):
            member = session.get_one(Member, member_id)
            republish_if_outdated(session, member)
            event_revision = member.event_revision
        events.append(
            MemberTransferred(
                member_id=member_id, from_unit=code, to_unit=into, on=on, revision=event_revision
            )
        )
    member_ids = [event.member_id for event in events]
    _move_records(session, member_ids, code, into, on)
    record_moves(session, member_ids, code, into)
    outbox.append(session, *events)


def _move_former_records(session: Session, code: str, into: str, on: date) -> None:
    """Give `into` the records of the unit's former members and of its merged duplicates.

    The officers of `into` can then reinstate a late payer, and their imports recognise the person.
    These transfers have no events, because a transfer after a departure does not count.
    """
    former_condition = (Member.unit == code) & Member.status.in_(("left", "merged"))
    query = select(Member.id, Member.status, Member.left_on).where(former_condition)
    records = session.execute(query.order_by(Member.id).with_for_update()).all()
    earlier_ids = []
    for member_id, status, left_on in records:
        if status == "left" and left_on == on:
            # Had today's departure been recorded after the units merged, it would count for `into`.
            # Publish it again for `into`, so that the order of recording does not matter.
            with republishing_history(session, session.get_one(Member, member_id)):
                _move_records(session, [member_id], code, into, on)
        else:
            earlier_ids.append(member_id)
    for part in in_chunks(earlier_ids, MEMBERS_PER_PART):
        _move_records(session, part, code, into, on)
    record_moves(session, [row.id for row in records if row.status == "left"], code, into)


def _move_records(
    session: Session, member_ids: Sequence[UUID], code: str, into: str, on: date
) -> None:
    """Move locked records without loading them, since every registration waits for the merge."""
    transfer = {"from_unit": code, "to_unit": into, "on": on}
    insert_all(session, Transfer, [{"member_id": key, **transfer} for key in member_ids])
    session.execute(update(Member).where(Member.id.in_(member_ids)).values(unit=into))


def _move_prospects(session: Session, code: str, into: str) -> None:
    waiting = update(Prospect).where(Prospect.unit == code, Prospect.status.in_(OPEN_STATUSES))
    # In the statistics, a prospect stays with their original unit, also through several merges.
    original_unit = func.coalesce(Prospect.counted_in, code)
    session.execute(waiting.values(unit=into, counted_in=original_unit))
    session.execute(update(Application).where(Application.unit == code).values(unit=into))

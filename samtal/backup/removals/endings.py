"""Repeats the ends of memberships, roles and mentorships, except those that an import made.

A restore is how a wrong import is undone. The change log says which operation ended a membership or
moved a member, and an import ends a role only in one of those two ways.

Undoing an end raises the record's revision. So if the backup is newer than the replaced data, as
when a restore is undone, an end with a lower revision has been taken back and is not repeated.
"""

from collections import defaultdict
from datetime import date
from typing import NotRequired, TypedDict
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.change_log import ChangeEntry
from infra.localisation import clock
from infra.programme.vocabulary import ELECTED_OFFICE
from infra.security.encryption import Cipher
from samtal.backup.removals.kind import Kind, Restored
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import PastMembership
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.notices import without_notice
from services.membership.roles.corrections import void_role
from services.membership.roles.endings import end_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.positions import is_same_office
from services.membership.welcome.mentorships import Mentorship, end_mentorships

IMPORT_OPERATION = "apply_import"


class Departure(TypedDict):
    left_on: str
    reason: str
    revision: int
    is_imported: bool
    joined_on: NotRequired[str]
    """The first day of the ended membership, if an import has since begun another."""


class RoleEnd(TypedDict):
    ended_on: str
    is_voided: bool
    revision: int
    is_imported: bool


class _Authors:
    """Tells from the change log whether it was an import that had an effect on a member."""

    def __init__(self, session: Session, effect: str) -> None:
        query = select(ChangeEntry.record, ChangeEntry.at, ChangeEntry.operation)
        self._entries: dict[str | None, list[tuple[date, bool]]] = defaultdict(list)
        for entry in session.execute(query.filter_by(effect=effect).order_by(ChangeEntry.at)):
            is_import = entry.operation == IMPORT_OPERATION
            self._entries[entry.record].append((clock.day_of(entry.at), is_import))

    def is_latest_imported(self, member_id: UUID) -> bool:
        imports = self._imports_since(member_id, date.min)
        return bool(imports) and imports[-1]

    def are_all_imported(self, member_id: UUID, since: date | None) -> bool:
        imports = self._imports_since(member_id, since) if since else []
        return bool(imports) and all(imports)

    def _imports_since(self, member_id: UUID, since: date) -> list[bool]:
        entries = self._entries.get(str(member_id), ())
        return [is_import for day, is_import in entries if day >= since]


def _is_taken_back(restored: Restored, end: Departure | RoleEnd, revision: int | None) -> bool:
    # Repeating other removals raises revisions too, so they are compared only if that is needed.
    return not restored.history.has_had_backup and end["revision"] < (revision or 0)


def _read_departures(session: Session, _: Cipher) -> dict[str, Departure]:
    """Return each former member's departure, also under the ids of their merged duplicates."""
    authors = _Authors(session, "membership_ended")
    columns = (Member.left_on, Member.departure_reason, Member.event_revision)
    departures = {
        member.id: Departure(
            left_on=str(member.left_on),
            reason=member.departure_reason,
            revision=member.event_revision or 0,
            is_imported=authors.is_latest_imported(member.id),
        )
        for member in session.execute(select(Member.id, *columns).filter_by(status="left"))
    }
    departures |= _read_before_imported_rejoins(session, authors)
    merged = select(Member.id, Member.merged_into, Member.event_revision).filter_by(status="merged")
    duplicates = {duplicate.id: duplicate for duplicate in session.execute(merged)}
    for duplicate in duplicates.values():
        remaining_id = duplicate.merged_into
        while remaining_id in duplicates:
            remaining_id = duplicates[remaining_id].merged_into
        if departure := departures.get(remaining_id):
            departures[duplicate.id] = {**departure, "revision": duplicate.event_revision or 0}
    return {str(member_id): departure for member_id, departure in departures.items()}


def _read_before_imported_rejoins(session: Session, authors: _Authors) -> dict[UUID, Departure]:
    """Return the last departure of each member whom an import has made a member again."""
    rejoins = _Authors(session, "membership_restored")
    query = (
        select(PastMembership, Member.event_revision)
        .join(Member, Member.id == PastMembership.member_id)
        .where(Member.status == "member")
        .order_by(PastMembership.number)
    )
    return {
        past.member_id: Departure(
            left_on=str(past.left_on),
            reason=past.reason,
            revision=revision or 0,
            is_imported=authors.is_latest_imported(past.member_id),
            joined_on=str(past.joined_on),
        )
        for past, revision in session.execute(query)
        if rejoins.is_latest_imported(past.member_id)
    }


def _repeat_departures(restored: Restored, departures: dict[str, Departure]) -> None:
    session = restored.session
    current = select(Member.id, Member.event_revision, Member.previous_left_on, Member.joined_on)
    for member in session.execute(current.filter_by(status="member")).all():
        departure = departures.get(str(member.id))
        if departure is None or _is_taken_back(restored, departure, member.event_revision):
            continue
        left_on = date.fromisoformat(departure["left_on"])
        has_rejoined_since = left_on <= (member.previous_left_on or date.min)
        is_other_membership = departure.get("joined_on") not in (None, str(member.joined_on))
        if has_rejoined_since or is_other_membership:
            continue
        if departure["is_imported"]:
            restored.outcome.imported += 1
            continue
        with restored.repeat_one():
            stored = session.get_one(Member, member.id)
            repeat_departure(session, stored, left_on, departure["reason"])


def repeat_departure(session: Session, member: Member, left_on: date, reason: str) -> None:
    """End a membership that ended after the backup. The member has already been told."""
    # The backup may lack a later correction of the day of joining, or the end of an exemption.
    if left_on < member.joined_on or left_on <= (member.previous_left_on or date.min):
        left_on = clock.today()
    if reason == "unpaid":
        member.is_fee_exempt = False
    with without_notice(member):
        end_membership(session, member, DepartureRequest(left_on=left_on, reason=reason))


def _read_role_ends(session: Session, _: Cipher) -> dict[str, RoleEnd]:
    departures = _Authors(session, "membership_ended")
    transfers = _Authors(session, "moved_out")
    roles_by_member = defaultdict(list)
    for held_role in session.scalars(select(HeldRole)):
        roles_by_member[held_role.member_id].append(held_role)
    return {
        str(held_role.id): RoleEnd(
            ended_on=str(held_role.ended_on),
            is_voided=held_role.voided,
            revision=held_role.revision or 0,
            is_imported=not held_role.voided
            and (
                departures.are_all_imported(member_id, held_role.departure_or_merge_on)
                or transfers.are_all_imported(member_id, held_role.transferred_on)
            ),
        )
        for member_id, held_roles in roles_by_member.items()
        for held_role in held_roles
        if held_role.ended_on and not _has_become_role(held_role, held_roles)
    }


def _has_become_role(office: HeldRole, held_roles: list[HeldRole]) -> bool:
    """Whether an elected office ended only because its holder was given the role of that name."""
    return office.role == ELECTED_OFFICE and any(
        other.role != ELECTED_OFFICE and other.ended_on is None and is_same_office(office, other)
        for other in held_roles
    )


def _repeat_role_ends(restored: Restored, ends: dict[str, RoleEnd]) -> None:
    session = restored.session
    query = select(HeldRole, HeldRole.revision).where(HeldRole.ended_on.is_(None))
    for held_role, revision in session.execute(query).all():
        end = ends.get(str(held_role.id))
        if end is None or _is_taken_back(restored, end, revision):
            continue
        if end["is_imported"]:
            restored.outcome.imported += 1
            continue
        with restored.repeat_one():
            if end["is_voided"]:
                void_role(session, held_role)
            else:
                end_roles(session, [held_role], date.fromisoformat(end["ended_on"]))


def _read_mentorship_ends(session: Session, _: Cipher) -> dict[str, str]:
    """Return the last day of each mentorship, unless its end follows from a departure."""
    query = select(Mentorship.id, Mentorship.ended_on).where(
        Mentorship.ended_on.is_not(None), Mentorship.departure_or_merge_on.is_(None)
    )
    return {str(mentorship.id): str(mentorship.ended_on) for mentorship in session.execute(query)}


def _repeat_mentorship_ends(restored: Restored, ends: dict[str, str]) -> None:
    for mentorship in restored.session.scalars(select(Mentorship).filter_by(ended_on=None)).all():
        if ended_on := ends.get(str(mentorship.id)):
            with restored.repeat_one():
                end_mentorships(restored.session, [mentorship], date.fromisoformat(ended_on))


MEMBERSHIPS = Kind(
    "departures", "memberships ended", "membership", _read_departures, _repeat_departures
)
ROLES = Kind("role_ends", "roles ended", "membership", _read_role_ends, _repeat_role_ends)
MENTORSHIPS = Kind(
    "mentorship_ends",
    "mentorships ended",
    "membership",
    _read_mentorship_ends,
    _repeat_mentorship_ends,
)

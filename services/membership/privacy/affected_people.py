"""Finds the people whose data an officer or a connection has read, to notify after a breach.

An operator's command calls these in turn: `find_readers` identifies the reader, `find_readings`
collects what they read, and `describe_people` makes the rows of a spreadsheet. `find_gaps` says
where the access log is incomplete.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.domain.organisation.units import load_tree
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.programme.tree import Tree
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.models import Signature
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.access_log import Access, AccessLogGap
from services.membership.member_details.actor_names import Names
from services.membership.member_details.member import Member
from services.membership.member_details.name_words import typed_words
from services.membership.member_details.vault import Vault

DESCRIPTIONS = {
    "read": "opened the record",
    "list": "saw the person in a list",
    "search": "found the person in a search",
    "export": "downloaded the details, in a file or as letters",
    "history": "read the person's history",
    "patch": "changed the record",
    "mail": "read the e-mail address",
    "duplicate": "matched the person in a check for duplicates",
}
"""What the reader did, for each kind of entry in the access log."""

DETAILS = ("name", "email", "phone", "street", "postal_code", "city", "country", "language")
COLUMNS = ("kind", *DETAILS, "first_read_at", "last_read_at", "what", "purposes")
CHUNK_SIZE = 2000


@dataclass
class Reader:
    """An officer or a system in the access log.

    `subjects` has the system's name, or the officer's member id and those of merged duplicates.
    """

    subjects: set[str] = field(default_factory=set)
    roles: set[str] = field(default_factory=set)


@dataclass
class Readings:
    """When, how and for which stated purposes one person's data was read."""

    times: set[datetime] = field(default_factory=set)
    what: set[str] = field(default_factory=set)
    purposes: set[str] = field(default_factory=set)


def find_readers(session: Session, vault: Vault, search: str) -> dict[str, Reader]:
    """Return the readers in the access log that `search` may mean, by member id or system name.

    `search` is a connection's name, or an officer's e-mail address, id, or present or earlier name.
    """
    rows = session.execute(select(Access.who, Access.who_roles, Access.who_unit).distinct()).all()
    # `who_roles` is None for a system, and empty for a member who did not act as an officer.
    systems = {row.who for row in rows if row.who_roles is None}
    if search in systems:
        return {search: Reader({search})}
    officer_rows = [row for row in rows if row.who_roles]
    names = Names(session, vault, (UUID(row.who) for row in officer_rows))
    officers = _group_by_officer(load_tree(session), names, officer_rows)
    email_index = vault.index("email", search.casefold())
    email_owners = set(session.scalars(select(Member.id).filter_by(email_index=email_index)))
    matching = {
        str(member_id): officer
        for member_id, officer in sorted(officers.items())
        if member_id in email_owners or _has_id_or_name(names, member_id, officer, search)
    }
    if matching:
        return matching
    # No officer matched. The e-mail address may belong to a member who never read as an officer.
    return {str(owner_id): Reader({str(owner_id)}) for owner_id in email_owners}


def _group_by_officer(tree: Tree, names: Names, rows: Iterable[Any]) -> dict[UUID, Reader]:
    """Group rows of (who, roles, unit) by member id. A duplicate counts as the remaining member."""
    officers: dict[UUID, Reader] = defaultdict(Reader)
    for who, roles, code in rows:
        officer = officers[names.remaining_id(UUID(who))]
        officer.subjects.add(who)
        unit = tree.get(code or "")
        place = unit.name if unit else code
        officer.roles.update(f"{role} in {place}" for role in roles.split())
    return officers


def _has_id_or_name(names: Names, member_id: UUID, officer: Reader, search: str) -> bool:
    """Return whether `search` is one of the officer's ids, or only has words from their name."""
    if search == str(member_id) or search in officer.subjects:
        return True
    words = typed_words(search)
    if not words:
        return False
    known_names = (names.of_actor(UUID(subject)) or "" for subject in officer.subjects)
    return any(words.issubset(typed_words(name)) for name in known_names)


def find_readings(
    session: Session, reader: Reader, first_day: date, last_day: date
) -> dict[UUID, Readings]:
    """Return what the reader read on these days and those between, by the id of the person.

    A merged duplicate, and a prospect who has joined, count as the member that they now are.
    """
    merged = select(Member.id, Member.merged_into).where(Member.merged_into.is_not(None))
    merged_into = {row.id: row.merged_into for row in session.execute(merged)}
    joined = select(Prospect.id, Prospect.member_id).where(Prospect.member_id.is_not(None))
    joined_as = {row.id: row.member_id for row in session.execute(joined)}
    groups = (Access.member_id, Access.what, Access.purpose)
    query = select(*groups, func.min(Access.at), func.max(Access.at)).where(
        Access.who.in_(reader.subjects),
        Access.at >= clock.local_midnight(first_day),
        Access.at < clock.local_midnight(last_day + timedelta(days=1)),
    )
    found: dict[UUID, Readings] = defaultdict(Readings)
    for logged_id, what, purpose, *times in session.execute(query.group_by(*groups)):
        person_id = joined_as.get(logged_id, logged_id)
        while person_id in merged_into:
            person_id = merged_into[person_id]
        found[person_id].times.update(times)
        found[person_id].what.add(DESCRIPTIONS[what])
        found[person_id].purposes.add(purpose)
    return found


def find_gaps(
    session: Session, first_day: date, last_day: date
) -> list[tuple[datetime | None, datetime]]:
    """Return the start and end of each period that a restore has removed from these days' log.

    The start is unknown after a point-in-time recovery.
    """
    rows = session.scalars(select(AccessLogGap).order_by(AccessLogGap.ends_at)).all()
    gaps: list[tuple[datetime | None, datetime]] = [
        (row.starts_at, row.ends_at)
        for row in rows
        if row.starts_at < row.ends_at and clock.day_of(row.starts_at) <= last_day
    ]
    # Every kind of restore notes its time in `FeedHead`, but only the restore of a backup file then
    # adds an `AccessLogGap`. If no such row is as recent, it was a point-in-time recovery.
    restored_at = session.scalar(select(FeedHead.restored_at))
    if restored_at and all(row.ends_at < restored_at for row in rows):
        gaps.append((None, restored_at))
    return [(start, end) for start, end in gaps if clock.day_of(end) >= first_day]


def describe_people(
    session: Session, vault: Vault, readings: dict[UUID, Readings]
) -> dict[UUID, list[object]]:
    """Return a row with COLUMNS for each person whose details are still stored, by id."""
    rows: dict[UUID, list[object]] = {}
    for ids in in_chunks(sorted(readings), CHUNK_SIZE):
        for person_id, kind, encrypted in _find_people(session, ids):
            if encrypted and person_id not in rows:
                details = dict(vault.decrypt(encrypted))
                read = readings[person_id]
                rows[person_id] = [
                    kind,
                    *(details.get(name) for name in DETAILS),
                    min(read.times),
                    max(read.times),
                    "; ".join(sorted(read.what)),
                    "; ".join(sorted(read.purposes)),
                ]
    return rows


def _find_people(session: Session, ids: list[UUID]) -> Iterator[tuple[UUID, str, bytes | None]]:
    """Yield (id, kind of person, encrypted details) for every record with one of these ids."""
    members = select(Member.id, Member.status, Member.departure_reason, Member.personal)
    for member_id, status, reason, personal in session.execute(members.where(Member.id.in_(ids))):
        former = "deceased member" if reason == "death" else "former member"
        yield member_id, "member" if status == "member" else former, personal
    for kind, model in (("prospect", Prospect), ("applicant", Application), ("signer", Signature)):
        for row in session.execute(select(model.id, model.personal).where(model.id.in_(ids))):
            yield row.id, kind, row.personal

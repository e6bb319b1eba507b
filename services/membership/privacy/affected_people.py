"""Finds the people whose data an officer or a connection has read, to notify after a breach."""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.domain.organisation.units import load_tree
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.models import Signature
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.access_log import Access, AccessLogGap
from services.membership.member_details.formats import typed_words
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import Names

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


def find_readers(session: Session, vault: Vault, typed: str) -> dict[str, Reader]:
    """Return the readers in the access log that `typed` may mean, by member id or system name.

    `typed` is a connection's name, or an officer's e-mail address, id, or present or earlier name.
    """
    rows = session.execute(select(Access.who, Access.who_roles, Access.who_unit).distinct()).all()
    if any(row.who == typed and row.who_roles is None for row in rows):
        return {typed: Reader({typed})}
    rows = [row for row in rows if row.who_roles]
    names = Names(session, vault, (UUID(row.who) for row in rows))
    tree = load_tree(session)
    words = typed_words(typed)
    email_index = vault.index("email", typed.casefold())
    with_email = set(session.scalars(select(Member.id).filter_by(email_index=email_index)))
    readers: dict[str, Reader] = defaultdict(Reader)
    matching = set()
    for who, roles, code in rows:
        member_id = names.remaining_id(UUID(who))
        unit = tree.get(code or "")
        reader = readers[str(member_id)]
        reader.subjects.add(who)
        place = unit.name if unit else code
        reader.roles.update(f"{role} in {place}" for role in (roles or "").split())
        has_name = words and words <= typed_words(names.of_actor(UUID(who)) or "")
        if has_name or member_id in with_email or typed in (who, str(member_id)):
            matching.add(str(member_id))
    # An e-mail address also finds somebody who has read nothing, or nothing as an officer.
    others = {str(owner_id): Reader({str(owner_id)}) for owner_id in with_email}
    return {reader_id: readers[reader_id] for reader_id in sorted(matching)} or others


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
        (row.starts_at, row.ends_at) for row in rows if clock.day_of(row.starts_at) <= last_day
    ]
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

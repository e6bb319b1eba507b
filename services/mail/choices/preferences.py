"""Stores which groups of mail each person wants, and whether they accept calls."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from itertools import product
from typing import Annotated
from uuid import UUID

from sqlalchemy import String, false, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, UtcDateTime, advisory_lock
from infra.database.attempts import count_own_action
from infra.domain.organisation.merges import Merge, follow_merges, with_duplicates
from infra.events import outbox
from infra.events.versions import next_version
from infra.localisation import clock
from infra.validation.fields import Text, Version
from infra.validation.schema import UNSET, from_attributes
from services.mail.events import MailEvent

MAIL_CHOICES = ("reminders", "invitations", "questions", "mailings", "week")
"""The groups of messages that a person can turn off."""

CHOICES = (*MAIL_CHOICES, "calls")


class Choice(Base):
    """Whether a person accepts calls, or a kind of mail such as reminders. No row means yes.

    `is_from_merge` means that a merge or its undoing set the value, and not the person.
    """

    __tablename__ = "choice"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(String(20), primary_key=True)
    wanted: Mapped[bool]
    is_from_merge: Mapped[bool] = mapped_column(server_default=false())
    version: Mapped[int]
    changed_at: Mapped[datetime] = mapped_column(UtcDateTime)


class MergedPerson(Merge, Base):
    """Maps a merged member, or a prospect who joined, to the id that has their mail opt-outs."""

    __tablename__ = "merged_person"


@dataclass(frozen=True, kw_only=True)
class ChoicesPatch:
    """Changes to the mail and calls that a person accepts. Omitted fields are unchanged."""

    reminders: bool = UNSET
    invitations: bool = UNSET
    questions: bool = UNSET
    mailings: bool = UNSET
    week: bool = UNSET
    calls: bool = UNSET


@dataclass(frozen=True, kw_only=True)
class Choices:
    """The mail and calls that a person accepts. `week` is the Monday mail to officers."""

    reminders: bool
    invitations: bool
    questions: bool
    mailings: bool
    week: bool
    calls: bool


@dataclass(frozen=True, kw_only=True)
class CallChoiceChanged(MailEvent, subject="person/{person_id}"):
    """A member or prospect asked not to be called, or agreed to be called again.

    The event with the highest `version` is the current one.
    """

    person_id: UUID
    do_not_call: bool
    version: Version


@dataclass(frozen=True, kw_only=True)
class MailingChoiceChanged(MailEvent, subject="person/{person_id}"):
    """Mailings to a member or prospect were turned off, or on again. The latest change holds."""

    person_id: UUID
    wanted: bool
    changed_at: datetime


@dataclass(frozen=True, kw_only=True)
class OptOutData:
    """An opt-out. `channel` is one of CHOICES, or `mail` for all of MAIL_CHOICES."""

    member_id: UUID
    channel: Annotated[str, Text()]
    recorded_at: datetime


def unsubscribed(session: Session, name: str | None, person_ids: Collection[UUID]) -> set[UUID]:
    """Return the people who opted out of `name`, such as `reminders`. None matches nobody."""
    if name is None:
        return set()
    query = select(Choice.person_id).where(Choice.name == name, ~Choice.wanted)
    return set(session.scalars(query.where(Choice.person_id.in_(person_ids))))


def resubscribed(session: Session, name: str | None, ids: Collection[UUID]) -> dict[UUID, datetime]:
    """Return when people turned `name` on again, for those who have."""
    query = select(Choice).where(Choice.name == name, Choice.wanted, Choice.person_id.in_(ids))
    return {row.person_id: row.changed_at for row in session.scalars(query)} if name else {}


def lock_choices(session: Session) -> None:
    """Lock opt-outs against merges and erasures. Call before resolving a person's current id."""
    advisory_lock(session, AdvisoryLock.MAIL_CHOICES)


def read_choices(session: Session, person_id: UUID) -> dict[str, bool]:
    """Return whether the person wants each of CHOICES."""
    rows = session.scalars(select(Choice).where(Choice.person_id == person_id))
    return dict.fromkeys(CHOICES, True) | {row.name: row.wanted for row in rows}


def save_choices(session: Session, person_id: UUID, choices: Mapping[str, bool]) -> None:
    """Store the choices that differ from the current ones. The caller holds `lock_choices`."""
    for name, wanted in choices.items():
        row = session.get(Choice, (person_id, name))
        row = row or Choice(person_id=person_id, name=name, wanted=True, version=0)
        if wanted and not row.wanted:
            count_own_action(session, "opt_in", person_id)
        _change(session, row, wanted)
        row.is_from_merge = False
    session.flush()


def inherit_opt_out(session: Session, person_id: UUID, name: str) -> None:
    """Turn off what a merged duplicate had declined. The caller holds `lock_choices`."""
    row = session.get(Choice, (person_id, name))
    row = row or Choice(person_id=person_id, name=name, wanted=True, version=0)
    if row.wanted:
        _change(session, row, wanted=False)
        row.is_from_merge = True
    session.flush()


def remove_inherited_opt_outs(session: Session, person_id: UUID) -> None:
    """Turn on what only a duplicate had declined, if that duplicate's merge has been undone."""
    duplicate_ids = with_duplicates(session, MergedPerson, [person_id]) - {person_id}
    inherited = select(Choice).filter_by(person_id=person_id, is_from_merge=True)
    for row in session.scalars(inherited).all():
        if not unsubscribed(session, row.name, duplicate_ids):
            _change(session, row, wanted=True)
    session.flush()


def apply_opt_outs(session: Session, opt_outs: Sequence[OptOutData]) -> None:
    """Turn off what people are reported to have declined. A later choice is kept."""
    lock_choices(session)
    ends = follow_merges(session, MergedPerson, {opt_out.member_id for opt_out in opt_outs})
    ids = {*ends, *(end.last_id for end in ends.values())}
    query = select(Choice).where(Choice.person_id.in_(ids))
    rows = {(row.person_id, row.name): row for row in session.scalars(query)}
    for opt_out in opt_outs:
        names = MAIL_CHOICES if opt_out.channel == "mail" else {opt_out.channel} & {*CHOICES}
        # A merged member keeps the opt-out too, because the merge can be voided.
        for person_id, name in product((opt_out.member_id, ends[opt_out.member_id].last_id), names):
            row = rows.get((person_id, name))
            if row is None or row.is_from_merge or row.changed_at <= opt_out.recorded_at:
                row = row or Choice(person_id=person_id, name=name, wanted=True, version=0)
                rows[person_id, name] = row
                is_own = person_id == opt_out.member_id
                row.is_from_merge = not is_own and (row.wanted or row.is_from_merge)
                _change(session, row, wanted=False)
    session.flush()


def _change(session: Session, row: Choice, wanted: bool) -> None:
    if row.wanted == wanted:
        return
    now = clock.now()
    # Membership orders the changes by their times, and replicas' clocks can differ.
    row.changed_at = max(now, row.changed_at + timedelta(milliseconds=1)) if row.version else now
    row.wanted = wanted
    row.version = next_version(session, row.version)
    session.add(row)
    if row.name == "mailings":
        outbox.append(session, from_attributes(MailingChoiceChanged, row))
    elif row.name == "calls":
        outbox.append(
            session,
            CallChoiceChanged(person_id=row.person_id, do_not_call=not wanted, version=row.version),
        )

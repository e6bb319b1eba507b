"""Stores which groups of mail each person wants, and whether they accept calls.

A *choice* is one thing that a person can turn off, such as `reminders` or `calls`. A person's
*preferences* are all of their choices together.

People choose for themselves (`save_preferences`), or an officer or another system records an
*opt-out* for them (`apply_opt_outs`). Changes to `mailings` and `calls` are published for
membership.

A merge can be voided, so an opt-out that it copies is marked `is_from_merge`. For example, Anna has
turned off `questions`, and her duplicate `calls`. After the merge, Anna has both turned off.
Voiding the merge turns her `calls` on again, but leaves `questions` off.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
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

NEVER_SAVED = 0
"""The version of a Choice that only stands for the default, and has no row in the table."""


class Choice(Base):
    """Whether a person accepts calls, or a kind of mail such as reminders. No row means yes.

    `is_from_merge` means that a merge or its undoing set the value, and not the person.
    `delivery_id` means that somebody at the same e-mail address set it, by the link in that mail.
    """

    __tablename__ = "choice"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(String(20), primary_key=True)
    wanted: Mapped[bool]
    is_from_merge: Mapped[bool] = mapped_column(server_default=false())
    delivery_id: Mapped[UUID | None]
    version: Mapped[int]
    changed_at: Mapped[datetime] = mapped_column(UtcDateTime)


class MergedPerson(Merge, Base):
    """Maps a merged member, or a prospect who joined, to the id that has their mail opt-outs."""

    __tablename__ = "merged_person"


@dataclass(frozen=True, kw_only=True)
class PreferencesPatch:
    """Changes to the mail and calls that a person accepts. Omitted fields are unchanged."""

    reminders: bool = UNSET
    invitations: bool = UNSET
    questions: bool = UNSET
    mailings: bool = UNSET
    week: bool = UNSET
    calls: bool = UNSET


@dataclass(frozen=True, kw_only=True)
class Preferences:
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
    if not name:
        return {}
    query = select(Choice).where(Choice.name == name, Choice.wanted, Choice.person_id.in_(ids))
    return {row.person_id: row.changed_at for row in session.scalars(query)}


def lock_preferences(session: Session) -> None:
    """Lock opt-outs against merges and erasures. Call before resolving a person's current id."""
    advisory_lock(session, AdvisoryLock.MAIL_PREFERENCES)


def read_preferences(session: Session, person_id: UUID) -> dict[str, bool]:
    """Return whether the person wants each of CHOICES."""
    rows = session.scalars(select(Choice).where(Choice.person_id == person_id))
    return dict.fromkeys(CHOICES, True) | {row.name: row.wanted for row in rows}


def save_preferences(session: Session, person_id: UUID, choices: Mapping[str, bool]) -> None:
    """Store the choices that differ from the current ones. The caller holds `lock_preferences`.

    Raises TooManyRequests if the person has turned choices on too often today. Turning them off is
    never limited.
    """
    for name, wanted in choices.items():
        row = session.get(Choice, (person_id, name)) or _default_choice(person_id, name)
        if wanted and not row.wanted:
            count_own_action(session, "opt_in", person_id)
        _store_and_publish(session, row, wanted)
        row.is_from_merge = False
        row.delivery_id = None
    session.flush()


def share_mailings_choice(
    session: Session, person_id: UUID, delivery_id: UUID, *, wanted: bool
) -> None:
    """Apply a choice that was made with the link in a mailing to a shared e-mail address.

    The link turns mailings on only if it has turned them off. The caller holds `lock_preferences`.
    """
    row = session.get(Choice, (person_id, "mailings")) or _default_choice(person_id, "mailings")
    if row.wanted != wanted and (row.wanted or row.delivery_id == delivery_id):
        _store_and_publish(session, row, wanted)
        row.is_from_merge = False
        row.delivery_id = None if wanted else delivery_id
        session.flush()


def inherit_opt_out(session: Session, person_id: UUID, name: str) -> None:
    """Turn off what a merged duplicate had declined. The caller holds `lock_preferences`."""
    row = session.get(Choice, (person_id, name)) or _default_choice(person_id, name)
    _turn_off_as_inherited(session, row)
    session.flush()


def remove_inherited_opt_outs(session: Session, person_id: UUID) -> None:
    """Turn on what only a duplicate had declined, if that duplicate's merge has been undone."""
    duplicate_ids = with_duplicates(session, MergedPerson, [person_id]) - {person_id}
    inherited = select(Choice).filter_by(person_id=person_id, is_from_merge=True)
    for row in session.scalars(inherited).all():
        if not unsubscribed(session, row.name, duplicate_ids):
            _store_and_publish(session, row, wanted=True)
    session.flush()


def apply_opt_outs(session: Session, opt_outs: Sequence[OptOutData]) -> None:
    """Turn off what people are reported to have declined, unless they have chosen since.

    If the member has been merged, the survivor inherits the opt-out. The merged member keeps it
    too, because the merge can be voided.
    """
    lock_preferences(session)
    ends = follow_merges(session, MergedPerson, {opt_out.member_id for opt_out in opt_outs})
    survivor_ids = {member_id: end.last_id for member_id, end in ends.items()}
    query = select(Choice).where(Choice.person_id.in_({*survivor_ids, *survivor_ids.values()}))
    rows = {(row.person_id, row.name): row for row in session.scalars(query)}
    for opt_out in opt_outs:
        for person_id in (opt_out.member_id, survivor_ids[opt_out.member_id]):
            for name in _choices_of_channel(opt_out.channel):
                row = rows.setdefault((person_id, name), _default_choice(person_id, name))
                _apply_opt_out(session, row, opt_out)
    session.flush()


def _choices_of_channel(channel: str) -> Sequence[str]:
    if channel == "mail":
        return MAIL_CHOICES
    return [channel] if channel in CHOICES else []


def _apply_opt_out(session: Session, row: Choice, opt_out: OptOutData) -> None:
    """Turn off a choice, which is either that of the member who declined or their survivor's."""
    is_own_choice = row.version != NEVER_SAVED and not row.is_from_merge
    if is_own_choice and row.changed_at > opt_out.recorded_at:
        return
    row.delivery_id = None
    if row.person_id == opt_out.member_id:
        row.is_from_merge = False
        _store_and_publish(session, row, wanted=False)
    else:
        _turn_off_as_inherited(session, row)


def _turn_off_as_inherited(session: Session, row: Choice) -> None:
    """Turn a choice off for a duplicate's sake. If it is off already, it keeps its origin."""
    if row.wanted:
        row.is_from_merge = True
        _store_and_publish(session, row, wanted=False)


def _default_choice(person_id: UUID, name: str) -> Choice:
    return Choice(person_id=person_id, name=name, wanted=True, version=NEVER_SAVED)


def _store_and_publish(session: Session, row: Choice, wanted: bool) -> None:
    """Store and publish the new value, if it differs from the row's."""
    if row.wanted == wanted:
        return
    changed_at = clock.now()
    if row.version != NEVER_SAVED:
        # Membership orders the changes by their times, so this one must be later than the last,
        # even if that was made by a replica whose clock is ahead.
        changed_at = max(changed_at, row.changed_at + timedelta(milliseconds=1))
    row.changed_at = changed_at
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

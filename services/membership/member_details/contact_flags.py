"""Stores the reasons not to contact a member or prospect, which are together called their flags.

- `BouncedAddress`: mail to their e-mail address has bounced (see `bounces.py`).
- `CallChoice`: they want no calls.
- `OptOut`: they want no mail. A person has a row for each `channel`, with the latest time for it:

    channel      the row says that                                 reported by
    mail         they want no mailings, invitations or reminders   an officer or a file
    mailings     they want no mailings                             another system
    calls        they want no calls, which also sets CallChoice    an officer, a file or a system
    turned_off   they turned mailings off                          the mail service
    turned_on    they turned mailings on again                     the mail service

The mail service owns people's choices, so it is told of `mail`, `mailings` and `calls` by the event
`opt_out_recorded`. The latest row wins: if an officer records `mail` for Eva on 1 May, and she gets
a `turned_on` row on 9 May, she wants mailings.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    String,
    delete,
    exists,
    select,
)
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, aliased, mapped_column

from infra.database import Base, UtcDateTime, upsert_all
from infra.database.changes import note_changed
from infra.database.queries import among_condition, get_row
from infra.events import outbox
from infra.localisation import clock
from infra.security import context
from infra.validation.fields import ChoiceField
from infra.validation.schema import UNSET
from services.membership.events import MembershipEvent
from services.membership.member_details.bounces import BouncedAddress
from services.membership.member_details.member import Member, check_not_erased_or_merged

# The values of `OptOut.channel`, as in the table above.
RECORDED_CHANNELS = ("mail", "mailings", "calls")
TURNED_OFF = "turned_off"
TURNED_ON = "turned_on"


class CallChoice(Base):
    """A member's or prospect's latest choice about being called, copied from the mail service."""

    __tablename__ = "call_choice"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    do_not_call: Mapped[bool]
    # The number of the mail service's latest event about the choice. Older events are ignored.
    version: Mapped[int] = mapped_column(BigInteger)


class OptOut(Base):
    """When a member or prospect last declined a channel, or turned mailings off or on."""

    __tablename__ = "opt_out"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    channel: Mapped[str] = mapped_column(String(10), primary_key=True)
    recorded_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True, kw_only=True)
class OptOutRecorded(MembershipEvent, subject="member/{member_id}"):
    """An officer, a file or another system reported that a member wants no mail, or no calls.

    Another system's opt-out from mail has the channel `mailings`, and stops only those.
    A choice that the member makes after `recorded_at` takes precedence.

    This event is published again, with a later `recorded_at`, if the same opt-out is reported
    again.
    """

    member_id: UUID
    channel: Annotated[str, ChoiceField(*RECORDED_CHANNELS)]
    recorded_at: datetime


@dataclass(frozen=True, kw_only=True)
class OptOutRequest:
    """What a member has declined. False changes nothing: only the member can opt in again."""

    mail: bool = False
    """Whether to stop mailings. An officer's request also stops invitations and reminders."""
    calls: bool = False
    """Whether to take the member off the call lists."""


@dataclass(frozen=True, kw_only=True)
class WithMailOptOut:
    mail_opted_out: bool = UNSET
    """Whether the person wants no mailings. Other systems get it with the e-mail address."""


def record_opt_outs(
    session: Session, opt_outs: Sequence[tuple[UUID, str]], at: datetime | None = None
) -> None:
    """Store and publish opt-outs, given as (member id, channel). They apply from the commit."""
    if not opt_outs:
        return
    recorded_at = at or clock.now()
    events = [
        OptOutRecorded(member_id=member_id, channel=channel, recorded_at=recorded_at)
        for member_id, channel in opt_outs
    ]
    with announce_opt_outs(session, {event.member_id for event in events}):
        upsert_all(
            session, OptOut, [dict(vars(event)) for event in events], overwrite=["recorded_at"]
        )
    _stop_calls(session, [member_id for member_id, channel in opt_outs if channel == "calls"])
    outbox.append(session, *events)


def _stop_calls(session: Session, member_ids: Sequence[UUID]) -> None:
    """Take members off the call lists at once, without waiting for the mail service's event."""
    # A new row gets version 0, and an old row keeps its version. The mail service's event has a
    # higher version, so it still replaces the row.
    rows = [{"person_id": member_id, "do_not_call": True, "version": 0} for member_id in member_ids]
    upsert_all(session, CallChoice, rows, overwrite=["do_not_call"])


def opt_out(session: Session, member: Member, request: OptOutRequest) -> None:
    """Record an opt-out that a locked member has given to an officer or to another system.

    If the member was merged, every record up to the remaining one gets the opt-out. The person then
    keeps it whichever of the merges is voided.
    """
    records = [member]
    while into_id := records[-1].merged_into:
        records.append(get_row(session, Member, into_id, lock=True))
    remaining = records[-1]
    check_not_erased_or_merged(remaining)
    remaining.check_no_code_name()
    channels = []
    if request.mail:
        # Another system can stop only mailings, and not invitations or reminders.
        channels.append("mailings" if context.current().is_connection else "mail")
    if request.calls:
        channels.append("calls")
    record_opt_outs(session, [(record.id, channel) for record in records for channel in channels])


def mail_opt_out_times(
    session: Session, member_ids: Collection[UUID], channel: str | None = None
) -> dict[UUID, datetime]:
    """Return when each member last opted out of all mail, or of `channel`, such as `mailings`."""
    channels = ("mail", channel) if channel else ("mail",)
    query = select(OptOut).where(OptOut.member_id.in_(member_ids), OptOut.channel.in_(channels))
    oldest_first = session.scalars(query.order_by(OptOut.recorded_at))
    # A member's later row overwrites the earlier one.
    return {row.member_id: row.recorded_at for row in oldest_first}


def find_opted_out(session: Session, person_ids: Collection[UUID]) -> set[UUID]:
    """Return the people who have opted out of mailings, and have not turned them on since."""
    asked_condition = among_condition(session, OptOut.member_id, person_ids)
    query = select(OptOut.member_id).where(_stops_mailings_condition(), asked_condition)
    return set(session.scalars(query))


def mailings_refused_condition(person_id: InstrumentedAttribute[UUID]) -> ColumnElement[bool]:
    return exists().where(OptOut.member_id == person_id, _stops_mailings_condition())


def _stops_mailings_condition() -> ColumnElement[bool]:
    """SQL condition: the opt-out covers mailings, and the person has not turned them on since."""
    later = aliased(OptOut)
    taken_back_condition = exists().where(
        later.member_id == OptOut.member_id,
        later.channel == TURNED_ON,
        later.recorded_at > OptOut.recorded_at,
    )
    turned_off_condition = OptOut.channel.in_(("mail", "mailings", TURNED_OFF))
    return turned_off_condition & ~taken_back_condition


@contextmanager
def announce_opt_outs(session: Session, person_ids: Collection[UUID]) -> Iterator[None]:
    """Publish `member_changed` for each member whose `mail_opted_out` the `with` block changes.

    Other systems then fetch the member again. The caller must have locked the members.
    """
    before = find_opted_out(session, person_ids)
    yield
    after = find_opted_out(session, person_ids)
    changed_condition = among_condition(session, Member.id, before.symmetric_difference(after))
    note_changed(session, Member, session.scalars(select(Member.id).where(changed_condition)))


def show_opt_outs(session: Session, person_ids: Collection[UUID]) -> dict[UUID, bool]:
    """Return each person's `mail_opted_out`, which other systems need for their own mailings.

    If the caller is a person, the values are UNSET, which leaves the field out of the response.
    """
    if context.current().person is not None:
        return dict.fromkeys(person_ids, UNSET)
    opted_out = find_opted_out(session, person_ids)
    return {person_id: person_id in opted_out for person_id in person_ids}


def calls_refused_condition(person_id: InstrumentedAttribute[UUID]) -> ColumnElement[bool]:
    return exists().where(CallChoice.person_id == person_id, CallChoice.do_not_call)


def delete_flags(session: Session, person_ids: Collection[UUID]) -> None:
    """Delete these people's bounces, choices about calls, and opt-outs."""
    for model in (BouncedAddress, CallChoice):
        session.execute(delete(model).where(model.person_id.in_(person_ids)))
    session.execute(delete(OptOut).where(OptOut.member_id.in_(person_ids)))


def erase_flags(session: Session, *member_ids: UUID) -> None:
    delete_flags(session, member_ids)


def export_flags(session: Session, _vault: object, member_id: UUID) -> list[Mapping[str, object]]:
    """Export a member's bounced e-mail addresses, opt-outs, and whether they want calls."""
    bounces = session.scalars(select(BouncedAddress).where(BouncedAddress.person_id == member_id))
    rows: list[Mapping[str, object]] = [
        {"kind": "bounced_address", "removed_at": bounce.removed_at} for bounce in bounces
    ]
    rows += (
        {"kind": f"opt_out_{stored_opt_out.channel}", "at": stored_opt_out.recorded_at}
        for stored_opt_out in session.scalars(select(OptOut).filter_by(member_id=member_id))
    )
    if choice := session.get(CallChoice, member_id):
        rows.append({"kind": "call_choice", "do_not_call": choice.do_not_call})
    return rows

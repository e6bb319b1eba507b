"""Previews and builds a reminder of the fee. Its sender chooses neither text nor recipients.

Membership lists the *debtors*, whose fee is overdue, one `DebtorPage` at a time. A debtor is due
two reminders: one when the grace period ends, and a last one 60 days before the membership lapses.
`page.due_on` has the latest of those two days that has come. For example, Anna was reminded on
5 March, and her last reminder is due on 1 November. From that day, she awaits a reminder again.

An officer can send more reminders than are due, but a member gets at most one in 30 days.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.languages import DEFAULT_LANGUAGE
from infra.contracts.recipients import DebtorPage
from infra.core.ids import new_id
from infra.database import Database
from infra.database.idempotent_create import digest
from infra.localisation import clock
from infra.validation.fields import MAX_LINE_LENGTH, NewId, Text, UnitCode
from services.mail.lookups import Lookups, debtor_pages
from services.mail.mailings.schemas import MessageResponse
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import TO_DEBTORS_CONDITION, Message, new_message
from services.mail.preferences.preferences import unsubscribed
from services.mail.preferences.reminder_limit import (
    INTERVAL,
    ORDERED_CONDITION,
    count_unwarned,
    last_reminded,
)
from services.mail.texts.kinds import FEE_REMINDER
from services.mail.texts.templates import render, template_for, with_payment_link
from services.mail.to_do.to_dos import ToDo


@dataclass(frozen=True, kw_only=True)
class FeeReminderRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode


@dataclass(kw_only=True)
class FeeReminderAudience:
    """What a reminder does for the members whose fee is overdue.

    `recipients` get an e-mail, and `letters` a letter. It skips the `unsubscribed`, those
    `reminded` within 30 days, and the `stale`, whose branch has recorded no fee for 45 days.
    """

    recipients: int = 0
    letters: int = 0
    unsubscribed: int = 0
    reminded: int = 0
    stale: int = 0


@dataclass(frozen=True, kw_only=True)
class StartedFeeReminder(MessageResponse):
    """A reminder that has been accepted for sending, and whom it reaches as things stand."""

    audience: FeeReminderAudience


@dataclass(kw_only=True)
class FeeReminderPreview(FeeReminderAudience):
    """What a reminder would say, and the counts of the `FeeReminderAudience` that it would have.

    `is_due` is true if somebody awaits their first reminder, or the one before they lapse.

    Of the lapsed members whose memberships can be ended, `lapsed_unreminded` have been sent no
    e-mail reminder, and the latest one to any of the others was sent on `lapsed_reminded_on`.
    `lapsed_unwarned` have not yet had 30 days to answer a last reminder, so do not end them.
    """

    subject: Annotated[str, Text(max_length=10_000)]
    text: Annotated[str, Text(max_length=100_000)]
    is_due: bool = False
    # These three are for an officer who is about to end lapsed memberships. Suppose that Anna was
    # never e-mailed, Bo got his last reminder 10 days ago, and Eva 40 days ago. Then Anna is
    # "unreminded", Anna and Bo are "unwarned", and `lapsed_reminded_on` is the day of Bo's mail.
    lapsed_unreminded: int = 0
    lapsed_unwarned: int = 0
    lapsed_reminded_on: date | None = None


SEVERAL_PAGES = 0
"""The count of a suggestion if the debtors fill several pages, and were not all counted."""


def preview_reminder(
    database: Database,
    lookups: Lookups,
    unit: str,
    unit_name: str = "",
    own_id: UUID | None = None,
) -> FeeReminderPreview:
    """The reminder `own_id` counts as not yet sent, so a repeated request gets the same counts."""
    pages = list(debtor_pages(lookups, [unit]))
    with database.read_only() as session:
        template = template_for(session, FEE_REMINDER.name, DEFAULT_LANGUAGE)
        subject, text = render(template, vars(pages[0].fee) | {"unit": unit_name})
        text = with_payment_link(text, pages[0].fee.payment_link, DEFAULT_LANGUAGE)
        preview = FeeReminderPreview(subject=subject, text=text)
        for page in pages:
            _add_debtors(session, preview, page, own_id)
            _add_lapsed(session, preview, page)
    return preview


def suggest_reminder(
    database: Database, lookups: Lookups, unit: str, branches: Sequence[str] = ()
) -> list[ToDo]:
    """Return the line about fees for a unit's weekly to-do list, if there is one.

    Only the first page of debtors is read. For a district or the party, `branches` are those that
    have no officer of their own to send reminders.
    """
    page = next(debtor_pages(lookups, [*branches] or [unit]))
    preview = FeeReminderPreview(subject="", text="")  # Only its counts are needed.
    with database.read_only() as session:
        # A reminder that has just been ordered has no deliveries yet, so would still seem due.
        if not _is_being_prepared(session, [unit, *branches]):
            _add_debtors(session, preview, page)
    if preview.is_due:
        count = SEVERAL_PAGES if page.next else preview.recipients + preview.letters
        return [ToDo(kind="remind_of_fee", count=count, branches=[*branches])]
    if page.stale:
        # These debtors may well have paid, so they cannot be reminded until fees are recorded.
        return [ToDo(kind="record_fees", branches=[*branches])]
    return []


def _is_being_prepared(session: Session, units: Sequence[str]) -> bool:
    unprepared = select(Message.id).where(TO_DEBTORS_CONDITION, ~Message.is_prepared)
    return session.scalar(unprepared.where(Message.unit.in_(units))) is not None


def _add_debtors(
    session: Session, preview: FeeReminderPreview, page: DebtorPage, own_id: UUID | None = None
) -> None:
    """Count each debtor on the page by what a reminder would do for them now."""
    last_times = last_reminded(session, page.ids, ORDERED_CONDITION & (Message.id != own_id))
    reachable = set(page.reachable)
    opted_out = unsubscribed(session, FEE_REMINDER.choice, reachable)
    preview.stale += page.stale
    for member_id in page.ids:
        reminded_at = last_times.get(member_id)
        if reminded_at and reminded_at + INTERVAL > clock.now():
            preview.reminded += 1
            continue
        if member_id in opted_out:
            preview.unsubscribed += 1
            continue
        if member_id in reachable:
            preview.recipients += 1
        else:
            preview.letters += 1
        if reminded_at is None or clock.day_of(reminded_at) < page.due_on[str(member_id)]:
            preview.is_due = True


def _add_lapsed(session: Session, preview: FeeReminderPreview, page: DebtorPage) -> None:
    lapsed_ids = page.to_end  # The lapsed members whose memberships an officer can end.
    mailed_at = last_reminded(session, lapsed_ids, Delivery.state == "sent")
    preview.lapsed_unreminded += len(lapsed_ids) - len(mailed_at)
    days = [clock.day_of(time) for time in mailed_at.values()]
    if preview.lapsed_reminded_on:
        days.append(preview.lapsed_reminded_on)
    preview.lapsed_reminded_on = max(days, default=None)
    preview.lapsed_unwarned += count_unwarned(session, page)


def new_reminder(request: FeeReminderRequest, preview: FeeReminderPreview) -> Message:
    """Build the message. Its text is for letters, since each e-mail is rendered when it is sent."""
    message = new_message(kind=FEE_REMINDER.name, digest=digest(request), **vars(request))
    message.subject = preview.subject[:MAX_LINE_LENGTH]
    message.text = preview.text
    message.audience = {"units": [request.unit], "member_list": "unpaid", "is_to_debtors": True}
    return message

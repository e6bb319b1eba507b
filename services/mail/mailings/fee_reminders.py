"""Previews and builds a reminder of the fee. Its sender chooses neither text nor recipients."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.languages import DEFAULT_LANGUAGE
from infra.contracts.recipients import DebtorPage
from infra.core.ids import new_id
from infra.database import Database
from infra.database.idempotent_create import digest
from infra.localisation import clock
from infra.validation.fields import MAX_LINE_LENGTH, NewId, Text, UnitCode
from services.mail.choices.preferences import unsubscribed
from services.mail.choices.reminder_limit import INTERVAL, count_unwarned, last_reminded
from services.mail.lookups import Lookups, debtor_pages
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import TO_DEBTORS_CONDITION, Message, new_message
from services.mail.texts.kinds import FEE_REMINDER
from services.mail.texts.templates import render, template_for, with_payment_link
from services.mail.this_week.rules import Thing


@dataclass(frozen=True, kw_only=True)
class FeeReminderRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode


@dataclass(kw_only=True)
class FeeReminderPreview:
    """What a reminder would say, and what it would do for the members whose fee is overdue.

    `recipients` would get an e-mail, and `letters` a letter. It skips the `unsubscribed`, those
    `reminded` within 30 days, and the `stale`, whose branch has recorded no fee for 45 days.
    `is_due` is true if somebody awaits their first reminder, or the one before they lapse.

    Of the lapsed members whose memberships can be ended, `lapsed_unreminded` have been sent no
    e-mail reminder, and the latest one to any of the others was sent on `lapsed_reminded_on`.
    `lapsed_unwarned` have not yet had 30 days to answer a last reminder, so do not end them.
    """

    subject: Annotated[str, Text(max_length=10_000)]
    text: Annotated[str, Text(max_length=100_000)]
    recipients: int = 0
    letters: int = 0
    unsubscribed: int = 0
    reminded: int = 0
    stale: int = 0
    is_due: bool = False
    lapsed_unreminded: int = 0
    lapsed_unwarned: int = 0
    lapsed_reminded_on: date | None = None


def preview_reminder(
    database: Database, lookups: Lookups, unit: str, unit_name: str = ""
) -> FeeReminderPreview:
    pages = list(debtor_pages(lookups, [unit]))
    with database.read_only() as session:
        template = template_for(session, FEE_REMINDER.name, DEFAULT_LANGUAGE)
        subject, text = render(template, vars(pages[0].fee) | {"unit": unit_name})
        text = with_payment_link(text, pages[0].fee.payment_link, DEFAULT_LANGUAGE)
        preview = FeeReminderPreview(subject=subject, text=text)
        for page in pages:
            _count_page(session, preview, page)
            preview.lapsed_unwarned += count_unwarned(session, page)
    return preview


def suggest_reminder(
    database: Database, lookups: Lookups, unit: str, branches: Sequence[str] = ()
) -> list[Thing]:
    """Suggest a reminder if one is due on the first page of debtors. With more, give no count."""
    page = next(debtor_pages(lookups, [*branches] or [unit]))
    preview = FeeReminderPreview(subject="", text="")
    just_ordered = select(Message.id).where(TO_DEBTORS_CONDITION, ~Message.is_prepared)
    with database.read_only() as session:
        if not session.scalar(just_ordered.where(Message.unit.in_([unit, *branches]))):
            _count_page(session, preview, page)
    count = 0 if page.next else preview.recipients + preview.letters
    if preview.is_due:
        return [Thing(kind="remind_of_fee", count=count, branches=[*branches])]
    return [Thing(kind="record_fees", branches=[*branches])] if page.stale else []


def _count_page(session: Session, preview: FeeReminderPreview, page: DebtorPage) -> None:
    last = last_reminded(session, page.ids)
    reachable = set(page.reachable)
    opted_out = unsubscribed(session, FEE_REMINDER.choice, reachable)
    preview.stale += page.stale
    for member_id in page.ids:
        if (at := last.get(member_id)) and at + INTERVAL > clock.now():
            preview.reminded += 1
        elif member_id in opted_out:
            preview.unsubscribed += 1
        else:
            preview.recipients += member_id in reachable
            preview.letters += member_id not in reachable
            preview.is_due |= at is None or clock.day_of(at) < page.due_on[str(member_id)]
    mailed = last_reminded(session, page.to_end, Delivery.state == "sent")
    preview.lapsed_unreminded += len(page.to_end) - len(mailed)
    for day in map(clock.day_of, mailed.values()):
        preview.lapsed_reminded_on = max(day, preview.lapsed_reminded_on or day)


def new_reminder(request: FeeReminderRequest, preview: FeeReminderPreview) -> Message:
    """Build the message. Its text is for letters, since each e-mail is rendered when it is sent."""
    message = new_message(kind=FEE_REMINDER.name, digest=digest(request), **vars(request))
    message.subject = preview.subject[:MAX_LINE_LENGTH]
    message.text = preview.text
    message.audience = {"units": [request.unit], "member_list": "unpaid", "is_to_debtors": True}
    return message

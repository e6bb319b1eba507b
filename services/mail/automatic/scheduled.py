"""Queues the mail that is sent by the clock: reminders of tomorrow's occasions, and Monday's mail.

The jobs run every ten minutes. A message's id is derived from its cause with `automatic_id`, and an
id that is already stored is ignored, so a repeated run queues nothing more.
"""

from calendar import FRIDAY
from collections import defaultdict
from collections.abc import Sequence
from datetime import date, timedelta
from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.contracts.weeks import Officer
from infra.database import insert_ignore
from infra.localisation import clock
from services.mail.automatic.storing import (
    queue_with_deliveries,
)
from services.mail.messages.models import (
    Message,
    automatic_id,
    event_cutoff,
    morning_of,
    new_message,
    restored_at,
)
from services.mail.texts import kinds

MONDAY_MAIL_NAMESPACE = UUID("7c0e5f1a-3b52-4d86-9a47-e1d20c6b8f35")
"""The UUID namespace for the ids of the weekly mail that officers get on Mondays."""


def reminder_day(session: Session) -> date | None:
    """Return tomorrow's date if it is time to send tomorrow's reminders, and otherwise None."""
    morning = morning_of(clock.today())
    restored = restored_at(session)
    if clock.now() < morning:
        return None
    if restored is not None and restored >= morning:
        # Today's reminders may have been sent already, and be missing from the restored backup.
        return None
    return clock.today() + timedelta(days=1)


def queue_reminders(session: Session, source: str, occasion_ids: Sequence[UUID], day: date) -> None:
    """Queue a reminder to the participants of each activity or course session held on `day`."""
    messages = [
        new_message(
            id=automatic_id(occasion_id, f"reminder {day}"),
            kind=kinds.REMINDER.name,
            source=source,
            about_id=occasion_id,
        )
        for occasion_id in occasion_ids
    ]
    insert_ignore(session, Message, messages)


def is_monday_mail_due(session: Session) -> bool:
    """Whether it is time for the weekly mail to officers, which is sent on Mondays from 09:00.

    If the service was down all Monday, the mail is sent on the first weekday on which it runs.
    """
    today = clock.today()
    monday_morning = morning_of(clock.monday_of(today))
    if today.weekday() > FRIDAY or clock.now() < morning_of(today):
        return False
    if event_cutoff(session) >= monday_morning:
        # The database was created or restored since then, so it cannot tell if the mail was sent.
        return False
    queued_condition = exists().where(
        Message.kind == kinds.WEEK.name, Message.created_at >= monday_morning
    )
    return not session.scalar(select(queued_condition))


def queue_monday_mail(session: Session, officers: Sequence[Officer]) -> None:
    """Queue the weekly mail to each unit's officers. A second call that week adds nothing."""
    member_ids: dict[str, set[UUID]] = defaultdict(set)
    for officer in officers:
        member_ids[officer.unit].add(officer.member_id)
    recipients = {}
    for unit, ids in sorted(member_ids.items()):
        message_id = automatic_id(MONDAY_MAIL_NAMESPACE, f"{unit} {clock.monday_of(clock.today())}")
        recipients[new_message(id=message_id, kind=kinds.WEEK.name, unit=unit)] = ids
    queue_with_deliveries(session, recipients)

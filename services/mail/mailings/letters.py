"""Finds the members who can get an officer's message only as a letter, on paper.

For example, a mailing to Anna bounces, and she has no other e-mail address. Membership then prints
a letter for her with what `read_paper_copy` returns. People who have since left the message's
audience, for example by moving to another branch, are left out.
"""

from dataclasses import replace
from uuid import UUID

from infra.contracts.languages import DEFAULT_LANGUAGE
from infra.contracts.occasions import OccasionDetails
from infra.contracts.recipients import PaperCopy
from infra.database import Database
from services.mail.lookups import Lookups
from services.mail.mailings.missed import addressee_ids_where
from services.mail.messages.deliveries import ADDRESS_FAULTS, Delivery
from services.mail.messages.delivery_counts import Counts
from services.mail.messages.models import Message
from services.mail.texts.kinds import KINDS
from services.mail.texts.occasions import skip_cancelled_date, with_later_dates
from services.mail.texts.phrases import PHRASES


def _has_letters(message: Message) -> bool:
    rules = KINDS[message.kind].sent_by_officers
    return rules is not None and rules.has_letters and not message.is_to_prospects


def count_letters(message: Message, counts: Counts) -> int:
    """Count the recipients who can be sent a letter, because they have no working address."""
    if not _has_letters(message):
        return 0
    return sum(count for (_, reason), count in counts.items() if reason in ADDRESS_FAULTS)


def read_paper_copy(database: Database, lookups: Lookups, message_id: UUID) -> PaperCopy | None:
    """Return who needs a message as a letter, and the details of any occasion that it invites to.

    Returns None if the message cannot be sent by post, or if its occasion is over or cancelled.
    """
    with database.read_only() as session:
        message = session.get(Message, message_id)
        if not message or not message.unit or not _has_letters(message):
            return None
        fault_condition = (Delivery.message_id == message_id) & Delivery.reason.in_(ADDRESS_FAULTS)
        unreached_ids = addressee_ids_where(session, fault_condition)
    details = ""
    is_formal = False
    if message.source and message.about_id:
        occasion = lookups.occasion(message.source, message.about_id)
        occasion = skip_cancelled_date(occasion)
        if occasion.is_over or occasion.is_cancelled:
            return None
        is_formal = occasion.is_formal
        details = _format_for_letter(lookups, occasion)
    still_in_audience = lookups.still_in_audience(message.audience, unreached_ids)
    return PaperCopy(
        unit=message.unit,
        board_only=message.board_only,
        is_formal=is_formal,
        details=details,
        member_ids=list(still_in_audience),
    )


def _format_for_letter(lookups: Lookups, occasion: OccasionDetails) -> str:
    """Format the time, place, agenda and any later dates, but not the online meeting's link."""
    phrases = PHRASES[DEFAULT_LANGUAGE]
    leader = lookups.byline(occasion.leader_id) if occasion.leader_id else None
    details = phrases.format_details(replace(occasion, link=None), page=None, leader=leader)
    if occasion.later_dates:
        dates = phrases.format_dates(with_later_dates(occasion), described=occasion, waits=())
        details += f"\n\n{dates}"
    return details

"""Applies the notices in the bounce mailbox to their deliveries.

Only the SMTP relay and the recipient see a delivery's random id, so nobody else can forge a notice.
"""

import re
import time
from collections import Counter
from collections.abc import Mapping
from email.headerregistry import Address
from uuid import UUID

import structlog
from sqlalchemy.orm import Session

from infra.database import Database
from infra.database.job_records import skip_failed_records
from infra.domain.organisation.merges import follow_merges
from services.mail.messages.bounces import reason_of, record_bounce
from services.mail.messages.deliveries import SENDING, Delivery
from services.mail.messages.households import housemates_of
from services.mail.messages.models import Message
from services.mail.preferences.preferences import (
    Choice,
    MergedPerson,
    lock_preferences,
    save_preferences,
)
from services.mail.sending.reading_bounces.notices import (
    BounceNotice,
    parse_headers,
    read_bounce_notice,
)
from services.mail.texts.kinds import choice_of

log = structlog.get_logger(__name__)

RECIPIENT_HEADERS = ("Delivered-To", "X-Original-To", "Envelope-To", "To")


def find_delivery_id(raw: bytes, notice: BounceNotice, bounce_address: Address) -> UUID | None:
    """Return the id of the delivery that a bounce or spam complaint is about, or None.

    The id is part of the return address, to which bounces are sent and which complaints quote.
    """
    local = re.escape(bounce_address.username)
    domain = re.escape(bounce_address.domain)
    pattern = rf"(?<![\w.+-]){local}\+([0-9a-f]{{32}})@{domain}(?![\w.-])"
    message = parse_headers(raw)
    places = [str(value) for name in RECIPIENT_HEADERS for value in message.get_all(name, [])]
    if notice.kind == "complaint":
        places.append(raw.decode("latin-1"))
    match = re.search(pattern, "\n".join(places), re.IGNORECASE | re.ASCII)
    return UUID(match[1]) if match else None


def record_notifications(
    database: Database, bounce_address: Address, messages: Mapping[int, bytes]
) -> list[int]:
    """Record bounces and complaints. Returns the IMAP UIDs of the messages that name a delivery."""
    handled = []
    kinds = Counter[str]()
    for uid in skip_failed_records(messages, "uid"):
        time.sleep(0)  # Lets requests run between two messages.
        raw = messages[uid]
        notice = read_bounce_notice(raw)
        delivery_id = find_delivery_id(raw, notice, bounce_address)
        if delivery_id is None:
            continue
        with database.transaction() as session:
            if notice.kind == "failure":
                record_failure(session, delivery_id, notice.status)
            elif notice.kind == "complaint":
                record_complaint(session, delivery_id)
        handled.append(uid)
        kinds[notice.kind] += 1
    if handled:
        log.info(
            "bounce_mailbox_read",
            failures=kinds["failure"],
            complaints=kinds["complaint"],
            others=kinds["other"],
        )
    return handled


def record_failure(session: Session, delivery_id: UUID, status: str | None) -> None:
    """Record a bounce, unless the delivery is missing, has bounced already or was never sent."""
    delivery = session.get(Delivery, delivery_id, with_for_update=True)
    if delivery is not None and delivery.state in (SENDING, "sent", "unknown"):
        record_bounce(session, delivery, reason_of(status))


def record_complaint(session: Session, delivery_id: UUID) -> None:
    """After a spam complaint, unsubscribe everybody at the e-mail address that complained.

    They are unsubscribed from mailings and from the reported message's category of mail. A mail
    preference that they changed after that message was sent is kept.
    """
    lock_preferences(session)
    delivery = session.get(Delivery, delivery_id)
    if delivery is None or delivery.addressee_id is None or delivery.sent_at is None:
        return
    # Act only if the delivery still names the person's e-mail address, and its unsubscribe link has
    # not been revoked. Otherwise the complaint may come from somebody else's mailbox.
    if delivery.address_id is None or delivery.token_digest is None:
        return
    person_ids = [delivery.addressee_id, *housemates_of(session, delivery.id)]
    group = choice_of(session.get_one(Message, delivery.message_id))
    for merged in follow_merges(session, MergedPerson, person_ids).values():
        for name in {"mailings", group or "mailings"}:
            choice = session.get(Choice, (merged.last_id, name))
            if choice is None or choice.is_from_merge or choice.changed_at < delivery.sent_at:
                save_preferences(session, merged.last_id, {name: False})

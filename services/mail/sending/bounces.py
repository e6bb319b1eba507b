"""Reads delivery status notifications (RFC 3464). They are untrusted input."""

import re
from collections.abc import Mapping
from email.headerregistry import Address
from email.message import Message
from email.parser import BytesHeaderParser
from uuid import UUID

import structlog

from infra.chunks import in_chunks
from infra.database import Database
from services.mail.messages.deliveries import record_bounce
from services.mail.sending.smtp import is_dead_address

RECIPIENT_HEADERS = ("Delivered-To", "X-Original-To", "Envelope-To", "To")
STATUS_TYPES = ("message/delivery-status", "message/global-delivery-status")
MAX_PARTS = 10
MAX_RECIPIENTS = 20
BOUNDARY = re.compile(r'boundary="?([^";\r\n]{1,70})', re.IGNORECASE)
STATUS = re.compile(r"(?<![\d.])[45]\.\d{1,3}\.\d{1,3}(?!\.?\d)")


def parse_headers(raw: bytes) -> Message:
    """Parse the headers, and keep the body as text. Parsing nested parts can take minutes."""
    return BytesHeaderParser().parsebytes(raw)


def find_delivery_id(message: Message, bounce_address: Address) -> UUID | None:
    """Return the delivery whose return address the message was sent to, if any."""
    local, domain = re.escape(bounce_address.username), re.escape(bounce_address.domain)
    pattern = rf"(?<![\w.+-]){local}\+([0-9a-f]{{32}})@{domain}(?![\w.-])"
    for name in RECIPIENT_HEADERS:
        for value in message.get_all(name, []):
            if match := re.search(pattern, str(value), re.IGNORECASE | re.ASCII):
                return UUID(match[1])
    return None


def failure_statuses(message: Message) -> list[str]:
    """Return the status of each recipient whose delivery failed, such as `5.1.1`.

    There can be several, if the address forwards. A delay warning or an auto-reply has none.
    """
    blocks = re.split(rb"\r?\n\r?\n", _status_part(message), maxsplit=MAX_RECIPIENTS)
    recipients = [parse_headers(block.lstrip()) for block in blocks]
    return [
        _status_of(fields)
        for fields in recipients
        if str(fields["Action"]).strip().lower().startswith("failed")
    ]


def _status_part(message: Message) -> bytes:
    """Return the report's own status fields. A report that is only attached does not count."""
    # `get_boundary` raises for some malformed parameters, and is slow for others.
    boundary = BOUNDARY.search(str(message["Content-Type"]))
    if boundary is None:
        return b""
    delimiter = b"\n--" + boundary[1].encode(errors="replace")
    for raw in (b"\n" + _body_of(message)).split(delimiter, MAX_PARTS)[1:]:
        part = parse_headers(raw.partition(b"\n")[2])
        if part.get_content_type() in STATUS_TYPES:
            return _body_of(part)
    return b""


def _body_of(message: Message) -> bytes:
    body = message.get_payload(decode=True)
    return body if isinstance(body, bytes) else b""


def _status_of(fields: Message) -> str:
    """Exim always reports 5.0.0. The remote server's reply can then have the real status."""
    statuses = STATUS.findall(f"{fields['Status']} {fields['Diagnostic-Code']}")
    return next((status for status in statuses if not status.endswith(".0.0")), "5.0.0")


log = structlog.get_logger(__name__)


def record_notifications(
    database: Database, bounce_address: Address, messages: Mapping[int, bytes]
) -> list[int]:
    """Record and commit the bounces. Returns the UIDs of all messages sent to a return address."""
    handled, failures = [], []
    for [(uid, raw)] in in_chunks(messages.items(), 1):
        message = parse_headers(raw)
        delivery_id = find_delivery_id(message, bounce_address)
        if delivery_id is None:
            continue
        handled.append(uid)
        if statuses := failure_statuses(message):
            failures.append((delivery_id, all(map(is_dead_address, statuses))))
    if failures:
        with database.transaction() as session:
            for delivery_id, is_dead in sorted(failures):
                record_bounce(session, delivery_id, is_address_dead=is_dead)
    if handled:
        log.info("notifications_read", failures=len(failures), others=len(handled) - len(failures))
    return handled

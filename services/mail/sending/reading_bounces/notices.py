"""Classifies the messages in the bounce mailbox, which are untrusted input.

Each sent mail has its own return address, so anything that arrives there counts as a bounce of that
mail, unless this module recognises it as a delay warning, a receipt or an auto-reply.
"""

import re
from collections.abc import Iterator
from email.message import Message
from email.parser import BytesHeaderParser
from typing import Literal, NamedTuple

MAX_PARTS = 30
MAX_TEXT_LENGTH = 20_000

# The line between two MIME parts, whatever its boundary is.
DELIMITER = re.compile(rb"\n--\S[^\n]*\n")

# A bounce usually ends by quoting our own mail, whose words must not be taken for the bounce's. The
# quotation is either a MIME part of its own, or plain text that begins with our mail's headers.
QUOTATION_TYPES = ("message/rfc822", "message/global", "text/rfc822-headers")
QUOTATION_START = re.compile(
    r"^(Received|Return-Path|Message-ID|DKIM-Signature):", re.IGNORECASE | re.MULTILINE
)

# A status code such as 5.1.1, but not a part of an IP address such as 10.5.1.1.
STATUS = re.compile(r"(?<![\d.])[45]\.\d{1,3}\.\d{1,3}(?!\.?\d)")
BLOCKLIST = re.compile(
    r"(black|block) ?list|spamhaus|spamcop|\b(dns|r)bl\b|reputation", re.IGNORECASE
)

# A standard delivery report has a line such as "Action: failed".
ACTION = re.compile(r"^Action:[ \t]*(\w+)", re.IGNORECASE | re.MULTILINE)
HARMLESS_ACTIONS = {"delayed", "delivered", "deliverable", "relayed", "expanded"}

# The recipient marked our mail as spam. Outlook reports that with a header of its own.
COMPLAINT = re.compile(r"^Feedback-Type:[ \t]*(abuse|fraud|opt-out)", re.IGNORECASE | re.MULTILINE)
OUTLOOK_COMPLAINT = re.compile(rb"^X-HmXmrOriginalRecipient:", re.IGNORECASE | re.MULTILINE)

# The rest recognise notices that follow no standard, by their sender, headers and wording.
MAIL_SYSTEM = re.compile(r"daemon|post_?master|mail.deliver|<>", re.IGNORECASE)
REPLY_HEADERS = ("X-Auto-Response-Suppress", "X-Autoreply", "X-Autorespond", "In-Reply-To")
REPLY_SUBJECT = re.compile(r"^\W*(auto|re:|out of )", re.IGNORECASE)
DELAY_SUBJECT = re.compile(
    r"^\W*(warning|delayed)|\(delay\)|: (warning|delayed)\s*$", re.IGNORECASE
)
DELAY_TEXT = re.compile(
    r"warning (message )?only|(only|just) a warning|(has been|is) delayed|not yet been delivered"
    r"|will (be retried|keep trying|continue to (try|be made))|not need to resend",
    re.IGNORECASE,
)


class BounceNotice(NamedTuple):
    """The meaning of a message in the bounce mailbox. `status` is a code such as `5.1.1`."""

    kind: Literal["failure", "complaint", "other"]
    status: str | None = None


def parse_headers(raw: bytes) -> Message:
    """Parse only the headers, because parsing deeply nested MIME parts can take minutes."""
    return BytesHeaderParser().parsebytes(raw)


def read_bounce_notice(raw: bytes) -> BounceNotice:
    """Classify a standard notice (RFC 3464, RFC 5965) by its fields, and others by wording."""
    parts = list(_own_parts(raw))
    whole_text = "\n".join(part_text for _, part_text in parts)
    text = QUOTATION_START.split(whole_text, maxsplit=1)[0]
    for content_type, fields in parts:
        if content_type == "message/feedback-report":
            return BounceNotice("complaint" if COMPLAINT.search(fields) else "other")
        if content_type.endswith("disposition-notification"):
            return BounceNotice("other")  # A read receipt.
        actions = ACTION.findall(fields) if content_type.endswith("delivery-status") else []
        if actions:
            is_harmless = {action.lower() for action in actions} <= HARMLESS_ACTIONS
            return BounceNotice("other") if is_harmless else _failure(f"{fields}\n{text}")
    if OUTLOOK_COMPLAINT.search(raw):
        return BounceNotice("complaint")
    message = parse_headers(raw)
    is_delay = DELAY_SUBJECT.search(str(message["Subject"])) or DELAY_TEXT.search(text)
    return BounceNotice("other") if is_delay or _is_reply(message) else _failure(text)


def _own_parts(raw: bytes) -> Iterator[tuple[str, str]]:
    """Yield the type and text of each MIME part of a bounce, stopping at the quoted original."""
    for chunk in DELIMITER.split(raw, MAX_PARTS):
        part = parse_headers(chunk)
        if part.get_content_type() in QUOTATION_TYPES:
            return
        body = part.get_payload(decode=True)
        if isinstance(body, bytes):
            yield part.get_content_type(), body[:MAX_TEXT_LENGTH].decode("latin-1")


def _failure(text: str) -> BounceNotice:
    """Return a failure notice with the first status code in `text` that is not generic (x.0.0).

    A text that has no such code but names a blocklist gets 5.7.1, which blames the sender.
    """
    statuses = (status for status in STATUS.findall(text) if not status.endswith(".0.0"))
    fallback = "5.7.1" if BLOCKLIST.search(text) else None
    return BounceNotice("failure", next(statuses, fallback))


def _is_reply(message: Message) -> bool:
    """Whether the message is a reply or an auto-reply, rather than a bounce.

    The sender is checked first, because mail systems give bounces the same headers as auto-replies.
    """
    if "X-Failed-Recipients" in message or MAIL_SYSTEM.search(str(message["From"])):
        return False
    return (
        str(message["Auto-Submitted"]).lower().startswith("auto-replied")
        or str(message["Precedence"]).lower() == "auto_reply"
        or any(name in message for name in REPLY_HEADERS)
        or REPLY_SUBJECT.search(str(message["Subject"])) is not None
    )

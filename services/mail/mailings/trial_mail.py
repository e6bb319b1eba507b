"""Sends a draft of a mailing to its author as a test. Nothing is stored, and nothing is retried."""

from uuid import uuid4

from infra.config import Config
from infra.contracts.recipients import Recipient
from infra.core.errors import Conflict, Unavailable
from services.mail.mailings.files import read_files
from services.mail.mailings.schemas import (
    Draft,
)
from services.mail.sending.composing import Composer, encode_files
from services.mail.sending.refusals import Refusal
from services.mail.sending.transports import Envelope, ServerDown, open_transport
from services.mail.texts.contents import Content
from services.mail.texts.kinds import MAILING
from services.mail.texts.templates import Wording

UNREACHABLE = "Mail cannot reach your address in the register. Have the address corrected."
TEST_TIMEOUT_SECONDS = 10.0


def send_test_mail(
    settings: Config, template: Wording, draft: Draft, unit_name: str, recipient: Recipient
) -> None:
    """Send a mailing to its author at once, with "Test:" before its subject."""
    values = {"subject": draft.subject, "text": draft.text, "unit": unit_name}
    values["contact_address"] = recipient.reply_to or ""
    content = Content(values | {"first_name": recipient.first_name or ""})
    template = template._replace(subject=f"Test: {template.subject}")
    files = encode_files(read_files(draft.files))
    composer = Composer(settings, MAILING.name, template, recipient.language, files)
    try:
        envelope = composer.compose(uuid4(), recipient.email, "test", content)
    except UnicodeError:
        raise Conflict("email_address_unreachable", UNREACHABLE) from None
    _send_or_raise(settings, envelope._replace(person_id=recipient.person_id))


def _send_or_raise(settings: Config, envelope: Envelope) -> None:
    """Raise Conflict if the author's e-mail address is at fault, or Unavailable for the server."""
    try:
        with open_transport(settings, TEST_TIMEOUT_SECONDS) as transport:
            # There is no delivery to record before the mail leaves, so `begin` always agrees.
            outcome = transport.send(envelope, begin=lambda: True)
    except ServerDown:
        outcome = None
    if isinstance(outcome, Refusal) and outcome.blames_address:
        raise Conflict("email_address_unreachable", UNREACHABLE)
    if outcome is None or isinstance(outcome, Refusal) or outcome.state == "unknown":
        raise Unavailable(
            "The mail server does not take mail now. Try later, or tell the operator."
        )
    if outcome.state != "sent":  # The server does not support the characters in the address.
        raise Conflict("email_address_unreachable", UNREACHABLE)

"""Composes an e-mail without sending it."""

from uuid import uuid4

from services.mail.sending.composing import Composer
from services.mail.texts.contents import Content
from services.mail.texts.templates import BUILT_IN, Wording
from tests.mail.harness import MailHarness
from tests.servers.smtp import Received

TOKEN = "k" * 32


def compose(
    mail_harness: MailHarness, kind: str, content: Content, template: Wording | None = None
):
    composer = Composer(mail_harness.settings, kind, template or BUILT_IN["sv"][kind])
    envelope = composer.compose(uuid4(), "asa@example.se", TOKEN, content)
    return Received(envelope.sender, envelope.recipient, envelope.content)

"""Composes an e-mail without sending it."""

from uuid import uuid4

from services.mail.sending.composing import Composer
from services.mail.texts.contents import Content
from services.mail.texts.templates import BUILT_IN, Wording
from tests.mail.office import Office
from tests.servers.smtp import Received

TOKEN = "k" * 32


def compose(office: Office, kind: str, content: Content, template: Wording | None = None):
    composer = Composer(office.settings, kind, template or BUILT_IN["sv"][kind])
    return Received(*composer.compose(uuid4(), "asa@example.se", TOKEN, content))

"""Reads the mail that an installation has sent."""

import re
from email import message_from_bytes, policy
from email.message import EmailMessage
from mailbox import Maildir
from pathlib import Path

from tests.conftest import System
from tests.support.process import eventually
from tests.support.secret_mail import texts_sent_to


def wait_for_mail(system: System, address: str, words: str) -> None:
    eventually(lambda: any(words in text for text in texts_sent_to(system, address)), words)


def mailed_path(system: System, address: str, start: str) -> str:
    """Wait for a mail with a link that begins like this, and return the link without its host."""
    pattern = re.compile(rf"{re.escape(start)}\S+")
    texts = eventually(lambda: pattern.findall("".join(texts_sent_to(system, address))), start)
    return str(texts[-1])


def messages_about(system: System, subject: str) -> list[EmailMessage]:
    """Return the sent messages whose subject contains these words."""
    mailbox = Maildir(Path(system.running["mail"].env["SAMTAL_HOME"]) / "mailbox")
    messages = (message_from_bytes(mail.as_bytes(), policy=policy.default) for mail in mailbox)
    return [message for message in messages if subject in message["Subject"]]


def recipients(system: System, subject: str) -> list[str]:
    return sorted(message["To"] for message in messages_about(system, subject))

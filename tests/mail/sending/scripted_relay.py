"""A relay that refuses mail, and the steps that the tests of the pause and the quota share."""

from collections import Counter
from dataclasses import dataclass, replace
from datetime import timedelta

from sqlalchemy import select, update

from infra.config.mail_settings import Quota
from services.mail.messages.deliveries import Delivery
from services.mail.messages.priorities import BULK
from services.mail.sending.status import Pause, find_pause
from services.mail.texts.kinds import KINDS
from tests.mail.harness import MailHarness
from tests.mail.sending.odd_server import Conversation

QUOTA = b"550 5.4.5 Daily user sending quota exceeded"
UNKNOWN = b"550 5.1.1 User unknown"
OPAQUE = b"554 5.7.1 No"
HOUR = timedelta(hours=1)


@dataclass
class Limit:
    """Refuses `command` once the server has accepted `messages`, and always for dead addresses."""

    messages: int
    reply: bytes = QUOTA
    command: bytes = b"RCPT"
    refused: int = 0

    def __call__(self, talk: Conversation, command: bytes) -> bytes | None:
        is_reached = len(talk.server.recipients) >= self.messages
        if command != self.command or not (is_reached or b"<dead" in talk.recipient):
            return None
        self.refused += 1
        return self.reply + b" " + talk.recipient.strip().partition(b":")[2]


def write(mail_harness: MailHarness, count: int, prefix: str = "", kind: str = "mailing") -> None:
    """Write to new people only."""
    earlier = mail_harness.lookups.people
    mail_harness.lookups.people = {}
    for _ in range(count):
        mail_harness.person(prefix)
    mail_harness.write(kind)
    mail_harness.lookups.people |= earlier


def states(mail_harness: MailHarness) -> Counter[str]:
    with mail_harness.database.read_only() as session:
        return Counter(session.scalars(select(Delivery.state)))


def pause_of(mail_harness: MailHarness, priority: int = BULK) -> Pause | None:
    with mail_harness.database.read_only() as session:
        return find_pause(session, mail_harness.settings.mail.quota, priority)


def set_quota(mail_harness: MailHarness, messages: int, period: timedelta = HOUR) -> None:
    mail = replace(mail_harness.settings.mail, quota=Quota(messages, period))
    mail_harness.settings = replace(mail_harness.settings, mail=mail)


def write_as(mail_harness: MailHarness, count: int, kind: str, prefix: str = "") -> None:
    """Write mail that is queued like `kind`, but needs none of that kind's lookups."""
    earlier_ids = list(mail_harness.lookups.people)
    write(mail_harness, count, prefix)
    new_deliveries = update(Delivery).where(Delivery.addressee_id.not_in(earlier_ids))
    with mail_harness.database.transaction() as session:
        session.execute(new_deliveries.values(priority=KINDS[kind].priority))

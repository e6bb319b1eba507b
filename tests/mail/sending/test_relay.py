"""Refusals over time, and the quota. Each `office.send()` is a new sender, as after a restart."""

from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass, replace
from datetime import timedelta
from uuid import uuid4

import pytest
from environs import Env
from sqlalchemy import select, update

from infra import clock
from infra.errors import ConfigError
from infra.mail_settings import Quota, read_mail_settings
from infra.observability import outages
from infra.validation.query_strings import Paging
from services.mail.mailings.missed import list_missed, resend
from services.mail.messages.deliveries import Delivery
from services.mail.messages.kinds import BULK, CODE
from services.mail.messages.models import Message
from services.mail.sending import relay
from services.mail.sending.refusals import redact
from services.mail.sending.relay import Pause
from services.mail.sending.sender import RateLimiter
from services.mail.sending.smtp import ServerDown
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.office import Office, activity
from tests.mail.sending.odd_server import Conversation
from tests.servers import PostgresServer
from tests.support.databases import copied, new_database

pytestmark = pytest.mark.slow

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


@pytest.fixture
def run(office: Office, monkeypatch: pytest.MonkeyPatch) -> Callable[..., None]:
    """Send for some seconds of a clock that moves in steps."""
    now = [clock.now()]
    monkeypatch.setattr(clock, "now", lambda: now[0])
    monkeypatch.setattr(RateLimiter, "wait", lambda _: None)

    def send_for(seconds: int, step: int = 1) -> None:
        for _ in range(0, seconds, step):
            office.send()
            now[0] += timedelta(seconds=step)

    return send_for


def write(office: Office, count: int, prefix: str = "", kind: str = "mailing") -> None:
    """Write to new people only."""
    earlier = office.others.people
    office.others.people = {}
    for _ in range(count):
        office.person(prefix)
    office.write(kind)
    office.others.people |= earlier


def states(office: Office) -> Counter[str]:
    with office.database.read_only() as session:
        return Counter(session.scalars(select(Delivery.state)))


def pause_of(office: Office, priority: int = BULK) -> Pause | None:
    with office.database.read_only() as session:
        return relay.find_pause(session, office.settings.mail.quota, priority)


def set_quota(office: Office, messages: int, period: timedelta = HOUR) -> None:
    mail = replace(office.settings.mail, quota=Quota(messages, period))
    office.settings = replace(office.settings, mail=mail)


@pytest.mark.parametrize(
    ("command", "reply"),
    [
        *((command, QUOTA) for command in (b"MAIL", b"RCPT", b"DATA", b".")),
        *((b"RCPT", reply) for reply in (UNKNOWN, OPAQUE, b"450 4.7.1 Later")),
    ],
)
def test_refusing_relay_pauses_and_everybody_gets_one_copy(
    office: Office, serve, run, command: bytes, reply: bytes
) -> None:
    accepted = serve(limit := Limit(10, reply, command))
    write(office, 40)
    run(1800, 60)
    pause = pause_of(office)
    assert (pause.reason, pause.reply) == ("refusing", reply.decode())
    assert states(office) == {"sent": 10, "waiting": 30}
    limit.messages = 25
    run(1800, 60)
    assert states(office) == {"sent": 25, "waiting": 15}
    limit.messages = 99
    run(600, 60)
    assert (states(office), len(accepted), len(set(accepted))) == ({"sent": 40}, 40, 40)
    assert (pause_of(office), office.published()) == (None, [])


def test_run_of_temporary_refusals_slows_sending(office: Office, serve, run) -> None:
    serve(limit := Limit(10, b"450 4.7.1 Later"))
    write(office, 40)
    run(55)
    assert limit.refused < 20
    limit.messages = 99
    run(30)
    assert states(office) == {"sent": 40}


def test_address_deferred_for_a_week_is_listed_and_resent(office: Office, serve, run) -> None:
    accepted = serve(limit := Limit(0, b"452 4.2.2 Mailbox full"))
    write(office, 1)
    run(9 * 24 * 3600, 24 * 3600)
    with office.database.read_only() as session:
        message = session.scalars(select(Message)).one()
    [missed] = list_missed(office.database, office.others, message, Paging()).items
    assert (missed.state, missed.reason) == ("failed", "expired")
    limit.messages = 1
    assert resend(office.database, office.others, message) == 1
    run(1)
    assert (states(office), len(accepted)) == ({"sent": 1}, 1)


def test_quota_at_the_last_recipient_loses_nothing(office: Office, serve, run) -> None:
    serve(limit := Limit(2))
    write(office, 3)
    run(24 * 3600, 3600)
    limit.messages = 99
    run(1)
    assert states(office) == {"sent": 3}


@pytest.mark.parametrize(
    ("reply", "dead", "living"),
    [(UNKNOWN, 1, 0), (UNKNOWN, 10, 0), (UNKNOWN, 10, 3), (OPAQUE, 4, 0), (OPAQUE, 10, 3)],
)
def test_dead_addresses_stall_nothing_and_end(
    office: Office, serve, run, reply: bytes, dead: int, living: int
) -> None:
    accepted = serve(Limit(99, reply))
    write(office, dead, "dead", "reminder")
    write(office, living)
    run(8)
    assert len(accepted) == living
    run(50)
    ended = "bounced" if reply == UNKNOWN else "failed"
    assert states(office) == Counter({"sent": living, ended: dead})
    assert pause_of(office) is None


def test_scattered_dead_addresses_end_although_retried_together(office: Office, serve, run) -> None:
    serve(Limit(99, OPAQUE))
    for _ in range(5):
        write(office, 3, "dead", "reminder")
        write(office, 1)
        office.others.details = activity()
        run(1)
    run(50)
    assert (states(office), pause_of(office)) == ({"sent": 5, "failed": 15}, None)


def test_greylisting_of_everybody_ends(office: Office, smtp, run) -> None:
    write(office, 30, "later")
    run(120, 2)
    assert states(office) == {"sent": 30}


def test_code_and_new_message_are_tried_during_a_pause(office: Office, serve, run) -> None:
    accepted = serve(limit := Limit(0))
    write(office, 30)
    run(2400, 120)
    office.send()
    pause, refused = pause_of(office), limit.refused
    for _ in range(2):
        queue_sign_in_mail(office, office.person())
    run(1)
    assert (limit.refused, pause_of(office)) == (refused + 2, pause)
    limit.messages = 99
    run(10)
    assert len(accepted) == 2
    write(office, 1)
    run(1)
    assert states(office) == {"sent": 33}


def test_pause_ends_when_the_clock_is_set_back(office: Office, serve, run, travel) -> None:
    serve(limit := Limit(0))
    write(office, 30)
    travel(hours=1)
    office.send()
    limit.messages = 99
    travel(hours=-1)
    office.send()
    assert states(office)["sent"] == 25


def test_unreachable_relay_is_a_pause(office: Office) -> None:
    outages.mail_server().failed(ServerDown("refused"), "sender")
    assert pause_of(office) == Pause(reason="down")


def test_reply_keeps_no_part_of_an_address() -> None:
    reply = b"5.1.1 <asa.berg@hem.se>: Berg, asa.berg at hem.se unknown b+0f6b@party.example"
    assert redact(550, reply, "asa.berg@hem.se") == "550 5.1.1 at unknown"


def test_quota_holds_and_keeps_room_for_codes(office: Office, serve, run) -> None:
    accepted = serve(Limit(99))
    set_quota(office, 10)
    write(office, 12)
    run(3)
    assert (len(accepted), pause_of(office).reason, pause_of(office, CODE)) == (8, "quota", None)
    write(office, 2, kind="moved")
    run(1)
    assert len(accepted) == 9
    for person in (None, office.person(), office.person()):
        queue_sign_in_mail(office, person)
    run(3000, 1000)
    assert (len(accepted), pause_of(office, CODE).reason) == (10, "quota")
    run(2000, 1000)
    assert len(accepted) == len(set(accepted)) == 15


def test_concurrent_sender_counts_the_claimed_batch(office: Office, serve, run) -> None:
    def look_meanwhile(_: Conversation, command: bytes) -> None:
        if command == b"MAIL":
            pauses.append(pause_of(office).reason)

    pauses: list[str] = []
    serve(look_meanwhile)
    set_quota(office, 5)
    write(office, 9)
    run(1)
    assert pauses == ["quota"] * 4


def test_replicas_share_the_quota_and_the_pause(
    office: Office, serve, run, databases: PostgresServer
) -> None:
    def send_together(seconds: int) -> None:
        with ThreadPoolExecutor(4) as replicas:
            [*replicas.map(Office.send, [office] * 4)]
        run(seconds, seconds)

    url = copied(databases, f"mail_{uuid4().hex[:12]}", "mail")
    with closing(new_database(url, "mail")) as office.database:
        accepted = serve(limit := Limit(45))
        set_quota(office, 50)
        write(office, 60)
        send_together(3601)
        assert len(accepted) == 40
        send_together(60)
        assert (len(accepted), pause_of(office).reason) == (45, "refusing")
        limit.messages = 99
        # A delivery that several replicas tried waits longer for its next attempt.
        send_together(1800)
        send_together(1)
        assert (states(office), len(accepted)) == ({"sent": 60}, 60)


def test_mailing_that_waits_for_the_quota_does_not_expire(office: Office, serve, run) -> None:
    serve(Limit(99))
    set_quota(office, 2, timedelta(days=1))
    write(office, 10)
    run(10 * 86400, 86400)
    assert states(office) == {"sent": 10}


@pytest.mark.parametrize(
    ("text", "rate", "quota"),
    [("7", 7, None), ("7/s", 7, None), ("0/h", 0, None), ("500/h", 100, (500, HOUR))],
)
def test_rate_is_read_with_its_period(monkeypatch, text: str, rate: int, quota: object) -> None:
    monkeypatch.setenv("SAMTAL_MAIL_RATE", text)
    settings = read_mail_settings(Env(), None, None)
    assert (settings.rate, settings.quota) == (rate, quota)


@pytest.mark.parametrize("text", ["0.5", "-1", "10001", "5/week", "/h"])
def test_invalid_rate_names_the_remedy(monkeypatch, text: str) -> None:
    monkeypatch.setenv("SAMTAL_MAIL_RATE", text)
    with pytest.raises(ConfigError, match=r"SAMTAL_MAIL_RATE.*500/h"):
        read_mail_settings(Env(), None, None)


@pytest.mark.parametrize("reply", [OPAQUE, b"550 Relaying denied"])
def test_single_refusals_add_up_to_a_pause_and_wait(
    office: Office, serve, run, reply: bytes
) -> None:
    accepted = serve(limit := Limit(0, reply))
    for _ in range(6):
        write(office, 1)
        run(300, 60)
    assert (states(office), pause_of(office).reason) == ({"waiting": 6}, "refusing")
    limit.messages = 99
    run(300, 60)
    assert (states(office), len(accepted)) == ({"sent": 6}, 6)


@pytest.mark.parametrize(
    ("reply", "state"), [(UNKNOWN, "bounced"), (OPAQUE, "failed"), (b"450 4.1.2 No", "waiting")]
)
def test_many_dead_addresses_stop_pausing_once_other_mail_passes(
    office: Office, serve, run, reply: bytes, state: str
) -> None:
    serve(Limit(99, reply))
    write(office, 13, "dead")
    for _ in range(4):
        run(900, 60)
        write(office, 1)
    run(900, 60)
    assert (states(office), pause_of(office)) == ({"sent": 4, state: 13}, None)


def test_sending_again_to_bounced_addresses_is_no_pause(office: Office, serve, run) -> None:
    serve(Limit(99, UNKNOWN))
    write(office, 13, "dead")
    with office.database.transaction() as session:
        session.execute(update(Delivery).values(state="bounced", reason="no_such_address"))
        message = session.scalars(select(Message)).one()
    assert resend(office.database, office.others, message) == 13
    run(1)
    assert (states(office), pause_of(office)) == ({"bounced": 13}, None)


def test_refused_content_is_not_blamed_on_the_address(office: Office, serve, run) -> None:
    serve(Limit(0, b"554 Message rejected", b"."))
    write(office, 1)
    run(180, 60)
    assert states(office) == {"failed": 1}


def test_quota_pause_does_not_reveal_a_members_code(office: Office, serve, run) -> None:
    accepted = serve(Limit(99))
    set_quota(office, 10)
    queue_sign_in_mail(office, office.person())
    run(60, 60)
    write(office, 12)
    mailed_at = clock.now()
    run(60, 60)
    pause = pause_of(office)
    queue_sign_in_mail(office, office.person())
    run(60, 60)
    assert (len(accepted), pause_of(office), pause.until) == (9, pause, mailed_at + HOUR)

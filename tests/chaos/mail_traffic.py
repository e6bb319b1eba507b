"""Traffic that causes mail, and the comparison of deliveries with what the mail server received."""

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from datetime import timedelta
from typing import Any

from infra.localisation import clock
from services.mail.messages.deliveries import MAX_RETRY
from tests.chaos.stage import Stage
from tests.chaos.traffic import Reporter
from tests.chaos.truth import Truth
from tests.support.process import eventually

MailKey = tuple[str, str]
"""Identifies a mail by a member's id, and `welcome`, `confirmation` or the subject of a mailing."""

KINDS = {"Välkommen": "welcome", "Du är anmäld": "confirmation"}
ARRIVED = ("sent", "unknown")
ENDINGS = {
    "member": ARRIVED,
    "later": ARRIVED,
    "nobody": ("bounced", "suppressed"),
    "blocked": ("failed",),
}
"""The states in which mail may end, by the start of its address. See tests/servers/smtp.py."""

COPIES = {"sent": (1,), "unknown": (0, 1)}
MEMBERS_IN_BRANCH = 12
CLOCK_LAG = timedelta(seconds=5)
"""How far a service's clock may lag the stage's."""

DELIVERIES = """
    SELECT concat_ws('|', addressee_id, coalesce(subject, kind), state)
    FROM delivery JOIN message ON message.id = message_id"""
UNFINISHED = """
    SELECT (SELECT count(*) FROM delivery WHERE state IN ('waiting', 'sending'))
        + (SELECT count(*) FROM message WHERE NOT is_prepared)"""


class Correspondent(Reporter):
    """Registers members with addresses, signs them up for an activity, and sends them mailings.

    `due` has every mail that must be attempted, with the states in which it may end.
    """

    steps = (("welcome", 3), ("sign_up", 2), ("mailing", 1))

    def __init__(self, stage: Stage, truth: Truth, seed: int) -> None:
        super().__init__(stage.urls, stage.token, truth, seed)
        self.due: dict[MailKey, tuple[str, ...]] = {}
        self.pause = 0.5
        self._branch = self._home()
        self._readers: list[str] = []
        self._activity_id = self._plan_activity()

    def hurry(self) -> None:
        """Keep the pace, or the mail would queue up for long."""

    def _welcome(self) -> None:
        if len(self._readers) == MEMBERS_IN_BRANCH:
            self._branch = self._home()
            self._readers = []
        (start,) = self._random.choices(list(ENDINGS), (12, 1, 1, 1))
        # A fault sets the services' clock back an hour, so just after midnight they refuse today.
        day = clock.day_of(clock.now() - timedelta(hours=1) - CLOCK_LAG)
        member = self._member() | {"unit": self._branch, "joined_on": str(day)}
        self._ask(
            "membership", "/members", member | {"email": f"{start}.{member['id']}@example.se"}
        )
        self._joined([member])
        self._readers.append(member["id"])
        self.due[member["id"], "welcome"] = ENDINGS[start]

    def _sign_up(self) -> None:
        if self._members:
            member_id = self._take(self._members)["id"]
            body = {"id": self._id(), "member_id": member_id}
            self._ask("campaign", f"/activities/{self._activity_id}/signups", body)
            self.due[member_id, "confirmation"] = self.due[member_id, "welcome"]

    def _mailing(self) -> None:
        subject = f"Utskick {self.asked}"
        body = {"id": self._id(), "unit": self._branch, "subject": subject, "text": "Hej!"}
        self._ask("mail", "/mailings", body)
        self.due |= {
            (member_id, subject): self.due[member_id, "welcome"] for member_id in self._readers
        }

    def _plan_activity(self) -> Any:
        start = clock.now() + timedelta(days=5)
        body = {
            "id": self._id(),
            "unit": self._branch,
            "kind": "theme_meeting",
            "title": "Skolan",
            "mode": "physical",
            "place": "Folkets hus",
            "starts_at": clock.rfc3339(start),
            "ends_at": clock.rfc3339(start + timedelta(hours=2)),
        }
        return self._ask("campaign", "/activities", body)["id"]


def received(stage: Stage) -> Counter[MailKey]:
    """Count the copies of each mail at the mail server."""
    copies: Counter[MailKey] = Counter()
    for mail in stage.smtp.received():
        member_id = mail.recipient.partition("@")[0].partition(".")[2]
        subject = mail.subject
        kind = next((kind for start, kind in KINDS.items() if subject.startswith(start)), subject)
        copies[member_id, kind] += 1
    return copies


def make_postdated_mail_due(stage: Stage) -> None:
    """Mail that was queued or leased while the clock was ahead would wait until after the run."""
    for start, end in stage.clock.periods_ahead:
        for table in ("message", "delivery"):
            update = f"UPDATE {table} SET due_at = '{clock.now()}'"
            where = f"WHERE due_at BETWEEN '{start - CLOCK_LAG}' AND '{end + MAX_RETRY}'"
            stage.database.execute(f"{update} {where}", database="mail")


def settled_deliveries(stage: Stage, seconds: float) -> list[tuple[MailKey, str]]:
    """Wait until no mail is on its way, or none has left for so long. Returns every delivery.

    The backlog of a long run depends on the machine's speed, so only a standstill is a fault.
    """
    with suppress(AssertionError):
        while backlog := _count_unfinished(stage):
            eventually(lambda: _count_unfinished(stage) != backlog, "mail leaves", seconds)
    rows = (
        row.split("|") for row in stage.database.execute(DELIVERIES, database="mail").split("\n")
    )
    return [((row[0], row[1]), row[2]) for row in rows if len(row) == 3]


def mistakes(
    due: dict[MailKey, tuple[str, ...]],
    deliveries: list[tuple[MailKey, str]],
    copies: Counter[MailKey],
) -> Iterator[str]:
    """Describe each mail that came twice, is missing, or has a state that is not true."""
    states = dict(deliveries)
    for mail in sorted({*due, *states, *copies}):
        state = states.get(mail, "no delivery")
        count = copies[mail]
        is_true = count in COPIES.get(state, (0,)) and state not in ("waiting", "sending")
        if not is_true or state not in due.get(mail, (state,)):
            yield f"{mail[1]} to {mail[0]}: {state}, received {count} times"
    if len(states) < len(deliveries):
        yield f"{len(deliveries) - len(states)} mails have several deliveries"


def _count_unfinished(stage: Stage) -> int:
    return int(stage.database.execute(UNFINISHED, database="mail"))

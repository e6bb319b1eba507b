"""The demo's two A/B tests of how to welcome members: one finished and one still enrolling."""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import asdict, dataclass
from datetime import date, timedelta
from uuid import UUID

from infra import clock
from infra.database import Database, insert_ignore
from samtal.client import Client
from samtal.demo.facts import Fact, Request
from samtal.demo.plan import Plan
from services.membership.welcome.trials.models import Trial
from services.membership.welcome.trials.schemas import Group

FINISHED = {
    "name": "Hjälper det att få en mentor direkt?",
    "arms": [
        {"name": "Ringning och mentor", "instruction": "Erbjud en mentor redan när du ringer."},
        {"name": "Bara ringning"},
    ],
    "outcome": "attended",
    "days": 90,
    "size": 2240,
    "hoped_points": 5,
}
RUNNING = {
    "name": "Tar fler en syssla om vi frågar direkt?",
    "arms": [
        {
            "name": "Fråga direkt",
            "instruction": "Fråga om hen vill ta en liten syssla, som att ordna fika.",
            "mail_text": "Vill du hjälpa till? Det finns små sysslor som tar en timme.",
        },
        {"name": "Som vanligt"},
    ],
    "outcome": "took_task",
    "days": 60,
}
INVENTED = {
    "enrolled": (1127, 1113),
    "opted_out": (4, 3),
    "counted": (1123, 1110),
    "called": (1011, 1004),
    "reached": (842, 829),
    "with_address": (1032, 1015),
    "erased": (2, 3),
    "with_outcome": (292, 222),
}


@dataclass(frozen=True, slots=True)
class FinishedTrial(Request):
    """Writes a finished A/B test straight to the database, because the API cannot backdate one."""

    ends_on: date = date.min

    def __call__(self, client: Client) -> None:
        groups = [Group(**{name: pair[n] for name, pair in INVENTED.items()}) for n in (0, 1)]
        trial = Trial(
            **{**self.body, "id": UUID(str(self.body["id"]))},
            started_at=clock.start_of(self.ends_on - timedelta(days=180)),
            status="finished",
            enrolled=self.body["size"],
            ends_on=self.ends_on,
            groups=[asdict(group) for group in groups],
        )
        database = Database(client.settings.database(self.service), self.service)
        with closing(database), database.transaction() as session:
            insert_ignore(session, Trial, [trial])


def trials(plan: Plan) -> Iterator[Fact]:
    finished = {"id": plan.id("trial", "finished"), **FINISHED}
    running = {"id": plan.id("trial", "running"), "size": max(100, plan.scaled(2188)), **RUNNING}
    steps = [
        FinishedTrial("membership", "/trials", finished, ends_on=plan.day(-29)),
        Request("membership", "/trials", running),
    ]
    yield Fact(plan.started_on, steps)

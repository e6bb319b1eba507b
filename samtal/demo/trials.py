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
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from services.membership.welcome.trials.models import Trial
from services.membership.welcome.trials.random_assignments import WELCOME_PERIOD
from services.membership.welcome.trials.schemas import Group

FOLLOWED_DAYS = 90
ENROLMENT_DAYS = (-360, -120)
"""The first and last day on which the finished trial could enrol, relative to the first run."""

MIN_SIZE, MAX_SIZE = 40, 2240
"""The smallest trial that the API accepts, and the size that shows the hoped-for difference."""

ATTENDING_SHARES = (0.26, 0.2)
FINISHED = {
    "name": "Hjälper det att få en mentor direkt?",
    "arms": [
        {"name": "Ringning och mentor", "instruction": "Erbjud en mentor redan när du ringer."},
        {"name": "Bara ringning"},
    ],
    "outcome": "attended",
    "days": FOLLOWED_DAYS,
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
    "hoped_points": 5,
}


@dataclass(frozen=True, slots=True)
class BackdatedTrial(Request):
    """Writes an A/B test straight to the database, because the API cannot backdate one.

    A trial without `ends_on` is still enrolling.
    """

    started_on: date = date.min
    ends_on: date | None = None
    groups: tuple[Group, ...] = ()

    def __call__(self, client: Client) -> None:
        trial = Trial(
            **{**self.body, "id": UUID(str(self.body["id"]))},
            started_at=clock.start_of(self.started_on),
            status="finished" if self.ends_on else "enrolling",
            enrolled=sum(group.enrolled for group in self.groups),
            ends_on=self.ends_on,
            groups=[asdict(group) for group in self.groups],
        )
        database = Database(client.settings.database(self.service), self.service)
        with closing(database), database.transaction() as session:
            insert_ignore(session, Trial, [trial])


def trials(plan: Plan, members: list[Member]) -> Iterator[Fact]:
    """Yield the running trial, and the finished one if enough of `members` joined for it."""
    first, last = map(plan.day, ENROLMENT_DAYS)
    joiners = [each for each in members if first <= each.joined_on <= last]
    enrolled = sorted(joiners, key=lambda each: each.joined_on)[-MAX_SIZE:]
    steps: list[Request] = []
    if len(enrolled) >= MIN_SIZE:
        finished = BackdatedTrial(
            "membership",
            "/trials",
            {"id": plan.id("trial", "finished"), "size": len(enrolled), **FINISHED},
            started_on=enrolled[0].joined_on,
            ends_on=enrolled[-1].joined_on + timedelta(days=FOLLOWED_DAYS),
            groups=tuple(_group(plan, enrolled[n::2], ATTENDING_SHARES[n]) for n in (0, 1)),
        )
        steps.append(finished)
    running = {"id": plan.id("trial", "running"), "size": max(100, plan.scaled(2188)), **RUNNING}
    # The service enrols everybody who joined within the welcome period, so the trial began then.
    began = plan.started_on - WELCOME_PERIOD
    steps.append(BackdatedTrial("membership", "/trials", running, started_on=began))
    yield Fact(plan.started_on, steps)


def _group(plan: Plan, members: list[Member], attending_share: float) -> Group:
    called = sum(each.joined_on >= plan.welcomes_from(each.branch) for each in members)
    return Group(
        enrolled=len(members),
        opted_out=0,
        counted=len(members),
        called=called,
        reached=called,
        with_address=sum("email" in each.person for each in members),
        erased=0,
        with_outcome=round(len(members) * attending_share),
    )

"""A change or cancellation of a series that is undone, compared with a run that never had it.

A seed chooses earlier work, the action, other work before the undo, and work after it. Both runs
get the same work, less any step that only one of them allows, or that the page would send
differently in each. Officers' requests are those of `web/features/activities/changes.js`.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from random import Random
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict, Invalid, NotFound
from infra.validation.schema import EmptyRequest
from services.campaign.activities.edits.schemas import (
    SeriesCancelRequest,
    SeriesChange,
    UndoRequest,
)
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.schemas import ActivityRestoreRequest
from services.campaign.activities.series import SeriesRequest
from services.campaign.activities.series_dates import id_of_repetition
from services.campaign.activities.signups.schemas import SignupRequest
from services.campaign.hosting.led_activities.use_cases import LeaderAnswerRequest, answer_request
from services.campaign.service import CampaignService
from tests.campaign.factories.activities import NOW, activity_request
from tests.campaign.factories.organisation import ANNA, BO
from tests.support.example_counts import examples

pytestmark = [pytest.mark.slow, pytest.mark.frozen(now=NOW)]

DATES = 3
FIRST_START = datetime(2026, 6, 9, 16, tzinfo=UTC)
LINK = "https://meet.example/rum"
PEOPLE = [UUID(int=number) for number in range(1, 6)]
COUNTERS = {"version", "seat_changes"}
IDS = {"id", "series_id", "activity_id", "digest"}
REPLAY_SEEDS = (32, 36)
"""The first seeds that fail if an undo only restores what is unchanged, and replays no edit."""


class Run:
    """One series, with a leader who has accepted, and more sign-ups than seats."""

    def __init__(self, service: CampaignService) -> None:
        self.service = service
        self.undo: Callable[[], object] | None = None
        times = {"starts_at": FIRST_START, "ends_at": FIRST_START + timedelta(hours=2)}
        first = activity_request(
            mode="hybrid", place="Aulan", link=LINK, capacity=1, leader_id=ANNA, **times
        )
        service.plan_series(SeriesRequest(**vars(first), every="week", count=DATES))
        self.ids = [first.id, *(id_of_repetition(first.id, n) for n in range(1, DATES))]
        for number in range(DATES):
            self.answer(number, ANNA)
            for person, remote in zip(PEOPLE, (False, False, True), strict=False):
                self.sign_up(number, person, remote=remote)

    def read(self, number: int) -> dict[str, Any]:
        with self.service.database.read_only() as session:
            signups = select(Signup).filter_by(activity_id=self.ids[number]).order_by(Signup.number)
            activity = columns_of(session.get_one(Activity, self.ids[number]))
            return activity | {"signups": list(map(columns_of, session.scalars(signups)))}

    def differing(self, number: int, values: dict[str, Any]) -> dict[str, Any]:
        """Return what a form with these values sends. A date that is not planned has no form."""
        shown = self.read(number)
        if shown["status"] != "planned":
            raise NotFound
        return {name: value for name, value in values.items() if shown.get(name) != value}

    def change(self, number: int, with_later: bool, values: dict[str, Any]) -> dict[str, Any]:
        changes = self.differing(number, values)
        request = SeriesChange(only_this=not with_later, **changes)
        self.service.change_series(self.ids[number], request)
        self.undo = self.undo_of(number, request.edit_id) if changes else None
        return changes

    def cancel(self, number: int, with_later: bool) -> None:
        self.differing(number, {})
        request = SeriesCancelRequest(only_this=not with_later, reason="weather")
        self.service.cancel_series(self.ids[number], request)
        self.undo = self.undo_of(number, request.edit_id)

    def undo_of(self, number: int, edit_id: UUID) -> Callable[[], object]:
        request = UndoRequest(edit_id=edit_id)
        return partial(self.service.revert_series, self.ids[number], request)

    def restore(self, number: int) -> None:
        if self.read(number)["status"] != "cancelled":
            raise NotFound
        self.service.restore_activity(self.ids[number], ActivityRestoreRequest())

    def answer(self, number: int, leader_id: UUID) -> None:
        with self.service.database.transaction() as session:
            answer_request(session, leader_id, self.ids[number], LeaderAnswerRequest(accepts=True))

    def sign_up(self, number: int, person: UUID, *, remote: bool | None = None) -> str:
        request = SignupRequest(prospect_id=person, remote=remote)
        self.service.sign_up(self.ids[number], request)
        return str(self.read(number)["signups"][-1]["status"])

    def withdraw(self, number: int, person: UUID) -> None:
        query = select(Signup.id).filter_by(activity_id=self.ids[number], prospect_id=person)
        with self.service.database.read_only() as session:
            signup_id = session.scalar(query.order_by(Signup.number.desc()))
        self.service.cancel_signup(self.ids[number], signup_id or uuid4(), EmptyRequest())


def columns_of(row: Activity | Signup) -> dict[str, Any]:
    names = set(row.__table__.columns.keys()) - COUNTERS - IDS
    return {name: getattr(row, name) for name in names}


@dataclass(frozen=True)
class Step:
    """A call of a method of `Run`."""

    method: str
    arguments: tuple[Any, ...]

    def take(self, run: Run) -> object:
        """Return what was sent or answered, which must be the same in both runs."""
        with suppress(Conflict, Invalid, NotFound):
            return getattr(run, self.method)(*self.arguments)
        return "refused"


def choose_edit(random: Random, topic: int) -> Step:
    number, with_later = random.randrange(DATES), random.random() < 0.6
    start = FIRST_START + timedelta(weeks=number, days=random.randrange(3))
    start += timedelta(hours=random.randrange(2))
    changes = [
        {"title": f"Rubrik {random.randrange(99)}"},
        {"place": f"Sal {random.randrange(99)}"},
        {"starts_at": start, "ends_at": start + timedelta(hours=2)},
        {"capacity": random.choice([1, 2, 3, None])},
        {"leader_id": random.choice([ANNA, BO, None])},
        random.choice([{"mode": "physical", "link": None}, {"mode": "hybrid", "link": LINK}]),
    ]
    # Most faults need two edits of the same thing.
    values = changes[topic % len(changes)] if random.random() < 0.6 else random.choice(changes)
    if random.random() < 0.15:
        return Step("cancel", (number, with_later))
    return Step("change", (number, with_later, values))


def choose_work(random: Random, topic: int) -> Step:
    number = random.randrange(DATES)
    others = [
        Step("restore", (number,)),
        Step("answer", (number, random.choice([ANNA, BO]))),
        Step("sign_up", (number, random.choice(PEOPLE[3:]))),
        Step("withdraw", (number, random.choice(PEOPLE))),
    ]
    return choose_edit(random, topic) if random.random() < 0.6 else random.choice(others)


def compare(
    service: CampaignService, steps: list[Step], action_at: int, undo_at: int
) -> int | None:
    """Compare the two runs after the undo, or return the index of a step that is not for both."""
    acted, untouched = Run(service), Run(service)
    undo: Callable[[], object] | None = None
    for index, step in enumerate(steps):
        if index == action_at:
            if step.take(acted) != "refused":
                undo = acted.undo
        elif index < undo_at and step.take(acted) != step.take(untouched):
            return index
        elif index >= undo_at:
            if index == undo_at and undo:
                undo()
            else:
                assert step.take(acted) == step.take(untouched), steps
            for number in range(DATES):
                assert acted.read(number) == untouched.read(number), (number, index, steps)
    return None


@pytest.mark.parametrize("seed", sorted({*range(examples(240)), *REPLAY_SEEDS}))
def test_undone_edit_leaves_no_trace(service: CampaignService, seed: int) -> None:
    random = Random(seed)
    work = partial(choose_work, random, seed)
    earlier = [work() for _ in range(random.randrange(3))]
    steps = [*earlier, choose_edit(random, seed), *(work() for _ in range(random.randrange(4)))]
    later = [work() for _ in range(4)]

    while (invalid := compare(service, [*steps, *later], len(earlier), len(steps))) is not None:
        del steps[invalid]

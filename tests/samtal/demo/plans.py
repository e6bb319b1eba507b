"""Small demos, and the requests that they would send."""

from datetime import date
from functools import cache
from typing import Any

import pytest

from samtal.demo import story
from samtal.demo.plan import Plan
from samtal.demo.state import DEFAULT_SCALE, DEFAULT_SEED
from samtal.demo.story_events import Request, StoryEvent

SMALL = ["demo", "--scale", "0.002"]
NEW_YEAR = date(2027, 1, 2)
SUMMER = date(2026, 7, 1)
YEAR_END = date(2026, 12, 31)
on_any_day = pytest.mark.parametrize("today", [NEW_YEAR, SUMMER, YEAR_END], ids=str)


def plan_of(today: date, scale: float = DEFAULT_SCALE) -> Plan:
    return Plan(scale, DEFAULT_SEED, today, today)


def events_of(plan: Plan) -> list[StoryEvent]:
    return [event for stage in story.stages(plan) for event in stage.events]


@cache
def first_run(today: date) -> list[StoryEvent]:
    return events_of(plan_of(today))


def requests_of(events: list[StoryEvent]) -> list[Request]:
    return [step for event in events for step in event.steps if isinstance(step, Request)]


def bodies(today: date, path: str) -> list[Any]:
    return [request.body for request in requests_of(first_run(today)) if request.path == path]

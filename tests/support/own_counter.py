"""Gives the tests a counter of the party's own, which the Swedish programme lacks."""

from importlib import import_module
from pathlib import Path

from infra.programme.current import PROGRAMME
from infra.programme.model import Goal, OwnCounter
from infra.validation.schema import schema_of
from tests.support.programmes import copy_programme

LEAFLETS = OwnCounter(name={"sv": "Flygblad", "en": "Leaflets"})
GOAL = "leaflets_delivered"
SECTIONS = f"""
[counters.leaflets]
name = {{ sv = "Flygblad", en = "Leaflets" }}

[goals.{GOAL}]
name = {{ sv = "Utdelade flygblad", en = "Leaflets delivered" }}
counts = "leaflets"
target = 52_000
"""


def write_programme(folder: Path) -> Path:
    """Copy the Swedish programme, with the counter and a goal, for a process that is no fork."""
    programme = copy_programme("sweden", folder)
    with (programme / "programme.toml").open("a", encoding="utf-8") as file:
        file.write(SECTIONS)
    return programme


def declare() -> None:
    """Add the counter `leaflets` to this process's programme. No goal uses it."""
    PROGRAMME.counters["leaflets"] = LEAFLETS


def add_goal() -> None:
    """Give the counter a goal in this fork, before its services start."""
    PROGRAMME.goals[GOAL] = goal = Goal(name=LEAFLETS.name, counts="own.leaflets")
    metrics = import_module("services.metrics.goals.programme")
    metrics.GOALS[GOAL] = metrics.Goal(key=GOAL, **vars(goal))
    # The form for targets sends every goal, and its request was declared when the fork had fewer.
    schemas = import_module("services.metrics.goals.targets.schemas")
    changes = schema_of(schemas.TargetsChange).fields["goals"]
    changes.validators[0].max += 1
    changes.inner.schema.fields["key"].validators[0].choices += (GOAL,)

"""Stores the demo's settings and progress in `demo.json`, so that a later run can go on."""

from dataclasses import asdict, dataclass, replace
from datetime import date
from pathlib import Path

import click
import orjson

from infra.config import DEMO_FILE, is_compose_demo

DEFAULT_SCALE = 0.02
DEFAULT_SEED = 1
PARTY_NAME = "Exempelpartiet"
RESUME_DAYS = 3
"""For how many days an interrupted first run can be resumed. Later, its canvass is too old."""

VERSION = 16
"""The version of the demo's data. Increment it when the same seed starts to give different data."""


@dataclass(frozen=True)
class State:
    """The demo's saved settings and progress. `filled_until` is the last day whose data was sent.

    `progress` runs from 0 to 1, and is shown to visitors while the demo's data is loading.
    """

    scale: float
    seed: int
    started_on: date
    filled_until: date | None = None
    progress: float = 0
    version: int = VERSION

    @property
    def is_filled(self) -> bool:
        """Whether all data up to the day of this run has been sent."""
        return self.progress >= 1

    def save(self, home: Path) -> None:
        home.mkdir(parents=True, exist_ok=True)
        draft = (home / DEMO_FILE).with_suffix(".draft")
        draft.write_bytes(orjson.dumps(asdict(self)))
        draft.replace(home / DEMO_FILE)


def begin(home: Path, scale: float | None, seed: int | None, today: date, *, empty: bool) -> State:
    """Save and return the state in which today's run begins.

    `empty` means that the installation has no members. Any saved state is then ignored.

    Raises ClickException if the saved state has a different version, scale or seed, or if its
    first run was interrupted long ago. Pass None to accept the saved scale or seed.
    """
    state = None if empty else _read(home / DEMO_FILE)
    if state is None:
        state = State(scale or DEFAULT_SCALE, DEFAULT_SEED if seed is None else seed, today)
    elif scale not in (None, state.scale) or seed not in (None, state.seed):
        raise click.ClickException(
            f"This installation has the demo at scale {state.scale} with seed {state.seed} "
            "already. Use the same values, or another SAMTAL_HOME."
        )
    elif state.filled_until is None and (today - state.started_on).days > RESUME_DAYS:
        raise click.ClickException(
            f"The demo in {home} was interrupted on {state.started_on}, too long ago to go on. "
            + _advise_new_start()
        )
    state = replace(state, progress=int(today <= (state.filled_until or date.min)))
    state.save(home)
    return state


def _advise_new_start() -> str:
    if is_compose_demo():
        return "Delete the demo's data with: scripts/compose-demo down --volumes"
    return (
        "Delete that folder, with everything that was recorded in it, or set SAMTAL_HOME to "
        "another one."
    )


def _read(path: Path) -> State | None:
    if not path.exists():
        return None
    try:
        fields = orjson.loads(path.read_bytes())
    except orjson.JSONDecodeError:
        fields = {}
    if fields.get("version") != VERSION:
        raise click.ClickException(
            f"{path.parent} has the demo of another version of Samtal. {_advise_new_start()}"
        )
    for name in ("started_on", "filled_until"):
        if fields[name] is not None:
            fields[name] = date.fromisoformat(fields[name])
    return State(**fields)

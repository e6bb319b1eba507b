"""Stores the demo's progress in `demo.json`, so that a later run adds only new data."""

from dataclasses import asdict, dataclass, replace
from datetime import date
from pathlib import Path

import click
import orjson

from infra.config import DEMO_FILE
from samtal.demo.plan import DEFAULT_SCALE, DEFAULT_SEED

VERSION = 6
"""Increment this when a code change makes the same seed generate different data."""


@dataclass(frozen=True)
class State:
    """The saved settings and progress of this installation's demo.

    `imported_on` is the day of the first demo run. `played_until` is the last day for which all
    data was sent. It is None until a run completes.
    """

    scale: float
    seed: int
    first_year: int
    imported_on: date
    played_until: date | None = None
    version: int = VERSION

    def save(self, home: Path) -> None:
        home.mkdir(parents=True, exist_ok=True)
        draft = (home / DEMO_FILE).with_suffix(".draft")
        draft.write_bytes(orjson.dumps(asdict(self)))
        draft.replace(home / DEMO_FILE)

    def finished(self, today: date) -> "State":
        return replace(self, played_until=today)


def load(home: Path, scale: float | None, seed: int | None, today: date, *, empty: bool) -> State:
    """Return the saved demo state, or create a new state.

    `empty` means that the installation has no members. Any saved state is then ignored.

    Raises ClickException if the saved state has a different version, scale or seed. Pass None to
    accept the saved scale or seed.
    """
    state = None if empty else _read(home / DEMO_FILE)
    if state is None:
        seed = DEFAULT_SEED if seed is None else seed
        state = State(scale or DEFAULT_SCALE, seed, today.year - 1, today)
        state.save(home)
    elif scale not in (None, state.scale) or seed not in (None, state.seed):
        raise click.ClickException(
            f"This installation plays the demo at scale {state.scale} with seed {state.seed} "
            "already. Use the same values, or another SAMTAL_HOME."
        )
    return state


def _read(path: Path) -> State | None:
    if not path.exists():
        return None
    try:
        fields = orjson.loads(path.read_bytes())
    except orjson.JSONDecodeError:
        fields = {}
    if fields.get("version") != VERSION:
        raise click.ClickException(
            f"{path.parent} has the demo of another version of Samtal. Delete that folder, with "
            "everything that was recorded in it, or set SAMTAL_HOME to another one."
        )
    for name in ("imported_on", "played_until"):
        if fields[name] is not None:
            fields[name] = date.fromisoformat(fields[name])
    return State(**fields)

"""The actions that `scripts/node/actions.mjs` finds in the code."""

import hashlib
import json
import subprocess
from dataclasses import dataclass
from functools import cache

from tests.support.process import PROJECT

SCRIPT = PROJECT / "scripts/node/actions.mjs"


@dataclass(frozen=True)
class Action:
    name: str
    kind: str
    owner: str | None
    """The action whose cases also perform this one, which is its undo or its form's `change`."""
    routes: list[str]


@cache
def list_actions() -> dict[str, Action]:
    """The list takes seconds to make, so it is kept in build/ until the code changes."""
    sources = sorted([*PROJECT.glob("web/**/*.js"), *SCRIPT.parent.glob("*.mjs")])
    digest = hashlib.sha256(b"".join(path.read_bytes() for path in sources)).hexdigest()
    kept = PROJECT / "build/actions.json"
    kept_digest, _, listed = kept.read_text("utf-8").partition("\n") if kept.exists() else ("",) * 3
    if kept_digest != digest or not listed.endswith("]\n"):
        listed = subprocess.check_output(["node", SCRIPT, "--json"], text=True)
        kept.parent.mkdir(exist_ok=True)
        kept.write_text(f"{digest}\n{listed}", "utf-8")
    return {action["name"]: Action(**action) for action in json.loads(listed)}


def riding_on(owner: Action) -> list[Action]:
    return [action for action in list_actions().values() if action.owner == owner.name]


def has_undo(owner: Action) -> bool:
    return any(rider.kind == "undo" for rider in riding_on(owner))


def all_routes() -> list[str]:
    return sorted({route for action in list_actions().values() for route in action.routes})

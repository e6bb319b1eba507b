"""Lets users try each role when they run the demo on their own computer."""

from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Annotated

import orjson
from sqlalchemy.orm import Session

from infra.config import DEMO_FILE
from infra.organisation.posts import CHAIR, POSTS
from infra.organisation.tree import ROOT, Tree
from infra.security.loopback import HostHeader
from infra.validation.fields import Word
from services.access.posts.holders import holder_ids
from services.access.sessions.browsers import BrowserHeaders

TRIED_BRANCH = "1293"
"""The unit code of Hässleholm, the branch whose roles the demo offers."""

LINK_DURATION = timedelta(hours=12)

TRIALS = (
    *((role, TRIED_BRANCH) for role in ("member", "volunteer", *POSTS)),
    (CHAIR, "skane"),
    (CHAIR, ROOT),
)
"""The (role, unit) pairs that the demo offers."""


@dataclass(frozen=True, kw_only=True)
class TrialHeaders(HostHeader, BrowserHeaders):
    pass


@dataclass(frozen=True, kw_only=True)
class Trial:
    """A role and unit that users can try in the demo.

    While the demo is being filled in, the unit may have no name yet, and the role may not be ready.
    """

    role: str
    unit: str
    unit_name: str | None
    is_ready: bool


@dataclass(frozen=True, kw_only=True)
class TrialsResponse:
    """`progress` is the share of the demo's data that has been filled in, from 0 to 1."""

    roles: list[Trial]
    progress: float


@dataclass(frozen=True, kw_only=True)
class TrialRequest:
    role: Annotated[str, Word(*dict.fromkeys(role for role, _ in TRIALS))]
    unit: Annotated[str, Word(*dict.fromkeys(unit for _, unit in TRIALS))]


@dataclass(frozen=True, kw_only=True)
class TrialResponse:
    """`key` is that of a volunteer's link. All others are signed in by a cookie."""

    key: str | None


def read_progress(home: Path) -> float:
    """Return the share of the demo's data that has been filled in, from 0 to 1."""
    return float(orjson.loads((home / DEMO_FILE).read_bytes()).get("progress", 1))


def list_trials(session: Session, tree: Tree, progress: float) -> list[Trial]:
    """Return all roles. A post is ready once it has a holder, and the others when all data is."""
    trials = []
    for role, code in TRIALS:
        unit = tree.get(code)
        is_ready = progress == 1 or (role in POSTS and bool(holder_ids(session, role, code)))
        name = unit.name if unit else None
        trials.append(Trial(role=role, unit=code, unit_name=name, is_ready=bool(unit) and is_ready))
    return trials

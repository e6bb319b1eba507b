from pathlib import Path

import orjson
from sqlalchemy.orm import Session

from infra.config import DEMO_FILE
from infra.organisation.posts import POSTS
from infra.organisation.tree import Tree
from services.access.demo_roles.schemas import TRIALS, Trial
from services.access.posts.queries import holder_ids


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

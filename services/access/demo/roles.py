"""Lets users try each role when they run the demo on their own computer."""

from dataclasses import dataclass
from datetime import datetime, time, timedelta
from pathlib import Path
from typing import Annotated

import orjson
from sqlalchemy.orm import Session

from infra.config import DEMO_FILE
from infra.domain.organisation.roles import FIRST_LEADER, LEADERS, OFFICER_ROLES
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.loopback import HostHeader
from infra.validation.fields import ChoiceField
from services.access.roles.holders import holder_ids
from services.access.sessions.browsers import BrowserHeaders

DEMO_BRANCH = "1082"
"""The unit code of Karlshamn, the branch in which demo visitors can sign in as an officer."""

DEMO_DISTRICT = "blekinge"

CANVASS_END = time(21)
MIN_CANVASS = timedelta(hours=1)

DEMO_ROLES = (
    *(
        (role, DEMO_BRANCH)
        for role in ("member", "volunteer", *OFFICER_ROLES)
        if role not in LEADERS
    ),
    *((FIRST_LEADER, unit) for unit in (DEMO_BRANCH, DEMO_DISTRICT, ROOT)),
)
"""The (role, unit) pairs that the demo offers."""


@dataclass(frozen=True, kw_only=True)
class DemoHeaders(HostHeader, BrowserHeaders):
    pass


@dataclass(frozen=True, kw_only=True)
class DemoRole:
    """A role and unit that users can try in the demo.

    While the demo is being filled in, the unit may have no name yet, and the role may not be ready.
    """

    role: str
    unit: str
    unit_name: str | None
    is_ready: bool


@dataclass(frozen=True, kw_only=True)
class DemoRolesResponse:
    """The roles to try in the demo. `progress` is the share of demo data loaded, from 0 to 1."""

    roles: list[DemoRole]
    progress: float


@dataclass(frozen=True, kw_only=True)
class DemoSignInRequest:
    role: Annotated[str, ChoiceField(*dict.fromkeys(role for role, _ in DEMO_ROLES))]
    unit: Annotated[str, ChoiceField(*dict.fromkeys(unit for _, unit in DEMO_ROLES))]


@dataclass(frozen=True, kw_only=True)
class DemoSignInResponse:
    """The result of a demo sign-in. A volunteer gets the `token` of a link for door-knocking."""

    token: str | None


def find_canvass_end(now: datetime) -> datetime:
    """Return when a demo volunteer's link expires: this evening, or the next if it is too late."""
    local = (now + MIN_CANVASS).astimezone(clock.TIME_ZONE)
    day = local.date() + timedelta(days=local.time() > CANVASS_END)
    return datetime.combine(day, CANVASS_END, clock.TIME_ZONE)


def read_progress(home: Path) -> float:
    """Return the share of the demo's data that has been filled in, from 0 to 1."""
    if not (home / DEMO_FILE).exists():
        return 0
    return float(orjson.loads((home / DEMO_FILE).read_bytes()).get("progress", 1))


def list_demo_roles(session: Session, tree: Tree, progress: float) -> list[DemoRole]:
    """List the roles that visitors can try, and whether the demo data for each is loaded."""
    roles = []
    for role, code in DEMO_ROLES:
        unit = tree.get(code)
        is_ready = progress == 1 or (
            role in OFFICER_ROLES and bool(holder_ids(session, [role], code))
        )
        name = unit.name if unit else None
        roles.append(
            DemoRole(role=role, unit=code, unit_name=name, is_ready=bool(unit) and is_ready)
        )
    return roles

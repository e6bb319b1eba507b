from dataclasses import dataclass
from typing import Annotated

from infra.organisation.posts import CHAIR, POSTS
from infra.organisation.tree import ROOT
from infra.security.loopback import HostHeader
from infra.validation.fields import Word
from services.access.browsers.schemas import BrowserHeaders

TRIED_BRANCH = "1293"
"""The unit code of Hässleholm, the branch whose roles the demo offers."""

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

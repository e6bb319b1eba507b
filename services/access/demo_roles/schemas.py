from dataclasses import dataclass
from typing import Annotated
from urllib.parse import urlsplit

from marshmallow import fields

from infra.validation.fields import Text, Word
from services.access.roles import ROLES

LOOPBACK = ("127.0.0.1", "localhost")
TRIED_BRANCH = "1293"
"""The unit code of Hässleholm, which the demo plays at its real size."""

TRIALS = (
    ("volunteer", TRIED_BRANCH),
    ("welcome_officer", TRIED_BRANCH),
    ("programme_officer", TRIED_BRANCH),
    ("leader", TRIED_BRANCH),
    ("leader", "skane"),
    ("leader", "SE"),
)
"""The (role, unit) pairs that the demo offers."""


@dataclass(frozen=True, kw_only=True)
class HostHeader:
    host: Annotated[str, Text(0, data_key="Host")] = ""
    forwarded: Annotated[str, Text(0, data_key="Forwarded")] = ""
    forwarded_for: Annotated[str, Text(0, data_key="X-Forwarded-For")] = ""
    forwarded_host: Annotated[str, Text(0, data_key="X-Forwarded-Host")] = ""
    scheme: Annotated[str, Text(0, data_key="X-Forwarded-Proto")] = ""
    via: Annotated[str, Text(0, data_key="Via")] = ""
    real_ip: Annotated[str, Text(0, data_key="X-Real-IP")] = ""

    @property
    def is_loopback(self) -> bool:
        """Whether the request was sent to a loopback host without passing through a proxy."""
        if any(value for name, value in vars(self).items() if name != "host"):
            return False
        try:
            return urlsplit(f"//{self.host}").hostname in LOOPBACK
        except ValueError:
            return False


@dataclass(frozen=True, kw_only=True)
class Trial:
    """A role and unit that users can try in the demo."""

    role: str
    unit: str
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class TrialRequest:
    role: Annotated[str, Word(*ROLES)]
    unit: Annotated[str, Word(*dict.fromkeys(unit for _, unit in TRIALS))]


@dataclass(frozen=True, kw_only=True)
class TrialResponse:
    key: Annotated[str, fields.String()]

"""The roles that a link can grant, and the scopes of each role."""

from infra.errors import Forbidden
from infra.security.auth import Caller

VOLUNTEER = "campaign:report"
WELCOME_OFFICER = (
    "membership:read membership:contacts membership:welcome training:offer campaign:read "
    "metrics:read"
)
PROGRAMME_OFFICER = (
    "campaign:read campaign:write membership:read membership:organise access:invite metrics:read"
)
LEADER = (
    f"{WELCOME_OFFICER} {PROGRAMME_OFFICER} membership:appoint training:read metrics:targets "
    "access:settings"
)

ROLES = {
    "volunteer": VOLUNTEER,
    "welcome_officer": WELCOME_OFFICER,
    "programme_officer": PROGRAMME_OFFICER,
    "leader": " ".join(dict.fromkeys(LEADER.split())),
}

POSTS = ("welcome_officer", "programme_officer")
"""The officer roles.

A user can hold one only while the membership register assigns that role to them.
"""


RESPONDENT = "campaign:answer"
"""The scope granted by a consultation link. No role includes it."""


def require_role(caller: Caller, role: str) -> None:
    """Raise Forbidden unless the caller has all scopes of the role."""
    require_scopes(caller, ROLES[role])


def require_scopes(caller: Caller, scopes: str) -> None:
    """Raise Forbidden unless the caller is allowed to grant these scopes to others.

    The caller's token must have every scope and be valid for all services.
    """
    for scope in scopes.split():
        caller.require(scope)
    if caller.sources is not None:
        raise Forbidden("The token is for some services only, and a link would be for all.")

"""The scopes that each role gets from its responsibilities, such as `fees` or `mailings`."""

from collections.abc import Iterable

from infra.domain.organisation.roles import OFFICER_ROLES
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import LEADERSHIP

_EVERY_ROLE = "membership:read membership:names metrics:read history:read"
# The menu shows only what a token's scopes name, so each responsibility also lists the scopes that
# its broader scopes imply.
_ACTIVITIES = "campaign:calendar campaign:activities"
_DOORS = f"campaign:read campaign:write campaign:counters access:invite {_ACTIVITIES}"

SCOPES_OF_RESPONSIBILITIES = {
    LEADERSHIP: "membership:appoint metrics:targets access:settings mail:templates",
    "activities": f"{_ACTIVITIES} mail:invite",
    "mailings": "mail:send membership:letters membership:roll campaign:calendar",
    "fees": "membership:fees membership:roll",
    "welcome": "membership:contacts membership:welcome training:offer campaign:read "
    "campaign:calendar mail:invite",
    "campaigns": f"{_DOORS} membership:organise",
    "training": "training:read training:write mail:invite",
    "union": f"{_DOORS} membership:union",
    "register": "membership:write membership:personal membership:erase membership:export "
    "membership:fees membership:roll",
    "nominations": "membership:nominations",
}

SCOPES_OF_ROLES = {
    role: frozenset(_EVERY_ROLE.split()).union(
        *(
            SCOPES_OF_RESPONSIBILITIES[responsibility].split()
            for responsibility in PROGRAMME.responsibilities_of(role)
        )
    )
    for role in OFFICER_ROLES
}


CONTACT_DETAILS_SCOPES = frozenset(
    {"membership:personal", "membership:contacts", "membership:union", "membership:nominations"}
)
"""The scopes that show the contact details of all members, or of some."""


def scopes_of_roles(roles: Iterable[str]) -> set[str]:
    return {scope for role in roles for scope in SCOPES_OF_ROLES.get(role, ())}


def sees_contact_details(role: str) -> bool:
    return not CONTACT_DETAILS_SCOPES.isdisjoint(scopes_of_roles([role]))

"""The scopes that each post grants."""

from collections.abc import Iterable

from infra.organisation.posts import CHAIR

MEMBER = "me"
VOLUNTEER = "campaign:report"
RESPONDENT = "campaign:answer"

_OFFICERS = {
    "welcome_officer": (
        "membership:contacts membership:welcome training:offer campaign:read mail:invite"
    ),
    "programme_officer": "campaign:read campaign:write membership:organise access:invite mail:send",
    "study_organiser": "training:read training:write mail:invite",
    "union_leader": "campaign:read campaign:write membership:union access:invite",
    "registrar": "membership:write membership:personal membership:erase membership:export",
}
_EVERY_POST = "membership:read membership:names metrics:read history:read campaign:guides"
_ONLY_CHAIR = "membership:appoint metrics:targets access:settings mail:templates"

SCOPES_OF_POSTS = {
    post: frozenset(f"{_EVERY_POST} {scopes}".split())
    for post, scopes in (_OFFICERS | {CHAIR: " ".join([*_OFFICERS.values(), _ONLY_CHAIR])}).items()
}


def scopes_of(posts: Iterable[str]) -> str:
    """Return the space-separated scopes of a member who holds these posts."""
    return " ".join(sorted({MEMBER}.union(*(SCOPES_OF_POSTS[post] for post in posts))))

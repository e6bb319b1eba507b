"""The scopes of the tokens that people get."""

from collections.abc import Iterable

from infra.domain.organisation.role_scopes import scopes_of_roles

MEMBER = "me"
VOLUNTEER_SCOPE = "campaign:report"
RESPONDENT_SCOPE = "campaign:answer"


def scopes_of(roles: Iterable[str]) -> str:
    """Return the space-separated scopes of a member who holds these roles."""
    return " ".join(sorted({MEMBER, *scopes_of_roles(roles)}))

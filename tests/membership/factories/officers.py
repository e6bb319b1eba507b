"""People who act in a role."""

from contextlib import AbstractContextManager
from uuid import UUID, uuid4

from infra.database import Database
from infra.localisation import clock
from infra.security import context
from infra.security.caller import Person
from infra.security.scopes import INCLUDED_SCOPES
from services.access.roles.scopes import scopes_of
from services.membership.member_details.vault import Vault
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import create_member


def officer(
    database: Database, vault: Vault, role: str, unit: str, home: str = "1280", **changes: object
) -> UUID:
    """Create a member who holds a role, and return their id."""
    member_id = create_member(database, vault, unit=home, **changes).id
    create_role(database, role_request(member_id, role=role, unit=unit))
    return member_id


def acting_as(
    member_id: UUID, unit: str, *roles: str, reach: str | None = None
) -> AbstractContextManager[None]:
    """Run a block as a request of a person who has signed in."""
    person = Person(member_id, uuid4(), roles, reach, clock.now())
    scopes = set(scopes_of(roles).split())
    scopes.update(*(INCLUDED_SCOPES.get(scope, ()) for scope in list(scopes)))
    return context.use_context(context.current().of(str(member_id), unit, person, scopes))


def as_system(*scopes: str) -> AbstractContextManager[None]:
    """Run a block as a request of another system, with a party-wide token."""
    return context.use_context(context.current().of("a system", "SE", None, scopes))

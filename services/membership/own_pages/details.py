"""A member's own record."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from sqlalchemy.orm import Session

from infra import context
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.members.models import Member
from services.membership.members.queries import get_own_member
from services.membership.own_pages.schemas import MeResponse
from services.membership.personal_data.vault import Vault

OWN_FIELDS = ("name", "email", "phone", "street", "postal_code", "city", "language")


@contextmanager
def acting_for_self(session: Session) -> Iterator[Member]:
    """Lock the member who has signed in, and act from their own unit without any post's rights.

    A protected identity is visible only from there. No error can reveal a member of another unit.
    """
    member = get_own_member(session, lock=True)
    with context.working_on(replace(context.current(), unit=member.unit, scopes=("me",))):
        yield member


def describe_self(vault: Vault, tree: Tree, member: Member) -> MeResponse:
    personal = vault.decrypt(member.personal)
    details = {name: personal.get(name) for name in OWN_FIELDS}
    unit_name = tree.check_known(member.unit).name
    return from_attributes(MeResponse, member, unit_name=unit_name, **details)

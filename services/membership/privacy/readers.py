"""Describes the entries of a member's access log, with the names of the readers."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.membership.member_details.access_log import ACCESS_KINDS, Access
from services.membership.member_details.actor_names import Names, OfficerResponse
from services.membership.member_details.vault import Vault


@dataclass(frozen=True, kw_only=True)
class AccessQuery(Paging):
    """Paging parameters for the access log."""


@dataclass(frozen=True, kw_only=True)
class AccessResponse:
    """An entry in the access log.

    `member_id` is the id that the member had at the time of access. The member may since have been
    merged into another member. `who` is the subject of the token. If a person read, that is their
    member id, and `reader` describes them. If a system read, `reader` is null.
    """

    member_id: UUID
    at: datetime
    who: str
    reader: OfficerResponse | None
    purpose: str
    what: Annotated[str, ChoiceField(*ACCESS_KINDS)]


def describe_accesses(
    session: Session, vault: Vault, tree: Tree, entries: Sequence[Access]
) -> list[AccessResponse]:
    names = Names(session, vault, (entry.actor_id for entry in entries))
    return [
        from_attributes(AccessResponse, entry, reader=names.officer(tree, entry))
        for entry in entries
    ]


def is_by_officer(entry: Mapping[str, Any]) -> bool:
    """Return whether the reader was an external system, or an officer other than the member."""
    if entry["reader"] is None:
        return not entry["who"].startswith("service:")
    return bool(entry["reader"]["roles"]) and entry["who"] != str(entry["member_id"])


def export_accesses(session: Session, vault: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    """Return the member's access log, except entries that would reveal a possible duplicate."""
    query = select(Access).where(Access.member_id == member_id, ~Access.is_withheld)
    entries = session.scalars(query.order_by(Access.id)).all()
    described = describe_accesses(session, vault, load_tree(session), entries)
    return [asdict(access) for access in described]

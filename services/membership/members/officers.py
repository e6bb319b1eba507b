"""Names the people behind the entries of the access log and the audit.

Whoever acts in a post is named to those whom it concerns, so these names are not logged as read.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from services.membership.members.models import Member
from services.membership.personal_data.actors import Acted
from services.membership.personal_data.vault import Vault


@dataclass(frozen=True, kw_only=True)
class OfficerResponse:
    """A person who acted, with the posts that they used and the unit of those.

    `name` is null if the person was erased, or if the caller may not see it. Somebody who acted
    only as a member has no posts and no unit.
    """

    name: str | None
    posts: list[str]
    unit: str | None
    unit_name: str | None


class Names:
    """The names of some members. A merged duplicate has the name of the member who remains."""

    def __init__(self, session: Session, vault: Vault, ids: Iterable[UUID | None]) -> None:
        self._vault = vault
        self._members = _remaining_members(session, {each for each in ids if each})

    def unit_of(self, member_id: UUID) -> str:
        return self._members[member_id].unit

    def of(self, member_id: UUID | None) -> str | None:
        """Return the name, unless the member is erased or their identity is hidden."""
        member = self._members.get(member_id) if member_id else None
        if member is None or member.is_hidden:
            return None
        name: str | None = self._vault.decrypt(member.personal).get("name")
        return name

    def officer(self, tree: Tree, row: Acted) -> OfficerResponse | None:
        """Describe the person who acted. Returns None if a system did."""
        if row.who_posts is None:
            return None
        unit = tree.get(row.who_unit or "")
        return OfficerResponse(
            name=self.of(row.actor_id),
            posts=row.who_posts.split(),
            unit=row.who_unit,
            unit_name=unit.name if unit else None,
        )


def _remaining_members(session: Session, ids: Collection[UUID]) -> dict[UUID, Member]:
    if not ids:
        return {}
    members = session.scalars(select(Member).where(Member.id.in_(ids))).all()
    targets = _remaining_members(
        session, {each.merged_into for each in members if each.merged_into}
    )
    return {each.id: targets[each.merged_into] if each.merged_into else each for each in members}

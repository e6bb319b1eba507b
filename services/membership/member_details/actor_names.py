"""Looks up the names of those who acted, for showing in logs. The lookups are not logged."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.change_log import ActorMixin
from infra.programme.tree import Tree
from services.membership.member_details.later_names import find_hidden_names
from services.membership.member_details.member import Member
from services.membership.member_details.officer_names import OfficerName
from services.membership.member_details.vault import Vault


@dataclass(frozen=True, kw_only=True)
class OfficerResponse:
    """A person who performed an action, with the roles that they used and the roles' unit.

    For a year after an officer is renamed, merged or erased, `name` includes their earlier name.
    After that, an erased person has no name. A person who acted only as a member has no roles or
    unit.
    """

    name: str | None
    roles: list[str]
    unit: str | None
    unit_name: str | None


class Names:
    """Looks up members' names by id. A merged duplicate gets the name of the member who remains.

    A member has no name here if `later_names.py` hides it from the caller.

    These lookups are not logged, because people may know which officer acted on their record.
    A caller that shows other members' names must check access to them, and log it if necessary.
    """

    def __init__(self, session: Session, vault: Vault, ids: Iterable[UUID | None]) -> None:
        self._vault = vault
        self._members = _remaining_members(session, {member_id for member_id in ids if member_id})
        hidden_ids = find_hidden_names(session, {member.id for member in self._members.values()})
        self._named_members = {
            member_id: member
            for member_id, member in self._members.items()
            if member.id not in hidden_ids
        }
        query = select(OfficerName.id, OfficerName.name)
        query = query.where(OfficerName.id.in_(self._named_members))
        # The encrypted names that officers had before a recent renaming, merge or erasure.
        self._earlier_names: dict[UUID | None, bytes] = dict(session.execute(query).all())

    def remaining_id(self, member_id: UUID) -> UUID:
        """Return the id of the member that this one was merged into, or else the same id."""
        return self._members[member_id].id if member_id in self._members else member_id

    def unit_of(self, member_id: UUID) -> str:
        return self._members[member_id].unit

    def of(self, member_id: UUID | None) -> str | None:
        """Return the name, unless the member is erased or the name is hidden."""
        member = self._named_members.get(member_id) if member_id else None
        if member is None:
            return None
        return self._vault.decrypt(member.personal).get("name")

    def of_actor(self, member_id: UUID | None) -> str | None:
        """Return a name for logs. A recently renamed officer is "New Name (Old Name)"."""
        name = self.of(member_id)
        earlier_name = self._vault.decrypt(self._earlier_names.get(member_id, b"")).get("name")
        if not name:
            return earlier_name
        if earlier_name and earlier_name != name:
            return f"{name} ({earlier_name})"
        return name

    def officer(self, tree: Tree, row: ActorMixin) -> OfficerResponse | None:
        """Describe the person who acted. Returns None if a system did."""
        if row.who_roles is None:  # Only a system has None. A person without roles has "".
            return None
        unit = tree.get(row.who_unit or "")
        return OfficerResponse(
            name=self.of_actor(row.actor_id),
            roles=row.who_roles.split(),
            unit=row.who_unit,
            unit_name=unit.name if unit else None,
        )


def _remaining_members(session: Session, ids: Collection[UUID]) -> dict[UUID, Member]:
    """Return each id's member, or the member who remains if the id is a merged duplicate's."""
    if not ids:
        return {}
    members = session.scalars(select(Member).where(Member.id.in_(ids))).all()
    targets = _remaining_members(
        session, {member.merged_into for member in members if member.merged_into}
    )
    return {
        member.id: targets[member.merged_into] if member.merged_into else member
        for member in members
    }

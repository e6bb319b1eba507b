"""A copy of the register's roles and their holders."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from sqlalchemy import ColumnElement, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime
from infra.domain.organisation.held_roles import VOIDED_EVENT, RoleData, RolePeriod
from infra.domain.organisation.roles import OFFICER_ROLES
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.programme.vocabulary import BUILT_IN_ROLES


@dataclass(frozen=True, kw_only=True)
class VoidedData(RoleData):
    still_held: bool | None = None


class KnownRole(RolePeriod, Base):
    """A member's role, copied from the register. `changed_at` is when that copy last changed."""

    __tablename__ = "known_role"

    role_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    changed_at: Mapped[datetime] = mapped_column(UtcDateTime)

    @classmethod
    def held_condition(cls) -> ColumnElement[bool]:
        """SQL condition: the role has started, has not ended, and is one that gives access."""
        current_condition = cls.started_on.is_not(None) & cls.ended_on.is_(None)
        return current_condition & cls.role.in_(OFFICER_ROLES)


def held_roles(session: Session, tree: Tree, member_id: UUID) -> list[KnownRole]:
    """Return a member's roles, the highest unit first."""
    roles = session.scalars(
        select(KnownRole).where(KnownRole.member_id == member_id, KnownRole.held_condition())
    )
    return sorted(
        roles,
        key=lambda held_role: (len(tree.path(held_role.unit)), held_role.unit, held_role.role),
    )


def grant_covers_unit(tree: Tree, reach: str | None, unit: str) -> bool:
    """Whether access granted for the unit `reach` and its descendants includes `unit`."""
    return reach is not None and tree.within(unit, reach)


def holder_ids(session: Session, roles: Collection[str], unit: str) -> Sequence[UUID]:
    query = select(KnownRole.member_id).where(
        KnownRole.role.in_(roles), KnownRole.unit == unit, KnownRole.held_condition()
    )
    return session.scalars(query.order_by(KnownRole.started_on, KnownRole.role_id)).all()


def sync_roles(session: Session, events: Sequence[Event[RoleData]]) -> set[UUID]:
    """Create or update held roles from events. Returns the members who lost a role.

    Roles that grant no permissions are stored too, as the party may later configure some for them.
    """
    events = [
        event
        for event in events
        if event.data.role not in BUILT_IN_ROLES and not _is_only_correction(event.data)
    ]
    ids = {event.data.role_id for event in events}
    query = select(KnownRole).where(KnownRole.role_id.in_(ids)).order_by(KnownRole.role_id)
    roles = {held_role.role_id: held_role for held_role in session.scalars(query.with_for_update())}
    before = _holdings(roles.values())
    for event in events:
        data = event.data
        key = data.role_id
        if key not in roles:
            roles[key] = KnownRole(
                role_id=key,
                member_id=data.member_id,
                unit=data.unit,
                role=data.role,
                revision=0,
            )
            session.add(roles[key])
        roles[key].changed_at = clock.now()
        roles[key].apply(event)
        if data.revision == roles[key].revision and event.type != VOIDED_EVENT:
            roles[key].member_id = data.member_id
    return {member_id for member_id, _ in before - _holdings(roles.values())}


def _is_only_correction(data: RoleData) -> bool:
    """Whether a void will be followed by the same member's start, which replaces the earlier one.

    The two can come in different batches, and the officer must not lose her links in between.
    """
    return isinstance(data, VoidedData) and bool(data.still_held)


def _holdings(roles: Iterable[KnownRole]) -> set[tuple[UUID, UUID]]:
    held = (held_role for held_role in roles if held_role.started_on and not held_role.ended_on)
    return {
        (held_role.member_id, held_role.role_id)
        for held_role in held
        if held_role.role in OFFICER_ROLES
    }

"""Revokes a member's tokens when their e-mail address, passkeys or role stops being valid."""

from dataclasses import dataclass
from datetime import datetime
from typing import Literal
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.domain.organisation.role_scopes import SCOPES_OF_ROLES
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import UnitCode
from services.access.events import AccessEvent
from services.access.links.canvasses import CanvassLink, expire_links_of
from services.access.links.consultations import revoke_links
from services.access.roles.holders import held_roles
from services.access.sessions.models import PersonSession
from services.access.sessions.use_cases import lock_member


@dataclass(frozen=True, kw_only=True)
class TokensRevoked(AccessEvent, subject="member/{member_id}"):
    """A member's tokens were revoked, as their e-mail address, role or passkeys became invalid.

    Secret links that they created as an officer, such as for door-knocking, were revoked too,
    except in `kept_units` and below. If `includes_own` is true, so were the links mailed to them.
    """

    member_id: UUID
    revoked_at: datetime
    includes_own: bool
    kept_units: list[UnitCode]


def revoke_tokens(
    session: Session, tree: Tree, member_id: UUID, ended: Literal["address", "role", "account"]
) -> None:
    """Revoke a member's secret links, and publish an event that revokes their tokens everywhere.

    Canvass links survive in units where the member may still create them, unless `ended` is
    "account". Consultation links survive only if `ended` is "role".
    The caller must first end the member's sessions or role, or a new token could still be issued.
    """
    # Take the locks to wait for requests that are signing a token or creating a link.
    sessions = select(PersonSession.id).filter_by(member_id=member_id)
    if session.scalar(sessions.limit(1)):
        lock_member(session, member_id)
        session.execute(sessions.with_for_update())
    roles = [] if ended == "account" else held_roles(session, tree, member_id)
    kept = {
        held_role.unit
        for held_role in roles
        if "access:invite" in SCOPES_OF_ROLES.get(held_role.role, ())
    }
    expire_links_of(
        session,
        str(member_id),
        *(~subtree_condition(CanvassLink.unit, tree, unit) for unit in kept),
    )
    includes_own = ended != "role"
    if includes_own:
        revoke_links(session, [member_id])
    event = TokensRevoked(
        member_id=member_id,
        revoked_at=clock.now(),
        includes_own=includes_own,
        kept_units=sorted(kept),
    )
    outbox.append(session, event)

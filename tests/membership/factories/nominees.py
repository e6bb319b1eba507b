"""Nominates people, and reads the stored nominations."""

from typing import Any
from uuid import UUID

from sqlalchemy import select

from infra.domain.organisation.units import load_tree
from services.membership.member_details.member import Member
from services.membership.roles import nominees
from services.membership.roles.nominees import Nomination, NominationRequest
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes


def nominate(do: Changes, member_id: UUID, **changes: Any) -> UUID:
    fields: dict[str, Any] = {"unit": "1280", "name": "Nora Norén", "role": "Revisor", **changes}
    with do.database.transaction() as session:
        member = locked(session, Member, member_id)
        request = NominationRequest(**fields)
        return nominees.nominate(session, load_tree(session), do.vault, member, request).value.id


def stored(do: Changes) -> dict[UUID, UUID | None]:
    with do.database.read_only() as session:
        return dict(session.execute(select(Nomination.id, Nomination.nominee_id)).all())

from collections.abc import Iterable
from datetime import datetime
from typing import Protocol
from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock, context
from infra.database import insert_ignore
from infra.events.event import Event
from infra.ids import new_id
from infra.organisation.posts import POSTS
from services.membership.audit.models import AuditEntry
from services.membership.audit.schemas import InvitationData, PasskeyData
from services.membership.personal_data.actors import acting_as

KIND_OF_CAUSE = {"reset": "passkeys_reset", "setup": "setup_link_issued"}


class Held(Protocol):
    @property
    def member_id(self) -> UUID: ...
    @property
    def unit(self) -> str: ...
    @property
    def role(self) -> str: ...


def record(
    session: Session,
    kind: str,
    unit: str,
    member_ids: Iterable[UUID | None],
    post: str | None = None,
) -> None:
    """Record what the current request's caller did to each of these members. None is a list."""
    actor = acting_as(context.current().caller or "service:membership")
    session.add_all(
        AuditEntry(
            id=new_id(), at=clock.now(), kind=kind, unit=unit, member_id=each, post=post, **actor
        )
        for each in member_ids
    )


def record_posts(session: Session, kind: str, *assignments: Held) -> None:
    """Record a change to those of the assignments that give rights."""
    for each in assignments:
        if each.role in POSTS:
            record(session, kind, each.unit, [each.member_id], each.role)


def record_invitation(session: Session, event: Event[InvitationData]) -> None:
    kind = KIND_OF_CAUSE.get(event.data.cause, "invitation_issued")
    _record_event(session, event, event.data.invitation_id, kind, event.data.sender_id)


def record_passkey(session: Session, event: Event[PasskeyData]) -> None:
    data = event.data
    _record_event(session, event, data.passkey_id, "passkey_registered", data.member_id)


def _record_event(
    session: Session,
    event: Event[InvitationData | PasskeyData],
    entry_id: UUID,
    kind: str,
    actor_id: UUID | None,
) -> None:
    entry = {
        "id": entry_id,
        "at": datetime.fromisoformat(event.time),
        "kind": kind,
        "unit": event.data.unit,
        "member_id": event.data.member_id,
        "who": str(actor_id or "service:access"),
        "who_posts": "" if actor_id else None,
    }
    insert_ignore(session, AuditEntry, [entry])

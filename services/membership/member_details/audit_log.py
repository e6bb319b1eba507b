"""The audit log, which records sensitive actions such as appointments, exports and erasures."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Protocol
from uuid import UUID

from sqlalchemy import String, or_, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock, context
from infra.database import Base, Instant, insert_ignore
from infra.domain.organisation.roles import OFFICER_ROLES
from infra.domain.tree import ROOT
from infra.events.event import Event
from infra.ids import new_id
from infra.validation.fields import Text, UnitCode
from services.membership.member_details.access_log import Acted, acting_as
from services.membership.member_details.vault import Vault

AUDIT_KINDS = (
    "role_started",
    "role_ended",
    "role_voided",
    "role_resumed",
    "role_renewed",
    "recipient_named",
    "invitation_issued",
    "passkeys_reset",
    "setup_link_issued",
    "passkey_registered",
    "address_changed",
    "number_changed",
    "member_merged",
    "merge_voided",
    "list_exported",
    "member_confirmed",
    "lapses_ended",
    "lapses_restored",
    "member_exported",
    "member_erased",
    "member_pseudonymised",
    "prospect_exported",
    "prospect_erased",
    "signature_removed",
    "reading_limit_passed",
    "connection_created",
    "connection_changed",
    "connection_secret_replaced",
    "connection_suspended",
    "connection_revoked",
)

APPOINTMENT_KINDS = ("role_started", "recipient_named")

KIND_OF_CAUSE = {"reset": "passkeys_reset", "setup": "setup_link_issued"}


class AuditEntry(Acted, Base):
    """An immutable audit log entry. The chairs of `unit` and of the units above it can read it.

    `member_id` is the member whom the action concerned.
    """

    __tablename__ = "audit_entry"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(Instant)
    kind: Mapped[str] = mapped_column(String(30))
    unit: Mapped[str] = mapped_column(String(64))
    member_id: Mapped[UUID | None]
    role: Mapped[str | None] = mapped_column(String(40))
    connection: Mapped[str | None] = mapped_column(String(64))


@dataclass(frozen=True, kw_only=True)
class InvitationData:
    invitation_id: UUID
    member_id: UUID
    unit: UnitCode
    cause: Annotated[str, Text()]
    sender_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class PasskeyData:
    passkey_id: UUID
    member_id: UUID
    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class ConnectionData:
    change_id: UUID
    name: Annotated[str, Text(1, 64)]
    change: Annotated[str, Text(1, 19)]
    actor_id: UUID | None = None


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
    role: str | None = None,
) -> None:
    """Add an audit entry for each member. Pass `[None]` if the action names no single member."""
    actor = acting_as(context.current().caller or "service:membership")
    session.add_all(
        AuditEntry(
            id=new_id(), at=clock.now(), kind=kind, unit=unit, member_id=each, role=role, **actor
        )
        for each in member_ids
    )


def record_roles(session: Session, kind: str, *held_roles: Held) -> None:
    """Add an audit entry for each given role, skipping roles that grant no permissions."""
    for each in held_roles:
        if each.role in OFFICER_ROLES:
            record(session, kind, each.unit, [each.member_id], each.role)


def record_invitation(session: Session, event: Event[InvitationData]) -> None:
    data, kind = event.data, KIND_OF_CAUSE.get(event.data.cause, "invitation_issued")
    about = {"id": data.invitation_id, "unit": data.unit, "member_id": data.member_id}
    _record_event(session, event.time, kind, data.sender_id, about)


def record_passkey(session: Session, event: Event[PasskeyData]) -> None:
    data = event.data
    about = {"id": data.passkey_id, "unit": data.unit, "member_id": data.member_id}
    _record_event(session, event.time, "passkey_registered", data.member_id, about)


def record_connection(session: Session, event: Event[ConnectionData]) -> None:
    data = event.data
    about = {"id": data.change_id, "unit": ROOT, "connection": data.name}
    _record_event(session, event.time, f"connection_{data.change}", data.actor_id, about)


def _record_event(
    session: Session, time: str, kind: str, actor_id: UUID | None, about: Mapping[str, object]
) -> None:
    entry = {
        "at": datetime.fromisoformat(time),
        "kind": kind,
        "who": str(actor_id or "service:access"),
        "who_roles": "" if actor_id else None,
    }
    insert_ignore(session, AuditEntry, [{**entry, **about}])


def export_audit(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    """Return the audit entries in which the member acted or was affected. Nobody else is named."""
    query = select(AuditEntry).where(
        or_(AuditEntry.member_id == member_id, AuditEntry.who == str(member_id))
    )
    return [
        {
            "at": each.at,
            "kind": each.kind,
            "unit": each.unit,
            "role": each.role,
            "is_by_member": each.actor_id == member_id,
            "is_about_member": each.member_id == member_id,
        }
        for each in session.scalars(query.order_by(AuditEntry.at, AuditEntry.id))
    ]

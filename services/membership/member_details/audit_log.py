"""Writes the two logs that chairs read: the audit log, and members' entries in the change log.

The audit log records sensitive actions such as appointments, exports and erasures. Use cases call
`record`. What happens in the access service, such as a new passkey, arrives as an event.

The change log belongs to `infra`, which notes who called which operation. This module adds the
*effect* on each member, such as `fee_lowered`. Nobody has to call anything for that: importing the
module installs `_record_memberships`, which compares old and new values after every flush.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated, Any, Literal, Protocol
from uuid import NAMESPACE_OID, UUID, uuid5

from sqlalchemy import String, or_, select, update
from sqlalchemy.event import listens_for
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.ids import new_id
from infra.database import Base, UtcDateTime, insert_ignore
from infra.database.change_log import ActorMixin, ChangeEntry, record_effects
from infra.database.changes import history_of
from infra.database.engine import WriteSession
from infra.domain.organisation.roles import OFFICER_ROLES
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security import context
from infra.validation.fields import Text, UnitCode
from services.membership.member_details.access_log import actor_columns
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault

AUDIT_KINDS = (
    "role_started",
    "role_ended",
    "role_voided",
    "role_resumed",
    "role_renewed",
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
    "erasure_requested",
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

Effect = Literal[
    "membership_ended",
    "membership_restored",
    "moved_out",
    "moved_in",
    "departure_redated",
    "fee_lowered",
    "fee_exempted",
    "exemption_ended",
    "joining_redated",
    "member_renamed",
    "unit_moved_out",
]
"""The effects in the change log. `_find_effects` detects all but the last two.

`member_renamed` and `unit_moved_out` are recorded by the code that makes those changes.
"""

FEE_EFFECTS = ("fee_lowered", "fee_exempted", "exemption_ended")
_MOVES_FEES = "moves_fees"

KIND_OF_INVITATION_CAUSE = {"reset": "passkeys_reset", "setup": "setup_link_issued"}
"""The audit kind for an invitation to create a passkey, by the reason why it was sent."""

MAX_CHANGE_LENGTH = 30 - len("connection_")
"""A connection's change, such as `revoked`, must fit in `AuditEntry.kind` after that prefix."""


class AuditEntry(ActorMixin, Base):
    """An immutable audit log entry. The chairs of `unit` and of the units above it can read it.

    `member_id` is the member whom the action concerned.
    """

    __tablename__ = "audit_entry"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(UtcDateTime)
    kind: Mapped[str] = mapped_column(String(30))
    unit: Mapped[str] = mapped_column(String(64))
    member_id: Mapped[UUID | None]
    role: Mapped[str | None] = mapped_column(String(40))
    connection: Mapped[str | None] = mapped_column(String(64))


# The next three classes are the payloads of the access service's events.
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
    change: Annotated[str, Text(1, MAX_CHANGE_LENGTH)]
    actor_id: UUID | None = None


class Held(Protocol):
    """A role that a member holds in a unit."""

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
    who_unit: str | None = None,
) -> None:
    """Add an audit entry for each member.

    An id of None gives an entry that names nobody, so the export of a list passes `[None]`.

    `who_unit` is the unit in which the caller acts, if it is not the unit of their token.
    """
    actor = actor_columns(context.current().caller or "service:membership")
    actor["who_unit"] = who_unit or actor["who_unit"]
    session.add_all(
        AuditEntry(
            id=new_id(),
            at=clock.now(),
            kind=kind,
            unit=unit,
            member_id=member_id,
            role=role,
            **actor,
        )
        for member_id in member_ids
    )


def record_first_of_day(session: Session, kind: str, unit: str) -> bool:
    """Add an entry that names nobody, and return True, unless the caller has added one today.

    The entry's id is derived, so of two concurrent requests only one is the first.
    """
    current = context.current()
    entry_id = uuid5(NAMESPACE_OID, f"{kind}/{clock.today()}/{current.sender}")
    entry = {"id": entry_id, "at": clock.now(), "kind": kind, "unit": unit}
    return bool(insert_ignore(session, AuditEntry, [entry | actor_columns(current.caller or "")]))


def record_roles(
    session: Session, kind: str, *held_roles: Held, who_unit: str | None = None
) -> None:
    """Add an audit entry for each given role, skipping roles that grant no permissions."""
    for held_role in held_roles:
        if held_role.role in OFFICER_ROLES:
            record(session, kind, held_role.unit, [held_role.member_id], held_role.role, who_unit)


def record_invitation(session: Session, event: Event[InvitationData]) -> None:
    data = event.data
    kind = KIND_OF_INVITATION_CAUSE.get(data.cause, "invitation_issued")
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
    """Store an event from the access service. `actor_id` is None if no person caused it."""
    entry = {
        "at": datetime.fromisoformat(time),
        "kind": kind,
        "who": str(actor_id or "service:access"),
        # None marks a system. The events do not say which roles a person used, so none are listed.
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
            "at": entry.at,
            "kind": entry.kind,
            "unit": entry.unit,
            "role": entry.role,
            "is_by_member": entry.actor_id == member_id,
            "is_about_member": entry.member_id == member_id,
        }
        for entry in session.scalars(query.order_by(AuditEntry.at, AuditEntry.id))
    ]


@contextmanager
def without_fee_effects(session: Session) -> Iterator[None]:
    """Record no change of a fee in the block, which only moves it between one person's records."""
    session.flush()
    session.info[_MOVES_FEES] = True
    try:
        yield
        session.flush()
    finally:
        del session.info[_MOVES_FEES]


def record_moves(
    session: Session, member_ids: Iterable[UUID], from_unit: str, to_unit: str
) -> None:
    """Record transfers that a statement has made. Only those of a flush are recorded unasked."""
    effects: list[tuple[str, Effect, str]] = []
    for member_id in map(str, member_ids):
        effects += [(member_id, "moved_out", from_unit), (member_id, "moved_in", to_unit)]
    record_effects(session, effects)


@listens_for(WriteSession, "after_flush")
def _record_memberships(session: Session, _context: object) -> None:
    """Record each changed membership, whichever route, file or job has changed it."""
    effects = (
        (str(row.id), effect, unit)
        for row in session.dirty
        if isinstance(row, Member) and row.status in ("member", "left")
        for effect, unit in _find_effects(row)
        if effect not in FEE_EFFECTS or _MOVES_FEES not in session.info
    )
    record_effects(session, effects)


def _find_effects(member: Member) -> Iterator[tuple[Effect, str]]:
    """Yield each effect of the flush on a membership, with the unit in whose log it belongs."""

    def before(column: str) -> Any:
        """Return the column's value before the flush."""
        replaced = history_of(member, column).deleted
        return replaced[0] if replaced else getattr(member, column)

    if before("left_on") and not member.left_on:
        # A voided departure, or a rejoining. The latter also resets the unit, the joining day and
        # the exemption, which are not logged as separate changes.
        yield "membership_restored", member.unit
        return
    if before("unit") != member.unit:
        yield "moved_out", before("unit")
        yield "moved_in", member.unit
    if before("joined_on") != member.joined_on:
        yield "joining_redated", member.unit
    if before("left_on") != member.left_on:
        had_already_left = before("left_on") is not None
        yield ("departure_redated" if had_already_left else "membership_ended"), member.unit
    if (member.paid_until or date.min) < (before("paid_until") or date.min):
        yield "fee_lowered", member.unit
    if before("is_fee_exempt") != member.is_fee_exempt:
        yield ("fee_exempted" if member.is_fee_exempt else "exemption_ended"), member.unit


def erase_from_changes(session: Session, person_ids: Iterable[UUID]) -> None:
    """Remove these people's ids from the change log's entries about them.

    The column `ChangeEntry.record` holds the id. The entry stays, and still says who acted.
    """
    own_entry_condition = ChangeEntry.record.in_([str(person_id) for person_id in person_ids])
    session.execute(update(ChangeEntry).where(own_entry_condition).values(record=None))

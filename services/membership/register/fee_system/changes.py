"""Remembers members' old details until the party's fee system has the new values.

An import from the fee system can then tell an outdated value from a real change.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from datetime import date
from typing import Any, TypedDict, cast
from uuid import UUID

import orjson
from sqlalchemy import ForeignKey, LargeBinary, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.localisation import clock
from services.membership.member_details.identities import identity_indexes_of
from services.membership.member_details.member import (
    UPDATABLE_COLUMNS,
    Member,
    personal_values,
)
from services.membership.member_details.vault import PersonalData, Vault

PLAIN_FIELDS = ("unit", "joined_on", "left_on", "paid_until")
"""The fields whose value before a change is stored as plain text. Other old values are hashed."""

FORMER_IDENTITY = "name_email_index"
RETIRED_NUMBERS = "retired_numbers"
"""The `UnsentChange.field` for a member number that went out of use in a merge."""

Replaced = Mapping[str, Collection[str]]
"""Maps each of a member's fields to hashes of old values that the fee system may still have."""


class UnsentChange(Base):
    """An old value of a member's field, which was changed in Samtal but not yet in the fee system.

    `former` is the old value's keyed hash, or the value itself for PLAIN_FIELDS. `status` is `sent`
    once an officer has downloaded the change. It is `assumed` (to have arrived) if a later file
    from the fee system has the member but lacks the field. Officers then no longer see the change,
    but an import still cannot bring back the old value.
    """

    __tablename__ = "unsent_change"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    field: Mapped[str] = mapped_column(String(20), primary_key=True)
    former: Mapped[str] = mapped_column(String(64), primary_key=True)
    changed_on: Mapped[date]
    status: Mapped[str] = mapped_column(String(10))


class RetiredNumberContent(TypedDict):
    member_number: str


class RetiredNumber(Base):
    """A member number, encrypted, that went out of use when its record was merged into another."""

    __tablename__ = "retired_number"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    content: Mapped[bytes] = mapped_column(LargeBinary)


def blind_index_of(vault: Vault, member_id: UUID, field: str, value: object) -> str:
    """Return the value's keyed hash or, for PLAIN_FIELDS, the value itself as text."""
    if field in PLAIN_FIELDS:
        return str(value or "")
    text = orjson.dumps((sorted(value) if isinstance(value, list) else value) or None).decode()
    return vault.index("unsent", f"{member_id}/{field}/{text}").hex()


def details_of(member: Member, personal: PersonalData) -> dict[str, Any]:
    """Return the values that `update_member` can change."""
    columns = {name: getattr(member, name) for name in UPDATABLE_COLUMNS}
    return personal_values(personal) | columns


@contextmanager
def note_update(session: Session, vault: Vault, member: Member) -> Iterator[None]:
    """Record the member's details that change in the `with` block, to tell the fee system later."""
    before = details_of(member, vault.decrypt(member.personal))
    yield
    after = details_of(member, vault.decrypt(member.personal))
    note_details(session, vault, member.id, before, after)


def note_details(
    session: Session,
    vault: Vault,
    member_id: UUID,
    before: Mapping[str, Any],
    after: Mapping[str, Any],
) -> None:
    """Record the details that differ between `before` and `after`, to tell the fee system later."""
    formers = {
        name: blind_index_of(vault, member_id, name, value)
        for name, value in before.items()
        if (value or None) != (after[name] or None)
    }
    # Index the former name with the e-mail address only, since a phone number is unverified.
    if not before["member_number"] and formers.keys() & {"name", "email"}:
        blind_index = identity_indexes_of(vault, cast("PersonalData", before))[FORMER_IDENTITY]
        formers |= {FORMER_IDENTITY: blind_index.hex()} if blind_index else {}
    _store(session, member_id, formers)


@contextmanager
def note_membership(session: Session, member: Member) -> Iterator[None]:
    """Record how the `with` block changes a member's unit and dates, for the party's fee system."""
    before = {name: getattr(member, name) for name in PLAIN_FIELDS}
    yield
    formers = {
        name: str(value or "") for name, value in before.items() if value != getattr(member, name)
    }
    if member.missing_since:
        # The fee system has already dropped the member, so a later row for them is not outdated.
        formers.pop("left_on", None)
    _store(session, member.id, formers)


def note_merge(
    session: Session, vault: Vault, member_id: UUID, into_id: UUID, retired_number: str | None
) -> None:
    """Record the member numbers dropped when duplicates are merged, for the party's fee system."""
    formers = _retired_ids(session, member_id)
    if retired_number:
        content = vault.encrypt(RetiredNumberContent(member_number=retired_number))
        session.add(RetiredNumber(id=member_id, content=content))
        formers.append(str(member_id))
    for former in formers:
        _store(session, into_id, {RETIRED_NUMBERS: former})


def void_noted_merge(session: Session, member_id: UUID, into_id: UUID) -> None:
    formers = [str(member_id), *_retired_ids(session, member_id)]
    of_target = delete(UnsentChange).filter_by(member_id=into_id, field=RETIRED_NUMBERS)
    session.execute(of_target.where(UnsentChange.former.in_(formers)))
    session.execute(delete(RetiredNumber).filter_by(id=member_id))


def _retired_ids(session: Session, member_id: UUID) -> list[str]:
    query = select(UnsentChange.former).filter_by(member_id=member_id, field=RETIRED_NUMBERS)
    return list(session.scalars(query.where(UnsentChange.status != "assumed")))


def read_retired_numbers(session: Session, vault: Vault, member_id: UUID) -> list[str]:
    """Return the member number that went out of use when this duplicate was merged, if any."""
    contents = session.scalars(select(RetiredNumber.content).filter_by(id=member_id))
    return [
        vault.decrypt_as(RetiredNumberContent, content)["member_number"] for content in contents
    ]


def _store(session: Session, member_id: UUID, formers: Mapping[str, str]) -> None:
    for field, former in formers.items():
        key = {"member_id": member_id, "field": field, "former": former}
        session.merge(UnsentChange(**key, changed_on=clock.today(), status="new"))


def read_replaced(session: Session, member_ids: Collection[UUID]) -> dict[UUID, Replaced]:
    """Return, by member, the old values that were changed in Samtal but not in the fee system."""
    replaced: dict[UUID, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    query = select(UnsentChange.member_id, UnsentChange.field, UnsentChange.former)
    for member_id, field, former in session.execute(
        query.where(UnsentChange.member_id.in_(member_ids))
    ):
        replaced[member_id][field].add(former)
    return {member_id: dict(fields) for member_id, fields in replaced.items()}


def delete_changes(session: Session, member_id: UUID, fields: Collection[str]) -> None:
    of_member = delete(UnsentChange).filter_by(member_id=member_id)
    session.execute(of_member.where(UnsentChange.field.in_(fields)))


def erase_changes(session: Session, member_id: UUID) -> None:
    session.execute(delete(UnsentChange).filter_by(member_id=member_id))
    session.execute(delete(RetiredNumber).filter_by(id=member_id))


def export_changes(session: Session, vault: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(UnsentChange.changed_on, UnsentChange.field).filter_by(member_id=member_id)
    query = query.where(UnsentChange.field != FORMER_IDENTITY)
    rows = [row._asdict() for row in session.execute(query.order_by(*query.selected_columns))]
    numbers = read_retired_numbers(session, vault, member_id)
    return [*rows, *({"member_number": number} for number in numbers)]

"""Erases and exports what is remembered about a member for the fee system."""

from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.changes import FORMER_IDENTITY, UnsentChange
from services.membership.register.fee_system.retired_numbers import (
    RetiredNumber,
    read_retired_numbers,
)


def erase_changes(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(UnsentChange).where(UnsentChange.member_id.in_(member_ids)))
    session.execute(delete(RetiredNumber).where(RetiredNumber.id.in_(member_ids)))


def export_changes(session: Session, vault: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(UnsentChange.changed_on, UnsentChange.field).filter_by(member_id=member_id)
    query = query.where(UnsentChange.field != FORMER_IDENTITY)
    rows = [row._asdict() for row in session.execute(query.order_by(*query.selected_columns))]
    numbers = read_retired_numbers(session, vault, member_id)
    return [*rows, *({"member_number": number} for number in numbers)]

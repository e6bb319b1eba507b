"""Tracks members who were registered with a unit-scoped token.

Such members could be fake, so small-cell suppression does not count their answers as independent.
Merged members are treated the same way: one of the two could be fake, and after a voided merge one
person could answer twice.
"""

from collections.abc import Sequence
from typing import Any
from uuid import UUID

from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import context
from infra.database import insert_ignore
from infra.events.event import Event
from infra.organisation.tree import ROOT


class LocalMember:
    """Mixin for the table of members who were merged or registered by a unit-scoped token."""

    member_id: Mapped[UUID] = mapped_column(primary_key=True)


def caller_unit() -> str | None:
    """Return the unit of the caller's token, or None for a party-wide token or a job."""
    unit = context.current().unit
    return None if unit == ROOT else unit


def is_caller_local() -> bool:
    """Whether the caller has a unit-scoped token."""
    return caller_unit() is not None


def store_local_members(session: Session, model: Any, joins: Sequence[Event]) -> None:
    rows = [
        {"member_id": join.data["member_id"]} for join in joins if join.data["registered_locally"]
    ]
    insert_ignore(session, model, rows, "member_id")


def store_merged_members(session: Session, model: Any, merges: Sequence[Event]) -> None:
    """Record both members of each merge, even if the merge was voided."""
    ids = {merge.data[name] for merge in merges for name in ("member_id", "into_id")}
    insert_ignore(session, model, [{"member_id": each} for each in ids], "member_id")


def is_independent(session: Session, model: Any, member_id: UUID) -> bool:
    """Whether no unit-scoped token could have forged this member's answer.

    The current token must not be unit-scoped. The member must not have been merged, or registered
    with such a token.
    """
    return not is_caller_local() and session.get(model, member_id) is None

"""Reads a service's change log, and deletes its expired entries."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, delete, select
from sqlalchemy.orm import Session

from infra.database.change_log import ChangeEntry
from infra.database.job_records import take_batch
from infra.database.paging import merge_pages, page
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.validation.fields import QueryBool, Text
from infra.validation.query_strings import Paging, UnitQuery
from infra.validation.schema import from_attributes

CHANGE_ORDER = (ChangeEntry.at, ChangeEntry.id)
ENTRIES_PER_BATCH = 1000


@dataclass(frozen=True, kw_only=True)
class ChangeLogQuery(Paging):
    routine: QueryBool = False
    """Whether to include everyday changes, which are kept for 90 days."""


@dataclass(frozen=True, kw_only=True)
class UnitChangeLogQuery(UnitQuery, ChangeLogQuery):
    """Query parameters for the changes in a unit and its descendants."""


@dataclass(frozen=True, kw_only=True)
class ChangesRequest(ChangeLogQuery):
    """The same query in an internal call, whose values are JSON and whose unit has no default."""

    unit: str
    limit: int = 100
    routine: bool = False


@dataclass(frozen=True, kw_only=True)
class Change:
    """A `ChangeEntry`, as one service sends it to another."""

    id: UUID
    at: datetime
    operation: str
    effect: str | None
    unit: str
    record: str | None
    is_routine: bool
    who: str
    who_roles: Annotated[str | None, Text(0)]
    who_unit: str | None


@dataclass(frozen=True, kw_only=True)
class Changes:
    items: list[Change]
    next: str | None


def list_changes(session: Session, where: ColumnElement[bool], query: ChangeLogQuery) -> Changes:
    # The indexes are sorted by time within each kind, so one query for both would sort them all.
    pages = [
        page(
            session,
            select(ChangeEntry).filter_by(is_routine=kind).where(where),
            CHANGE_ORDER,
            query,
        )
        for kind in {False, query.routine}
    ]
    found = merge_pages(pages, CHANGE_ORDER, query)
    return Changes(items=[from_attributes(Change, entry) for entry in found.items], next=found.next)


def delete_expired_changes(session: Session) -> bool:
    """Delete a batch of expired entries. Returns whether more may remain."""
    expired = select(ChangeEntry.id).where(
        (ChangeEntry.is_routine & (ChangeEntry.at < clock.now() - RETENTION.routine_changes))
        | (~ChangeEntry.is_routine & (ChangeEntry.at < clock.now() - RETENTION.audit_log))
    )
    ids = take_batch(session, expired.limit(ENTRIES_PER_BATCH), id_column=ChangeEntry.id)
    session.execute(delete(ChangeEntry).where(ChangeEntry.id.in_(ids)))
    return len(ids) == ENTRIES_PER_BATCH

"""Maintains local records of merged duplicate members. Events can arrive in any order."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database.queries import among_condition, rows_by_id
from infra.events.event import Event

VOIDED_EVENT = "membership.merge_voided.v1"


@dataclass(frozen=True, kw_only=True)
class MergeData:
    member_id: UUID
    into_id: UUID
    revision: int = 0


class Merge:
    """Mixin for a record that member `member_id` was merged into member `into_id`.

    If the merge was voided, the two ids are equal.
    """

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    into_id: Mapped[UUID | None]
    revision: Mapped[int] = mapped_column(server_default="0")


def store_merges(session: Session, model: Any, merges: Sequence[Event[MergeData]]) -> None:
    """Store merges of duplicate members and their reversals. The highest revision wins."""
    stored = rows_by_id(session, model, {merge.data.member_id for merge in merges})
    for merge in merges:
        member_id = merge.data.member_id
        revision = merge.data.revision
        is_void = merge.type == VOIDED_EVENT
        if member_id not in stored:
            stored[member_id] = model(member_id=member_id, revision=-1)
            session.add(stored[member_id])
        known = stored[member_id]
        if revision > known.revision or (revision == known.revision and not is_void):
            known.into_id = member_id if is_void else merge.data.into_id
            known.revision = revision
    session.flush()


class ChainEnd(NamedTuple):
    """The result of following a member's merges (A into B, B into C) to the end."""

    last_id: UUID
    """The id of the surviving member."""
    has_null_target: bool = False
    """Whether the last merge record has no `into_id`, which is how an erasure is stored."""


def follow_merges(session: Session, model: Any, members: Collection[UUID]) -> dict[UUID, ChainEnd]:
    """Follow each member's chain of merges to its end.

    `model` is a table with the columns of `Merge`.

    Two members appear to be merged into each other if the first merge was voided, and that event
    has not arrived yet. Until it does, the smallest id in the cycle survives.
    """
    query = select(model.member_id, model.into_id)
    into_ids: dict[UUID, UUID | None] = {}
    unread = set(members)
    while unread:
        rows = session.execute(query.where(among_condition(session, model.member_id, unread))).all()
        into_ids |= {row.member_id: row.into_id for row in rows}
        unread = {row.into_id for row in rows if row.into_id is not None} - into_ids.keys()
    return {member_id: _end_of_chain(into_ids, member_id) for member_id in members}


def with_duplicates(
    session: Session, model: Any, ids: Collection[UUID], *only: ColumnElement[bool]
) -> set[UUID]:
    """Return these member ids, plus the ids of all duplicates that were merged into them."""
    all_ids = set(ids)
    new = set(ids)
    while new:
        query = select(model.member_id).where(model.into_id.in_(new), *only)
        new = set(session.scalars(query)) - all_ids
        all_ids |= new
    return all_ids


def _end_of_chain(into_ids: Mapping[UUID, UUID | None], member_id: UUID) -> ChainEnd:
    chain = [member_id]
    while (into_id := into_ids.get(chain[-1])) is not None:
        if into_id in chain:
            return ChainEnd(min(chain[chain.index(into_id) :]))
        chain.append(into_id)
    return ChainEnd(chain[-1], has_null_target=chain[-1] in into_ids)

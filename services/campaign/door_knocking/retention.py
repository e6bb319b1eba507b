"""Deletes per-door outcomes after the retention period. Round totals are kept."""

from collections.abc import Collection
from datetime import datetime
from uuid import UUID

from sqlalchemy import delete, exists, func, select, update
from sqlalchemy.orm import Session

from infra.database.job_records import take_batch
from infra.programme.retention import RETENTION
from services.campaign.areas.models import AreaAssignment, Door, Visit
from services.campaign.areas.progress import AreaRound
from services.campaign.areas.summaries import area_summaries


def delete_outcomes(session: Session, now: datetime, limit: int) -> int:
    """Delete the visits of door-knocking rounds whose retention period has passed.

    Processes at most `limit` rounds, and returns how many were processed.
    """
    end = func.coalesce(AreaAssignment.ended_at, AreaAssignment.until)
    recent_condition = exists().where(
        AreaAssignment.area_id == AreaRound.area_id,
        AreaAssignment.round == AreaRound.round,
        end > now - RETENTION.door_outcomes,
    )
    due = select(AreaRound).where(~AreaRound.outcomes_deleted, ~recent_condition)
    area_ids = take_batch(
        session, due.with_only_columns(AreaRound.area_id).limit(limit), id_column=AreaRound.area_id
    )
    area_summaries(session, area_ids, lock=True)
    # Query again, because an area may have been reassigned before it was locked.
    rounds = session.scalars(due.where(AreaRound.area_id.in_(area_ids)).limit(limit)).all()
    for area_round in rounds:
        _delete_visits(session, area_round.area_id, area_round.round)
        area_round.outcomes_deleted = True
    return len(rounds)


def _delete_visits(session: Session, area_id: UUID, round_number: int) -> None:
    doors = select(Door.id).where(Door.area_id == area_id)
    visits = delete(Visit).where(Visit.door_id.in_(doors), Visit.round == round_number)
    session.execute(visits)
    last_visited = update(Door).where(Door.area_id == area_id, Door.round == round_number)
    session.execute(last_visited.values(outcome=None, visited_at=None))


def closed_rounds(session: Session, area_ids: Collection[UUID]) -> set[tuple[UUID, int]]:
    """Return an (area id, round) pair for each round whose visits have been deleted.

    These rounds accept no new visits, because duplicate visits could no longer be detected.
    """
    query = select(AreaRound.area_id, AreaRound.round).where(
        AreaRound.area_id.in_(area_ids), AreaRound.outcomes_deleted
    )
    return {(area_id, number) for area_id, number in session.execute(query)}

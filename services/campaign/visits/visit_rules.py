"""Derives a household's state from its visits, regardless of their arrival order."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import upsert_all
from infra.errors import Conflict, invalid
from services.campaign.areas.households import (
    TOO_MANY_HOUSEHOLDS,
    AreaSummary,
    count_households,
    household_id,
    new_household,
)
from services.campaign.areas.models import Household, Visit
from services.campaign.areas.progress import RoundProgress
from services.campaign.visits.schemas import VisitRequest

FINAL_OUTCOMES = ("declined", "conversation")
"""Outcomes after which a household needs no more visits in the round.

They override other outcomes regardless of timestamps, because phone clocks can be wrong.
"""


class DoorVisit(NamedTuple):
    round: int
    visited_at: datetime
    outcome: str


NEVER = (0, None, None)
"""The round, timestamp and outcome of a household that was never visited."""


class Doors:
    """An in-memory copy of households and their visits, excluding voided visits.

    `save` writes the changed households to the database. The caller must have locked the areas.
    """

    def __init__(
        self, session: Session, areas: Mapping[UUID, AreaSummary], ids: Collection[UUID]
    ) -> None:
        self._session = session
        self._areas = areas
        query = select(*Household.__table__.c).where(Household.id.in_(ids))
        rows = session.execute(query).mappings()
        self._households = {row["id"]: Household(**row) for row in rows}
        self._counts: dict[UUID, int] = {}
        if len(self._households) < len(ids):
            self._counts = count_households(session, areas)
        self._visits = _valid_visits(session, ids)

    def visit(self, request: VisitRequest, round_number: int) -> RoundProgress:
        """Add a visit and return the change in progress for that canvassing round.

        A household counts once per round. A second conversation with the household in the same
        round raises Conflict.
        """
        key = household_id(request.area_id, request.household)
        visit = DoorVisit(round_number, request.visited_at, request.outcome)
        spoken = [each.round for each in self._visits[key] if each.outcome == "conversation"]
        if visit.outcome == "conversation" and round_number in spoken:
            message = "The household had a conversation in this round before. It counts once."
            raise Conflict(message, {"household": [message]})
        household = self._households.get(key) or self._add_household(request)
        return self._change(household, [*self._visits[key], visit], round_number)

    def remove(self, visit: Visit) -> RoundProgress:
        """Remove a visit and return the change in the round's progress (zero or negative)."""
        visits = list(self._visits[visit.household_id])
        visits.remove(DoorVisit(visit.round, visit.visited_at, visit.outcome))
        return self._change(self._households[visit.household_id], visits, visit.round)

    def _change(
        self, household: Household, visits: list[DoorVisit], round_number: int
    ) -> RoundProgress:
        doors, reached = _count_door(self._visits[household.id], round_number)
        doors_now, reached_now = _count_door(visits, round_number)
        self._visits[household.id] = visits
        last = max(visits, key=_rank, default=NEVER)
        household.round, household.visited_at, household.outcome = last
        # Conversations are counted from their own reports, so 0 is added here.
        return RoundProgress(
            household.area_id, round_number, doors_now - doors, reached_now - reached, 0
        )

    def _add_household(self, request: VisitRequest) -> Household:
        ordinal = self._counts[request.area_id] + 1
        if ordinal > self._areas[request.area_id].households:
            # Report the error on the `area_id` field. Phones take an error on `household` to mean a
            # duplicate, and discard the report.
            raise invalid("area_id", TOO_MANY_HOUSEHOLDS)
        self._counts[request.area_id] = ordinal
        household = new_household(request.area_id, request.household, ordinal)
        self._households[household.id] = household
        return household

    def save(self) -> None:
        names = [column.key for column in Household.__table__.columns]
        households = self._households.values()
        rows = [{name: getattr(each, name) for name in names} for each in households]
        upsert_all(self._session, Household, rows, "round", "outcome", "visited_at")


def _valid_visits(session: Session, ids: Collection[UUID]) -> defaultdict[UUID, list[DoorVisit]]:
    visits: defaultdict[UUID, list[DoorVisit]] = defaultdict(list)
    query = select(Visit.household_id, Visit.round, Visit.visited_at, Visit.outcome)
    valid = query.where(Visit.household_id.in_(ids), Visit.voided_at.is_(None))
    for row in session.execute(valid):
        visits[row.household_id].append(DoorVisit(row.round, row.visited_at, row.outcome))
    return visits


def _count_door(visits: Iterable[DoorVisit], round_number: int) -> tuple[bool, bool]:
    """Return whether the door was visited in the round, and whether it was answered."""
    outcomes = {each.outcome for each in visits if each.round == round_number}
    return bool(outcomes), bool(outcomes - {"no_answer"})


def _rank(visit: DoorVisit) -> tuple[int, bool, datetime, str]:
    """Return a visit's sort key. The visit that sorts last sets the household's state."""
    return visit.round, visit.outcome in FINAL_OUTCOMES, visit.visited_at, visit.outcome

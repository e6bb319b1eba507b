"""Updates doors, and the progress of their round, when visits are logged or voided.

Phones can be offline, so visits arrive in any order. A door's state is therefore computed again
from all its visits at each change. A door counts once per round as visited, and once as reached if
somebody opened. For example, these visits to one door arrive from top to bottom:

    visit               door's outcome   doors visited   doors reached
    17:00 no_answer     no_answer        +1              0
    18:00 declined      declined         0               +1
    19:00 no_answer     declined         0               0

The last visit changes nothing, because `declined` is a final outcome.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import upsert_all
from services.campaign.areas.doors import TOO_MANY_DOORS, count_listed_doors, door_id, new_door
from services.campaign.areas.models import NEVER_VISITED_ROUND, Door, Visit
from services.campaign.areas.progress import RoundProgress
from services.campaign.areas.summaries import AreaSummary
from services.campaign.conversations.refusals import ReportRefused
from services.campaign.door_knocking.schemas import VisitRequest

FINAL_OUTCOMES = ("declined", "conversation")
"""Outcomes after which a door needs no more visits in the round.

They override other outcomes regardless of timestamps, because phone clocks can be wrong.
"""


class DoorVisit(NamedTuple):
    round: int
    visited_at: datetime
    outcome: str


class DoorStates:
    """An in-memory copy of some doors and their visits, excluding voided visits.

    Call `add_visit` or `remove_visit` for each visit, and then `save` to write the doors to the
    database. The caller must have locked the areas.
    """

    def __init__(
        self, session: Session, areas: Mapping[UUID, AreaSummary], door_ids: Collection[UUID]
    ) -> None:
        self._session = session
        self._areas = areas
        query = select(*Door.__table__.c).where(Door.id.in_(door_ids))
        rows = session.execute(query).mappings()
        self._doors = {row["id"]: Door(**row) for row in rows}
        # A visit may name a door that is not stored yet. `_add_door` appends such a door to its
        # area's list, and needs the list's length. Other batches can skip that query.
        has_new_doors = len(self._doors) < len(door_ids)
        self._list_lengths = count_listed_doors(session, areas) if has_new_doors else {}
        self._visits_by_door = _load_visits(session, door_ids)

    def add_visit(self, request: VisitRequest, round_number: int) -> RoundProgress:
        """Add a visit, and return what it adds to the round's progress.

        A second conversation at the same door in the same round raises Conflict.
        """
        key = door_id(request.area_id, request.door)
        visits = self._visits_by_door[key]
        had_conversation = "conversation" in _outcomes_in_round(visits, round_number)
        if request.outcome == "conversation" and had_conversation:
            message = "There was already a conversation at this door in this round. It counts once."
            raise Conflict("door_counted", message, {"door": [message]})
        door = self._doors.get(key) or self._add_door(request)
        visit = DoorVisit(round_number, request.visited_at, request.outcome)
        return self._replace_visits(door, [*visits, visit], round_number)

    def remove_visit(self, visit: Visit) -> RoundProgress:
        """Remove a visit and return the change in the round's progress (zero or negative)."""
        visits = list(self._visits_by_door[visit.door_id])
        visits.remove(DoorVisit(visit.round, visit.visited_at, visit.outcome))
        return self._replace_visits(self._doors[visit.door_id], visits, visit.round)

    def save(self) -> None:
        names = [column.key for column in Door.__table__.columns]
        doors = self._doors.values()
        rows = [{name: getattr(door, name) for name in names} for door in doors]
        upsert_all(self._session, Door, rows, overwrite=["round", "outcome", "visited_at"])

    def _replace_visits(
        self, door: Door, visits: list[DoorVisit], round_number: int
    ) -> RoundProgress:
        """Give the door these visits, and return how that changes the round's progress."""
        before = _outcomes_in_round(self._visits_by_door[door.id], round_number)
        after = _outcomes_in_round(visits, round_number)
        self._visits_by_door[door.id] = visits
        _set_state(door, visits)
        return RoundProgress(
            door.area_id,
            round_number,
            doors=_count_visited(after) - _count_visited(before),
            reached=_count_reached(after) - _count_reached(before),
            # Logging or voiding the conversation's own report changes this count.
            conversations=0,
        )

    def _add_door(self, request: VisitRequest) -> Door:
        ordinal = self._list_lengths[request.area_id] + 1
        if ordinal > self._areas[request.area_id].max_door_count:
            # An error on the field `door` would mean a duplicate.
            raise ReportRefused("area_changed", "area_id", TOO_MANY_DOORS)
        self._list_lengths[request.area_id] = ordinal
        door = new_door(request.area_id, request.door, ordinal)
        self._doors[door.id] = door
        return door


def _load_visits(
    session: Session, door_ids: Collection[UUID]
) -> defaultdict[UUID, list[DoorVisit]]:
    visits: defaultdict[UUID, list[DoorVisit]] = defaultdict(list)
    query = select(Visit.door_id, Visit.round, Visit.visited_at, Visit.outcome)
    query = query.where(Visit.door_id.in_(door_ids), Visit.voided_at.is_(None))
    for row in session.execute(query):
        visits[row.door_id].append(DoorVisit(row.round, row.visited_at, row.outcome))
    return visits


def _outcomes_in_round(visits: Iterable[DoorVisit], round_number: int) -> set[str]:
    return {visit.outcome for visit in visits if visit.round == round_number}


def _count_visited(outcomes: set[str]) -> int:
    return 1 if outcomes else 0


def _count_reached(outcomes: set[str]) -> int:
    """Return 1 if somebody opened the door at any of the visits, and otherwise 0."""
    return 1 if outcomes - {"no_answer"} else 0


def _set_state(door: Door, visits: list[DoorVisit]) -> None:
    """Copy the visit with the highest precedence to the door."""
    if visits:
        deciding_visit = max(visits, key=_precedence)
        door.round = deciding_visit.round
        door.visited_at = deciding_visit.visited_at
        door.outcome = deciding_visit.outcome
    else:
        door.round = NEVER_VISITED_ROUND
        door.visited_at = None
        door.outcome = None


def _precedence(visit: DoorVisit) -> tuple[int, bool, datetime, str]:
    """Prefer a later round, then a final outcome, then a later time. The outcome breaks ties."""
    is_final = visit.outcome in FINAL_OUTCOMES
    return visit.round, is_final, visit.visited_at, visit.outcome

"""Logs visits to doors, and updates each door's state, whatever order the visits arrive in."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, date, datetime
from functools import partial
from itertools import chain
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Problem, invalid
from infra.database import insert_ignore, upsert_all
from infra.database.idempotent_create import ID_IN_USE, CreateResult, create_all, matches_request
from infra.database.queries import rows_by_id
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.areas.doors import (
    TOO_MANY_DOORS,
    AreaSummary,
    count_listed_doors,
    door_id,
    new_door,
)
from services.campaign.areas.models import OUTCOMES, AreaAssignment, Door, Visit
from services.campaign.areas.progress import RoundProgress, add_progress
from services.campaign.areas.queries import campaigns_of
from services.campaign.conversations.use_cases import log_conversations
from services.campaign.door_knocking.assignment_history import (
    CLOCK_TOLERANCE,
    assignment_at,
    assignments_of_areas,
    check_campaign_day,
    door_report,
)
from services.campaign.door_knocking.events import VisitsLogged
from services.campaign.door_knocking.retention import closed_rounds
from services.campaign.door_knocking.schemas import VisitRequest

FINAL_OUTCOMES = ("declined", "conversation")
"""Outcomes after which a door needs no more visits in the round.

They override other outcomes regardless of timestamps, because phone clocks can be wrong.
"""
NEVER = (0, None, None)
"""The round, timestamp and outcome of a door that was never visited."""


class DoorVisit(NamedTuple):
    round: int
    visited_at: datetime
    outcome: str


class DoorCount(NamedTuple):
    """What one door adds to the progress of a round."""

    is_visited: bool
    is_reached: bool


class VisitRank(NamedTuple):
    """A visit's sort key. The visit that sorts last sets the door's state."""

    round: int
    is_final: bool
    visited_at: datetime
    outcome: str


class Doors:
    """An in-memory copy of doors and their visits, excluding voided visits.

    `save` writes the changed doors to the database. The caller must have locked the areas.
    """

    def __init__(
        self, session: Session, areas: Mapping[UUID, AreaSummary], ids: Collection[UUID]
    ) -> None:
        self._session = session
        self._areas = areas
        query = select(*Door.__table__.c).where(Door.id.in_(ids))
        rows = session.execute(query).mappings()
        self._doors = {row["id"]: Door(**row) for row in rows}
        self._counts: dict[UUID, int] = {}
        if len(self._doors) < len(ids):
            self._counts = count_listed_doors(session, areas)
        self._visits = _valid_visits(session, ids)

    def visit(self, request: VisitRequest, round_number: int) -> RoundProgress:
        """Add a visit and return the change in progress for that door-knocking round.

        A door counts once per round. A second conversation at the same door in the same round
        raises Conflict.
        """
        key = door_id(request.area_id, request.door)
        visit = DoorVisit(round_number, request.visited_at, request.outcome)
        spoken = [
            earlier_visit.round
            for earlier_visit in self._visits[key]
            if earlier_visit.outcome == "conversation"
        ]
        if visit.outcome == "conversation" and round_number in spoken:
            message = "There was already a conversation at this door in this round. It counts once."
            raise Conflict("door_counted", message, {"door": [message]})
        door = self._doors.get(key) or self._add_door(request)
        return self._change(door, [*self._visits[key], visit], round_number)

    def remove(self, visit: Visit) -> RoundProgress:
        """Remove a visit and return the change in the round's progress (zero or negative)."""
        visits = list(self._visits[visit.door_id])
        visits.remove(DoorVisit(visit.round, visit.visited_at, visit.outcome))
        return self._change(self._doors[visit.door_id], visits, visit.round)

    def _change(self, door: Door, visits: list[DoorVisit], round_number: int) -> RoundProgress:
        before = _count_door(self._visits[door.id], round_number)
        after = _count_door(visits, round_number)
        self._visits[door.id] = visits
        last = max(visits, key=_rank, default=NEVER)
        door.round, door.visited_at, door.outcome = last
        added_doors = after.is_visited - before.is_visited
        added_reached = after.is_reached - before.is_reached
        # Conversations are counted from their own reports, so 0 is added here.
        return RoundProgress(door.area_id, round_number, added_doors, added_reached, 0)

    def _add_door(self, request: VisitRequest) -> Door:
        ordinal = self._counts[request.area_id] + 1
        if ordinal > self._areas[request.area_id].max_door_count:
            # Report the error on the `area_id` field. Phones take an error on `door` to mean a
            # duplicate, and discard the report.
            raise invalid("area_id", TOO_MANY_DOORS)
        self._counts[request.area_id] = ordinal
        door = new_door(request.area_id, request.door, ordinal)
        self._doors[door.id] = door
        return door

    def save(self) -> None:
        names = [column.key for column in Door.__table__.columns]
        doors = self._doors.values()
        rows = [{name: getattr(door, name) for name in names} for door in doors]
        upsert_all(self._session, Door, rows, overwrite=["round", "outcome", "visited_at"])


def _valid_visits(session: Session, ids: Collection[UUID]) -> defaultdict[UUID, list[DoorVisit]]:
    visits: defaultdict[UUID, list[DoorVisit]] = defaultdict(list)
    query = select(Visit.door_id, Visit.round, Visit.visited_at, Visit.outcome)
    valid = query.where(Visit.door_id.in_(ids), Visit.voided_at.is_(None))
    for row in session.execute(valid):
        visits[row.door_id].append(DoorVisit(row.round, row.visited_at, row.outcome))
    return visits


def _count_door(visits: Iterable[DoorVisit], round_number: int) -> DoorCount:
    """Return whether the door was visited in the round, and whether it was answered."""
    outcomes = {visit.outcome for visit in visits if visit.round == round_number}
    return DoorCount(is_visited=bool(outcomes), is_reached=bool(outcomes - {"no_answer"}))


def _rank(visit: DoorVisit) -> VisitRank:
    return VisitRank(
        round=visit.round,
        is_final=visit.outcome in FINAL_OUTCOMES,
        visited_at=visit.visited_at,
        outcome=visit.outcome,
    )


def log_visits(
    session: Session,
    tree: Tree,
    areas: Mapping[UUID, AreaSummary],
    requests: Sequence[VisitRequest],
    reporter: str | None = None,
    check_limits: Callable[[VisitRequest], None] = lambda _: None,
) -> list[CreateResult[Visit]]:
    """Log visits, report their conversations and update each area's progress.

    The caller must hold the row locks on the areas. If `reporter` is given, a visit is accepted
    only in an area assigned to that volunteer.
    """
    batch = _VisitBatch(session, tree, areas, reporter)

    def check(request: VisitRequest) -> None:
        batch.check(request)
        check_limits(request)

    return create_all(
        [replace(request, visited_at=request.visited_at.astimezone(UTC)) for request in requests],
        check=check,
        insert=batch.insert,
        stored=partial(rows_by_id, session, Visit),
        is_replay=_is_replay,
    )


def _is_replay(visit: Visit, request: VisitRequest) -> bool:
    """Return whether the request is a replay of the stored visit.

    The conversation topics are not compared. Otherwise an attacker could find out the stored topics
    by sending guesses.
    """
    return matches_request(
        visit,
        request,
        without=["topics", "area_id", "door"],
        if_sent=["assignment_id"],
        door_id=door_id(request.area_id, request.door),
    )


class _VisitBatch:
    def __init__(
        self,
        session: Session,
        tree: Tree,
        areas: Mapping[UUID, AreaSummary],
        reporter: str | None,
    ) -> None:
        self._session = session
        self._tree = tree
        self._areas = areas
        self._assignments = {
            area_id: [
                assignment for assignment in assignments if reporter in (None, assignment.assignee)
            ]
            for area_id, assignments in assignments_of_areas(session, list(areas)).items()
        }
        self._campaigns = campaigns_of(session, chain(*self._assignments.values()))
        self._closed_rounds = closed_rounds(session, list(areas))
        self._now = clock.now()

    def check(self, request: VisitRequest) -> None:
        area = self._areas.get(request.area_id)
        if area is None:
            raise invalid("area_id", "There is no such area.")
        if request.visited_at > self._now + CLOCK_TOLERANCE:
            message = "The instant is in the future. Set the clock of the phone."
            raise invalid("visited_at", message)
        assignment = self._assignment_of(request)
        self._tree.check_active_on(assignment.unit, self._day_of(request), "area_id")
        if (area.id, assignment.round) in self._closed_rounds:
            message = "The round ended long ago. Report a conversation without its area."
            raise invalid("visited_at", message)
        campaign = self._campaigns.get(assignment.campaign_id)
        check_campaign_day(self._tree, assignment, campaign, "visited_at", self._day_of(request))

    def _day_of(self, request: VisitRequest) -> date:
        # Cap at the server time, because a fast phone clock can show tomorrow just before midnight.
        return clock.day_of(min(request.visited_at, self._now))

    def _assignment_of(self, request: VisitRequest) -> AreaAssignment:
        assignments = self._assignments.get(request.area_id, [])
        if request.assignment_id is not None:
            assignments = [
                candidate for candidate in assignments if candidate.id == request.assignment_id
            ]
            if not assignments:
                raise invalid("assignment_id", "The area has no such assignment.")
        assignment = assignment_at(assignments, request.visited_at)
        if assignment is None:
            raise invalid(
                "visited_at",
                "The area was not assigned at that instant. Use an instant during its assignment.",
            )
        if assignment.mode != "visits":
            field = "visited_at" if request.assignment_id is None else "assignment_id"
            raise invalid(field, "The area was assigned for tallies. Log a tally.")
        return assignment

    def insert(self, requests: list[VisitRequest]) -> dict[UUID, Visit | Problem]:
        stored = rows_by_id(self._session, Visit, {request.id for request in requests})
        new = [request for request in requests if request.id not in stored]
        if not new:
            return {}
        outcomes: dict[UUID, Visit | Problem] = {}
        accepted: list[VisitRequest] = []
        progress: list[RoundProgress] = []
        ids = {door_id(request.area_id, request.door) for request in new}
        doors = Doors(self._session, self._areas, ids)
        for request in new:
            try:
                progress.append(doors.visit(request, self._assignment_of(request).round))
            except Problem as problem:
                outcomes[request.id] = problem
            else:
                accepted.append(request)
        doors.save()
        add_progress(self._session, progress)
        return outcomes | self._insert_accepted(accepted)

    def _insert_accepted(self, requests: list[VisitRequest]) -> dict[UUID, Visit]:
        visits = {}
        reports = []
        for request in requests:
            assignment = self._assignment_of(request)
            visits[request.id] = Visit(
                id=request.id,
                door_id=door_id(request.area_id, request.door),
                assignment_id=assignment.id,
                unit=assignment.unit,
                round=assignment.round,
                visited_at=request.visited_at,
                outcome=request.outcome,
                logged_at=self._now,
            )
            if request.outcome == "conversation":
                day = self._day_of(request)
                reports.append(door_report(assignment, request.id, day, 1, request.topics))
        if len(insert_ignore(self._session, Visit, list(visits.values()))) < len(visits):
            # A concurrent request used the id in another area.
            raise Conflict("id_in_use", ID_IN_USE)
        for outcome in log_conversations(self._session, self._tree, reports):
            outcome.result()
        outbox.append(self._session, *self._events(requests))
        return visits

    def _events(self, requests: list[VisitRequest]) -> list[VisitsLogged]:
        counts: defaultdict[tuple[UUID, str, date], Counter[str]] = defaultdict(Counter)
        for request in requests:
            unit = self._assignment_of(request).unit
            counts[request.area_id, unit, self._day_of(request)][request.outcome] += 1
        return [
            VisitsLogged(
                area_id=area_id,
                unit=unit,
                visited_on=day,
                **{name: of_day[name] for name in OUTCOMES},
            )
            for (area_id, unit, day), of_day in counts.items()
        ]

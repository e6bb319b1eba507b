"""Logs a batch of visits to doors.

Each visit is matched with the assignment that its area had at the time, which gives the visit its
unit, round and campaign. The valid visits are then stored, together with their doors' new states,
the rounds' progress, and a conversation report for each visit that ended in a conversation.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, date
from functools import partial
from itertools import chain
from typing import NamedTuple
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Problem, invalid
from infra.database import insert_ignore
from infra.database.idempotent_create import ID_IN_USE, CreateResult, create_all, matches_request
from infra.database.queries import rows_by_id
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.areas.doors import door_id
from services.campaign.areas.models import OUTCOMES, AreaAssignment, Visit
from services.campaign.areas.progress import RoundProgress, add_progress
from services.campaign.areas.queries import campaigns_of
from services.campaign.areas.summaries import AreaSummary
from services.campaign.conversations.refusals import ReportRefused
from services.campaign.door_knocking.assignment_history import (
    CLOCK_TOLERANCE,
    assignment_at,
    assignments_of_areas,
)
from services.campaign.door_knocking.door_conversations import (
    check_campaign_day,
    conversation_report,
    log_door_conversations,
)
from services.campaign.door_knocking.door_states import DoorStates
from services.campaign.door_knocking.events import VisitsLogged
from services.campaign.door_knocking.retention import closed_rounds
from services.campaign.door_knocking.schemas import VisitRequest


def log_visits(
    session: Session,
    tree: Tree,
    areas: Mapping[UUID, AreaSummary],
    requests: Sequence[VisitRequest],
    reporter: str | None = None,
    check_limits: Callable[[VisitRequest], None] = lambda _: None,
) -> list[CreateResult[Visit]]:
    """Log visits, and return for each request its stored visit or the reason for refusing it.

    The caller must hold the row locks on the areas. If `reporter` is given, a visit is accepted
    only in an area assigned to that volunteer. `check_limits` raises a Problem to refuse a visit
    that exceeds the volunteer's daily limits.
    """
    batch = _VisitBatch(session, tree, areas, reporter)

    def check(request: VisitRequest) -> None:
        batch.check(request)
        check_limits(request)

    # `create_all` calls `check` for each request, and then `insert` once with those that passed.
    # For an id that already exists, it loads the visit with `stored`, and accepts the request only
    # if `is_replay` finds that the phone has sent the same visit again.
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


def _assignments_by_area(
    session: Session, area_ids: Collection[UUID], reporter: str | None
) -> dict[UUID, list[AreaAssignment]]:
    """Return the assignments that visits may belong to: the reporter's own, or all if None."""
    by_area = assignments_of_areas(session, area_ids)
    if reporter is None:
        return by_area
    return {
        area_id: [assignment for assignment in assignments if assignment.assignee == reporter]
        for area_id, assignments in by_area.items()
    }


class _NewVisit(NamedTuple):
    """A visit that passed the checks, with its assignment and the day on which it counts."""

    request: VisitRequest
    assignment: AreaAssignment
    day: date


class _VisitBatch:
    """Checks and inserts visits. It loads their areas' assignments once, for the whole batch."""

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
        self._assignments = _assignments_by_area(session, list(areas), reporter)
        self._campaigns = campaigns_of(session, chain(*self._assignments.values()))
        self._closed_rounds = closed_rounds(session, list(areas))
        self._now = clock.now()

    def check(self, request: VisitRequest) -> None:
        """Raise Invalid unless the visit's area could be knocked on at the visit's time."""
        area = self._areas.get(request.area_id)
        if area is None:
            raise invalid("area_id", "There is no such area.")
        if request.visited_at > self._now + CLOCK_TOLERANCE:
            message = "The instant is in the future. Set the clock of the phone."
            raise invalid("visited_at", message)
        assignment = self._assignment_of(request)
        day = self._day_of(request)
        self._tree.check_active_on(assignment.unit, day, "area_id")
        # A round is closed once its visits have been deleted at the end of their retention period.
        if (area.id, assignment.round) in self._closed_rounds:
            message = "The round ended long ago. Report a new conversation without its area."
            raise ReportRefused("area_changed", "visited_at", message)
        campaign = self._campaigns.get(assignment.campaign_id)
        check_campaign_day(self._tree, assignment, campaign, "visited_at", day)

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
            raise ReportRefused(
                "taken_back",
                "visited_at",
                "The area was not assigned at that instant. Use an instant during its assignment.",
            )
        if assignment.mode != "visits":
            field = "visited_at" if request.assignment_id is None else "assignment_id"
            raise invalid(field, "The area was assigned for tallies. Log a tally.")
        return assignment

    def insert(self, requests: list[VisitRequest]) -> dict[UUID, Visit | Problem]:
        """Store checked visits. Map each new id to its visit, or to the reason for refusing it.

        Ids that are already stored are left out, so that a replay changes no door or count.
        """
        stored = rows_by_id(self._session, Visit, {request.id for request in requests})
        new_visits = [
            _NewVisit(request, self._assignment_of(request), self._day_of(request))
            for request in requests
            if request.id not in stored
        ]
        if not new_visits:
            return {}
        refusals = self._update_doors(new_visits)
        accepted = [visit for visit in new_visits if visit.request.id not in refusals]
        rows = self._insert_rows(accepted)
        self._log_conversations(accepted)
        outbox.append(self._session, *_count_in_events(accepted))
        return {**refusals, **rows}

    def _update_doors(self, visits: list[_NewVisit]) -> dict[UUID, Problem]:
        """Update the doors and the rounds' progress, and return the refusals by visit id.

        `check` cannot find these refusals, because they depend on the batch's earlier visits. An
        example is a second conversation at the same door.
        """
        door_ids = {door_id(visit.request.area_id, visit.request.door) for visit in visits}
        doors = DoorStates(self._session, self._areas, door_ids)
        progress: list[RoundProgress] = []
        refusals: dict[UUID, Problem] = {}
        for visit in visits:
            try:
                progress.append(doors.add_visit(visit.request, visit.assignment.round))
            except Problem as problem:
                refusals[visit.request.id] = problem
        doors.save()
        add_progress(self._session, progress)
        return refusals

    def _insert_rows(self, visits: list[_NewVisit]) -> dict[UUID, Visit]:
        rows = [
            Visit(
                id=request.id,
                door_id=door_id(request.area_id, request.door),
                assignment_id=assignment.id,
                unit=assignment.unit,
                round=assignment.round,
                visited_at=request.visited_at,
                outcome=request.outcome,
                logged_at=self._now,
            )
            for request, assignment, _ in visits
        ]
        inserted = insert_ignore(self._session, Visit, rows)
        if len(inserted) < len(rows):
            # A concurrent request used the id in another area.
            raise Conflict("id_in_use", ID_IN_USE)
        return {row.id: row for row in rows}

    def _log_conversations(self, visits: list[_NewVisit]) -> None:
        reports = [
            conversation_report(assignment, request.id, day, count=1, topics=request.topics)
            for request, assignment, day in visits
            if request.outcome == "conversation"
        ]
        log_door_conversations(self._session, self._tree, reports)


def _count_in_events(visits: list[_NewVisit]) -> list[VisitsLogged]:
    """Return one event for each area, unit and day, with the number of visits by outcome."""
    counts: defaultdict[tuple[UUID, str, date], Counter[str]] = defaultdict(Counter)
    for request, assignment, day in visits:
        counts[request.area_id, assignment.unit, day][request.outcome] += 1
    return [
        VisitsLogged(
            area_id=area_id,
            unit=unit,
            visited_on=day,
            **{outcome: by_outcome[outcome] for outcome in OUTCOMES},
        )
        for (area_id, unit, day), by_outcome in counts.items()
    ]

"""Finds the upcoming course sessions that a unit's members can attend, with seats and distances.

A session is held by its `unit`, and admits members of other units if it is `open`. For example,
Malmö's members are shown the open sessions of their district Skåne, of its other branches and of
the party, and those in municipalities near Malmö. Each list adds some sessions that are not open.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session

from infra.contracts.occasions import Mode
from infra.contracts.weeks import Seats
from infra.database.paging import Page, page
from infra.database.queries import related_unit_condition, rows_by_id, subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.training.courses.calendar_entries import venue_of
from services.training.courses.models import EARLIEST_FIRST, Course, CourseKind, CourseSession
from services.training.enrolments.distances import municipalities_near
from services.training.enrolments.queries import count_participants
from services.training.obligations.deadlines import EDUCATION


@dataclass(frozen=True, kw_only=True)
class UpcomingSession:
    """A course session that members can be invited to. A self-paced course has no `starts_on`.

    `free_seats` is null if seats are unlimited. `km` is the distance from the branch that the
    request is about, or null if the session is not held nearby.
    """

    id: UUID
    title: str
    unit_name: str
    place: Annotated[str | None, Text(max_length=500)]
    starts_on: date | None
    starts_at: datetime | None
    course_id: UUID
    kind: CourseKind
    mode: Mode
    unit: UnitCode
    free_seats: int | None
    km: int | None

    @property
    def is_full(self) -> bool:
        return self.free_seats == 0


def list_upcoming(
    session: Session, tree: Tree, query: UnitPageQuery, caller_unit: str
) -> Page[UpcomingSession]:
    """Return the upcoming course sessions to which an officer can invite a unit's members.

    Besides the open sessions near the unit, the list has the sessions of the unit itself and of the
    units above and below it, as far as the officer has access to those units.
    """
    related_condition = related_unit_condition(CourseSession.unit, tree, query.unit)
    accessible_condition = subtree_condition(CourseSession.unit, tree, caller_unit)
    statement = select_upcoming().where(
        open_near_unit_condition(tree, query.unit) | (related_condition & accessible_condition)
    )
    sessions = page(session, statement, EARLIEST_FIRST, query, ascending=True)
    return Page(describe_upcoming(session, tree, query.unit, sessions.items), sessions.next)


def nearest_seats(session: Session, tree: Tree, unit: str) -> Seats | None:
    """Return the closest session of member education that has a date and a free seat, if any.

    The unit's weekly mail suggests it. It is an open session nearby, or one of the unit's own.
    """
    own_condition = subtree_condition(CourseSession.unit, tree, unit)
    statement = select_upcoming().where(
        open_near_unit_condition(tree, unit) | own_condition, Course.kind == EDUCATION
    )
    sessions = session.scalars(statement.order_by(*EARLIEST_FIRST)).all()
    candidates = describe_upcoming(session, tree, unit, sessions)
    for upcoming in sorted(candidates, key=_nearest_first):
        if upcoming.starts_on is None or upcoming.is_full:
            continue
        venue = upcoming.place or upcoming.unit_name
        place = None if upcoming.mode == "remote" else venue
        return Seats(place=place, starts_on=upcoming.starts_on, free=upcoming.free_seats)
    return None


def _nearest_first(upcoming: UpcomingSession) -> float:
    return float("inf") if upcoming.km is None else upcoming.km


def select_upcoming() -> Select[CourseSession]:
    """Select the course sessions that are planned for today or later, or are self-paced."""
    # A self-paced course has one session, with the course's id. It stays in the table if the
    # course's `always_open` is turned off.
    self_paced_condition = (CourseSession.id == Course.id) & Course.always_open
    coming_condition = (CourseSession.id != Course.id) & (CourseSession.starts_on >= clock.today())
    statement = select(CourseSession).join(Course, Course.id == CourseSession.course_id)
    return statement.where(
        CourseSession.status == "planned", self_paced_condition | coming_condition
    )


def open_near_unit_condition(tree: Tree, unit: str) -> ColumnElement[bool]:
    """SQL filter: sessions open to all units, and held nearby, in the district or by the party."""
    district_condition = related_unit_condition(CourseSession.unit, tree, _district_of(tree, unit))
    # The column `place` is a municipality's code, which is also the code of its branch. Without a
    # place, the session is held where its unit is, which may be an association below a branch.
    location = func.coalesce(CourseSession.place, CourseSession.unit)
    nearby_units = [code for branch in _distances(tree, unit) for code in tree.subtree(branch)]
    nearby_condition = location.in_(nearby_units)
    return CourseSession.open & (district_condition | nearby_condition)


def _district_of(tree: Tree, unit: str) -> str:
    """Return the unit's ancestor directly below the party, or else the unit itself."""
    path = tree.path(unit)  # For example ("1280", "skane", "SE").
    return path[-2] if len(path) > 1 else path[0]


def describe_upcoming(
    session: Session, tree: Tree, unit: str, course_sessions: Sequence[CourseSession]
) -> list[UpcomingSession]:
    """Describe the course sessions that are not over, with their distance from the unit."""
    distances = _distances(tree, unit)
    limited_ids = [
        course_session.id for course_session in course_sessions if course_session.capacity
    ]
    counts = count_participants(session, limited_ids)
    course_ids = {course_session.course_id for course_session in course_sessions}
    courses = rows_by_id(session, Course, course_ids)

    descriptions = []
    for course_session in course_sessions:
        if course_session.is_over:
            continue
        course = courses[course_session.course_id]
        description = from_attributes(
            UpcomingSession,
            course_session,
            title=course.title,
            kind=course.kind,
            unit_name=tree.check_known(course_session.unit).name,
            place=venue_of(tree, course_session),
            starts_on=None if course_session.always_open else course_session.starts_on,
            free_seats=_free_seats(course_session, counts[course_session.id, "enrolled"]),
            km=_distance_to(course_session, tree, distances),
        )
        descriptions.append(description)
    return descriptions


def _free_seats(course_session: CourseSession, enrolled: int) -> int | None:
    if course_session.capacity is None:
        return None
    return max(0, course_session.capacity - enrolled)


def _distance_to(
    course_session: CourseSession, tree: Tree, distances: Mapping[str, int]
) -> int | None:
    if course_session.mode == "remote":
        return None
    municipality = course_session.place or tree.branch_of(course_session.unit)
    return distances.get(municipality) if municipality else None


def _distances(tree: Tree, unit: str) -> dict[str, int]:
    """Map the municipalities near the unit's branch to their distance in kilometres."""
    branch = tree.branch_of(unit)
    return municipalities_near(branch) if branch else {}

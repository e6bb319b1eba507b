"""Finds course sessions to invite members to, and answers the mail service's queries on them."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, Select, exists, func, select
from sqlalchemy.orm import Session

from infra.contracts.occasions import Mode, OccasionDetails, Participants
from infra.contracts.weeks import Seats
from infra.database.paging import Page, page
from infra.database.queries import related_unit_condition, rows_by_id, subtree_condition
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree
from infra.validation.fields import Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.training.courses.models import (
    INTRODUCTION_ID,
    Course,
    CourseKind,
    CourseSession,
)
from services.training.courses.sessions import venue_of
from services.training.enrolments.distances import municipalities_near
from services.training.enrolments.models import Enrolment
from services.training.enrolments.queries import count_participants
from services.training.obligations.deadlines import INTRODUCTION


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


INTRODUCTION_PAGE = "/me/introduction"
"""The URL path of the introductory course. The mail service adds the site's URL to it."""


def details_of(session: Session, tree: Tree, course_session: CourseSession) -> OccasionDetails:
    course = session.get_one(Course, course_session.course_id)
    return from_attributes(
        OccasionDetails,
        course_session,
        uid=course_session.calendar_uid,
        version=course_session.version + course_session.seat_changes,
        title=course.title,
        description=course.description,
        place=venue_of(tree, course_session),
        starts_on=None if course_session.always_open else course_session.starts_on,
        link=course_session.link or (INTRODUCTION_PAGE if course.id == INTRODUCTION_ID else None),
        is_cancelled=course_session.status == "cancelled",
        board_only=False,
        is_formal=False,
        leader_id=None,
        later_dates=[],
    )


def list_upcoming(
    session: Session, tree: Tree, query: UnitPageQuery, caller_unit: str
) -> Page[UpcomingSession]:
    """Return the upcoming course sessions that a unit's members can be invited to.

    These are the sessions of the unit, its ancestors and descendants that the caller may access,
    and sessions that are open to all units and held nearby, by the district or by the party.
    """
    accessible_condition = related_unit_condition(
        CourseSession.unit, tree, query.unit
    ) & subtree_condition(CourseSession.unit, tree, caller_unit)
    statement = select_upcoming().where(
        open_near_unit_condition(tree, query.unit) | accessible_condition
    )
    key = (CourseSession.starts_on, CourseSession.id)
    sessions = page(session, statement, key, query, ascending=True)
    return Page(describe_upcoming(session, tree, query.unit, sessions.items), sessions.next)


def nearest_seats(session: Session, tree: Tree, unit: str) -> Seats | None:
    """Return the closest session of the basic course for members that has a free seat, if any."""
    offered_condition = open_near_unit_condition(tree, unit) | subtree_condition(
        CourseSession.unit, tree, unit
    )
    statement = select_upcoming().where(offered_condition, Course.kind == "member_education")
    sessions = session.scalars(statement.order_by(CourseSession.starts_on, CourseSession.id)).all()
    upcoming = describe_upcoming(session, tree, unit, sessions)
    for course_session in sorted(
        upcoming, key=lambda candidate: (candidate.km is None, candidate.km)
    ):
        if course_session.starts_on and course_session.free_seats != 0:
            place = (
                None
                if course_session.mode == "remote"
                else course_session.place or course_session.unit_name
            )
            return Seats(
                place=place, starts_on=course_session.starts_on, free=course_session.free_seats
            )
    return None


def select_upcoming() -> Select[CourseSession]:
    """Select the course sessions that are planned for today or later, or are self-paced."""
    always_open_condition = (CourseSession.id == Course.id) & Course.always_open
    coming_condition = (CourseSession.id != Course.id) & (CourseSession.starts_on >= clock.today())
    statement = select(CourseSession).join(Course, Course.id == CourseSession.course_id)
    return statement.where(
        CourseSession.status == "planned", always_open_condition | coming_condition
    )


def open_near_unit_condition(tree: Tree, unit: str) -> ColumnElement[bool]:
    """SQL filter: sessions open to all units, and held nearby, in the district or by the party."""
    district = tree.path(unit)[-2:][0]
    nearby_condition = func.coalesce(CourseSession.place, CourseSession.unit).in_(
        _distances(tree, unit)
    )
    return CourseSession.open & (
        related_unit_condition(CourseSession.unit, tree, district) | nearby_condition
    )


def describe_upcoming(
    session: Session, tree: Tree, unit: str, course_sessions: Sequence[CourseSession]
) -> list[UpcomingSession]:
    """Describe the course sessions that are not over, with their distance from the unit."""
    distances = _distances(tree, unit)
    counts = count_participants(
        session,
        [course_session.id for course_session in course_sessions if course_session.capacity],
    )
    courses = rows_by_id(
        session, Course, {course_session.course_id for course_session in course_sessions}
    )
    return [
        from_attributes(
            UpcomingSession,
            course_session,
            title=courses[course_session.course_id].title,
            kind=courses[course_session.course_id].kind,
            unit_name=tree.check_known(course_session.unit).name,
            place=venue_of(tree, course_session),
            starts_on=None if course_session.always_open else course_session.starts_on,
            free_seats=course_session.capacity
            and max(0, course_session.capacity - counts[course_session.id, "enrolled"]),
            km=None
            if course_session.mode == "remote"
            else distances.get(course_session.place or tree.branch_of(course_session.unit) or ""),
        )
        for course_session in course_sessions
        if not course_session.is_over
    ]


def _distances(tree: Tree, unit: str) -> dict[str, int]:
    """Map the municipalities near the unit's branch to their distance in kilometres."""
    branch = tree.branch_of(unit)
    return municipalities_near(branch) if branch else {}


def participants_of(session: Session, course_session: CourseSession) -> Participants:
    """Return who has a seat and who is waiting, or who did when the session was cancelled."""
    ids: dict[str, list[UUID]] = {"enrolled": [], "waiting": []}
    state = func.coalesce(Enrolment.state_at_cancellation, Enrolment.state)
    query = select(Enrolment.member_id, state).where(
        Enrolment.session_id == course_session.id, state.in_(ids)
    )
    for member_id, last_state in session.execute(query.order_by(Enrolment.number)):
        if member_id is not None:
            ids[last_state].append(member_id)
    return Participants(seated=ids["enrolled"], waiting=ids["waiting"])


def ids_with_participants(session: Session, day: date) -> list[UUID]:
    """Return the ids of the day's planned course sessions that have at least one participant."""
    query = select(CourseSession.id).where(
        CourseSession.starts_on == day,
        CourseSession.status == "planned",
        CourseSession.id != CourseSession.course_id,
        exists().where(Enrolment.session_id == CourseSession.id, Enrolment.state == "enrolled"),
    )
    return list(session.scalars(query.order_by(CourseSession.id)))


def digital_introduction(session: Session, tree: Tree, unit: str) -> CourseSession | None:
    """Return the self-paced introductory course of the unit, or else of its nearest ancestor."""
    if INTRODUCTION not in PROGRAMME.obligations:
        return None
    path = tree.path(unit) if tree.get(unit) else [ROOT]
    query = (
        select(CourseSession)
        .join(Course, Course.id == CourseSession.id)
        .where(Course.kind == INTRODUCTION, Course.always_open, Course.unit.in_(path))
        .order_by(Course.id.desc())
    )
    return min(
        session.scalars(query),
        key=lambda course_session: path.index(course_session.unit),
        default=None,
    )

"""Answers the mail service's questions about a course session: what it is, and who takes part.

The mail service uses the answers in invitations, reminders and calendar files. It calls a course
session or an activity an *occasion*.
"""

from datetime import date
from uuid import UUID

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session

from infra.contracts.occasions import OccasionDetails, Participants
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree
from infra.validation.schema import from_attributes
from services.training.courses.calendar_entries import venue_of
from services.training.courses.models import INTRODUCTION_ID, Course, CourseSession
from services.training.enrolments.models import Enrolment
from services.training.obligations.deadlines import INTRODUCTION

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
        CourseSession.dated_condition(),
        exists().where(Enrolment.session_id == CourseSession.id, Enrolment.state == "enrolled"),
    )
    return list(session.scalars(query.order_by(CourseSession.id)))


def digital_introduction(session: Session, tree: Tree, unit: str) -> CourseSession | None:
    """Return the self-paced introductory course of the unit, or else of its nearest ancestor."""
    if INTRODUCTION not in PROGRAMME.obligations:
        return None
    path = tree.path(unit) if tree.get(unit) else [ROOT]
    # A self-paced course has one session, with the course's id. If the party has several such
    # courses, the descending order puts the built-in one last, because it has the lowest id.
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

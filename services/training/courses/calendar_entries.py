"""Describes a course session for a member's calendar."""

from datetime import date, timedelta

from infra.formats.ical import Occasion, local
from infra.localisation.texts import TEXTS
from infra.programme.tree import Tree
from services.training.courses.models import Course, CourseSession

MODE_TEXTS = TEXTS["calendars"]["course_modes"]


def calendar_entry(tree: Tree, course_session: CourseSession, course: Course) -> Occasion:
    """Return a course session as an iCalendar entry.

    A session without start and end times becomes an all-day entry.
    """
    starts: date
    ends: date
    if course_session.starts_at is not None and course_session.ends_at is not None:
        starts = local(course_session.starts_at)
        ends = local(course_session.ends_at)
    else:
        # In iCalendar, the end of an all-day entry is the next day.
        starts = course_session.starts_on
        ends = course_session.starts_on + timedelta(days=1)
    about = [MODE_TEXTS.get(course_session.mode), course_session.link, course.description]
    return Occasion(
        uid=course_session.calendar_uid,
        title=course.title,
        starts=starts,
        ends=ends,
        sequence=course_session.version,
        cancelled=course_session.status == "cancelled",
        about="\n\n".join(filter(None, about)) or None,
        place=venue_of(tree, course_session),
    )


def venue_of(tree: Tree, course_session: CourseSession) -> str | None:
    municipality = tree.get(course_session.place) if course_session.place is not None else None
    parts = [course_session.address, municipality.name if municipality else None]
    return ", ".join(filter(None, parts)) or None

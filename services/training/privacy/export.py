"""What training stores about a person."""

from sqlalchemy import select

from infra.privacy.sections import Section
from services.training.calendars.models import ParticipantCalendar
from services.training.courses.models import Course
from services.training.enrolments.models import Enrolment
from services.training.members.elected_posts import ElectedPost
from services.training.members.models import Leave, MemberDeparture, Transfer
from services.training.obligations.models import Obligation
from services.training.records.models import Completion, Offer
from services.training.sessions.models import CourseSession

SECTIONS = {
    "obligations": Section(
        select(
            Obligation.opened_on,
            Obligation.kind,
            Obligation.unit,
            Obligation.due_on,
            Obligation.offered_on,
            Obligation.completed_on,
            Obligation.status,
        ),
        Obligation.member_id,
    ),
    "offers": Section(
        select(Offer.offered_on, Offer.kind, Offer.via, Offer.withdrawn_at), Offer.member_id
    ),
    "enrolments": Section(
        select(Enrolment.enrolled_at, Course.title, CourseSession.starts_on, Enrolment.state)
        .join_from(Enrolment, CourseSession)
        .join(Course, Course.id == CourseSession.course_id),
        Enrolment.member_id,
    ),
    # Officers see grades only as averages of at least five.
    "grades": Section(
        select(CourseSession.starts_on, Course.title, Enrolment.grade)
        .join_from(Enrolment, CourseSession)
        .join(Course, Course.id == CourseSession.course_id)
        .where(Enrolment.grade.is_not(None)),
        Enrolment.member_id,
        is_secret=True,
    ),
    "completions": Section(
        select(
            Completion.completed_on, Course.title, Completion.unit, Completion.voided_at
        ).join_from(Completion, Course, Course.id == Completion.course_id),
        Completion.member_id,
    ),
    "own_calendar": Section(select(ParticipantCalendar.made_at), ParticipantCalendar.member_id),
    "posts": Section(
        select(ElectedPost.started_on, ElectedPost.ended_on, ElectedPost.unit),
        ElectedPost.member_id,
        ElectedPost.holder_id,
    ),
    "transfers": Section(select(Transfer.moved_on, Transfer.to_unit), Transfer.member_id),
    "leaves": Section(select(Leave.left_on), Leave.member_id),
    "departures": Section(select(MemberDeparture.left_on), MemberDeparture.member_id),
}

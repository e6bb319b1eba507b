"""Defines who is on each named list. Screens, exports and mail all select with it."""

from sqlalchemy import ColumnElement, exists, select, true
from sqlalchemy.orm import Session

from infra import clock
from services.membership.assignments.models import Assignment
from services.membership.journeys.models import Journey
from services.membership.journeys.new_members import NEW_MEMBER_MONTHS
from services.membership.members.models import Member
from services.membership.tasks.consents import TaskConsent
from services.membership.vocabulary.filters import has_word


def lists_of_current_members() -> dict[str, ColumnElement[bool]]:
    """Return each list's condition. The caller adds that the member is a current one."""
    today = clock.today()
    return {
        "all": true(),
        "new": Member.joined_on >= clock.add_months(today, -NEW_MEMBER_MONTHS),
        "never_came": ~exists().where(
            Journey.member_id == Member.id, Journey.first_activity_on.is_not(None)
        ),
        "unpaid": Member.paid_until < today,
        "wants_task": Member.id.in_(select(TaskConsent.member_id).where(TaskConsent.tasks)),
        "has_task": Member.id.in_(
            select(Assignment.member_id).where(Assignment.ended_on.is_(None), ~Assignment.voided)
        ),
        "no_email": Member.email_mark.is_(None),
    }


def is_on_list(name: str) -> ColumnElement[bool]:
    if name == "left":
        return Member.status == "left"
    return (Member.status == "member") & lists_of_current_members()[name]


def has_words(
    session: Session, interest: str | None, competence: str | None
) -> ColumnElement[bool]:
    """Raises Invalid for a word that is not in the vocabulary."""
    has_interest = has_word(session, Member.interests, "interest", interest)
    return has_interest & has_word(session, Member.competences, "competence", competence)

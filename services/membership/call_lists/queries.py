"""Decides who is on which list, and in what order."""

from collections.abc import Sequence
from datetime import UTC, date, datetime, timedelta
from typing import Any, get_args
from uuid import UUID

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    Row,
    Select,
    and_,
    case,
    cast,
    exists,
    extract,
    func,
    literal,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Session, aliased

from infra import clock
from infra.database import Instant
from infra.database.paging import Page, page_of_rows
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from services.membership.assignments.models import Assignment
from services.membership.call_lists.schemas import CallCounts, CallListQuery, ListName
from services.membership.contact_marks.queries import refuses_calls
from services.membership.journeys.models import Journey, OwedTraining
from services.membership.journeys.new_members import NO_DUE_DAY, OWED_MONTHS, is_new_member
from services.membership.member_calls.models import DAYS_TO_NEXT_CALL, MemberCall
from services.membership.member_calls.queries import has_talked, is_latest_call
from services.membership.members.models import Member
from services.membership.members.queries import is_hidden_role
from services.membership.mentorships.models import Mentorship
from services.membership.prospects.models import OPEN_STATUSES, Prospect
from services.membership.prospects.to_contact import is_to_contact

FEE_NOTICE_DAYS = 30
DONE_DAYS = 30
WELCOME_DAYS = 30
"""How long after joining a member is listed for the welcome call."""

LONG_AGO = datetime(1970, 1, 1, tzinfo=UTC)

Statement = Select[*tuple[Any, ...]]


def list_people(session: Session, tree: Tree, query: CallListQuery) -> Page[UUID]:
    """Return a page of the ids of members and prospects on a list, the most urgent first."""
    statement = _statement(tree, query.unit, query.list).subquery()
    ascending = query.list in ("newcomers", "fees", "leaving")
    page = page_of_rows(session, select(statement), list(statement.c), query, ascending=ascending)
    return Page([row.id for row in page.items], page.next)


def count_people(session: Session, tree: Tree, unit: str) -> CallCounts:
    counts = {}
    for name in get_args(ListName):
        rows = _statement(tree, unit, name).subquery()
        counts[name] = session.scalar(select(func.count()).select_from(rows)) or 0
    return CallCounts(**counts)


def list_mentors(session: Session, units: Sequence[str]) -> Sequence[Row[UUID, str, int]]:
    """Return the mentors of these units, those with the fewest mentees first."""
    is_mentee = Mentorship.mentor_id == Assignment.member_id, Mentorship.ended_on.is_(None)
    is_shown = ~is_hidden_role(Mentorship.mentee_id, Mentorship.unit)
    mentees = select(func.count()).where(*is_mentee, is_shown).scalar_subquery().label("mentees")
    query = (
        select(Assignment.member_id, func.min(Assignment.unit).label("unit"), mentees)
        .join(Member, Member.id == Assignment.member_id)
        .where(Assignment.role == "mentor", Assignment.ended_on.is_(None))
        .where(Assignment.unit.in_(units), Member.is_visible())
        .group_by(Assignment.member_id)
    )
    return session.execute(query.order_by(mentees, Assignment.member_id)).all()


def last_fee_day() -> date:
    return clock.today() + timedelta(days=FEE_NOTICE_DAYS)


def awaits_welcome() -> ColumnElement[bool]:
    """SQL condition: the member joined lately, takes calls, and no call has reached them."""
    since = clock.today() - timedelta(days=WELCOME_DAYS)
    return and_(
        Member.joined_on >= since,
        Member.status == "member",
        ~has_talked(),
        ~refuses_calls(Member.id),
    )


def may_be_called() -> ColumnElement[bool]:
    """SQL condition: the member takes calls, and no earlier call has put off the next one."""
    again = MemberCall.call_again_on
    pauses = union_all(_calls(again.is_(None)), _calls(again > clock.today())).subquery()
    return and_(Member.id.not_in(select(pauses.c.id)), ~refuses_calls(Member.id))


def _statement(tree: Tree, unit: str, name: ListName) -> Statement:
    """Select a list's sort key, which ends with the person's id."""
    members = and_(
        is_within(Member.unit, tree, unit), Member.status == "member", Member.is_visible()
    )
    prospects = and_(is_within(Prospect.unit, tree, unit), is_to_contact())
    match name:
        case "prospects":
            is_open = Prospect.status.in_(OPEN_STATUSES)
            is_due = and_(~_is_paused(), ~refuses_calls(Prospect.id))
            return select(*_urgency(), Prospect.id).where(prospects, is_open, is_due)
        case "newcomers":
            newcomers = select(*_newcomer_order(), Member.id).select_from(Member)
            return newcomers.outerjoin(Journey, Journey.member_id == Member.id).where(
                members, is_new_member(), or_(awaits_welcome(), _awaits_offer()), may_be_called()
            )
        case "fees":
            lapses = Member.paid_until <= last_fee_day()
            return select(Member.paid_until, Member.id).where(members, lapses, may_be_called())
        case "leaving":
            return _calls(MemberCall.call_again_on.is_(None), members)
        case "done":
            return _done(members, prospects)
        case "requests":
            is_from_form = Prospect.wish.is_not(None), Prospect.status == "registered"
            return select(Prospect.consent_at, Prospect.id).where(prospects, *is_from_form)


def _calls(next_call: ColumnElement[bool], *members: ColumnElement[bool]) -> Statement:
    """Select the day and the member of the latest calls that meet both conditions."""
    # A join would make SQLite start with all members, instead of these few calls.
    of_member = exists().where(Member.id == MemberCall.member_id, is_latest_call(), *members)
    calls = select(MemberCall.called_on.label("day"), MemberCall.member_id.label("id"))
    return calls.where(next_call, of_member.correlate(MemberCall))


def _is_paused() -> ColumnElement[bool]:
    """SQL condition: the prospect was called lately, and has not been in touch since."""
    today = clock.today()
    later, no_reply = (
        today - timedelta(days=DAYS_TO_NEXT_CALL[answer] or 0) for answer in ("later", "no_reply")
    )
    return and_(
        Prospect.last_asked_on.is_not(None),
        Prospect.last_asked_on >= Prospect.heard_on,
        Prospect.last_asked_on > case((Prospect.answer == "later", later), else_=no_reply),
    )


def _urgency() -> list[ColumnElement[Any]]:
    """Return a descending sort key for prospects.

    An unanswered wish to join comes first, the newest on top. Then come other wishes to join or to
    come, and then the rest. In those two groups, the longest wait is on top.
    """
    unanswered = or_(Prospect.last_asked_on.is_(None), Prospect.last_asked_on < Prospect.heard_on)
    wants_to_join = and_(Prospect.wish == "join", unanswered)
    rank = case((wants_to_join, 2), (Prospect.wish.in_(("join", "come")), 1), else_=0)
    sent_at = case((wants_to_join, Prospect.consent_at), else_=literal(LONG_AGO, Instant))
    wait = -cast(extract("epoch", Prospect.registered_on), BigInteger)
    return [rank.label("rank"), sent_at.label("sent_at"), wait.label("wait")]


def _newcomer_order() -> list[ColumnElement[Any]]:
    """Return an ascending sort key for new members.

    Those who wait for the welcome call come first, the newest on top. The rest follow by the
    deadline for offering them training.
    """
    newest_first = -cast(extract("epoch", Member.joined_on), BigInteger)
    return [
        case((awaits_welcome(), newest_first), else_=0).label("rank"),
        func.coalesce(Journey.next_due_on, NO_DUE_DAY).label("due_on"),
    ]


def _awaits_offer() -> ColumnElement[bool]:
    """SQL condition: an offer of training is still owed to the member.

    Training reports what it owes a moment after the join. Until then, the member counts as waiting.
    """
    training = aliased(OwedTraining)
    owed = exists().where(training.member_id == Member.id)
    just_joined = and_(Member.joined_on == clock.today(), ~owed)
    return or_(just_joined, owed.where(training.offered_on.is_(None)))


def _done(members: ColumnElement[bool], prospects: ColumnElement[bool]) -> Statement:
    since = clock.today() - timedelta(days=DONE_DAYS)
    called = _calls(MemberCall.call_again_on > clock.today(), members)
    since_joining = Member.joined_on >= clock.add_months(clock.today(), -OWED_MONTHS)
    needs_no_call = ~or_(awaits_welcome(), _awaits_offer())
    is_done = exists().where(
        Member.id == OwedTraining.member_id, members, since_joining, needs_no_call
    )
    offered = select(OwedTraining.offered_on, OwedTraining.member_id).where(
        OwedTraining.offered_on >= since, is_done
    )
    asked = select(Prospect.last_asked_on, Prospect.id).where(
        prospects,
        Prospect.last_asked_on >= since,
        or_(Prospect.status == "declined", and_(Prospect.status == "asked", _is_paused())),
    )
    days = union_all(called, offered, asked).subquery()
    return select(func.max(days.c.day).label("day"), days.c.id).group_by(days.c.id)

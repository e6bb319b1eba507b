"""Selects whom a welcome officer should call, and in which order.

Four lists have the people who are due for a call. Nobody is on more than one of them.

- `newcomers`: new members who have not yet answered a welcome call.
- `prospects`: people who agreed to be contacted, and have neither joined nor declined.
- `offers`: the other new members, if they have yet to be offered a course.
- `fees`: the other members, if their fee is unpaid.

`all` is these four in that order. `own` is `all` without the units below that have their own
callers. For example, a district's `own` list has only the branches in which nobody can make calls.

A call takes the person off these lists for a pause, such as two days if they did not reply.

Three more lists are for looking things up:

- `leaving`: members who said in their latest call that they want to leave.
- `done`: people who were recently called or offered a course, and need no call now.
- `requests`: prospects from the public form whom nobody has called, and who may be spam.

This module selects only the ids, and `people_to_call.py` describes the people.
"""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, timedelta
from enum import IntEnum
from typing import Any, Literal, get_args
from uuid import UUID

from sqlalchemy import (
    BigInteger,
    ColumnElement,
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
from sqlalchemy.orm import Session

from infra.database.paging import Page, page_of_rows
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from services.membership.joining.prospects.models import OPEN_STATUSES, Prospect
from services.membership.joining.prospects.queries import to_contact_condition
from services.membership.member_details.contact_flags import calls_refused_condition
from services.membership.member_details.fee_status import last_paid_day, overdue_condition
from services.membership.member_details.member import Member
from services.membership.roles.models import HeldRole
from services.membership.welcome.call_conditions import (
    WANTS_TO_LEAVE_CONDITION,
    Statement,
    awaiting_offer_condition,
    awaiting_welcome_condition,
    call_allowed_condition,
    prospect_paused_condition,
    select_latest_calls,
)
from services.membership.welcome.calls import MemberCall
from services.membership.welcome.onboarding import (
    NO_DUE_DAY,
    OWED_MONTHS,
    Journey,
    OwedTraining,
    new_member_condition,
)

ListName = Literal[
    "own", "all", "newcomers", "prospects", "offers", "fees", "leaving", "done", "requests"
]

DUE_LISTS: tuple[ListName, ...] = ("newcomers", "prospects", "offers", "fees")
"""The call lists that make up the list `all`, in order. A person is on at most one of them."""

CALLING_ROLES = PROGRAMME.roles_with("welcome")
"""The roles whose holders make the calls."""

DONE_DAYS = 30
"""For how many days `done` can list a prospect after a call, or a member after a course offer."""


class Rank(IntEnum):
    """The order of the groups of people who are due for a call.

    The four lists all select the columns (rank, key, id), so that `all` can sort them together.
    `key` is a time in seconds, which orders a group. It is negated to put the newest first.
    """

    NEWCOMER = 0
    UNANSWERED_WISH_TO_JOIN = 1
    WISH_TO_JOIN_OR_COME = 2
    OTHER_PROSPECT = 3
    OFFER = 4
    FEE = 5


@dataclass(frozen=True, kw_only=True)
class CallListQuery(UnitPageQuery):
    """Selects one of the lists that `GET /call-list/counts` describes."""

    list: ListName = "prospects"


@dataclass(frozen=True, kw_only=True)
class CallCounts:
    """The number of people on each of the lists of people to phone.

    `newcomers` await a welcome call, and `prospects` are non-members who await a call. `offers` are
    further new members who must be offered training, and `fees` are further members whose fee is
    unpaid after the grace period. Nobody is on two of these four lists, and `all` is their sum.

    `leaving` members said that they want to leave. `done` people were called or offered training in
    the last 30 days, and need no call now. `requests` are the prospects from the public form whom
    nobody has called, and may be spam. `own` is `all` without the units below that can make calls.
    """

    own: int
    all: int
    newcomers: int
    prospects: int
    offers: int
    fees: int
    leaving: int
    done: int
    requests: int


def list_people(session: Session, tree: Tree, query: CallListQuery) -> Page[UUID]:
    """Return a page of the ids of members and prospects on a list, the most urgent first."""
    statement = _select_list(session, tree, query.unit, query.list).subquery()
    is_newest_first = query.list in ("done", "requests")
    page = page_of_rows(
        session, select(statement), list(statement.c), query, ascending=not is_newest_first
    )
    return Page([row.id for row in page.items], page.next)


def count_people(session: Session, tree: Tree, unit: str) -> CallCounts:
    counts = {}
    for name in set(get_args(ListName)) - {"all"}:
        rows = _select_list(session, tree, unit, name).subquery()
        counts[name] = session.scalar(select(func.count()).select_from(rows)) or 0
    return CallCounts(all=sum(counts[name] for name in DUE_LISTS), **counts)


def _select_list(session: Session, tree: Tree, unit: str, name: ListName) -> Statement:
    if name != "own":
        return list_statement(tree, unit, name)
    units_with_callers = select(HeldRole.unit).where(
        HeldRole.role.in_(CALLING_ROLES), HeldRole.ended_on.is_(None)
    )
    return list_statement(tree, unit, name, excluded_units=set(session.scalars(units_with_callers)))


def list_statement(
    tree: Tree, unit: str, name: ListName, excluded_units: Collection[str] = ()
) -> Statement:
    """Select the people on a call list. The columns form the sort key, with the id last.

    The list covers `unit` and the units below it, except the lower units in `excluded_units`.
    """
    member_condition = and_(
        subtree_condition(Member.unit, tree, unit, excluded_units), Member.status == "member"
    )
    prospect_condition = and_(
        subtree_condition(Prospect.unit, tree, unit, excluded_units), to_contact_condition()
    )
    match name:
        case "all" | "own":
            lists = (list_statement(tree, unit, due_list, excluded_units) for due_list in DUE_LISTS)
            return select(union_all(*lists).subquery())
        case "newcomers":
            return _newcomers(member_condition)
        case "prospects":
            return _prospects(prospect_condition)
        case "offers":
            return _offers(member_condition)
        case "fees":
            return _fees(member_condition)
        case "leaving":
            return select_latest_calls(WANTS_TO_LEAVE_CONDITION, member_condition)
        case "done":
            return _done(member_condition, prospect_condition)
        case "requests":
            return select(Prospect.consent_at, Prospect.id).where(
                prospect_condition, Prospect.from_public_form, Prospect.status == "registered"
            )


def _newcomers(member_condition: ColumnElement[bool]) -> Statement:
    newest_first = -_seconds(Member.joined_on)
    return _due_members(Rank.NEWCOMER, newest_first, member_condition, awaiting_welcome_condition())


def _offers(member_condition: ColumnElement[bool]) -> Statement:
    earliest_deadline_first = _seconds(func.coalesce(Journey.next_due_on, NO_DUE_DAY))
    return _due_members(
        Rank.OFFER,
        earliest_deadline_first,
        member_condition,
        new_member_condition(),
        awaiting_offer_condition(),
        ~awaiting_welcome_condition(),
    )


def _fees(member_condition: ColumnElement[bool]) -> Statement:
    longest_unpaid_first = _seconds(last_paid_day())
    on_earlier_list_condition = or_(
        awaiting_welcome_condition(), and_(new_member_condition(), awaiting_offer_condition())
    )
    return _due_members(
        Rank.FEE,
        longest_unpaid_first,
        member_condition,
        overdue_condition(),
        ~on_earlier_list_condition,
    )


def _due_members(
    rank: Rank, key: ColumnElement[int], *conditions: ColumnElement[bool]
) -> Statement:
    """Select (rank, key, id) of the members who meet the conditions, and may be called today."""
    columns = select(literal(rank.value).label("rank"), key.label("key"), Member.id)
    members = columns.select_from(Member).outerjoin(Journey, Journey.member_id == Member.id)
    return members.where(*conditions, call_allowed_condition())


def _prospects(prospect_condition: ColumnElement[bool]) -> Statement:
    """Select (rank, key, id) of the prospects who may be called today.

    1. Prospects who asked to join and have not been called since, newest first.
    2. Other prospects who want to join or to visit, longest wait first.
    3. All other prospects, longest wait first.
    """
    # `heard_on` is the day of the latest call or form, so it is after the call only if a form is.
    not_called_since_condition = or_(
        Prospect.last_asked_on.is_(None), Prospect.last_asked_on < Prospect.heard_on
    )
    unanswered_wish_condition = and_(Prospect.wish == "join", not_called_since_condition)
    rank = case(
        (unanswered_wish_condition, Rank.UNANSWERED_WISH_TO_JOIN.value),
        (Prospect.wish.in_(("join", "come")), Rank.WISH_TO_JOIN_OR_COME.value),
        else_=Rank.OTHER_PROSPECT.value,
    )
    # The id of a prospect from a public form is a hash, so the consent's time orders a day's
    # prospects. The factor makes one day outweigh any such time.
    waiting_since = _seconds(Prospect.registered_on) * 100_000 + _seconds(Prospect.consent_at)
    key = case((unanswered_wish_condition, -_seconds(Prospect.consent_at)), else_=waiting_since)
    return select(rank.label("rank"), key.label("key"), Prospect.id).where(
        prospect_condition,
        Prospect.status.in_(OPEN_STATUSES),
        ~prospect_paused_condition(),
        ~calls_refused_condition(Prospect.id),
    )


def _seconds(when: Any) -> ColumnElement[int]:
    """Convert a date or an instant to epoch seconds, so that the lists can share a sort key."""
    return cast(extract("epoch", when), BigInteger)


def _done(
    member_condition: ColumnElement[bool], prospect_condition: ColumnElement[bool]
) -> Statement:
    """Select (day, id) of the people who need no call now, with their latest call or offer."""
    since = clock.today() - timedelta(days=DONE_DAYS)
    paused_members = select_latest_calls(MemberCall.call_again_on > clock.today(), member_condition)
    offered_members = _offered_members(member_condition, since)
    asked_prospects = _asked_prospects(prospect_condition, since)
    days = union_all(paused_members, offered_members, asked_prospects).subquery()
    return select(func.max(days.c.day).label("day"), days.c.id).group_by(days.c.id)


def _offered_members(member_condition: ColumnElement[bool], since: date) -> Statement:
    """Select (day, id) of recent offers to new members who await no welcome call or other offer."""
    needs_nothing_condition = exists().where(
        Member.id == OwedTraining.member_id,
        member_condition,
        Member.joined_on >= clock.add_months(clock.today(), -OWED_MONTHS),
        ~or_(awaiting_welcome_condition(), awaiting_offer_condition()),
    )
    return select(OwedTraining.offered_on, OwedTraining.member_id).where(
        OwedTraining.offered_on >= since, needs_nothing_condition
    )


def _asked_prospects(prospect_condition: ColumnElement[bool], since: date) -> Statement:
    """Select (day, id) of the recently called prospects who declined, or are in a pause."""
    paused_condition = and_(Prospect.status == "asked", prospect_paused_condition())
    return select(Prospect.last_asked_on, Prospect.id).where(
        prospect_condition,
        Prospect.last_asked_on >= since,
        or_(Prospect.status == "declined", paused_condition),
    )

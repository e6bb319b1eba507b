"""Lists whom a welcome officer should call: prospects, new members and members who owe the fee."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Annotated, Any, Literal, get_args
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
    false,
    func,
    literal,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Session, aliased

from infra.database.change_log import ActorMixin
from infra.database.paging import Page, page_of_rows
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.programme.vocabulary import SOURCES
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, from_attributes
from services.membership.joining.interest_form import wishes_of
from services.membership.joining.prospects.asks import latest_asks
from services.membership.joining.prospects.models import OPEN_STATUSES, Prospect
from services.membership.joining.prospects.queries import to_contact_condition
from services.membership.joining.prospects.schemas import Wish
from services.membership.member_details.contact_flags import (
    bounced_condition,
    calls_refused_condition,
)
from services.membership.member_details.fee_status import last_paid_day, overdue_condition
from services.membership.member_details.member import Member
from services.membership.member_details.views import ContactResponse, MemberView, Names, contact_of
from services.membership.roles.models import HeldRole
from services.membership.welcome.calls import (
    ANSWERS,
    DAYS_TO_NEXT_CALL,
    WELCOME_WITHIN,
    MemberCall,
    latest_call_condition,
    latest_calls,
    talked_condition,
)
from services.membership.welcome.mentorships import Mentorship
from services.membership.welcome.onboarding import (
    NO_DUE_DAY,
    OWED_MONTHS,
    STEPS,
    Journey,
    OwedTraining,
    Step,
    journey_steps,
    new_member_condition,
)

ListName = Literal[
    "own", "all", "newcomers", "prospects", "offers", "fees", "leaving", "done", "requests"
]

DUE_LISTS: tuple[ListName, ...] = ("newcomers", "prospects", "offers", "fees")
"""The call lists that make up the list `all`, in order. A person is on at most one of them."""

CALLERS = PROGRAMME.roles_with("welcome")
DONE_DAYS = 30
WELCOME_DAYS = max(30, 2 * WELCOME_WITHIN.days)
"""How long after joining a member is listed for the welcome call."""

Statement = Select[*tuple[Any, ...]]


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


@dataclass(frozen=True, kw_only=True)
class LatestCall:
    """The latest phone call to a member, or the latest time that a prospect was asked to join.

    `caller_name` needs the `X-Purpose` header, and is null if the caller was a system or is erased.
    """

    id: UUID
    called_on: date
    answer: Annotated[str, ChoiceField(*ANSWERS, "declined", "joined")]
    caller_name: str | None


@dataclass(frozen=True, kw_only=True)
class FirstTask:
    """The volunteer task that a member has held longest. `id` is the id of their role in it."""

    id: UUID
    unit: UnitCode
    title: str | None
    started_on: date


@dataclass(frozen=True, kw_only=True)
class OpenMentorship:
    id: UUID
    unit: UnitCode
    mentor_id: UUID
    started_on: date


@dataclass(frozen=True, kw_only=True)
class ProspectToCall:
    source: Annotated[str, ChoiceField(*SOURCES)]
    registered_on: date
    declined: bool
    wishes: list[Wish]


@dataclass(frozen=True, kw_only=True)
class MemberToCall:
    """What an officer needs to know when calling a member.

    `fee_due_on` is the last day that an overdue fee covered. `welcome_due_on` is the deadline of a
    pending welcome call.
    """

    joined_on: PartialDate | None
    left: bool
    fee_due_on: date | None
    welcome_due_on: date | None
    interests: list[str]
    introduction: Step | None
    education: Step | None
    task: FirstTask | None
    mentorship: OpenMentorship | None


@dataclass(frozen=True, kw_only=True)
class PersonToCall:
    """A person on a call list. Either `prospect` or `member` is set, and the other is null.

    `branch_name` is the name of the person's branch, or of their unit if it is in no branch.
    `email_bounced` means that their e-mail address does not work. `do_not_call` means that they
    have declined calls, so they are never listed as due for one.
    """

    id: UUID
    unit: UnitCode
    branch_name: str
    call: LatestCall | None
    prospect: ProspectToCall | None
    member: MemberToCall | None
    email_bounced: bool
    do_not_call: bool
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class FoundPeople:
    """The result of a search: up to 50 members and 50 prospects. `truncated` means more matched."""

    items: list[PersonToCall]
    truncated: bool


@dataclass(frozen=True, kw_only=True)
class Mentor:
    """A member who is a mentor in `unit`. `mentees` is the number of people they now mentor."""

    member_id: UUID
    unit: UnitCode
    mentees: int
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class MentorsResponse:
    mentors: list[Mentor]


def list_people(session: Session, tree: Tree, query: CallListQuery) -> Page[UUID]:
    """Return a page of the ids of members and prospects on a list, the most urgent first."""
    statement = _select_list(session, tree, query.unit, query.list).subquery()
    ascending = query.list not in ("done", "requests")
    page = page_of_rows(session, select(statement), list(statement.c), query, ascending=ascending)
    return Page([row.id for row in page.items], page.next)


def count_people(session: Session, tree: Tree, unit: str) -> CallCounts:
    counts = {}
    for name in set(get_args(ListName)) - {"all"}:
        rows = _select_list(session, tree, unit, name).subquery()
        counts[name] = session.scalar(select(func.count()).select_from(rows)) or 0
    return CallCounts(all=sum(counts[name] for name in DUE_LISTS), **counts)


def _select_list(session: Session, tree: Tree, unit: str, name: ListName) -> Statement:
    """Select a call list. `own` leaves out the units below whose officers can make the calls."""
    callers = select(HeldRole.unit).where(HeldRole.role.in_(CALLERS), HeldRole.ended_on.is_(None))
    return list_statement(tree, unit, name, set(session.scalars(callers)) if name == "own" else ())


def list_mentors(session: Session, units: Sequence[str]) -> Sequence[Row[UUID, str, int]]:
    """Return the mentors of these units, those with the fewest mentees first."""
    mentee_conditions = Mentorship.mentor_id == HeldRole.member_id, Mentorship.ended_on.is_(None)
    mentees = select(func.count()).where(*mentee_conditions).scalar_subquery().label("mentees")
    query = (
        select(HeldRole.member_id, func.min(HeldRole.unit).label("unit"), mentees)
        .where(HeldRole.role == "mentor", HeldRole.ended_on.is_(None))
        .where(HeldRole.unit.in_(units))
        .group_by(HeldRole.member_id)
    )
    return session.execute(query.order_by(mentees, HeldRole.member_id)).all()


def awaiting_welcome_condition() -> ColumnElement[bool]:
    """SQL condition: the member is new, accepts calls, and has not yet answered a welcome call."""
    if not WELCOME_WITHIN:
        return false()
    since = clock.today() - timedelta(days=WELCOME_DAYS)
    return and_(
        Member.joined_on >= since,
        Member.joined_precision == "day",
        ~Member.has_code_name,
        Member.status == "member",
        ~talked_condition(),
        ~calls_refused_condition(Member.id),
    )


def call_allowed_condition() -> ColumnElement[bool]:
    """SQL condition: the member accepts calls, and is not in the pause that follows a call."""
    again = MemberCall.call_again_on
    pauses = union_all(_calls(again.is_(None)), _calls(again > clock.today())).subquery()
    return and_(Member.id.not_in(select(pauses.c.id)), ~calls_refused_condition(Member.id))


def list_statement(
    tree: Tree, unit: str, name: ListName, without: Collection[str] = ()
) -> Statement:
    """Select the people on a call list. The columns form the sort key, with the id last."""
    member_condition = and_(
        subtree_condition(Member.unit, tree, unit, without), Member.status == "member"
    )
    prospect_condition = and_(
        subtree_condition(Prospect.unit, tree, unit, without), to_contact_condition()
    )

    def due(rank: int, key: ColumnElement[int], *conditions: ColumnElement[bool]) -> Statement:
        keys = select(literal(rank).label("rank"), key.label("key"), Member.id).select_from(Member)
        journeys = keys.outerjoin(Journey, Journey.member_id == Member.id)
        return journeys.where(member_condition, *conditions, call_allowed_condition())

    match name:
        case "all" | "own":
            lists = (list_statement(tree, unit, due_list, without) for due_list in DUE_LISTS)
            return select(union_all(*lists).subquery())
        case "newcomers":
            return due(0, -_seconds(Member.joined_on), awaiting_welcome_condition())
        case "prospects":
            open_condition = Prospect.status.in_(OPEN_STATUSES)
            due_condition = and_(~_paused_condition(), ~calls_refused_condition(Prospect.id))
            return select(*_urgency(), Prospect.id).where(
                prospect_condition, open_condition, due_condition
            )
        case "offers":
            due_on = func.coalesce(Journey.next_due_on, NO_DUE_DAY)
            return due(
                4,
                _seconds(due_on),
                new_member_condition(),
                _awaiting_offer_condition(),
                ~awaiting_welcome_condition(),
            )
        case "fees":
            listed_above_condition = or_(
                awaiting_welcome_condition(),
                and_(new_member_condition(), _awaiting_offer_condition()),
            )
            return due(5, _seconds(last_paid_day()), overdue_condition(), ~listed_above_condition)
        case "leaving":
            return _calls(MemberCall.call_again_on.is_(None), member_condition)
        case "done":
            return _done(member_condition, prospect_condition)
        case "requests":
            from_form_conditions = Prospect.from_public_form, Prospect.status == "registered"
            return select(Prospect.consent_at, Prospect.id).where(
                prospect_condition, *from_form_conditions
            )


def _calls(
    next_call_condition: ColumnElement[bool], *member_conditions: ColumnElement[bool]
) -> Statement:
    """Select (day, member id) of members' latest calls, filtered by the given SQL conditions."""
    # A join would make SQLite start with all members, instead of these few calls.
    listed_member_condition = exists().where(
        Member.id == MemberCall.member_id, latest_call_condition(), *member_conditions
    )
    calls = select(MemberCall.called_on.label("day"), MemberCall.member_id.label("id"))
    return calls.where(next_call_condition, listed_member_condition.correlate(MemberCall))


def _paused_condition() -> ColumnElement[bool]:
    """SQL condition: it is too soon to call the prospect again, unless they got in touch since."""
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
    """Return the SQL sort key that puts the most urgent prospects first on the call list.

    Prospects with an unanswered request to join come first, newest first. Next are the others who
    want to join or to visit, and then the rest, both with the longest wait first.
    """
    unanswered_condition = or_(
        Prospect.last_asked_on.is_(None), Prospect.last_asked_on < Prospect.heard_on
    )
    wish_to_join_condition = and_(Prospect.wish == "join", unanswered_condition)
    rank = case((wish_to_join_condition, 1), (Prospect.wish.in_(("join", "come")), 2), else_=3)
    key = case(
        (wish_to_join_condition, -_seconds(Prospect.consent_at)),
        else_=_seconds(Prospect.registered_on),
    )
    return [rank.label("rank"), key.label("key")]


def _seconds(when: Any) -> ColumnElement[int]:
    """Convert a date or an instant to epoch seconds, so that the lists can share a sort key."""
    return cast(extract("epoch", when), BigInteger)


def _awaiting_offer_condition() -> ColumnElement[bool]:
    """SQL condition: the member is entitled to a course, and has not yet been offered it.

    It also holds on the day of joining, until the training service reports the entitlements.
    """
    kinds = STEPS.keys() & PROGRAMME.obligations.keys()
    if not kinds:
        return false()
    training = aliased(OwedTraining)
    owed_condition = exists().where(training.member_id == Member.id)
    # For NOT EXISTS, PostgreSQL would read the entitlements of everybody who ever joined.
    entitlements = select(func.count()).where(training.member_id == Member.id).scalar_subquery()
    just_joined_condition = and_(Member.joined_on == clock.today(), entitlements == 0)
    return or_(
        just_joined_condition,
        owed_condition.where(training.kind.in_(kinds), training.offered_on.is_(None)),
    )


def _done(
    member_condition: ColumnElement[bool], prospect_condition: ColumnElement[bool]
) -> Statement:
    since = clock.today() - timedelta(days=DONE_DAYS)
    called = _calls(MemberCall.call_again_on > clock.today(), member_condition)
    since_joining_condition = Member.joined_on >= clock.add_months(clock.today(), -OWED_MONTHS)
    no_call_needed_condition = ~or_(awaiting_welcome_condition(), _awaiting_offer_condition())
    done_condition = exists().where(
        Member.id == OwedTraining.member_id,
        member_condition,
        since_joining_condition,
        no_call_needed_condition,
    )
    offered = select(OwedTraining.offered_on, OwedTraining.member_id).where(
        OwedTraining.offered_on >= since, done_condition
    )
    asked = select(Prospect.last_asked_on, Prospect.id).where(
        prospect_condition,
        Prospect.last_asked_on >= since,
        or_(Prospect.status == "declined", and_(Prospect.status == "asked", _paused_condition())),
    )
    days = union_all(called, offered, asked).subquery()
    return select(func.max(days.c.day).label("day"), days.c.id).group_by(days.c.id)


def describe_people(
    view: MemberView, tree: Tree, unit: str, ids: Sequence[UUID], what: str
) -> list[PersonToCall]:
    """Return the call list entries of these people, in order, and log the access as `what`.

    Only `unit` is searched, because a prospect can have the same id as a member elsewhere.
    """
    view.log(ids, what)
    entries = (
        *_describe_prospects(view, tree, unit, ids),
        *_describe_members(view, tree, unit, ids),
    )
    people = {person.id: person for person in entries}
    return [people[person_id] for person_id in ids if person_id in people]


def _describe_prospects(
    view: MemberView, tree: Tree, unit: str, ids: Sequence[UUID]
) -> Iterator[PersonToCall]:
    wishes = wishes_of(view.session, ids)
    asks = latest_asks(view.session, ids)
    callers = _callers(view, asks)
    query = select(Prospect, *_flag_conditions(Prospect)).where(Prospect.id.in_(ids))
    for prospect, email_bounced, do_not_call in view.session.execute(query).all():
        if not tree.within(prospect.unit, unit):
            continue
        call = None
        if ask := asks.get(prospect.id):
            call = LatestCall(
                id=ask.id,
                called_on=ask.asked_on,
                answer=ask.answer or "no_reply",
                caller_name=callers.get(prospect.id),
            )
        details = from_attributes(
            ProspectToCall,
            prospect,
            declined=prospect.status == "declined",
            wishes=wishes[prospect.id],
        )
        yield PersonToCall(
            id=prospect.id,
            unit=prospect.unit,
            branch_name=_branch_name(tree, prospect.unit),
            call=call,
            prospect=details,
            member=None,
            email_bounced=email_bounced,
            do_not_call=do_not_call,
            contact=_contact(view, prospect.personal),
        )


def _describe_members(
    view: MemberView, tree: Tree, unit: str, ids: Sequence[UUID]
) -> Iterator[PersonToCall]:
    session = view.session
    steps = journey_steps(session, ids)
    calls = latest_calls(session, ids)
    tasks = _first_tasks(session, ids)
    mentorships = _mentorships(session, ids)
    callers = _callers(view, calls)
    due_on = case((overdue_condition(), last_paid_day()))
    query = select(Member, awaiting_welcome_condition(), due_on, *_flag_conditions(Member)).where(
        Member.id.in_(ids)
    )
    for member, is_waiting, fee_due_on, email_bounced, do_not_call in session.execute(query).all():
        if not tree.within(member.unit, unit):
            continue
        call = None
        if latest := calls.get(member.id):
            call = from_attributes(LatestCall, latest, caller_name=callers.get(member.id))
        details = MemberToCall(
            joined_on=member.joined,
            left=member.status != "member",
            fee_due_on=fee_due_on,
            welcome_due_on=member.joined_on + WELCOME_WITHIN if is_waiting else None,
            interests=member.interests,
            introduction=steps[member.id].introduction,
            education=steps[member.id].education,
            task=tasks.get(member.id),
            mentorship=mentorships.get(member.id),
        )
        yield PersonToCall(
            id=member.id,
            unit=member.unit,
            branch_name=_branch_name(tree, member.unit),
            call=call,
            prospect=None,
            member=details,
            email_bounced=email_bounced,
            do_not_call=do_not_call,
            contact=_contact(view, member.personal),
        )


def _callers(view: MemberView, calls: Mapping[UUID, ActorMixin]) -> dict[UUID, str | None]:
    """Map each person who was called to the name of the officer who called."""
    if view.vault is None:
        return {}
    names = Names(view.session, view.vault, (call.actor_id for call in calls.values()))
    return {person_id: names.of(call.actor_id) for person_id, call in calls.items()}


def _flag_conditions(
    model: type[Member | Prospect],
) -> tuple[ColumnElement[bool], ColumnElement[bool]]:
    return bounced_condition(model.id, model.email_index), calls_refused_condition(model.id)


def _first_tasks(session: Session, ids: Collection[UUID]) -> dict[UUID, FirstTask]:
    query = select(HeldRole).where(
        HeldRole.member_id.in_(ids), HeldRole.role == "local", HeldRole.ended_on.is_(None)
    )
    tasks = session.scalars(query.order_by(HeldRole.started_on.desc(), HeldRole.id))
    return {task.member_id: from_attributes(FirstTask, task) for task in tasks}


def _mentorships(session: Session, ids: Collection[UUID]) -> dict[UUID, OpenMentorship]:
    query = select(Mentorship).where(Mentorship.mentee_id.in_(ids), Mentorship.ended_on.is_(None))
    return {
        mentorship.mentee_id: from_attributes(OpenMentorship, mentorship)
        for mentorship in session.scalars(query)
    }


def _contact(view: MemberView, personal: bytes | None) -> ContactResponse:
    return UNSET if view.vault is None else contact_of(view.vault.decrypt(personal or b""))


def _branch_name(tree: Tree, unit: str) -> str:
    return tree.check_known(tree.branch_of(unit) or unit).name

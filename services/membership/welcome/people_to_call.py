"""Describes the people on a call list, with what an officer needs to know during the call.

`call_lists.py` selects and orders the people's ids. A person is either a prospect or a member.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, case, select
from sqlalchemy.orm import Session

from infra.database.change_log import ActorMixin
from infra.programme.tree import Tree
from infra.programme.vocabulary import SOURCES
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import UNSET, from_attributes
from services.membership.joining.prospects.asks import latest_asks
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import former_member_condition
from services.membership.joining.prospects.schemas import Wish
from services.membership.joining.prospects.submissions import wishes_of
from services.membership.member_details.actor_names import Names
from services.membership.member_details.bounces import bounced_condition
from services.membership.member_details.contact_flags import calls_refused_condition
from services.membership.member_details.fee_status import last_paid_day, overdue_condition
from services.membership.member_details.member import Member
from services.membership.member_details.views import ContactResponse, MemberView, contact_of
from services.membership.roles.models import HeldRole
from services.membership.welcome.call_conditions import awaiting_welcome_condition
from services.membership.welcome.calls import ANSWERS, WELCOME_WITHIN, latest_calls
from services.membership.welcome.journeys import Step, journey_steps
from services.membership.welcome.mentorships import Mentorship

TASK_ROLE = "local"
"""The role in which a member holds a task, such as making the coffee."""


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
    """`was_member` means that the prospect is a former member of the unit, who may come back."""

    source: Annotated[str, ChoiceField(*SOURCES)]
    registered_on: date
    declined: bool
    was_member: bool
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
    callers = _caller_names(view, asks)
    query = select(Prospect, former_member_condition(), *_flag_conditions(Prospect))
    rows = view.session.execute(query.where(Prospect.id.in_(ids))).all()
    for prospect, was_member, email_bounced, do_not_call in rows:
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
            was_member=was_member,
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
    callers = _caller_names(view, calls)
    # Without an `else_`, this is null for a member whose fee is not overdue.
    paid_until_if_overdue = case((overdue_condition(), last_paid_day()))
    query = select(
        Member, awaiting_welcome_condition(), paid_until_if_overdue, *_flag_conditions(Member)
    )
    rows = session.execute(query.where(Member.id.in_(ids))).all()
    for member, awaits_welcome, fee_due_on, email_bounced, do_not_call in rows:
        if not tree.within(member.unit, unit):
            continue
        call = None
        if latest := calls.get(member.id):
            call = from_attributes(LatestCall, latest, caller_name=callers.get(member.id))
        details = MemberToCall(
            joined_on=member.joined,
            left=member.status != "member",
            fee_due_on=fee_due_on,
            welcome_due_on=member.joined_on + WELCOME_WITHIN if awaits_welcome else None,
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


def _caller_names(view: MemberView, calls: Mapping[UUID, ActorMixin]) -> dict[UUID, str | None]:
    """Map each person who was called to the name of the officer who called."""
    if view.vault is None:  # The caller gave no purpose, and so may read no names.
        return {}
    names = Names(view.session, view.vault, (call.actor_id for call in calls.values()))
    return {person_id: names.of(call.actor_id) for person_id, call in calls.items()}


def _flag_conditions(
    model: type[Member | Prospect],
) -> tuple[ColumnElement[bool], ColumnElement[bool]]:
    """Return SQL for a person's `email_bounced` and `do_not_call`."""
    return bounced_condition(model.id, model.email_index), calls_refused_condition(model.id)


def _first_tasks(session: Session, ids: Collection[UUID]) -> dict[UUID, FirstTask]:
    query = select(HeldRole).where(
        HeldRole.member_id.in_(ids), HeldRole.role == TASK_ROLE, HeldRole.ended_on.is_(None)
    )
    # The newest tasks come first, so that each member's oldest task ends up in the dictionary.
    tasks = session.scalars(query.order_by(HeldRole.started_on.desc(), HeldRole.id.desc()))
    return {task.member_id: from_attributes(FirstTask, task) for task in tasks}


def _mentorships(session: Session, ids: Collection[UUID]) -> dict[UUID, OpenMentorship]:
    query = select(Mentorship).where(Mentorship.mentee_id.in_(ids), Mentorship.ended_on.is_(None))
    return {
        mentorship.mentee_id: from_attributes(OpenMentorship, mentorship)
        for mentorship in session.scalars(query)
    }


def _contact(view: MemberView, personal: bytes | None) -> ContactResponse:
    """Return the contact details, or UNSET if the caller gave no purpose and so has no vault."""
    return UNSET if view.vault is None else contact_of(view.vault.decrypt(personal or b""))


def _branch_name(tree: Tree, unit: str) -> str:
    return tree.check_known(tree.branch_of(unit) or unit).name

"""Describes the people on a list, with a fixed number of queries."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from infra.validation.schema import UNSET, from_attributes
from services.membership.assignments.models import Assignment
from services.membership.call_lists import schemas
from services.membership.call_lists.queries import awaits_welcome, last_fee_day
from services.membership.contact_marks.queries import has_bounced, refuses_calls
from services.membership.interest_form.queries import wishes_of
from services.membership.journeys.queries import journey_steps
from services.membership.member_calls.models import WELCOME_WITHIN
from services.membership.member_calls.queries import latest_calls
from services.membership.members.member_view import MemberView
from services.membership.members.models import Member
from services.membership.members.officers import Names
from services.membership.members.queries import is_hidden_role
from services.membership.mentorships.models import Mentorship
from services.membership.personal_data.actors import Acted
from services.membership.personal_data.contacts import ContactResponse, contact_of
from services.membership.prospects.contacts import latest_asks
from services.membership.prospects.models import Prospect


def describe_people(
    view: MemberView, tree: Tree, unit: str, ids: Sequence[UUID], what: str
) -> list[schemas.PersonToCall]:
    """Describe a unit's members and prospects in the order of `ids`, and log it as `what`.

    Callers choose ids, so a prospect can have the id of a member whom the caller may not see.
    """
    view.log(ids, what)
    entries = (*_prospects(view, tree, unit, ids), *_members(view, tree, unit, ids))
    people = {each.id: each for each in entries}
    return [people[each] for each in ids if each in people]


def _prospects(
    view: MemberView, tree: Tree, unit: str, ids: Sequence[UUID]
) -> Iterator[schemas.PersonToCall]:
    wishes, asks = wishes_of(view.session, ids), latest_asks(view.session, ids)
    callers = _callers(view, asks)
    query = select(Prospect, *_marks(Prospect)).where(Prospect.id.in_(ids))
    for prospect, email_bounced, do_not_call in view.session.execute(query).all():
        if not tree.within(prospect.unit, unit):
            continue
        call = None
        if ask := asks.get(prospect.id):
            call = schemas.LatestCall(
                id=ask.id,
                called_on=ask.asked_on,
                answer=ask.answer or "no_reply",
                caller_name=callers.get(prospect.id),
            )
        details = from_attributes(
            schemas.ProspectToCall,
            prospect,
            declined=prospect.status == "declined",
            wishes=wishes[prospect.id],
        )
        yield schemas.PersonToCall(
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


def _members(
    view: MemberView, tree: Tree, unit: str, ids: Sequence[UUID]
) -> Iterator[schemas.PersonToCall]:
    session = view.session
    steps, calls = journey_steps(session, ids), latest_calls(session, ids)
    tasks, mentorships = _first_tasks(session, ids), _mentorships(session, ids)
    callers = _callers(view, calls)
    query = select(Member, awaits_welcome(), *_marks(Member)).where(Member.id.in_(ids))
    for member, is_waiting, email_bounced, do_not_call in session.execute(query).all():
        if member.is_hidden or not tree.within(member.unit, unit):
            continue
        call = None
        if latest := calls.get(member.id):
            call = from_attributes(schemas.LatestCall, latest, caller_name=callers.get(member.id))
        lapses = member.paid_until is not None and member.paid_until <= last_fee_day()
        details = schemas.MemberToCall(
            joined_on=member.joined_on,
            left=member.status != "member",
            fee_due_on=member.paid_until if lapses else None,
            welcome_due_on=member.joined_on + WELCOME_WITHIN if is_waiting else None,
            interests=member.interests,
            introduction=steps[member.id].introduction,
            education=steps[member.id].education,
            task=tasks.get(member.id),
            mentorship=mentorships.get(member.id),
        )
        yield schemas.PersonToCall(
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


def _callers(view: MemberView, calls: Mapping[UUID, Acted]) -> dict[UUID, str | None]:
    """Map each person who was called to the name of the officer who called."""
    if view.vault is None:
        return {}
    names = Names(view.session, view.vault, (call.actor_id for call in calls.values()))
    return {person_id: names.of(call.actor_id) for person_id, call in calls.items()}


def _marks(model: type[Member | Prospect]) -> tuple[ColumnElement[bool], ColumnElement[bool]]:
    return has_bounced(model.id, model.email_mark), refuses_calls(model.id)


def _first_tasks(session: Session, ids: Collection[UUID]) -> dict[UUID, schemas.FirstTask]:
    query = select(Assignment).where(
        Assignment.member_id.in_(ids), Assignment.role == "local", Assignment.ended_on.is_(None)
    )
    tasks = session.scalars(query.order_by(Assignment.started_on.desc(), Assignment.id))
    return {task.member_id: from_attributes(schemas.FirstTask, task) for task in tasks}


def _mentorships(session: Session, ids: Collection[UUID]) -> dict[UUID, schemas.OpenMentorship]:
    query = select(Mentorship).where(Mentorship.mentee_id.in_(ids), Mentorship.ended_on.is_(None))
    is_shown = ~is_hidden_role(Mentorship.mentor_id, Mentorship.unit)
    return {
        each.mentee_id: from_attributes(schemas.OpenMentorship, each)
        for each in session.scalars(query.where(is_shown))
    }


def _contact(view: MemberView, personal: bytes | None) -> ContactResponse:
    contact: ContactResponse = UNSET
    if view.vault is not None:
        contact = contact_of(view.vault.decrypt(personal or b""))
    return contact


def _branch_name(tree: Tree, unit: str) -> str:
    nodes = map(tree.check_known, tree.path(unit))
    return next((node for node in nodes if node.kind == "branch"), tree.check_known(unit)).name

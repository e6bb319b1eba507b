from collections.abc import Collection
from datetime import date, timedelta
from operator import attrgetter
from uuid import UUID

from sqlalchemy import func, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one
from infra.database.paging import Page, page
from infra.database.queries import agrees, get_row, is_within
from infra.errors import invalid
from infra.events import outbox
from infra.organisation.tree import ROOT, Tree
from infra.security.caller import Caller
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.members.former_members import with_merged_ids
from services.campaign.policy_inputs.events import PolicyInputAnswered, PolicyInputReceived
from services.campaign.policy_inputs.models import PolicyInput
from services.campaign.policy_inputs.schemas import (
    OwnInputRequest,
    PolicyInputRequest,
    PolicyInputResponse,
    PolicyInputsQuery,
)
from services.campaign.topics.use_cases import known_topics

MAX_OWN_PER_DAY = 10

input_values = attrgetter("unit", "topic", "text", "origin")


def receive_input(
    session: Session, tree: Tree, request: PolicyInputRequest, member_id: UUID | None = None
) -> tuple[PolicyInput, bool]:
    to_unit = request.to_unit or request.unit

    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        _check_addressee(tree, request.unit, to_unit)
        check_topic(session, request.topic)
        if member_id is not None:
            _check_daily_limit(session, member_id)

    values = vars(request) | {"to_unit": to_unit, "member_id": member_id}
    policy_input, is_new = create_one(
        session,
        PolicyInput(**values, received_at=clock.now()),
        check=check,
        is_replay=lambda stored: input_values(stored) == input_values(request),
    )
    if is_new:
        event = PolicyInputReceived(
            input_id=request.id, unit=request.unit, topic=request.topic, from_=request.origin
        )
        outbox.append(session, event)
    return policy_input, is_new


def _check_daily_limit(session: Session, member_id: UUID) -> None:
    recent = select(func.count()).where(
        PolicyInput.member_id == member_id,
        PolicyInput.received_at > clock.now() - timedelta(days=1),
    )
    if (session.scalar(recent) or 0) >= MAX_OWN_PER_DAY:
        raise invalid(
            "text", f"A member can send {MAX_OWN_PER_DAY} proposals a day. Send this one tomorrow."
        )


def receive_own_input(
    session: Session, tree: Tree, request: OwnInputRequest, member_id: UUID, unit: str
) -> tuple[PolicyInput, bool]:
    """Store a member's proposal. It comes from their branch, since an association can be tiny."""
    branches = (code for code in tree.path(unit) if tree.check_known(code).kind == "branch")
    of_branch = PolicyInputRequest(**vars(request), unit=next(branches, unit), origin="member")
    return receive_input(session, tree, of_branch, member_id)


def pass_input(tree: Tree, caller: Caller, policy_input: PolicyInput, to_unit: str) -> None:
    """Pass an input on, or take it back from a unit above that has not taken it up."""
    if not caller.reaches(tree, policy_input.to_unit):
        caller.must_reach(tree, policy_input.unit)
        if to_unit != policy_input.to_unit:
            caller.must_reach(tree, to_unit if policy_input.status == "received" else ROOT)
    if to_unit != policy_input.to_unit:
        _check_addressee(tree, policy_input.unit, to_unit)
        policy_input.pass_to(to_unit)


def _check_addressee(tree: Tree, unit: str, to_unit: str) -> None:
    if not tree.within(unit, to_unit):
        raise invalid("to_unit", "Choose the unit that the input comes from, or one above it.")


def take_up_input(session: Session, input_id: UUID) -> PolicyInput:
    policy_input = get_row(session, PolicyInput, input_id, lock=True)
    policy_input.take_up()
    return policy_input


def answer_input(session: Session, input_id: UUID, text: str, answered_on: date) -> PolicyInput:
    policy_input = get_row(session, PolicyInput, input_id, lock=True)
    if policy_input.set_answer(text, answered_on):
        event = from_attributes(
            PolicyInputAnswered, policy_input, input_id=input_id, from_=policy_input.origin
        )
        outbox.append(session, event)
    return policy_input


def check_topic(session: Session, topic: str) -> None:
    if not known_topics(session, [topic]):
        raise invalid("topic", "The party's list has no such topic. `GET /topics` lists them.")


def list_inputs(session: Session, tree: Tree, query: PolicyInputsQuery) -> Page[PolicyInput]:
    """Return the policy inputs from or to a unit and the units below it, newest first."""
    is_waiting = (PolicyInput.to_unit == query.unit) & PolicyInput.answered_on.is_(None)
    statement = select(PolicyInput).where(
        is_within(PolicyInput.unit, tree, query.unit) | (PolicyInput.to_unit == query.unit),
        agrees(is_waiting, query.waiting),
    )
    if query.topic is not None:
        check_topic(session, query.topic)
        statement = statement.where(PolicyInput.topic == query.topic)
    if query.status == "received":
        statement = statement.where(PolicyInput.taken_up_at.is_(None))
    elif query.status == "taken_up":
        is_taken_up = PolicyInput.taken_up_at.is_not(None)
        statement = statement.where(is_taken_up, PolicyInput.answered_on.is_(None))
    elif query.status == "answered":
        statement = statement.where(PolicyInput.answered_on.is_not(None))
    return page(session, statement, (PolicyInput.received_at, PolicyInput.id), query)


def list_own_inputs(session: Session, member_id: UUID, query: Paging) -> Page[PolicyInput]:
    is_own = PolicyInput.member_id.in_(with_merged_ids(session, [member_id]))
    statement = select(PolicyInput).where(is_own)
    return page(session, statement, (PolicyInput.received_at, PolicyInput.id), query)


def describe_input(tree: Tree, policy_input: PolicyInput) -> PolicyInputResponse:
    return from_attributes(
        PolicyInputResponse,
        policy_input,
        unit_name=tree.check_known(policy_input.unit).name,
        to_unit_name=tree.check_known(policy_input.to_unit).name,
    )


def erase_proposers(session: Session, member_ids: Collection[UUID]) -> None:
    theirs = update(PolicyInput).where(PolicyInput.member_id.in_(member_ids))
    session.execute(theirs.values(member_id=None, sender=None))

from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import get_row, is_within
from infra.errors import invalid
from infra.events import outbox
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.policy_inputs.events import PolicyInputAnswered, PolicyInputReceived
from services.campaign.policy_inputs.models import PolicyInput
from services.campaign.policy_inputs.schemas import PolicyInputRequest, PolicyInputsQuery
from services.campaign.topics.use_cases import known_topics


def receive_input(
    session: Session, tree: Tree, request: PolicyInputRequest
) -> tuple[PolicyInput, bool]:
    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        check_topic(session, request.topic)

    policy_input, is_new = create_one(
        session,
        PolicyInput(**vars(request), received_at=clock.now()),
        check=check,
        is_replay=lambda stored: matches_request(stored, request),
    )
    if is_new:
        event = PolicyInputReceived(
            input_id=request.id, unit=request.unit, topic=request.topic, from_=request.origin
        )
        outbox.append(session, event)
    return policy_input, is_new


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
    """Return the policy inputs of a unit and the units below it, newest first."""
    statement = select(PolicyInput).where(is_within(PolicyInput.unit, tree, query.unit))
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

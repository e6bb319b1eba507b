"""Tests that a route for several records names each of them in the change log."""

from uuid import UUID

import pytest
from nameko.testing.services import worker_factory
from sqlalchemy import select

from infra.database import Database
from infra.database.change_log import ChangeEntry
from infra.domain.organisation.units import Units, load_tree
from infra.security.caller import Caller
from services.training.completions.schemas import CompletionIds
from services.training.obligations.entrypoints import OfferIds
from services.training.obligations.schemas import ConversationOffers, OfferRequest
from services.training.service import TrainingService
from tests.training.factories import (
    MEMBER,
    NOW,
    OTHER,
    course,
    join,
    offer_training,
    plan,
    record_completion,
)

pytestmark = pytest.mark.usefixtures("fixed_now")


@pytest.fixture
def service(database: Database) -> TrainingService:
    with database.transaction() as session:
        join(session, MEMBER, OTHER)
    caller = Caller("officer", frozenset({"training:write"}), "SE", expires=0)
    return worker_factory(TrainingService, database=database, units=Units(), caller=caller)


def logged(database: Database) -> list[tuple[str | None, str]]:
    with database.read_only() as session:
        query = select(ChangeEntry).order_by(ChangeEntry.record)
        return [(entry.record, entry.unit) for entry in session.scalars(query)]


def entries_about(ids: list[UUID], unit: str) -> list[tuple[str, str]]:
    return [(str(record_id), unit) for record_id in sorted(ids)]


def test_voided_completions_are_in_the_log_of_their_own_unit(
    database: Database, service: TrainingService
) -> None:
    with database.transaction() as session:
        tree = load_tree(session)
        course_session = plan(session, tree, course(session, tree), starts_at=NOW)
        ids = [
            record_completion(session, course_session, member_id, NOW.date()).value.id
            for member_id in (MEMBER, OTHER)
        ]

    for _ in range(2):
        service.void_completions(CompletionIds(completion_ids=ids))

    assert logged(database) == entries_about(ids, "1280")


def test_withdrawn_offers_are_named(database: Database, service: TrainingService) -> None:
    with database.transaction() as session:
        ids = [offer_training(session, NOW.date(), member_id=member) for member in (MEMBER, OTHER)]

    for _ in range(2):
        service.withdraw_offers(OfferIds(offer_ids=ids))

    assert logged(database) == entries_about(ids, "SE")


def test_new_offer_and_the_one_that_it_replaces_are_named(
    database: Database, service: TrainingService
) -> None:
    with database.transaction() as session:
        tree = load_tree(session)
        session_id = plan(session, tree, course(session, tree)).id
        replaced_id = offer_training(session, NOW.date(), member_id=MEMBER)
    offer = OfferRequest(member_id=MEMBER, session_id=session_id, offered_on=NOW.date())

    for _ in range(2):
        service.record_offer(ConversationOffers(offers=[offer], replaces=[replaced_id]))

    assert logged(database) == entries_about([offer.id, replaced_id], "SE")

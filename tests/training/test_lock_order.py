"""Tests that routes lock members before their session.

SQLite has no row locks, so the tests record the requests for them.
"""

from collections.abc import Iterator
from unittest.mock import Mock

import pytest
from nameko.testing.services import worker_factory
from sqlalchemy import Select, event
from sqlalchemy.orm import ORMExecuteState, Session

from infra.database import Database
from infra.domain.organisation.units import Units, load_tree
from infra.validation.schema import EmptyRequest
from services.training.completions.schemas import CompletionIds, CompletionRequest, SessionReport
from services.training.enrolments.schemas import EnrolRequest, WithdrawEnrolmentRequest
from services.training.obligations.entrypoints import OfferIds
from services.training.obligations.schemas import ConversationOffers, OfferRequest
from services.training.service import TrainingService
from tests.training.factories import (
    MEMBER,
    NOW,
    OTHER,
    course,
    enrol,
    join,
    offer_training,
    plan,
    record_completion,
)

pytestmark = pytest.mark.slow


@pytest.fixture
def locked_tables() -> Iterator[list[str]]:
    tables: list[str] = []

    def record(state: ORMExecuteState) -> None:
        if isinstance(state.statement, Select) and "FOR UPDATE" in str(state.statement):
            tables.append(str(state.statement.get_final_froms()[0]))

    event.listen(Session, "do_orm_execute", record)
    yield tables
    event.remove(Session, "do_orm_execute", record)


@pytest.mark.usefixtures("fixed_now")
@pytest.mark.parametrize(
    ("operation", "arguments"),
    [
        ("enrol", [EnrolRequest(member_ids=[MEMBER])]),
        ("withdraw_enrolment", [MEMBER, WithdrawEnrolmentRequest()]),
        ("complete_course", [CompletionRequest(member_id=MEMBER, completed_on=NOW.date())]),
        (
            "report_session",
            [
                SessionReport(
                    completions=[CompletionRequest(member_id=OTHER, completed_on=NOW.date())]
                )
            ],
        ),
        ("enrol_self", [EmptyRequest()]),
        ("withdraw_self", [WithdrawEnrolmentRequest(mistake=True)]),
    ],
)
def test_route_locks_member_before_session(
    database: Database, locked_tables: list[str], operation: str, arguments: list[object]
) -> None:
    with database.transaction() as session:
        tree = load_tree(session)
        join(session, MEMBER, OTHER)
        course_session = plan(session, tree, course(session, tree), starts_at=NOW)
        enrol(session, course_session, MEMBER)
    caller = Mock(unit="SE", require_person=lambda: Mock(member_id=MEMBER))
    service = worker_factory(TrainingService, database=database, units=Units(), caller=caller)
    locked_tables.clear()

    getattr(service, operation)(course_session.id, *arguments)

    assert locked_tables[:2] == ["known_member", "course_session"]


@pytest.mark.usefixtures("fixed_now")
def test_voiding_several_completions_locks_each_table_once_and_in_order(
    database: Database, locked_tables: list[str]
) -> None:
    with database.transaction() as session:
        tree = load_tree(session)
        join(session, MEMBER, OTHER)
        course_session = plan(session, tree, course(session, tree), starts_at=NOW)
        ids = [
            record_completion(session, course_session, member_id, NOW.date()).value.id
            for member_id in (MEMBER, OTHER)
        ]
    service = worker_factory(TrainingService, database=database, units=Units(), caller=Mock())
    locked_tables.clear()

    service.void_completions(CompletionIds(completion_ids=ids))

    assert locked_tables == ["known_member", "course_session", "obligation"]


@pytest.mark.usefixtures("fixed_now")
def test_replacing_an_offer_locks_member_then_session_then_obligation(
    database: Database, locked_tables: list[str]
) -> None:
    with database.transaction() as session:
        tree = load_tree(session)
        join(session, MEMBER)
        session_id = plan(session, tree, course(session, tree)).id
    first = OfferRequest(member_id=MEMBER, session_id=session_id, offered_on=NOW.date())
    second = OfferRequest(member_id=MEMBER, session_id=session_id, offered_on=NOW.date())
    service = worker_factory(TrainingService, database=database, units=Units(), caller=Mock())
    service.record_offer(ConversationOffers(offers=[first]))
    locked_tables.clear()

    service.record_offer(ConversationOffers(offers=[second], replaces=[first.id]))

    first_locks = list(dict.fromkeys(locked_tables))
    assert first_locks == ["known_member", "course_session", "obligation"]


@pytest.mark.usefixtures("fixed_now")
def test_withdrawing_several_offers_locks_all_members_and_obligations_first(
    database: Database, locked_tables: list[str]
) -> None:
    with database.transaction() as session:
        join(session, MEMBER, OTHER)
        ids = [offer_training(session, NOW.date(), member_id=member) for member in (MEMBER, OTHER)]
    service = worker_factory(TrainingService, database=database, units=Units(), caller=Mock())
    locked_tables.clear()

    service.withdraw_offers(OfferIds(offer_ids=ids))

    # Each offer's withdrawal then asks for locks that the transaction holds already.
    assert locked_tables == ["known_member", "obligation"] * 3

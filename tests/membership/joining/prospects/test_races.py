"""Tests concurrent prospect operations and segment counts on PostgreSQL."""

from datetime import UTC, date, datetime
from uuid import UUID

from sqlalchemy import select, text
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database
from services.membership.joining.prospects.asks import record_ask
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import get_prospect, list_prospects_to_contact
from services.membership.joining.prospects.retention import delete_old_prospects, delete_same_person
from services.membership.joining.prospects.schemas import ProspectsQuery
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.register import new_memberships
from services.membership.register.new_memberships import join_all
from services.membership.register.segments.counting import Tally, next_members
from services.membership.register.segments.runs import begin_run, finish_run
from tests.membership.concurrency import locked_tree
from tests.membership.factories.members import join_request
from tests.membership.factories.prospects import (
    ask_request,
    create_prospect,
    prospect_request,
    stored_prospect,
)
from tests.support.concurrency import run_overlapping
from tests.support.typed_requests import request_of

DAY = date(2024, 4, 1)
TODAY = date(2025, 6, 1)
NOW = datetime(2025, 6, 1, 1, tzinfo=UTC)


def test_concurrent_registrations_cannot_link_to_same_prospect(
    small_postgresql: Database, vault: Vault
) -> None:
    prospect = create_prospect(small_postgresql, vault, unit="0003")

    def join(session: Session) -> bool:
        tree = locked_tree(session)
        request = join_request(unit="0003", prospect_id=prospect.id)
        return join_all(session, tree, [request], vault)[0].created

    assert run_overlapping(small_postgresql, join, join).result() is False
    assert stored_prospect(small_postgresql, prospect.id).status == "joined"


def test_concurrent_registrations_of_same_person_create_one_prospect(
    small_postgresql: Database, vault: Vault
) -> None:
    def register_person(session: Session) -> UUID:
        request = prospect_request(unit="0003", name="Anna Ek")
        return register_prospect(session, locked_tree(session), request, vault).value.id

    ids: list[UUID] = []
    second = run_overlapping(
        small_postgresql, lambda session: ids.append(register_person(session)), register_person
    )
    assert ids == [second.result()]


def test_prospect_cannot_be_contacted_while_joining(
    small_postgresql: Database, vault: Vault
) -> None:
    prospect = create_prospect(small_postgresql, vault, unit="0003")

    def join(session: Session) -> None:
        tree = locked_tree(session)
        new_memberships.join(
            session, tree, join_request(unit="0003", prospect_id=prospect.id), vault
        )

    def ask(session: Session) -> None:
        record_ask(session, get_prospect(session, prospect.id, lock=True), ask_request(DAY))

    refused = run_overlapping(small_postgresql, join, ask).exception()

    assert isinstance(refused, Conflict)
    assert stored_prospect(small_postgresql, prospect.id).asks == 0


def test_concurrent_recruitment_contacts_are_both_counted(
    small_postgresql: Database, vault: Vault
) -> None:
    prospect = create_prospect(small_postgresql, vault, unit="0003")

    def ask(session: Session) -> None:
        record_ask(session, get_prospect(session, prospect.id, lock=True), ask_request(DAY))

    run_overlapping(small_postgresql, ask, ask).result()

    assert stored_prospect(small_postgresql, prospect.id).asks == 2


def test_two_replicas_delete_different_prospects(small_postgresql: Database, vault: Vault) -> None:
    for _ in range(4):
        create_prospect(small_postgresql, vault, unit="0003")
    with small_postgresql.transaction() as first, small_postgresql.transaction() as second:
        counts = [delete_old_prospects(session, DAY, 3) for session in (first, second)]

    assert counts == [3, 1]


def test_prospect_lifecycle_works_on_postgresql(small_postgresql: Database, vault: Vault) -> None:
    found = [create_prospect(small_postgresql, vault, unit="0003") for _ in range(5)]
    create_prospect(small_postgresql, vault, unit="0003", name="Karin")
    waiting = create_prospect(
        small_postgresql, vault, unit="0001", email="kvar@example.se", phone=None
    )
    requests = [
        join_request(name="Karin Berg", unit="0003", prospect_id=prospect.id, joined_on=DAY)
        for prospect in found
    ]
    with small_postgresql.transaction() as session:
        tree = locked_tree(session)
        record_ask(
            session, get_prospect(session, found[0].id, lock=True), ask_request(date(2024, 3, 11))
        )
        join_all(session, tree, requests, vault)
        values = {"blind_index": vault.index("email", "nyfiken@example.se")}
        session.execute(text("UPDATE member SET email_index = :blind_index"), values)
    query = request_of(ProspectsQuery, {"unit": "SE"})
    with small_postgresql.transaction() as session:
        listed = list_prospects_to_contact(session, tree, query).items
        assert requests[0].id is not None
        delete_same_person(session, requests[0].id, allow_all_units)
        statuses = session.scalars(select(Prospect.status).order_by(Prospect.status)).all()

    assert [prospect.id for prospect in listed] == [waiting.id]
    assert statuses == ["deleted", *["joined"] * 5, "registered"]


def test_segments_are_counted_by_only_one_replica(small_postgresql: Database, vault: Vault) -> None:
    with small_postgresql.transaction() as session:
        tree = locked_tree(session)
        requests = [join_request(unit="0003", interests=["skola"]) for _ in range(9)]
        join_all(session, tree, requests, vault)
        session.execute(text("DELETE FROM outbox"))

    def begin(session: Session) -> int | None:
        return begin_run(session, TODAY, NOW)

    assert run_overlapping(small_postgresql, begin, begin).result() is None
    with small_postgresql.transaction() as session:
        tally = Tally(TODAY, 30)
        tally.count(next_members(session, UUID(int=0), 100), vault)
        assert finish_run(session, 1, TODAY, tally.numbers(tree))

    assert tally.members == 9

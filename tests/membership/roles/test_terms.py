"""Tests that terms expire and are renewed, and that a whole board is recorded at once."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.contracts.weeks import Group, WeekRequest
from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.caller import Person
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.weeks import count_people, list_officers
from services.membership.roles.boards import BoardRequest, BoardSeat, KnownTerm, record_board
from services.membership.roles.endings import end_role
from services.membership.roles.holders import has_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.nominations import select_elected
from services.membership.roles.terms import expire_terms
from tests.membership.client import Client
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import create_role, elected_office_request, role_request
from tests.membership.factories.members import (
    clear_outbox,
    published_events,
    seed_member,
    stored_member,
)
from tests.membership.factories.officers import acting_as

pytestmark = pytest.mark.slow


def day(offset: int) -> date:
    return clock.today() + timedelta(days=offset)


def holder(database: Database, vault: Vault, role: str, **changes: Any) -> HeldRole:
    request = role_request(seed_member(database, vault), role=role, **changes)
    held_role = create_role(database, request).value
    clear_outbox(database)
    return held_role


def seat(member_id: UUID, role: str = "chair", until: int = 365, **more: Any) -> BoardSeat:
    return BoardSeat(member_id=member_id, role=role, mandate_until=day(until), **more)


def elect(database: Database, *seats: BoardSeat, **changes: Any) -> list[UUID]:
    request = BoardRequest(**{"unit": "1280", "elected_on": day(-2), **changes}, seats=[*seats])
    with database.transaction() as session:
        return [held_role.id for held_role in record_board(session, load_tree(session), request)]


def expire(database: Database) -> int:
    with database.transaction() as session:
        return expire_terms(session)


def held(database: Database) -> set[tuple[UUID, str]]:
    with database.read_only() as session:
        query = select(HeldRole.member_id, HeldRole.role).filter_by(ended_on=None)
        return {(member_id, role) for member_id, role in session.execute(query)}


def elected(database: Database) -> set[UUID]:
    with database.read_only() as session:
        return {
            held_role.id for held_role in session.scalars(select_elected(load_tree(session), "SE"))
        }


def test_expired_holder_keeps_the_role_but_is_not_elected(database: Database, vault: Vault) -> None:
    expired = holder(database, vault, "treasurer", mandate_until=day(-40))
    current = holder(database, vault, "chair", mandate_until=day(0))
    holder(database, vault, "registrar")

    assert expire(database) == 1
    assert expire(database) == 0

    [(name, data)] = published_events(database)
    assert name == "role_term_changed"
    assert data["role_id"] == str(expired.id)
    assert data["term_changes"] == [str(day(-39))]
    assert data["elected"] is True
    assert elected(database) == {current.id}
    member = stored_member(database, expired.member_id)
    with database.read_only() as session:
        assert has_roles(session, member)


@pytest.mark.parametrize(("ended", "expiries"), [(-10, 0), (-5, 1)])
def test_ended_role_expires_only_if_it_outlasted_its_term(
    database: Database, vault: Vault, ended: int, expiries: int
) -> None:
    role = holder(database, vault, "chair", mandate_until=day(-10))
    with database.transaction() as session:
        end_role(session, locked(session, HeldRole, role.id), day(ended))

    assert expire(database) == expiries


def test_expired_term_asks_the_unit_and_the_unit_above(database: Database, vault: Vault) -> None:
    holder(database, vault, "treasurer", mandate_until=day(-1))
    holder(database, vault, "elected_office", title="Råd", sphere="public", mandate_until=day(-9))

    with database.read_only() as session:
        request = WeekRequest(unit="skane", children=True)
        facts = {
            unit_facts.unit: unit_facts
            for unit_facts in count_people(session, load_tree(session), request).items
        }

    assert facts["1280"].expired_terms == Group(count=1, first_on=day(-1))
    assert facts["skane"].expired_terms is None
    assert facts["skane"].expired_boards == ["1280"]


def test_turn_of_the_year_gets_the_first_term_in_the_party_to_end(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = day(20)
    holder(database, vault, "treasurer", mandate_until=first)
    holder(database, vault, "secretary", mandate_until=day(400))
    holder(database, vault, "elected_office", title="Råd", sphere="public", mandate_until=day(9))
    new_year = date(clock.today().year + 1, 1, 2)
    monkeypatch.setattr(clock, "today", lambda: new_year)

    with database.read_only() as session:
        tree = load_tree(session)
        own, above = (count_people(session, tree, WeekRequest(unit=u)) for u in ("1280", "skane"))

    assert own.first_term_ends_on == first
    assert above.first_term_ends_on is None
    assert not own.records_fees


@pytest.mark.parametrize("job_ran", [True, False])
@pytest.mark.parametrize(("elected_on", "renewed_on"), [(-2, -2), (-20, -9)])
def test_reelection_keeps_the_record_and_the_gap_between_terms(
    database: Database, vault: Vault, job_ran: bool, elected_on: int, renewed_on: int
) -> None:
    chair = holder(database, vault, "chair", mandate_until=day(-10))
    if job_ran:
        expire(database)

    assert elect(database, seat(chair.member_id), elected_on=day(elected_on)) == [chair.id]

    events = published_events(database)
    assert [name for name, _ in events] == ["role_term_changed"] * 2
    assert events[-1][1]["term_changes"] == [str(day(-9)), str(day(renewed_on))]
    assert elected(database) == {chair.id}
    assert expire(database) == 0


def test_new_board_replaces_adds_and_vacates_once(database: Database, vault: Vault) -> None:
    chair, single, vacated, other = (
        holder(database, vault, role)
        for role in ("chair", "welcome_officer", "treasurer", "registrar")
    )
    new = seed_member(database, vault)
    seats = (
        seat(chair.member_id),
        seat(new, "welcome_officer"),
        seat(single.member_id, "elected_office", title="Revisor", sphere="off_board"),
    )

    ids = elect(database, *seats, outgoing=[single.id, vacated.id])
    events = published_events(database)

    assert held(database) == {
        (board_seat.member_id, board_seat.role) for board_seat in (*seats, other)
    }
    assert [name for name, _ in events] == ["role_ended"] * 2 + ["role_started"] * 2
    assert elect(database, *seats, outgoing=[single.id, vacated.id]) == ids
    assert published_events(database) == events


def test_partys_only_chair_can_hand_over(database: Database, vault: Vault) -> None:
    chair = holder(database, vault, "chair", unit="SE")
    new = seed_member(database, vault)

    with acting_as(chair.member_id, "SE", "chair", reach="SE"):
        elect(database, seat(new), unit="SE", outgoing=[chair.id])

    assert held(database) == {(new, "chair")}


def test_bad_board_is_refused_at_the_field_and_saves_nothing(
    database: Database, vault: Vault
) -> None:
    chair, foreign = (holder(database, vault, "chair", unit=unit) for unit in ("1280", "skane"))
    new = seed_member(database, vault)
    outsider = seed_member(database, vault, unit="1281")
    before = held(database)
    cases = [
        ("seats", [seat(new, "treasurer")], chair),
        ("seats.1.mandate_until", [seat(new), seat(new, "treasurer", until=-3)], chair),
        ("seats.1.mandate_until", [seat(new), seat(chair.member_id, until=-3)], chair),
        ("seats.1.member_id", [seat(new), seat(uuid4(), "treasurer")], chair),
        ("seats.1.member_id", [seat(new), seat(outsider, "treasurer")], chair),
        ("seats.1.member_id", [seat(new), seat(new)], chair),
        ("outgoing", [seat(new)], foreign),
    ]

    for field, seats, outgoing in cases:
        with pytest.raises(Invalid) as refusal:
            elect(database, *seats, outgoing=[outgoing.id])
        assert list(refusal.value.errors) == [field]

    assert held(database) == before
    assert published_events(database) == []


@pytest.mark.parametrize("email", [None, "familjen@example.se"])
def test_board_needs_a_chair_or_vice_chair_who_can_be_invited(
    database: Database, vault: Vault, email: str | None
) -> None:
    chair = holder(database, vault, "chair")
    new, _ = (seed_member(database, vault, email=email) for _ in range(2))

    with pytest.raises(Conflict, match="No chair can be invited") as refusal:
        elect(database, seat(chair.member_id, "treasurer"), seat(new), outgoing=[chair.id])

    assert list(refusal.value.errors) == ["seats.1.member_id"]
    assert held(database) == {(chair.member_id, "chair")}
    elect(database, seat(chair.member_id, "vice_chair"), seat(new), outgoing=[chair.id])


def test_officer_has_one_record_and_not_a_role_and_a_title(
    database: Database, vault: Vault
) -> None:
    member_id = seed_member(database, vault)
    create_role(database, elected_office_request(member_id, title="Kassör"))
    create_role(database, role_request(member_id, role="treasurer"))

    assert held(database) == {(member_id, "treasurer")}
    with pytest.raises(Conflict, match="already holds"):
        create_role(database, elected_office_request(member_id, title="treasurer"))


def test_only_leaders_get_the_weekly_mail_above_the_branches(
    database: Database, vault: Vault
) -> None:
    for unit in ("1280", "skane"):
        for role in ("chair", "treasurer"):
            holder(database, vault, role, unit=unit)
    with database.read_only() as session:
        officers = list_officers(session, load_tree(session), "SE").items
    listed = {(listed_officer.unit, listed_officer.role) for listed_officer in officers}
    assert listed == {("1280", "chair"), ("1280", "treasurer"), ("skane", "chair")}


def test_new_board_needs_a_fresh_passkey_and_the_unit(membership: Client) -> None:
    member = membership.post_member(email=f"{uuid4().hex}@example.se")
    chair = {"member_id": member["id"], "role": "chair"}
    body = {"unit": "1280", "elected_on": str(day(0)), "seats": [chair]}

    def send(unit: str, hours_ago: int) -> tuple[int, Any]:
        person = Person(uuid4(), uuid4(), (), None, clock.now() - timedelta(hours=hours_ago))
        subject = str(person.member_id)
        token = membership.token("membership:appoint", unit, subject=subject, person=person)
        return membership.post("/boards", body, token)

    assert send("1280", 1)[1]["type"] == "confirmation_needed"
    assert send("1281", 0)[0] == 403
    status, board = send("1280", 0)
    assert status == 200
    assert [held_role["role"] for held_role in board["items"]] == ["chair"]
    repeated_status, repeated_board = send("1280", 0)
    assert repeated_status == 200
    assert repeated_board == board


def test_board_from_an_old_page_is_refused_but_can_be_repeated(
    database: Database, vault: Vault
) -> None:
    chair = holder(database, vault, "chair")
    earlier = [KnownTerm(id=chair.id, mandate_until=chair.mandate_until)]
    first = elect(database, seat(chair.member_id), earlier=earlier)
    assert elect(database, seat(chair.member_id), earlier=earlier) == first

    with pytest.raises(Conflict) as refusal:
        elect(database, seat(chair.member_id, until=700), earlier=earlier)
    assert refusal.value.code == "stale_revision"

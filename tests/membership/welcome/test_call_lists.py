"""Tests who is on which call list, and in what order."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.database import Database
from infra.localisation import clock
from services.membership.joining.prospects.asks import RecruitmentContact, void_ask
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.vault import Vault
from services.membership.roles.models import HeldRole
from services.membership.welcome.calls import MemberCall
from services.membership.welcome.mentorship_lists import list_mentors
from tests.membership.factories.calls import call_member, lists
from tests.membership.factories.held_roles import (
    create_mentorship,
    create_role,
    mentorship_request,
    role_request,
    seed_mentor,
)
from tests.membership.factories.journeys import (
    handle_obligations,
    obligation_met,
    obligation_opened,
)
from tests.membership.factories.members import (
    create_members,
    paid_request,
    published_events,
    seed_member,
)
from tests.membership.factories.prospects import ask_prospect, create_prospect, stored_prospect

pytestmark = pytest.mark.slow

TODAY = clock.today()
DAY = timedelta(days=1)


def prospect(
    database: Database, vault: Vault, days_ago: int, wish: str | None = None, **changes: Any
) -> UUID:
    consent_at = clock.now() - days_ago * DAY
    row = create_prospect(database, vault, consent_at=consent_at, phone=None, email=None, **changes)
    with database.transaction() as session:
        session.get_one(Prospect, row.id).wish = wish
    return row.id


def void(database: Database, ask: RecruitmentContact) -> None:
    with database.transaction() as session:
        stored = session.get_one(RecruitmentContact, ask.id)
        void_ask(session, session.get_one(Prospect, ask.prospect_id), stored)


def test_newest_unanswered_wish_to_join_is_first(any_database: Database, vault: Vault) -> None:
    wishes = [(1, "join"), (4, "join"), (20, "join"), (8, "come"), (30, None), (2, "know_more")]
    ids = [prospect(any_database, vault, days, wish, unit="2403") for days, wish in wishes]
    ask_prospect(any_database, ids[2], TODAY - 5 * DAY)
    prospect(any_database, vault, 0, "join", unit="2404")

    assert lists(any_database, "2403") == {
        "prospects": ids,
        "requests": [ids[index] for index in (0, 5, 1, 3)],
    }


def test_prospects_of_one_day_wait_in_the_order_of_their_consent(
    any_database: Database, vault: Vault
) -> None:
    ids = sorted((uuid4() for _ in range(3)), reverse=True)
    for hour, prospect_id in enumerate(ids):
        consent_at = clock.start_of(TODAY - DAY) + timedelta(hours=hour)
        details = {"id": prospect_id, "unit": "2421", "phone": None, "email": None}
        create_prospect(any_database, vault, consent_at=consent_at, **details)

    assert lists(any_database, "2421") == {"prospects": ids}


def test_call_belongs_to_the_nearest_unit_with_a_caller(
    any_database: Database, vault: Vault
) -> None:
    database = any_database
    # The PostgreSQL database also has the people of other tests.
    earlier = {person_id for people in lists(database, "SE").values() for person_id in people}
    newcomer = seed_member(database, vault, unit="1280", joined_on=TODAY)
    near, far = (prospect(database, vault, 1, unit=unit) for unit in ("1280", "2403"))

    def appoint(role: str, unit: str) -> UUID:
        request = role_request(seed_member(database, vault), role=role, unit=unit)
        return create_role(database, request).value.id

    def own() -> list[set[UUID]]:
        people = (lists(database, unit, with_own=True) for unit in ("SE", "skane", "1280"))
        return [set(unit_lists.get("own", ())) - earlier for unit_lists in people]

    branch = {newcomer, near}
    appoint("treasurer", "1280")
    assert own() == [{far, *branch}, branch, branch]
    appoint("chair", "skane")
    assert own() == [{far}, branch, branch]
    role_id = appoint("welcome_officer", "1280")
    assert own() == [{far}, set(), branch]
    with database.transaction() as session:
        session.get_one(HeldRole, role_id).ended_on = TODAY
    assert own() == [{far}, branch, branch]


@pytest.mark.parametrize(("answer", "days"), [("later", 7), (None, 2)])
def test_called_prospect_returns_after_a_pause(
    database: Database, vault: Vault, answer: str | None, days: int
) -> None:
    due, paused, wrote_again = (prospect(database, vault, 40) for _ in range(3))
    ask_prospect(database, due, TODAY - days * DAY, answer=answer)
    for prospect_id in (paused, wrote_again):
        ask_prospect(database, prospect_id, TODAY - (days - 1) * DAY, answer=answer)
    with database.transaction() as session:
        session.get_one(Prospect, wrote_again).heard_on = TODAY

    people = lists(database)
    assert set(people["prospects"]) == {due, wrote_again}
    assert people["done"] == [paused]


@pytest.mark.parametrize("earlier", [0, 1])
def test_voided_ask_restores_the_prospect_exactly(
    database: Database, vault: Vault, earlier: int
) -> None:
    def columns() -> dict[str, object]:
        row = stored_prospect(database, prospect_id)
        return {column.key: getattr(row, column.key) for column in Prospect.__table__.columns}

    prospect_id = prospect(database, vault, 40)
    for _ in range(earlier):
        ask_prospect(database, prospect_id, TODAY - 20 * DAY, answer="later")
    before = columns()
    ask = ask_prospect(database, prospect_id, TODAY, answer="declined").value
    assert lists(database) == {"done": [prospect_id]}

    void(database, ask)
    void(database, ask)

    assert columns() == before
    assert lists(database) == {"prospects": [prospect_id]}
    assert [name for name, _ in published_events(database)].count("prospect_ask_voided") == 1


@pytest.mark.parametrize(("answer", "days"), [("will_pay", 14), ("later", 7), ("no_reply", 2)])
def test_called_member_returns_after_a_pause(
    database: Database, vault: Vault, answer: str, days: int
) -> None:
    due, paused, _ = create_members(database, vault, *map(paid_request, (-63, -63, 31)))
    call_member(database, due, answer, days_ago=days)
    call_member(database, paused, answer, days_ago=days - 1)

    assert lists(database) == {"fees": [due], "done": [paused]}


def test_voided_call_lets_the_earlier_answer_apply(any_database: Database, vault: Vault) -> None:
    (member,) = create_members(any_database, vault, paid_request(-63, unit="2409"))
    calls = [call_member(any_database, member, answer) for answer in ("wants_to_leave", "will_pay")]

    for name in ("done", "leaving"):
        assert lists(any_database, "2409") == {name: [member]}
        with any_database.transaction() as session:
            session.get_one(MemberCall, calls.pop().id).voided = True
    assert lists(any_database, "2409") == {"fees": [member]}


def test_newcomer_is_listed_until_all_training_is_offered(database: Database, vault: Vault) -> None:
    late, half, offered, called = (
        seed_member(database, vault, joined_on=TODAY - 40 * DAY) for _ in range(4)
    )
    unknown_to_training = seed_member(database, vault, joined_on=TODAY)
    handle_obligations(
        database,
        obligation_opened(late, due_on=TODAY - DAY),
        obligation_opened(called, due_on=TODAY),
        obligation_opened(half, "member_education", due_on=TODAY + DAY),
        obligation_met(obligation_opened(half), TODAY),
        obligation_met(obligation_opened(offered), TODAY - DAY),
    )
    call_member(database, called, "no_reply")

    assert lists(database) == {
        "newcomers": [unknown_to_training],
        "offers": [late, half],
        "done": [called, offered],
    }


def test_newcomer_without_offer_is_listed_for_one_year(database: Database, vault: Vault) -> None:
    owed, veteran = (seed_member(database, vault, joined_on=TODAY - n * DAY) for n in (300, 400))
    handle_obligations(database, obligation_opened(owed), obligation_opened(veteran))

    assert lists(database) == {"offers": [owed]}


def test_fees_are_listed_after_grace_period_oldest_first(database: Database, vault: Vault) -> None:
    requests = (paid_request(days) for days in (-61, -90, 7, None, 0, -2, -60))
    just_overdue, past, _, never_paid, *_ = create_members(database, vault, *requests)

    assert lists(database) == {"fees": [never_paid, past, just_overdue]}


def test_newcomer_is_listed_until_a_call_reaches_them(any_database: Database, vault: Vault) -> None:
    newest, unanswered, reached, oldest, _ = (
        seed_member(any_database, vault, unit="2417", joined_on=TODAY - days * DAY)
        for days in (1, 20, 21, 30, 31)
    )
    handle_obligations(any_database, obligation_met(obligation_opened(newest), TODAY))
    call_member(any_database, unanswered, "no_reply", days_ago=20)
    call_member(any_database, reached, "reached", days_ago=20)

    assert lists(any_database, "2417") == {"newcomers": [newest, unanswered, oldest]}


def test_member_with_several_reasons_is_listed_once(any_database: Database, vault: Vault) -> None:
    new, owed, veteran = (
        seed_member(any_database, vault, unit="2418", joined_on=day, paid_until=day)
        for day in (TODAY - 2 * DAY, TODAY - 70 * DAY, TODAY - 400 * DAY)
    )
    handle_obligations(any_database, obligation_opened(new), obligation_opened(owed))
    prospect_id = prospect(any_database, vault, 1, unit="2418")

    assert lists(any_database, "2418") == {
        "newcomers": [new],
        "prospects": [prospect_id],
        "offers": [owed],
        "fees": [veteran],
    }


def test_mentor_without_a_mentee_is_first(any_database: Database, vault: Vault) -> None:
    busy, free = (seed_mentor(any_database, vault) for _ in range(2))
    create_mentorship(any_database, mentorship_request(busy, seed_member(any_database, vault)))

    with any_database.read_only() as session:
        mentors = list_mentors(session, ["1280"])
        assert [(mentor.member_id, mentor.mentees) for mentor in mentors] == [(free, 0), (busy, 1)]
        assert list_mentors(session, ["1281"]) == []


def test_voided_ask_lets_a_backdated_refusal_apply(database: Database, vault: Vault) -> None:
    prospect_id = prospect(database, vault, 40)
    mistake = ask_prospect(database, prospect_id, TODAY, answer="later").value
    ask_prospect(database, prospect_id, TODAY - DAY, answer="declined")

    void(database, mistake)

    stored = stored_prospect(database, prospect_id)
    assert stored.status == "declined"
    assert stored.declined_on == TODAY - DAY

"""Tests registering, asking, declining and joining prospects, and their encryption."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select, text

from infra import clock
from infra.database import Database
from infra.errors import Conflict, Invalid, NotFound
from services.membership.lifecycle.joins import join_all
from services.membership.members.schemas import MemberRequest, UnionRequest
from services.membership.personal_data.vault import Vault
from services.membership.prospects.contacts import RecruitmentContact
from services.membership.prospects.schemas import BirthYearRequest, ProspectRequest
from services.membership.prospects.use_cases import register_prospect
from services.membership.units.use_cases import lock_tree
from tests.membership.prospects.sample_prospects import (
    CONSENT,
    CONSENT_DAY,
    ask,
    decline,
    register,
    registering,
    stored,
)
from tests.membership.sample_members import Row, clear_published, joining, published

TOMORROW = clock.today() + timedelta(days=1)
NEXT = clock.now() + timedelta(days=2)
SPRING, SUMMER, AUTUMN = date(2024, 4, 1), date(2024, 7, 1), date(2024, 10, 1)


def register_again(database: Database, vault: Vault, request: ProspectRequest) -> tuple[Any, bool]:
    """Register a prospect from the request. Returns the prospect and whether it is new."""
    with database.transaction() as session:
        return register_prospect(session, lock_tree(session), request, vault)


def join(database: Database, vault: Vault, *requests: MemberRequest) -> list[Any]:
    """Process the join requests as one batch."""
    with database.transaction() as session:
        return join_all(session, lock_tree(session), requests, vault)


def test_registering_stores_prospect_and_publishes_event(database: Database, vault: Vault) -> None:
    prospect = register(database, vault)

    assert (prospect.status, prospect.registered_on) == ("registered", CONSENT_DAY)
    data = {"prospect_id": str(prospect.id), "unit": "1280", "source": "conversation"}
    expected = {**data, "registered_on": str(CONSENT_DAY)}
    assert published(database) == [("prospect_registered", expected)]


def test_prospect_personal_data_is_never_stored_in_plaintext(
    database: Database, vault: Vault
) -> None:
    prospect = register(
        database,
        vault,
        name="Sigbritt",
        email="hemlig@example.se",
        phone="0701112233",
        union=UnionRequest(organisation="Kommunal", official=True, consent_at=CONSENT),
        birth_year=BirthYearRequest(year=1987, consent_at=CONSENT),
    )

    with database.read_only() as session:
        dump = repr(session.execute(text("SELECT * FROM prospect")).all())
        dump += repr(session.execute(text("SELECT * FROM outbox")).all())
    for secret in ("Sigbritt", "hemlig", "0701112233", "Kommunal", "1987"):
        assert secret not in dump
    opened = vault.decrypt(prospect.personal or b"")
    assert opened["birth_year"] == {"year": 1987, "consent_at": clock.rfc3339(CONSENT)}
    assert opened["name"] == "Sigbritt"


def test_replayed_registration_returns_stored_prospect(database: Database, vault: Vault) -> None:
    request = registering(
        union=UnionRequest(organisation="TCO", official=False, consent_at=CONSENT)
    )
    register_again(database, vault, request)

    in_stockholm = CONSENT.astimezone(clock.STOCKHOLM)
    again, new = register_again(database, vault, replace(request, consent_at=in_stockholm))

    assert not new
    assert (again.id, again.consent_at) == (request.id, CONSENT)
    assert len(published(database)) == 1


@pytest.mark.parametrize(
    "other",
    [
        {"unit": "0114"},
        {"consent_at": CONSENT + timedelta(seconds=1)},
        {"source": "digital"},
        {"interests": ["skola"]},
        {"conversation_id": uuid4()},
        {"activity_id": uuid4()},
        {"name": None},
        {"email": "annan@example.se"},
        {"phone": None},
        {"union": UnionRequest(organisation="TCO", official=False, consent_at=CONSENT)},
        {"birth_year": BirthYearRequest(year=1990, consent_at=CONSENT)},
    ],
)
def test_reusing_prospect_id_with_different_data_conflicts(
    database: Database, vault: Vault, other: Row
) -> None:
    request = registering()
    register_again(database, vault, request)

    with pytest.raises(Conflict):
        register_again(database, vault, replace(request, **other))


@pytest.mark.parametrize("unit", ["SE", "skane", "1280"])
def test_prospect_can_belong_to_unit_at_any_level(
    database: Database, vault: Vault, unit: str
) -> None:
    assert register(database, vault, unit=unit).unit == unit


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"unit": "nowhere"}, "unit"),
        ({"consent_at": NEXT}, "consent_at"),
        (
            {"union": UnionRequest(organisation="TCO", official=False, consent_at=NEXT)},
            "union.consent_at",
        ),
        ({"birth_year": BirthYearRequest(year=1990, consent_at=NEXT)}, "birth_year.consent_at"),
        (
            {"birth_year": BirthYearRequest(year=clock.today().year + 1, consent_at=CONSENT)},
            "birth_year.year",
        ),
    ],
)
def test_invalid_registration_is_rejected_and_publishes_nothing(
    database: Database, vault: Vault, changes: Row, field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        register(database, vault, **changes)

    assert set(refused.value.errors) == {field}
    assert published(database) == []


def test_ask_is_recorded_and_published(database: Database, vault: Vault) -> None:
    prospect = register(database, vault)
    with database.transaction() as session:
        clear_published(session)

    contact, new = ask(database, prospect.id, SPRING)

    assert new
    assert (contact.prospect_id, contact.unit, contact.by) == (prospect.id, "1280", "v-1")
    after = stored(database, prospect.id)
    assert (after.status, after.asks, after.asked_on) == ("asked", 1, SPRING)
    data = {"prospect_id": str(prospect.id), "unit": "1280", "asked_on": "2024-04-01"}
    assert published(database) == [("prospect_asked", data)]


def test_multiple_asks_keep_earliest_date_and_latest_answer(
    database: Database, vault: Vault
) -> None:
    prospect = register(database, vault)

    ask(database, prospect.id, SUMMER, answer="joined")
    ask(database, prospect.id, AUTUMN, answer="later")
    ask(database, prospect.id, SPRING, answer="declined")

    after = stored(database, prospect.id)
    assert (after.asks, after.asked_on, after.last_asked_on) == (3, SPRING, AUTUMN)
    assert (after.status, after.answer, after.heard_on) == ("asked", "later", AUTUMN)


def test_ask_replay_is_idempotent_but_changed_request_conflicts(
    database: Database, vault: Vault
) -> None:
    prospect, other = register(database, vault), register(database, vault)
    key = uuid4()
    ask(database, prospect.id, SPRING, id=key, answer="declined")

    again, new = ask(database, prospect.id, SPRING, id=key, answer="declined")

    assert (again.id, new) == (key, False)
    for prospect_id, changes in (
        (prospect.id, {"asked_on": SUMMER}),
        (prospect.id, {"by": "v-2"}),
        (prospect.id, {"answer": None}),
        (other.id, {}),
    ):
        request: Row = {"asked_on": SPRING, "answer": "declined", **changes}
        with pytest.raises(Conflict):
            ask(database, prospect_id, id=key, **request)
    assert stored(database, other.id).asks == 0


@pytest.mark.parametrize("day", [CONSENT_DAY - timedelta(days=1), TOMORROW])
def test_ask_before_consent_or_in_future_is_rejected(
    database: Database, vault: Vault, day: date
) -> None:
    prospect = register(database, vault)

    with pytest.raises(Invalid) as refused:
        ask(database, prospect.id, day)

    assert set(refused.value.errors) == {"asked_on"}
    assert stored(database, prospect.id).status == "registered"


def test_declined_answer_marks_prospect_as_declined(database: Database, vault: Vault) -> None:
    prospect = register(database, vault)

    ask(database, prospect.id, SPRING, answer="declined")

    after = stored(database, prospect.id)
    assert (after.status, after.declined_on) == ("declined", SPRING)
    with pytest.raises(Conflict):
        ask(database, prospect.id, SUMMER)


def test_decline_is_idempotent_but_conflicts_on_another_date(
    database: Database, vault: Vault
) -> None:
    prospect = register(database, vault)

    assert decline(database, prospect.id, SPRING)[1]
    assert not decline(database, prospect.id, SPRING)[1]
    with pytest.raises(Conflict):
        decline(database, prospect.id, SUMMER)


@pytest.mark.parametrize("day", [SPRING - timedelta(days=1), TOMORROW])
def test_decline_before_last_ask_or_in_future_is_rejected(
    database: Database, vault: Vault, day: date
) -> None:
    prospect = register(database, vault)
    ask(database, prospect.id, SPRING)

    with pytest.raises(Invalid) as refused:
        decline(database, prospect.id, day)

    assert set(refused.value.errors) == {"declined_on"}


def test_asking_or_declining_unknown_prospect_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound):
        ask(database, uuid4(), SPRING)
    with pytest.raises(NotFound):
        decline(database, uuid4(), SPRING)


def test_join_marks_prospect_joined_and_erases_personal_data(
    database: Database, vault: Vault
) -> None:
    prospect = register(database, vault)
    ask(database, prospect.id, SPRING, answer="joined")
    request = joining(prospect_id=prospect.id, joined_on=SUMMER, unit="0114")

    (outcome,) = join(database, vault, request)

    after = stored(database, prospect.id)
    assert outcome.created
    assert (after.status, after.member_id) == ("joined", request.id)
    assert (after.joined_on, after.unit) == (SUMMER, "1280")
    assert (after.personal, after.email_mark, after.phone_mark) == (None, None, None)
    with pytest.raises(Conflict):
        ask(database, prospect.id, AUTUMN)
    with pytest.raises(Conflict):
        decline(database, prospect.id, AUTUMN)


def test_batch_join_links_each_prospect_to_its_member(database: Database, vault: Vault) -> None:
    prospects = [register(database, vault) for _ in range(20)]
    requests = [joining(prospect_id=prospect.id) for prospect in prospects]

    join(database, vault, *requests, joining())

    became = {request.prospect_id: request.id for request in requests}
    for prospect in prospects:
        assert stored(database, prospect.id).member_id == became[prospect.id]


def test_unknown_prospect_rejects_only_its_own_batch_item(database: Database, vault: Vault) -> None:
    bad, good = join(database, vault, joining(prospect_id=uuid4()), joining())

    assert set(bad.problem.errors) == {"prospect_id"}
    assert good.created


def test_prospect_can_become_only_one_member(database: Database, vault: Vault) -> None:
    prospect = register(database, vault)
    first = joining(prospect_id=prospect.id)
    one, other = join(database, vault, first, joining(prospect_id=prospect.id))
    (again,) = join(database, vault, first)
    (later,) = join(database, vault, joining(prospect_id=prospect.id))

    assert one.created
    assert (again.problem, again.created) == (None, False)
    for outcome in (other, later):
        assert set(outcome.problem.errors) == {"prospect_id"}
    assert stored(database, prospect.id).member_id == first.id


def test_repeated_join_with_added_prospect_id_conflicts(database: Database, vault: Vault) -> None:
    prospect, request = register(database, vault), joining()
    join(database, vault, request)

    (outcome,) = join(database, vault, replace(request, prospect_id=prospect.id))

    assert isinstance(outcome.problem, Conflict)
    assert stored(database, prospect.id).status == "registered"


def test_declined_prospect_can_still_join(database: Database, vault: Vault) -> None:
    prospect = register(database, vault)
    decline(database, prospect.id, SPRING)

    join(database, vault, joining(prospect_id=prospect.id))

    after = stored(database, prospect.id)
    assert (after.status, after.declined_on) == ("joined", None)


def test_ask_row_stores_only_the_expected_columns(database: Database, vault: Vault) -> None:
    prospect = register(database, vault, name="Sigbritt")
    ask(database, prospect.id, SPRING)

    with database.read_only() as session:
        row = session.scalars(select(RecruitmentContact)).one()
        named = {c.name: getattr(row, c.name) for c in RecruitmentContact.__table__.columns}
    del named["id"], named["sender"]
    assert named == {
        "prospect_id": prospect.id,
        "unit": "1280",
        "asked_on": SPRING,
        "by": "v-1",
        "answer": None,
    }


def test_consent_day_uses_stockholm_time(database: Database, vault: Vault) -> None:
    late = datetime(2024, 2, 29, 23, 30, tzinfo=UTC)

    assert register(database, vault, consent_at=late).registered_on == CONSENT_DAY

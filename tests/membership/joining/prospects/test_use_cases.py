"""Tests registering and contacting prospects, who then join or decline."""

import re
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from uuid import uuid4

import pytest
from sqlalchemy import select, text

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Created, Database
from infra.localisation import clock
from services.membership.joining.prospects.asks import RecruitmentContact
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.schemas import BirthYearRequest, ProspectRequest
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.member_details.schemas import UnionRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from tests.membership.factories.members import (
    Row,
    clear_published,
    join_request,
    published_events,
    register_members,
)
from tests.membership.factories.prospects import (
    CONSENT,
    CONSENT_DAY,
    ask_prospect,
    create_prospect,
    decline_prospect,
    prospect_request,
    stored_prospect,
)

TOMORROW = clock.today() + timedelta(days=1)
NEXT = clock.now() + timedelta(days=2)
SPRING = date(2024, 4, 1)
SUMMER = date(2024, 7, 1)
AUTUMN = date(2024, 10, 1)


def register_again(database: Database, vault: Vault, request: ProspectRequest) -> Created[Prospect]:
    """Register a prospect from the request."""
    with database.transaction() as session:
        return register_prospect(session, lock_tree(session), request, vault)


def test_registering_stores_prospect_and_publishes_event(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)

    assert prospect.status == "registered"
    assert prospect.registered_on == CONSENT_DAY
    data = {"prospect_id": str(prospect.id), "unit": "1280", "source": "conversation"}
    expected = {**data, "registered_on": str(CONSENT_DAY)}
    assert published_events(database) == [("prospect_registered", expected)]


def test_prospect_personal_data_is_never_stored_in_plaintext(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(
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
    # Strip ids and microseconds, which could contain the birth year by chance.
    dump = re.sub(r"[0-9a-f-]{32,}|:\d\d\.\d+", " ", dump)
    for secret in ("Sigbritt", "hemlig", "0701112233", "Kommunal", "1987"):
        assert secret not in dump
    opened = vault.decrypt(prospect.personal or b"")
    assert opened["birth_year"] == {"year": 1987, "consent_at": clock.rfc3339(CONSENT)}
    assert opened["name"] == "Sigbritt"


def test_replayed_registration_returns_stored_prospect(database: Database, vault: Vault) -> None:
    request = prospect_request(
        union=UnionRequest(organisation="TCO", official=False, consent_at=CONSENT)
    )
    register_again(database, vault, request)

    in_stockholm = CONSENT.astimezone(clock.TIME_ZONE)
    again = register_again(database, vault, replace(request, consent_at=in_stockholm))

    assert not again.is_new
    assert again.value.id == request.id
    assert again.value.consent_at == CONSENT
    assert len(published_events(database)) == 1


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
def test_prospect_id_cannot_be_reused_with_different_data(
    database: Database, vault: Vault, other: Row
) -> None:
    request = prospect_request()
    register_again(database, vault, request)

    with pytest.raises(Conflict):
        register_again(database, vault, replace(request, **other))


@pytest.mark.parametrize("unit", ["SE", "skane", "1280"])
def test_prospect_can_belong_to_unit_at_any_level(
    database: Database, vault: Vault, unit: str
) -> None:
    assert create_prospect(database, vault, unit=unit).unit == unit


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
        create_prospect(database, vault, **changes)

    assert set(refused.value.errors) == {field}
    assert published_events(database) == []


def test_contacting_prospect_publishes_prospect_asked_event(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(database, vault)
    with database.transaction() as session:
        clear_published(session)

    created = ask_prospect(database, prospect.id, SPRING)
    contact = created.value

    assert created.is_new
    assert contact.prospect_id == prospect.id
    assert contact.unit == "1280"
    assert contact.by == "1"
    after = stored_prospect(database, prospect.id)
    assert after.status == "asked"
    assert after.asks == 1
    assert after.asked_on == SPRING
    data = {"prospect_id": str(prospect.id), "unit": "1280", "asked_on": "2024-04-01"}
    assert published_events(database) == [("prospect_asked", data)]


def test_prospect_keeps_earliest_contact_date_and_latest_answer(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(database, vault)

    ask_prospect(database, prospect.id, SUMMER, answer="joined")
    ask_prospect(database, prospect.id, AUTUMN, answer="later")
    ask_prospect(database, prospect.id, SPRING, answer="declined")

    after = stored_prospect(database, prospect.id)
    assert after.asks == 3
    assert after.asked_on == SPRING
    assert after.last_asked_on == AUTUMN
    assert after.status == "asked"
    assert after.answer == "later"
    assert after.heard_on == AUTUMN


def test_recruitment_contact_is_idempotent_only_for_identical_request(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(database, vault)
    other = create_prospect(database, vault)
    key = uuid4()
    ask_prospect(database, prospect.id, SPRING, id=key, answer="declined")

    again = ask_prospect(database, prospect.id, SPRING, id=key, answer="declined")

    assert again.value.id == key
    assert again.is_new is False
    for prospect_id, changes in (
        (prospect.id, {"asked_on": SUMMER}),
        (prospect.id, {"by": "2"}),
        (prospect.id, {"answer": None}),
        (other.id, {}),
    ):
        request: Row = {"asked_on": SPRING, "answer": "declined", **changes}
        with pytest.raises(Conflict):
            ask_prospect(database, prospect_id, id=key, **request)
    assert stored_prospect(database, other.id).asks == 0


@pytest.mark.parametrize("day", [CONSENT_DAY - timedelta(days=1), TOMORROW])
def test_contact_date_before_consent_or_in_future_is_rejected(
    database: Database, vault: Vault, day: date
) -> None:
    prospect = create_prospect(database, vault)

    with pytest.raises(Invalid) as refused:
        ask_prospect(database, prospect.id, day)

    assert set(refused.value.errors) == {"asked_on"}
    assert stored_prospect(database, prospect.id).status == "registered"


def test_declined_answer_marks_prospect_as_declined(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)

    ask_prospect(database, prospect.id, SPRING, answer="declined")

    after = stored_prospect(database, prospect.id)
    assert after.status == "declined"
    assert after.declined_on == SPRING
    with pytest.raises(Conflict):
        ask_prospect(database, prospect.id, SUMMER)


def test_declining_is_idempotent_only_for_same_date(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)

    assert decline_prospect(database, prospect.id, SPRING).has_changed
    assert not decline_prospect(database, prospect.id, SPRING).has_changed
    with pytest.raises(Conflict):
        decline_prospect(database, prospect.id, SUMMER)


@pytest.mark.parametrize("day", [SPRING - timedelta(days=1), TOMORROW])
def test_decline_date_must_be_between_last_contact_and_today(
    database: Database, vault: Vault, day: date
) -> None:
    prospect = create_prospect(database, vault)
    ask_prospect(database, prospect.id, SPRING)

    with pytest.raises(Invalid) as refused:
        decline_prospect(database, prospect.id, day)

    assert set(refused.value.errors) == {"declined_on"}


def test_asking_or_declining_unknown_prospect_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound):
        ask_prospect(database, uuid4(), SPRING)
    with pytest.raises(NotFound):
        decline_prospect(database, uuid4(), SPRING)


def test_joining_erases_personal_data_from_prospect_record(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(database, vault)
    ask_prospect(database, prospect.id, SPRING, answer="joined")
    request = join_request(prospect_id=prospect.id, joined_on=SUMMER, unit="0114")

    (outcome,) = register_members(database, vault, [request])

    after = stored_prospect(database, prospect.id)
    assert outcome.created
    assert after.status == "joined"
    assert after.member_id == request.id
    assert after.joined_on == SUMMER
    assert after.unit == "1280"
    assert after.personal is None
    assert after.email_index is None
    assert after.phone_index is None
    with pytest.raises(Conflict):
        ask_prospect(database, prospect.id, AUTUMN)
    with pytest.raises(Conflict):
        decline_prospect(database, prospect.id, AUTUMN)


def test_batch_registration_links_each_prospect_to_new_member(
    database: Database, vault: Vault
) -> None:
    prospects = [create_prospect(database, vault) for _ in range(20)]
    requests = [join_request(prospect_id=prospect.id) for prospect in prospects]

    register_members(database, vault, [*requests, join_request()])

    became = {request.prospect_id: request.id for request in requests}
    for prospect in prospects:
        assert stored_prospect(database, prospect.id).member_id == became[prospect.id]


def test_unknown_prospect_id_does_not_fail_other_batch_items(
    database: Database, vault: Vault
) -> None:
    bad, good = register_members(
        database, vault, [join_request(prospect_id=uuid4()), join_request()]
    )

    assert set(bad.problem.errors) == {"prospect_id"}
    assert good.created


def test_prospect_can_become_only_one_member(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)
    first = join_request(prospect_id=prospect.id)
    one, other = register_members(database, vault, [first, join_request(prospect_id=prospect.id)])
    (again,) = register_members(database, vault, [first])
    (later,) = register_members(database, vault, [join_request(prospect_id=prospect.id)])

    assert one.created
    assert again.problem is None
    assert again.created is False
    for outcome in (other, later):
        assert set(outcome.problem.errors) == {"prospect_id"}
    assert stored_prospect(database, prospect.id).member_id == first.id


def test_prospect_id_cannot_be_added_by_replaying_registration(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(database, vault)
    request = join_request()
    register_members(database, vault, [request])

    (outcome,) = register_members(database, vault, [replace(request, prospect_id=prospect.id)])

    assert isinstance(outcome.problem, Conflict)
    assert stored_prospect(database, prospect.id).status == "registered"


def test_declined_prospect_can_still_join(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)
    decline_prospect(database, prospect.id, SPRING)

    register_members(database, vault, [join_request(prospect_id=prospect.id)])

    after = stored_prospect(database, prospect.id)
    assert after.status == "joined"
    assert after.declined_on is None


def test_recruitment_contact_stores_only_expected_columns(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault, name="Sigbritt")
    ask_prospect(database, prospect.id, SPRING)

    with database.read_only() as session:
        row = session.scalars(select(RecruitmentContact)).one()
        named = {c.name: getattr(row, c.name) for c in RecruitmentContact.__table__.columns}
    del named["id"], named["sender"], named["recorded_at"]
    assert named == {
        "voided": False,
        "who": "",
        "who_roles": None,
        "who_unit": None,
        "prospect_id": prospect.id,
        "unit": "1280",
        "asked_on": SPRING,
        "by": "1",
        "answer": None,
    }


def test_consent_day_uses_stockholm_time(database: Database, vault: Vault) -> None:
    late = datetime(2024, 2, 29, 23, 30, tzinfo=UTC)

    assert create_prospect(database, vault, consent_at=late).registered_on == CONSENT_DAY

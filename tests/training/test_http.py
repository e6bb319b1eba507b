"""HTTP tests for the training service."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from tests.support.process import eventually
from tests.training.client import Client
from tests.training.factories import EDUCATION, INTRODUCTION, course, deliver, joined, left

TODAY = clock.today()
TOMORROW = TODAY + timedelta(days=1)
JOINED = TODAY - timedelta(days=10)
LONG_AGO = TODAY - timedelta(days=400)
IMPORTED_JOINED = date(2019, 1, 1)
SESSION_IDS = {kind: str(uuid4()) for kind in (INTRODUCTION, EDUCATION, "leader_education")}

Answer = dict[str, Any]


@pytest.fixture(scope="module")
def members() -> dict[str, UUID]:
    names = ("anna", "bertil", "cecilia", "david", "elsa", "gone", "north", "late", "ingrid")
    return {name: uuid4() for name in names}


@pytest.fixture(scope="module", autouse=True)
def _members_in_units(module_database: Database, members: dict[str, UUID]) -> None:
    """Store sample members in several units."""
    with module_database.transaction() as session:
        for kind, session_id in SESSION_IDS.items():
            course(session, load_tree(session), id=UUID(session_id), kind=kind, always_open=True)
        at_home = [joined(JOINED, members[name]) for name in ("anna", "bertil", "cecilia")]
        in_1281 = [joined(JOINED, members[name], unit="1281") for name in ("david", "elsa")]
        deliver(session, at_home + in_1281)
        deliver(session, [joined(JOINED, members["gone"]), left(TODAY, members["gone"])])
        deliver(session, [joined(JOINED, members["north"], unit="0180")])
        deliver(session, [joined(JOINED, members["ingrid"], unit="skane")])
        deliver(session, [joined(LONG_AGO, members["late"], unit="0180")])
        imported = joined(IMPORTED_JOINED, uuid4(), unit="stockholms-lan", source="import")
        deliver(session, [imported])


@pytest.mark.parametrize(
    ("change", "status", "field"),
    [
        ({"offered_on": str(TOMORROW)}, 422, "offered_on"),
        ({"offered_on": str(JOINED - timedelta(days=1))}, 422, "offered_on"),
        ({"offered_on": "2027-02-30"}, 422, "offered_on"),
        ({"offered_on": 20260101}, 422, "offered_on"),
        ({"session_id": SESSION_IDS["leader_education"]}, 422, "session_id"),
        ({"session_id": str(uuid4())}, 422, "session_id"),
        ({"session_id": None}, 422, "session_id"),
        ({"member_id": str(uuid4())}, 422, "member_id"),
        ({"member_id": "bertil"}, 422, "member_id"),
        ({"via": "x" * 65}, 422, "via"),
        ({"via": "a\x00b"}, 422, "via"),
        ({"via": ["phone"]}, 422, "via"),
        ({"name": "Bertil"}, 422, "name"),
    ],
)
def test_invalid_offer_returns_field_error(
    client: Client, members: dict[str, UUID], change: Answer, status: int, field: str
) -> None:
    offer = {
        "member_id": str(members["bertil"]),
        "session_id": SESSION_IDS[INTRODUCTION],
        "offered_on": str(TODAY),
    }
    result, answer = client.call("POST", "/offers", {"offers": [offer | change]})
    assert result == status
    assert [name.removeprefix("offers.0.") for name in answer["errors"]] == [field]


def test_offer_to_former_member_returns_409(client: Client, members: dict[str, UUID]) -> None:
    offer = {"member_id": str(members["gone"]), "offered_on": str(TODAY)}
    offer["session_id"] = SESSION_IDS[EDUCATION]
    assert client.call("POST", "/offers", {"offers": [offer]})[0] == 409


def test_missed_deadlines_are_marked_overdue_after_startup(
    client: Client, members: dict[str, UUID]
) -> None:
    def overdue() -> list[str]:
        _, answer = client.call("GET", "/obligations?unit=0180&status=overdue")
        return [item["kind"] for item in answer["items"]]

    result = eventually(overdue, "the run marks what is overdue")
    assert result == [INTRODUCTION, EDUCATION]


def test_obligation_response_has_expected_fields(client: Client, members: dict[str, UUID]) -> None:
    _, answer = client.call("GET", "/obligations?unit=0180&status=open&limit=1")
    (item,) = answer["items"]
    assert answer["next"] is not None
    assert item["id"] == item.pop("obligation_id")
    assert set(item) == {
        "id",
        "member_id",
        "unit",
        "kind",
        "opened_on",
        "due_on",
        "offered_on",
        "completed_on",
        "on_time",
        "status",
        "version",
        "completed_in",
    }
    assert item["member_id"] == str(members["north"])
    assert item["unit"] == "0180"
    assert item["kind"] == INTRODUCTION
    assert item["opened_on"] == str(JOINED)


def test_summary_counts_all_obligations_in_district(client: Client) -> None:
    status, answer = client.call("GET", "/obligations/summary?unit=skane", unit="skane")
    assert status == 200
    assert answer["unit"] == "skane"
    assert answer["cancelled"] == 2
    counted = sum(answer[name] for name in ("open", "overdue", "met", "met_late"))
    assert counted == 12


def test_completing_course_fulfils_obligation(client: Client, members: dict[str, UUID]) -> None:
    course = {"id": str(uuid4()), "kind": INTRODUCTION, "title": "Välkommen"}
    status, created = client.call("POST", "/courses", course)
    assert status == 201
    assert created["unit"] == "SE"
    assert client.call("POST", "/courses", course)[0] == 200
    body = {
        "id": str(uuid4()),
        "course_id": course["id"],
        "unit": "1280",
        "starts_on": str(TODAY),
        "mode": "remote",
    }
    assert client.call("POST", "/sessions", body, unit="1281")[0] == 403
    assert client.call("POST", "/sessions", body, unit="1280")[0] == 201
    assert client.call("POST", "/sessions", {**body, "mode": "hybrid"})[0] == 409
    path = f"/sessions/{body['id']}/enrolments"
    assert client.call("POST", path, {"member_ids": [str(members["cecilia"])]})[0] == 200
    path = f"/sessions/{body['id']}/completions"
    completion_body = {"member_id": str(members["cecilia"]), "completed_on": str(TODAY)}
    assert client.call("POST", path, completion_body, unit="1281")[0] == 403
    status, completion = client.call("POST", path, completion_body)
    assert status == 201
    assert completion["course_id"] == course["id"]
    status, repeated = client.call("POST", path, completion_body)
    assert status == 200
    assert repeated == completion
    assert client.call("POST", path, {**completion_body, "completed_on": str(TOMORROW)})[0] == 422
    _, met = client.call("GET", f"/obligations?unit=1280&kind={INTRODUCTION}&status=met")
    assert str(members["cecilia"]) in [item["member_id"] for item in met["items"]]


def test_completion_in_unknown_session_returns_404(
    client: Client, members: dict[str, UUID]
) -> None:
    completion_body = {"member_id": str(members["anna"]), "completed_on": str(TODAY)}
    assert client.call("POST", f"/sessions/{uuid4()}/completions", completion_body)[0] == 404


def test_several_offers_are_withdrawn_together_or_not_at_all(
    client: Client, members: dict[str, UUID]
) -> None:
    member_id = str(members["ingrid"])
    offer = {"member_id": member_id, "session_id": SESSION_IDS[EDUCATION], "offered_on": str(TODAY)}
    ids = [str(uuid4()), str(uuid4())]
    offers = [{"id": offer_id, **offer} for offer_id in ids]
    assert client.call("POST", "/offers", {"offers": offers})[0] == 200

    def is_owed() -> bool:
        owed = client.call("GET", f"/obligations?unit=skane&kind={EDUCATION}&status=open")[1]
        return member_id in {obligation["member_id"] for obligation in owed["items"]}

    assert client.call("POST", "/offers/withdraw", {"offer_ids": [*ids, str(uuid4())]})[0] == 404
    assert client.call("POST", "/offers/withdraw", {"offer_ids": ids}, unit="0180")[0] == 403
    assert not is_owed()
    for _ in range(2):
        assert client.call("POST", "/offers/withdraw", {"offer_ids": ids})[0] == 200
    assert is_owed()


def test_party_summary_is_broken_down_by_district(client: Client) -> None:
    status, answer = client.call("GET", "/obligations/summaries?unit=SE")
    assert status == 200
    assert [part["unit"] for part in answer["items"]] == ["skane", "stockholms-lan"]
    assert client.call("GET", "/obligations/summaries?unit=SE", unit="skane")[0] == 403
    assert client.call("GET", "/obligations/summaries?unit=9999")[0] == 422


def test_opening_introduction_obligations_requires_access_to_unit(client: Client) -> None:
    body = {"unit": "stockholms-lan", "kind": INTRODUCTION, "joined_before": str(LONG_AGO)}
    assert client.call("POST", "/obligations/open", body, unit="skane")[0] == 403
    status, answer = client.call("POST", "/obligations/open", {**body, "unit": "skane"})
    assert status == 200
    assert answer == {"opened": 0}
    status, answer = client.call("POST", "/obligations/open", body, unit="stockholms-lan")
    assert status == 200
    assert answer == {"opened": 1}
    status, answer = client.call("POST", "/obligations/open", body)
    assert status == 200
    assert answer == {"opened": 0}
    assert client.call("POST", "/obligations/open", {**body, "kind": EDUCATION})[0] == 422
    assert client.call("POST", "/obligations/open", {**body, "joined_before": "i fjol"})[0] == 422

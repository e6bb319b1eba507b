"""Tests what the log says about a report that is counted, voided, corrected or refused."""

import json
from datetime import datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest
import requests

from infra.localisation import clock
from tests.access.client import signed_in
from tests.campaign.door_knocking.phone import Phone
from tests.conftest import System
from tests.samtal.monitoring.log_files import followed
from tests.support.door_reports import phone_report

Json = dict[str, Any]

RECORD_FIELDS = ("outcome", "code", "unit", "day", "count", "report_id")
DAY = "2026-03-03"


def report(**changes: object) -> Json:
    body = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": DAY, "count": 12}
    return body | changes


def line_of(system: System, response: requests.Response) -> Json:
    """Return the request's only line about records."""
    lines = followed(system, response.headers["X-Request-Id"])
    [line] = [line for line in lines if line["event"].startswith("record")]
    return line


def post(system: System, path: str, body: Json) -> Json:
    return line_of(system, system.call("POST", "campaign", path, body))


def values(line: Json) -> Json:
    return {name: line[name] for name in RECORD_FIELDS if name in line}


def expected(sent: Json, outcome: str, **changes: object) -> Json:
    fields = {"unit": sent["unit"], "day": sent["held_on"], "count": sent["count"]}
    return {"outcome": outcome, "report_id": sent["id"], **fields, **changes}


def test_report_is_found_by_its_id_from_its_arrival_to_its_void(embedded: System) -> None:
    sent = report()
    post(embedded, "/conversations", sent)
    post(embedded, "/conversations", sent)
    post(embedded, f"/conversations/{sent['id']}/void", {"reason": "mistake"})
    post(embedded, f"/conversations/{sent['id']}/void", {"reason": "duplicate"})

    lines = followed(embedded, sent["id"])

    assert [values(line) for line in lines] == [
        expected(sent, "counted"),
        expected(sent, "repeated"),
        expected(sent, "voided"),
        expected(sent, "refused", code="already_recorded"),
    ]
    assert lines[-1]["record"] == "void"
    assert lines[0]["caller_unit"] == "SE"
    assert lines[0] in followed(embedded, "1280")
    assert lines[0] not in followed(embedded, "SE")


def test_correction_has_both_reports(embedded: System) -> None:
    mistake = report(unit="1281")
    replacement = report()
    post(embedded, "/conversations", mistake)

    totals = post(embedded, f"/conversations/{mistake['id']}/correct", replacement)["totals"]

    assert [total["outcome"] for total in totals] == ["voided", "counted"]
    assert [total["unit"] for total in totals] == ["1281", "1280"]
    assert [total["report_ids"] for total in totals] == [[mistake["id"]], [replacement["id"]]]


def test_corrected_report_leads_to_its_replacements(embedded: System) -> None:
    first, second, third = report(unit="1281"), report(), report(unit="1282")
    post(embedded, "/conversations", first)
    post(embedded, f"/conversations/{first['id']}/correct", second)
    post(embedded, f"/conversations/{second['id']}/correct", third)

    totals = [total for line in followed(embedded, first["id"]) for total in line.get("totals", [])]

    assert [(total["outcome"], total["unit"], total.get("corrects")) for total in totals] == [
        ("voided", "1281", None),
        ("counted", "1280", first["id"]),
        ("voided", "1280", None),
        ("counted", "1282", second["id"]),
    ]


def test_refused_correction_is_not_logged_as_a_void(embedded: System) -> None:
    mistake = report()
    replacement = report(held_on="2999-01-01")
    post(embedded, "/conversations", mistake)
    line = post(embedded, f"/conversations/{mistake['id']}/correct", replacement)
    assert values(line) == expected(replacement, "refused", code="invalid", report_id=mistake["id"])


@pytest.mark.parametrize(
    ("changes", "code"), [({"unit": "12800"}, "unknown_unit"), ({"count": 501}, "invalid")]
)
def test_refusal_has_the_values_that_were_sent(embedded: System, changes: Json, code: str) -> None:
    sent = report(**changes)
    assert values(post(embedded, "/conversations", sent)) == expected(sent, "refused", code=code)


@pytest.mark.parametrize(
    "value", ["Signe Hemlig", "19811218-9876", "1981-12-18", 8112189876, ["Signe"], None]
)
def test_refusal_has_no_value_that_could_be_personal(embedded: System, value: object) -> None:
    sent = dict.fromkeys(("id", "unit", "held_on", "count"), value)
    line = post(embedded, "/conversations", sent)
    assert values(line) == {"outcome": "refused", "code": "invalid"}


def test_refusal_has_no_unknown_unit_that_could_be_a_name(embedded: System) -> None:
    line = post(embedded, "/conversations", report(unit="signe-hemlig"))
    assert line["code"] == "unknown_unit"
    assert "signe" not in str(line)


def test_batch_logs_one_summary(embedded: System) -> None:
    items = [report(count=2) for _ in range(201)]
    unknown = report(unit="12800")

    line = post(embedded, "/conversations/batch", {"items": [*items, unknown, "no report"]})
    [found] = followed(embedded, unknown["id"])

    assert line["records"] == 203
    assert values(line["totals"][0]) == {
        "outcome": "counted",
        "unit": "1280",
        "day": DAY,
        "count": 402,
    }
    assert line["totals"][0]["report_ids"] == [item["id"] for item in items]
    assert [total["code"] for total in found["totals"]] == ["unknown_unit"]


def test_phone_logs_its_conversations_without_their_doors(embedded: System) -> None:
    phone = Phone(embedded)
    area_id = phone.take_area("visits")
    door = phone_report(phone.unit, area_id=area_id, door="1.1.1", outcome="conversation")
    too_old = phone_report(
        phone.unit, count=3, made_at=(clock.now() - timedelta(days=400)).isoformat()
    )
    phone.send(door, too_old)

    [refusal] = followed(embedded, too_old["id"])
    [line] = [line for line in followed(embedded, refusal["correlation_id"]) if "totals" in line]

    assert [total["outcome"] for total in line["totals"]] == ["counted", "refused"]
    assert [total["count"] for total in line["totals"]] == [1, 3]
    for private in (door["id"], area_id, "1.1.1"):
        assert private not in json.dumps(line)


def test_members_own_report_has_their_unit_but_not_their_id(embedded: System) -> None:
    member = signed_in(embedded, "chair", "1280")
    embedded.settle()
    own = {"arena": "own_network", "held_on": str(clock.today()), "count": 100}

    lines = [
        line_of(embedded, member.call("POST", "campaign", "/me/conversations", own))
        for _ in range(2)
    ]

    assert [line["outcome"] for line in lines] == ["counted", "refused"]
    assert [line["unit"] for line in lines] == ["1280", "1280"]
    assert str(member.id) not in json.dumps(lines)


def test_join_has_only_its_unit_and_outcome(embedded: System) -> None:
    body = {"unit": "1280", "joined_on": DAY, "source": "digital", "name": "Signe Hemlig"}
    joined = embedded.call("POST", "membership", "/members", body)
    refused = embedded.call("POST", "membership", "/members", body | {"source": "?"})

    assert values(line_of(embedded, joined)) == {"outcome": "counted", "unit": "1280"}
    assert values(line_of(embedded, refused)) == {
        "outcome": "refused",
        "code": "invalid",
        "unit": "1280",
    }
    assert joined.json()["id"] not in embedded.running["membership"].log.read_text(encoding="utf-8")


def test_list_is_filtered_by_the_day_of_arrival(embedded: System) -> None:
    held_on = "2025-02-11"
    sent = report(held_on=held_on)
    stored = embedded.call("POST", "campaign", "/conversations", sent).json()
    arrived_on = clock.day_of(datetime.fromisoformat(stored["logged_at"]))

    def is_listed(filters: str) -> bool:
        path = f"/conversations?from={held_on}&to={held_on}&{filters}"
        return stored["id"] in [
            item["id"] for item in embedded.call("GET", "campaign", path).json()["items"]
        ]

    assert is_listed(f"logged_from={arrived_on}&logged_to={arrived_on}")
    assert is_listed("logged_from=1900-01-01&logged_to=9999-12-31")
    assert not is_listed(f"logged_from={arrived_on + timedelta(days=1)}")
    assert not is_listed(f"logged_to={arrived_on - timedelta(days=1)}")

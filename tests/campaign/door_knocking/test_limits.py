"""Tests for the quotas on phones that report through a temporary volunteer link."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from uuid import uuid4

import pytest
import requests

from infra.localisation import clock
from tests.campaign.door_knocking.phone import Phone
from tests.conftest import System
from tests.support.door_reports import phone_report


def assert_refused(response: requests.Response, status: int, field: str) -> None:
    """Check that the response has this status, and an error for this field only."""
    assert response.status_code == status
    assert list(response.json().get("errors", {})) == [field]


def statuses(response: requests.Response) -> list[str]:
    return [result["status"] for result in response.json()["results"]]


@pytest.fixture
def phone(embedded: System) -> Phone:
    return Phone(embedded)


def test_conversations_visits_and_tallies_share_one_daily_limit(system: System) -> None:
    phone = Phone(system)
    tallied = phone.take_area()
    visited = phone.take_area("visits")
    assert phone.post("/conversations", phone.report(200)).ok
    queue = [phone_report(phone.unit, count=96), phone.door(tallied, None), phone.door(visited, 1)]
    assert phone.causes(*queue) == [None] * 3
    batch = {"items": [phone.report(count) for count in (500, 1, 2)]}
    assert statuses(phone.post("/conversations/batch", batch)) == [
        "rejected",
        "created",
        "rejected",
    ]
    queue = [phone.door(visited, 2), phone.door(visited, 3), phone.door(visited, 4, "no_answer")]
    assert phone.causes(*queue) == [None, "daily_limit", None]
    assert_refused(phone.post("/conversations", phone.report(1)), 422, "count")
    assert phone.causes(phone.door(tallied, None), phone_report(phone.unit)) == ["daily_limit"] * 2
    assert phone.conversations() == 300


def test_concurrent_requests_cannot_exceed_limits(system: System) -> None:
    phone = Phone(system)
    for _ in range(6):
        phone.add_area()
    with ThreadPoolExecutor(12) as pool:
        reports = list(pool.map(phone.post, ["/conversations"] * 12, map(phone.report, [200] * 12)))
        areas = list(pool.map(lambda _: phone.hand_out(), range(6)))
    assert sorted(response.status_code for response in reports) == [201] + [422] * 11
    assert sorted(response.status_code for response in areas) == [201] * 2 + [409] * 4


def test_replays_do_not_count_towards_the_limit(phone: Phone) -> None:
    first = phone.report(249)
    tally = phone.door(phone.take_area(), None)
    assert phone.causes(tally) == [None]
    batch = {"items": [first, first, phone.report(25)]}
    assert statuses(phone.post("/conversations/batch", batch)) == ["created", "exists", "created"]
    batch = {"items": [first, phone.report(25)]}
    assert statuses(phone.post("/conversations/batch", batch)) == ["exists", "created"]
    assert phone.causes(tally) == [None]
    assert phone.conversations() == 300


def test_rejected_report_does_not_count_towards_limit(phone: Phone) -> None:
    batch = {"items": [{**phone.report(300), "campaign_id": str(uuid4())}, phone.report(300)]}
    assert statuses(phone.post("/conversations/batch", batch)) == ["rejected", "created"]


def test_quota_is_restored_for_mistaken_but_not_withdrawn_reports(phone: Phone) -> None:
    mistake = phone.post("/conversations", phone.report(300)).json()
    assert phone.post(f"/conversations/{mistake['id']}/void", {"reason": "mistake"}).ok
    assert phone.post("/conversations", phone.report(300)).status_code == 201
    device = {"unit": phone.unit, "logged_by": phone.subject, "on": str(clock.today())}
    phone.as_officer("/conversations/void", {**device, "reason": "withdrawn"})
    phone.renew_token()
    assert_refused(phone.post("/conversations", phone.report(1)), 422, "count")
    assert phone.conversations() == 0


def test_next_report_tells_the_phone_of_an_officers_void_but_not_of_its_own(phone: Phone) -> None:
    def send(report: dict[str, object]) -> object:
        return phone.post("/phone-reports", {"items": [report]}).json()["voided"]

    undone = phone_report(phone.unit, count=2)
    withdrawn = phone.door(phone.take_area(), None)
    assert phone.causes(undone, withdrawn, phone_report(phone.unit, count=4)) == [None] * 3
    assert send(phone_report(phone.unit, voids=undone["id"])) == []
    row = {"unit": phone.unit, "logged_by": phone.subject, "on": str(clock.today())}
    phone.as_officer("/conversations/void", {**row, "reason": "withdrawn"})
    phone.renew_token()

    assert send(phone_report(phone.unit)) == [{"day": row["on"], "conversations": 5}]
    late_undo = {"items": [phone_report(phone.unit, voids=withdrawn["id"])]}
    assert phone.post("/phone-reports", late_undo).json()["results"][0]["conversations"] == 0


@pytest.mark.slow
def test_voided_reports_still_count_towards_daily_report_limit(phone: Phone) -> None:
    tallied = phone.take_area()
    visited = phone.take_area("visits")
    tally = phone.door(tallied, None, "declined")
    visit = phone.door(visited, 1)
    voids = [phone_report(phone.unit, voids=report["id"]) for report in (tally, visit)]
    repeat = phone_report(phone.unit, area_id=visited, door="1.1.1", repeats=visit["id"])
    assert phone.causes(tally, visit, *voids, repeat) == [None] * 5
    # A batch is the quickest way to the limit, but must stay within the limit on conversations.
    for size in (250, 250, 250, 246):
        reports = [phone.report(1) for _ in range(size)]
        assert phone.post("/conversations/batch", {"items": reports}).json()["created"] == size
        day = {"unit": phone.unit, "logged_by": phone.subject, "on": str(clock.today())}
        phone.as_officer("/conversations/void", {**day, "reason": "mistake"})
        phone.renew_token()
    assert phone.causes(phone.door(tallied, None, "declined")) == [None]
    queue = [phone.door(tallied, None, "declined"), {**repeat, "id": str(uuid4())}]
    assert phone.causes(*queue) == ["daily_limit"] * 2
    assert_refused(phone.post("/conversations", phone.report(1)), 422, "count")


def test_clock_tolerance_after_end_of_link_reaches_past_midnight(phone: Phone) -> None:
    midnight = clock.local_midnight(clock.today() - timedelta(days=1))
    opened_at = midnight - timedelta(hours=1)
    visited = phone.add_area("visits")
    period = {"assigned_at": opened_at.isoformat(), "until": phone.until.isoformat()}
    phone.as_officer(f"/areas/{visited}/assignments", {"assignee": phone.subject, **period})
    phone.open_link(opened_at, midnight - timedelta(minutes=5))
    made_at = (midnight + timedelta(minutes=2)).isoformat()
    assert phone.causes(phone.door(visited, 1, made_at=made_at)) == [None]


def test_expired_link_accepts_only_reports_dated_while_it_was_valid(phone: Phone) -> None:
    now = clock.now()
    day = timedelta(days=1)
    phone.open_link(now - 3 * day, now - 2 * day)
    days = [(clock.today() - clock.day_of(now - ago * day)).days for ago in (3, 2)]
    reports = [phone.report(300, ago) for ago in (days[0] + 1, *days, days[1] - 1)]
    response = phone.post("/conversations/batch", {"items": reports})
    assert statuses(response) == ["rejected", "created", "created", "rejected"]
    assert list(response.json()["results"][0]["errors"]) == ["held_on"]
    assert phone.hand_out().status_code == 403


def test_visit_or_tally_must_be_dated_while_link_was_valid(phone: Phone) -> None:
    now = clock.now()
    earlier = now - timedelta(days=2)
    tallied = phone.add_area()
    visited = phone.add_area("visits")
    for area_id in (tallied, visited):
        since = {"assigned_at": earlier.isoformat(), "until": phone.until.isoformat()}
        phone.as_officer(f"/areas/{area_id}/assignments", {"assignee": phone.subject, **since})
        phone.as_officer(f"/areas/{area_id}/release", {})
    queue = [
        phone.door(tallied, None, made_at=earlier.isoformat()),
        phone.door(visited, 1, made_at=earlier.isoformat()),
    ]
    assert [list(result["errors"]) for result in phone.send(*queue)] == [["made_at"]] * 2
    phone.open_link(earlier, earlier + timedelta(hours=1))
    assert phone.causes(*queue) == [None] * 2
    late = phone.door(visited, 2, "declined", made_at=(earlier + timedelta(hours=2)).isoformat())
    assert phone.causes(late) == ["outside_link"]


@pytest.mark.parametrize(("mode", "number"), [("tally", None), ("visits", 1)])
def test_phone_cannot_report_door_in_area_of_another_volunteer(
    phone: Phone, mode: str, number: int | None
) -> None:
    area_id = phone.add_area(mode)
    assignment = {"assignee": str(uuid4()), "until": phone.until.isoformat()}
    phone.as_officer(f"/areas/{area_id}/assignments", assignment)
    (result,) = phone.send(phone.door(area_id, number, "declined"))
    assert result["status"] == "rejected"


def test_phone_cannot_void_reports_older_than_its_link(phone: Phone) -> None:
    report = phone.as_officer("/conversations", {**phone.report(5, 2), "logged_by": phone.subject})
    assert_refused(phone.post(f"/conversations/{report['id']}/void", {}), 422, "id")
    assert phone.causes(phone_report(phone.unit, voids=report["id"])) == ["outside_link"]


def test_phone_can_hold_at_most_two_areas(phone: Phone) -> None:
    first = phone.take_area()
    second_id = str(uuid4())
    phone.add_area()
    phone.add_area()
    for field, value in (
        ("until", (phone.until + timedelta(seconds=1)).isoformat()),
        ("assigned_at", clock.now().isoformat()),
        ("mode", "visits"),
    ):
        assert_refused(phone.hand_out(**{field: value}), 422, field)
    assert [phone.hand_out(id=second_id).status_code for _ in range(2)] == [201, 200]
    assert_refused(phone.hand_out(), 409, "assignee")
    assert phone.post(f"/areas/{first}/release", {}).ok
    assert phone.hand_out().status_code == 201


def test_phone_can_hold_area_for_at_most_one_day(phone: Phone) -> None:
    phone.add_area()
    phone.open_link(clock.now(), clock.now() + timedelta(days=89))
    assert_refused(phone.hand_out(), 422, "until")
    assert phone.hand_out(until=(clock.now() + timedelta(hours=24)).isoformat()).ok


def test_phone_gets_at_most_ten_areas_per_day(phone: Phone) -> None:
    area_id = phone.add_area()
    for _ in range(10):
        assert phone.hand_out().ok
        assert phone.post(f"/areas/{area_id}/release", {}).ok
    assert_refused(phone.hand_out(), 409, "assignee")


def test_area_without_reported_doors_cannot_be_marked_done(phone: Phone) -> None:
    area_id = phone.take_area()
    assert_refused(phone.post(f"/areas/{area_id}/release", {"reason": "done"}), 422, "reason")
    assert phone.causes(phone.door(area_id, None, "no_answer")) == [None]
    assert phone.post(f"/areas/{area_id}/release", {"reason": "done"}).ok


def test_officer_can_take_back_areas_from_volunteer(system: System) -> None:
    phone = Phone(system)
    since = clock.now().astimezone(clock.TIME_ZONE).isoformat()
    finished = phone.take_area()
    held = phone.take_area()
    others = phone.add_area()
    assignment = {"assignee": "99", "until": phone.until.isoformat()}
    phone.as_officer(f"/areas/{others}/assignments", assignment)
    assert phone.causes(phone.door(finished, None, "no_answer")) == [None]
    assert phone.post(f"/areas/{finished}/release", {"reason": "done"}).ok

    def statuses_of_areas() -> list[str]:
        paths = [f"/areas/{area_id}" for area_id in (finished, held, others)]
        return [system.call("GET", "campaign", path).json()["status"] for path in paths]

    phone.as_officer("/areas/take-back", {"unit": phone.unit, "assignees": ["7", phone.subject]})
    assert statuses_of_areas() == ["done", "free", "assigned"]
    phones = [{"subject": phone.subject, "since": since}]
    request = {"unit": phone.unit, "phones": phones, "voids_reports": False, "frees_areas": True}
    phone.as_officer("/phones/clear-up", request)
    assert statuses_of_areas() == ["done", "free", "assigned"]
    phone.as_officer("/phones/clear-up", request | {"voids_reports": True})
    phone.open_link(clock.now(), phone.until)
    assert {phone.hand_out().json()["area_id"] for _ in range(2)} == {finished, held}

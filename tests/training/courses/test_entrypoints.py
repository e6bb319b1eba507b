"""HTTP tests for course sessions."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from icalendar import Calendar

from infra.database import Database
from infra.localisation import clock
from services.training.courses.course_schemas import MAX_REQUIRED
from tests.training.client import Client
from tests.training.factories import LONG_AGO, deliver, joined, left, people

ANNA, BO, CIA, GONE = people(4)
SOON = clock.now() + timedelta(days=3)
YESTERDAY = str(clock.today() - timedelta(days=1))

Row = dict[str, Any]


@pytest.fixture(scope="module", autouse=True)
def _twelve_members(module_database: Database) -> None:
    """Store twelve members, one of whom has left."""
    with module_database.transaction() as session:
        deliver(session, [joined(LONG_AGO, member_id) for member_id in people(12)])
        deliver(session, [left(clock.today() - timedelta(days=9), GONE)])


def post_course(client: Client, *required: str, **changes: Any) -> str:
    """Create a course, and return its id."""
    fields = {"kind": "academy", "title": "Akademi", "required": list(required), **changes}
    return str(client.call("POST", "/courses", fields)[1]["id"])


def session_body(course_id: str, **changes: Any) -> Row:
    return {
        "course_id": course_id,
        "unit": "1280",
        "starts_at": clock.rfc3339(SOON),
        "ends_at": clock.rfc3339(SOON + timedelta(hours=2)),
        "mode": "hybrid",
        "municipality": "1280",
        "link": "https://example.se/kurs",
        **changes,
    }


def post_session(client: Client, **changes: Any) -> str:
    """Create a course session, and return its id."""
    status, created = client.call("POST", "/sessions", session_body(post_course(client), **changes))
    assert status == 201
    return str(created["id"])


def all_day_fields(**changes: Any) -> Row:
    """Return the request fields for an all-day course session held yesterday."""
    return {"starts_on": YESTERDAY, "starts_at": None, "ends_at": None, **changes}


def enrolment_body(*members: UUID) -> Row:
    return {"member_ids": [str(member_id) for member_id in members]}


def test_branch_cannot_access_course_of_another_branch(client: Client) -> None:
    first = post_course(client, unit="1280")
    last = post_course(client, first, kind="study_circle")
    listed = client.call("GET", "/courses?unit=1281&limit=500", unit="1281")[1]["items"]
    courses = {course["id"]: course for course in listed}
    circle = client.call("PATCH", f"/courses/{first}", {"required": [last]})
    assert courses[last]["required"] == [first]
    assert first not in courses
    assert circle[0] == 422
    assert list(circle[1]["errors"]) == ["required"]
    assert client.call("PATCH", f"/courses/{first}", {"required": []}, unit="1281")[0] == 403


def test_refused_prerequisite_leaves_the_rest_of_the_course_unchanged(client: Client) -> None:
    course_id = post_course(client)
    path = f"/courses/{course_id}"
    before = client.call("GET", path)

    assert client.call("PATCH", path, {"title": "Ny", "required": [course_id]})[0] == 422
    assert client.call("GET", path) == before


def test_edit_of_prerequisites_keeps_newer_ones(client: Client) -> None:
    seen, newer, added = (post_course(client) for _ in range(3))
    path = f"/courses/{post_course(client, seen, newer)}"

    _, changed = client.call("PATCH", path, {"required": [added], "earlier_required": [seen]})

    assert set(changed["required"]) == {newer, added}


def test_old_page_cannot_overfill_the_prerequisites(client: Client) -> None:
    *stored, extra = (post_course(client) for _ in range(MAX_REQUIRED + 1))
    path = f"/courses/{post_course(client, *stored)}"

    status, problem = client.call("PATCH", path, {"required": [extra], "earlier_required": []})

    assert status == 422
    assert list(problem["errors"]) == ["required"]


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"capacity": 0}, "capacity"),
        ({"capacity": -1}, "capacity"),
        ({"capacity": 10_001}, "capacity"),
        ({"capacity": True}, "capacity"),
        ({"ends_at": clock.rfc3339(SOON - timedelta(hours=1))}, "ends_at"),
        ({"ends_at": clock.rfc3339(SOON + timedelta(days=500))}, "ends_at"),
        ({"starts_at": "2026-02-30T10:00:00Z"}, "starts_at"),
        ({"starts_at": None, "ends_at": None}, "starts_on"),
        ({"mode": "online"}, "mode"),
        ({"link": "http://example.se"}, "link"),
        ({"municipality": "Folkets hus"}, "municipality"),
        ({"teacher": "Åsa"}, "teacher"),
    ],
)
def test_invalid_session_returns_field_error(client: Client, changes: Row, field: str) -> None:
    status, answer = client.call("POST", "/sessions", session_body(post_course(client), **changes))
    assert status == 422
    assert list(answer["errors"]) == [field]


@pytest.mark.parametrize(
    "body",
    [
        {"member_ids": []},
        {"member_ids": [str(ANNA), str(ANNA)]},
        {"member_ids": [str(UUID(int=number)) for number in range(1001)]},
        {"member_ids": "anna"},
        {},
    ],
    ids=["nobody", "twice", "too many", "no list", "nothing"],
)
def test_invalid_member_ids_are_rejected(client: Client, body: Row) -> None:
    status, answer = client.call("POST", f"/sessions/{post_session(client)}/enrolments", body)
    assert status == 422
    assert list(answer["errors"]) == ["member_ids"]


def test_enrolment_routes_enforce_capacity(client: Client) -> None:
    path = f"/sessions/{post_session(client, capacity=1)}"
    first, again = (
        client.call("POST", f"{path}/enrolments", enrolment_body(ANNA, BO)) for _ in range(2)
    )
    refused = [
        client.call("POST", f"{path}/enrolments", enrolment_body(CIA, member_id))[1]["errors"]
        for member_id in (GONE, uuid4())
    ]
    fewer = client.call("PATCH", path, {"capacity": 0})[0]
    withdrawn = client.call("POST", f"{path}/enrolments/{ANNA}/withdraw", {})
    raised = client.call("PATCH", path, {"capacity": 3})[1]
    client.call("POST", f"{path}/enrolments", enrolment_body(CIA))
    less = client.call("PATCH", path, {"capacity": 1})[0]
    listed = client.call("GET", f"{path}/enrolments?state=enrolled")[1]["items"]

    assert first[0] == 200
    assert again == first
    assert [enrolment["state"] for enrolment in first[1]["items"]] == ["enrolled", "waiting"]
    assert [list(errors) for errors in refused] == [["member_ids.1"]] * 2
    assert fewer == 422
    assert less == 409
    assert withdrawn[0] == 200
    assert withdrawn[1]["state"] == "withdrawn"
    assert raised["capacity"] == 3
    assert raised["version"] == 2
    assert [enrolment["member_id"] for enrolment in listed] == [str(BO), str(CIA)]


def test_enrolment_requires_completed_prerequisite(client: Client) -> None:
    first = post_course(client)
    before = client.call("POST", "/sessions", session_body(first, **all_day_fields()))[1]["id"]
    course_session = client.call("POST", "/sessions", session_body(post_course(client, first)))[1][
        "id"
    ]
    early = client.call("POST", f"/sessions/{course_session}/enrolments", enrolment_body(ANNA))
    completion_body = {"member_id": str(ANNA), "completed_on": YESTERDAY}
    absent = client.call(
        "POST", f"/sessions/{before}/completions", {**completion_body, "member_id": str(uuid4())}
    )
    client.call("POST", f"/sessions/{before}/enrolments", enrolment_body(ANNA))
    there = client.call("POST", f"/sessions/{before}/completions", completion_body)[0]

    assert early[0] == 422
    assert first in str(early[1]["errors"]["member_ids.0"])
    assert absent[0] == 422
    assert list(absent[1]["errors"]) == ["member_id"]
    assert there == 201
    assert (
        client.call("POST", f"/sessions/{course_session}/enrolments", enrolment_body(ANNA))[0]
        == 200
    )
    assert client.call("POST", f"/sessions/{before}/cancel", {"reason": "other"})[0] == 409


def test_cancelling_session_withdraws_enrolments(client: Client) -> None:
    path = f"/sessions/{post_session(client)}"
    client.call("POST", f"{path}/enrolments", enrolment_body(ANNA))
    cancelled = [client.call("POST", f"{path}/cancel", {"reason": "illness"}) for _ in range(2)]
    read = client.request("GET", f"{path}/calendar.ics", unit="1280", scopes="training:read")
    (event,) = Calendar.from_ical(read.text).events

    assert cancelled[0] == cancelled[1]
    assert cancelled[0][1]["status"] == "cancelled"
    assert cancelled[0][1]["version"] == 2
    assert client.call("POST", f"{path}/cancel", {"reason": "weather"})[0] == 409
    assert client.call("POST", f"{path}/enrolments", enrolment_body(BO))[0] == 409
    assert client.call("GET", f"{path}/enrolments")[1]["items"][0]["state"] == "withdrawn"
    assert event.sequence == 2
    assert str(event["STATUS"]) == "CANCELLED"


def test_open_session_accepts_enrolments_from_other_units(client: Client) -> None:
    course_session = post_session(client, unit="skane")
    path = f"/sessions/{course_session}"

    assert client.call("GET", path, unit="1280")[0] == 200
    assert client.call("POST", f"{path}/enrolments", enrolment_body(ANNA), unit="1280")[0] == 200
    assert client.call("POST", f"{path}/enrolments", enrolment_body(BO), unit="1281")[0] == 422
    assert client.call("POST", f"{path}/enrolments/{ANNA}/withdraw", {}, unit="1281")[0] == 404
    assert client.call("POST", f"{path}/enrolments/{ANNA}/withdraw", {}, unit="1280")[0] == 200
    assert client.call("PATCH", path, {"open": False})[1]["open"] is False
    assert client.call("GET", path, unit="1280")[0] == 403


def test_member_of_another_unit_is_refused_like_an_unknown_id(client: Client) -> None:
    held = post_session(client, unit="1281", **all_day_fields())
    coming = post_session(client)
    path = f"/sessions/{held}"
    today = str(clock.today())

    def answers(member_id: object) -> list[tuple[int, Any]]:
        member = {"member_id": str(member_id)}
        requests: list[tuple[str, str, Any]] = [
            ("POST", f"{path}/enrolments", {"member_ids": [str(member_id)]}),
            ("POST", f"{path}/enrolments/{member_id}/withdraw", {}),
            ("POST", f"{path}/completions", member | {"completed_on": today}),
            ("POST", "/offers", {"offers": [member | {"session_id": coming, "offered_on": today}]}),
            ("POST", f"/members/{member_id}/offers/withdraw", {"kind": "member_education"}),
            ("GET", f"/members/{member_id}/courses", None),
        ]
        return [client.call(*request, unit="1281") for request in requests]

    refusals = answers(ANNA)
    assert refusals == answers(uuid4())
    assert [problem["type"] for _, problem in refusals] == [
        "unknown_member",
        "not_found",
        "unknown_member",
        "training_not_owed",
        "not_found",
        "not_found",
    ]


def test_sessions_are_listed_until_a_day(client: Client) -> None:
    course_session = post_session(client)
    day = SOON.astimezone(clock.TIME_ZONE).date()
    for last, is_listed in ((day, True), (day - timedelta(days=1), False)):
        listed = client.call("GET", f"/sessions?unit=skane&to={last}&limit=500")[1]["items"]
        assert (course_session in [listed_session["id"] for listed_session in listed]) == is_listed


def test_other_units_cannot_access_restricted_session(client: Client) -> None:
    course_session = post_session(client, open=False)
    day = SOON.astimezone(clock.TIME_ZONE).date()
    listed = client.call("GET", f"/sessions?unit=skane&from={day}&limit=500", unit="skane")[1][
        "items"
    ]
    later = client.call("GET", f"/sessions?unit=skane&from={day + timedelta(days=1)}&limit=500")[1]
    assert course_session in [listed_session["id"] for listed_session in listed]
    assert course_session not in [listed_session["id"] for listed_session in later["items"]]
    for path in (
        "/sessions?unit=1280",
        f"/sessions/{course_session}",
        f"/sessions/{course_session}/enrolments",
    ):
        assert client.call("GET", path, unit="1281")[0] == 403
    for verb in ("enrolments", "completions", "cancel"):
        body = {
            "enrolments": enrolment_body(ANNA),
            "completions": {"member_id": str(ANNA), "completed_on": YESTERDAY},
            "cancel": {"reason": "other"},
        }[verb]
        assert (
            client.call("POST", f"/sessions/{course_session}/{verb}", body, unit="1281")[0] == 403
        )
        assert client.call("POST", f"/sessions/{uuid4()}/{verb}", body)[0] == 404


def test_always_open_course_works_end_to_end(client: Client) -> None:
    introduction = post_course(client, kind="digital_introduction", always_open=True)
    path = f"/sessions/{introduction}"
    completion_body = {"member_id": str(CIA), "completed_on": YESTERDAY}

    def status() -> str:
        owed = client.call("GET", "/obligations?kind=digital_introduction&limit=500", unit="1280")[
            1
        ]
        (one,) = [obligation for obligation in owed["items"] if obligation["member_id"] == str(CIA)]
        return str(one["status"])

    assert client.call("POST", f"{path}/enrolments", enrolment_body(CIA), unit="1280")[0] == 200
    assert status() == "met_late"
    assert client.call("POST", f"{path}/completions", completion_body, unit="0180")[0] == 422
    created, completion = client.call("POST", f"{path}/completions", completion_body, unit="1280")
    items = [
        {**completion_body, "session_id": introduction},
        {**completion_body, "session_id": str(uuid4())},
        {},
    ]
    batch = client.call("POST", "/completions/batch", {"items": items}, unit="1280")[1]
    assert created == 201
    assert [result["status"] for result in batch["results"]] == ["exists", "rejected", "rejected"]

    voided = [client.call("POST", f"/completions/{completion['id']}/void", {}) for _ in range(2)]
    assert voided[0] == voided[1]
    assert voided[0][1]["voided_at"]
    assert status() == "met_late"
    withdrawal = f"{path}/enrolments/{CIA}/withdraw"
    assert (
        client.call("POST", withdrawal, {"mistake": True}, unit="1280")[1]["state"] == "withdrawn"
    )
    assert status() in ("open", "overdue")

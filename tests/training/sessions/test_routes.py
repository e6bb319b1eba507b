"""HTTP tests for course sessions."""

from collections.abc import Iterator
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from icalendar import Calendar

from infra import clock
from tests import fork_server
from tests.process import Running
from tests.training.sample_courses import LONG_AGO, people
from tests.training.sample_events import deliver as heard_by
from tests.training.sample_events import joined, left, made

ANNA, BO, CIA, GONE = people(4)
SOON = clock.now() + timedelta(days=3)
YESTERDAY = str(clock.today() - timedelta(days=1))

Row = dict[str, Any]


@pytest.fixture(scope="module")
def training(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    """Run the training service with twelve members, one of whom has left."""
    home = tmp_path_factory.mktemp("training")
    database = made(home)
    with database.transaction() as session:
        heard_by(session, [joined(LONG_AGO, each) for each in people(12)])
        heard_by(session, [left(clock.today() - timedelta(days=9), GONE)])
    database.close()
    running = fork_server.start(["training"], home)
    yield running
    running.close()


@pytest.fixture
def call(training: Running) -> Any:
    """Return a function that sends a request and returns the status code and JSON body."""

    def send(method: str, path: str, body: Any = None, unit: str = "SE") -> tuple[int, Row]:
        token = training.token("training:read training:write", unit)
        answer = training.call(method, "training", path, body, token)
        return answer.status_code, answer.json()

    return send


def a_course(call: Any, *required: str, **changes: Any) -> str:
    """Create a course, and return its id."""
    fields = {"kind": "academy", "title": "Akademi", "required": list(required), **changes}
    return str(call("POST", "/courses", fields)[1]["id"])


def planning(course_id: str, **changes: Any) -> Row:
    return {
        "course_id": course_id,
        "unit": "1280",
        "starts_at": clock.rfc3339(SOON),
        "ends_at": clock.rfc3339(SOON + timedelta(hours=2)),
        "mode": "hybrid",
        "place": "1280",
        "link": "https://example.se/kurs",
        **changes,
    }


def a_session(call: Any, **changes: Any) -> str:
    """Plan a session, and return its id."""
    status, created = call("POST", "/sessions", planning(a_course(call), **changes))
    assert status == 201
    return str(created["id"])


def on_a_day(**changes: Any) -> Row:
    """The fields of a session that was held yesterday."""
    return {"starts_on": YESTERDAY, "starts_at": None, "ends_at": None, **changes}


def enrolling(*members: UUID) -> Row:
    return {"member_ids": [str(each) for each in members]}


def test_course_routes_return_prerequisites_and_enforce_unit_scope(call: Any) -> None:
    first = a_course(call, unit="1280")
    last = a_course(call, first, kind="study_circle")
    status, shown = call("GET", f"/courses/{last}", unit="1281")
    own = call("GET", f"/courses/{first}", unit="1281")[0]
    listed = call("GET", "/courses?unit=1281&kind=study_circle", unit="1281")[1]["items"]
    circle = call("PUT", f"/courses/{first}/required", {"required": [last]})
    assert (status, shown["required"], shown["grade"], own) == (200, [first], None, 403)
    assert shown in listed
    assert (circle[0], list(circle[1]["errors"])) == (422, ["required"])
    assert call("PUT", f"/courses/{first}/required", {"required": []}, unit="1281")[0] == 403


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
        ({"place": "Folkets hus"}, "place"),
        ({"teacher": "Åsa"}, "teacher"),
    ],
)
def test_invalid_session_returns_field_error(call: Any, changes: Row, field: str) -> None:
    status, answer = call("POST", "/sessions", planning(a_course(call), **changes))
    assert (status, list(answer["errors"])) == (422, [field])


@pytest.mark.parametrize(
    "body",
    [
        {"member_ids": []},
        {"member_ids": [str(ANNA), str(ANNA)]},
        {"member_ids": [str(UUID(int=each)) for each in range(1001)]},
        {"member_ids": "anna"},
        {},
    ],
    ids=["nobody", "twice", "too many", "no list", "nothing"],
)
def test_invalid_member_ids_are_rejected(call: Any, body: Row) -> None:
    status, answer = call("POST", f"/sessions/{a_session(call)}/enrolments", body)
    assert (status, list(answer["errors"])) == (422, ["member_ids"])


def test_enrolment_routes_enforce_capacity_and_advance_waiting_list(call: Any) -> None:
    path = f"/sessions/{a_session(call, capacity=1)}"
    first, again = (call("POST", f"{path}/enrolments", enrolling(ANNA, BO)) for _ in range(2))
    refused = [
        call("POST", f"{path}/enrolments", enrolling(CIA, each))[1]["errors"]
        for each in (GONE, uuid4())
    ]
    fewer = call("PATCH", path, {"capacity": 0})[0]
    withdrawn = call("POST", f"{path}/enrolments/{ANNA}/withdraw", {})
    raised = call("PATCH", path, {"capacity": 3})[1]
    call("POST", f"{path}/enrolments", enrolling(CIA))
    less = call("PATCH", path, {"capacity": 1})[0]
    listed = call("GET", f"{path}/enrolments?state=enrolled")[1]["items"]

    assert (first[0], again) == (200, first)
    assert [each["state"] for each in first[1]["items"]] == ["enrolled", "waiting"]
    assert [list(each) for each in refused] == [["member_ids.1"]] * 2
    assert (fewer, less) == (422, 409)
    assert (withdrawn[0], withdrawn[1]["state"]) == (200, "withdrawn")
    assert (raised["capacity"], raised["version"]) == (3, 2)
    assert [each["member_id"] for each in listed] == [str(BO), str(CIA)]


def test_enrolment_requires_completed_prerequisite(call: Any) -> None:
    first = a_course(call)
    before = call("POST", "/sessions", planning(first, **on_a_day()))[1]["id"]
    held = call("POST", "/sessions", planning(a_course(call, first)))[1]["id"]
    early = call("POST", f"/sessions/{held}/enrolments", enrolling(ANNA))
    completion_body = {"member_id": str(ANNA), "completed_on": YESTERDAY}
    absent = call(
        "POST", f"/sessions/{before}/completions", {**completion_body, "member_id": str(uuid4())}
    )
    call("POST", f"/sessions/{before}/enrolments", enrolling(ANNA))
    there = call("POST", f"/sessions/{before}/completions", completion_body)[0]

    assert (early[0], first in str(early[1]["errors"]["member_ids.0"])) == (422, True)
    assert (absent[0], list(absent[1]["errors"])) == (422, ["member_id"])
    assert there == 201
    assert call("POST", f"/sessions/{held}/enrolments", enrolling(ANNA))[0] == 200
    assert call("POST", f"/sessions/{before}/cancel", {"reason": "other"})[0] == 409


def test_cancelling_session_withdraws_enrolments_and_updates_calendar(
    call: Any, training: Running
) -> None:
    path = f"/sessions/{a_session(call)}"
    call("POST", f"{path}/enrolments", enrolling(ANNA))
    cancelled = [call("POST", f"{path}/cancel", {"reason": "illness"}) for _ in range(2)]
    token = training.token("training:read", "1280")
    read = training.call("GET", "training", f"{path}/calendar.ics", token=token)
    (event,) = Calendar.from_ical(read.text).events

    assert cancelled[0] == cancelled[1]
    assert (cancelled[0][1]["status"], cancelled[0][1]["version"]) == ("cancelled", 2)
    assert call("POST", f"{path}/cancel", {"reason": "weather"})[0] == 409
    assert call("POST", f"{path}/enrolments", enrolling(BO))[0] == 409
    assert call("GET", f"{path}/enrolments")[1]["items"][0]["state"] == "withdrawn"
    assert (event.sequence, str(event["STATUS"])) == (2, "CANCELLED")


def test_mean_grade_appears_after_five_reviews(call: Any) -> None:
    held = a_session(call, **on_a_day())
    members = [each for each in people(9) if each != GONE][:5]
    call("POST", f"/sessions/{held}/enrolments", enrolling(*members))
    reviews = [{"id": str(uuid4()), "member_id": str(each), "grade": 4} for each in members]
    statuses = [call("POST", f"/sessions/{held}/reviews", each)[0] for each in reviews[:4]]
    few = call("GET", f"/sessions/{held}")[1]
    statuses += [call("POST", f"/sessions/{held}/reviews", reviews[4])[0] for _ in range(2)]
    enough = call("GET", f"/sessions/{held}")[1]
    other = call("POST", f"/sessions/{held}/reviews", {**reviews[0], "grade": 1})[0]
    none = call("POST", f"/sessions/{held}/reviews", {**reviews[0], "grade": 6})[0]

    assert statuses == [201] * 5 + [200]
    assert (few["grade"], few["reviews"], enough["grade"], enough["reviews"]) == (None, None, 4, 5)
    assert (other, none) == (409, 422)
    assert call("GET", f"/courses/{enough['course_id']}")[1]["grade"] == 4


def test_other_units_can_read_and_enrol_in_open_session(call: Any) -> None:
    held = a_session(call, unit="skane")
    path = f"/sessions/{held}"

    assert call("GET", path, unit="1280")[0] == 200
    assert call("POST", f"{path}/enrolments", enrolling(ANNA), unit="1280")[0] == 200
    assert call("POST", f"{path}/enrolments", enrolling(BO), unit="1281")[0] == 403
    assert call("POST", f"{path}/enrolments/{ANNA}/withdraw", {}, unit="1281")[0] == 403
    assert call("POST", f"{path}/enrolments/{ANNA}/withdraw", {}, unit="1280")[0] == 200
    assert call("PATCH", path, {"open": False})[1]["open"] is False
    assert call("GET", path, unit="1280")[0] == 403


def test_enrolling_member_of_another_unit_is_forbidden(call: Any) -> None:
    held = a_session(call, unit="1281")
    assert call("POST", f"/sessions/{held}/enrolments", enrolling(ANNA), unit="1281")[0] == 403


def test_non_open_session_is_accessible_only_within_its_unit(call: Any) -> None:
    held = a_session(call, open=False)
    day = SOON.astimezone(clock.STOCKHOLM).date()
    listed = call("GET", f"/sessions?unit=skane&from={day}&limit=500", unit="skane")[1]["items"]
    later = call("GET", f"/sessions?unit=skane&from={day + timedelta(days=1)}&limit=500")[1]
    assert held in [each["id"] for each in listed]
    assert held not in [each["id"] for each in later["items"]]
    for path in ("/sessions?unit=1280", f"/sessions/{held}", f"/sessions/{held}/enrolments"):
        assert call("GET", path, unit="1281")[0] == 403
    for verb in ("enrolments", "reviews", "completions", "cancel"):
        body = {
            "enrolments": enrolling(ANNA),
            "reviews": {"member_id": str(ANNA), "grade": 1},
            "completions": {"member_id": str(ANNA), "completed_on": YESTERDAY},
            "cancel": {"reason": "other"},
        }[verb]
        assert call("POST", f"/sessions/{held}/{verb}", body, unit="1281")[0] == 403
        assert call("POST", f"/sessions/{uuid4()}/{verb}", body)[0] == 404


def test_always_open_course_supports_enrolment_completion_and_voiding(call: Any) -> None:
    introduction = a_course(call, kind="digital_introduction", always_open=True)
    path, completion_body = (
        f"/sessions/{introduction}",
        {"member_id": str(CIA), "completed_on": YESTERDAY},
    )

    def status() -> str:
        owed = call("GET", "/obligations?kind=digital_introduction&limit=500", unit="1280")[1]
        (one,) = [each for each in owed["items"] if each["member_id"] == str(CIA)]
        return str(one["status"])

    assert call("POST", f"{path}/enrolments", enrolling(CIA), unit="1280")[0] == 200
    assert status() == "met_late"
    assert call("POST", f"{path}/completions", completion_body, unit="0180")[0] == 403
    created, completion = call("POST", f"{path}/completions", completion_body, unit="1280")
    items = [
        {**completion_body, "session_id": introduction},
        {**completion_body, "session_id": str(uuid4())},
        {},
    ]
    batch = call("POST", "/completions/batch", {"items": items}, unit="1280")[1]
    assert (created, [each["status"] for each in batch["results"]]) == (
        201,
        ["exists", "rejected", "rejected"],
    )

    voided = [call("POST", f"/completions/{completion['id']}/void", {}) for _ in range(2)]
    assert voided[0] == voided[1]
    assert voided[0][1]["voided_at"]
    assert status() == "met_late"
    withdrawal = f"{path}/enrolments/{CIA}/withdraw"
    assert call("POST", withdrawal, {"mistake": True}, unit="1280")[1]["state"] == "withdrawn"
    assert status() in ("open", "overdue")

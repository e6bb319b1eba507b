"""HTTP tests for the activity routes."""

from datetime import timedelta
from unittest.mock import ANY
from uuid import uuid4

import pytest

from tests.campaign.activities.planning import TOMORROW, YESTERDAY, body, create_planned_activity
from tests.campaign.client import Client
from tests.campaign.factories.activities import Row
from tests.campaign.factories.organisation import ANNA, BO

NOBODYS = "6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11"


def test_activity_can_be_planned_rescheduled_held_and_evaluated(campaign: Client) -> None:
    payload = body(partners=["abf"], other_partners=["Orkestern"])
    (first, activity), (again, _) = (campaign.post("/activities", payload) for _ in range(2))
    path = f"/activities/{payload['id']}"
    later = {"ends_at": f"{TOMORROW}T19:00:00Z"}
    moved = campaign.send("PATCH", path, later)
    _, held = campaign.post(f"{path}/attendance", {"member_ids": [str(ANNA), str(BO)], "guests": 4})
    evaluation = {"grade": 5, "worked": "Fikat."}
    evaluated = [campaign.post(f"{path}/evaluation", evaluation) for _ in range(2)]

    assert first == 201
    assert again == 200
    assert moved.status_code == 200
    assert {name: activity[name] for name in payload} == payload
    assert activity["open"] is True
    assert activity["status"] == "planned"
    assert activity["version"] == 1
    assert moved.json() == {**activity, **later, "version": 2, "revision": ANY}
    held_fields = {"status": "held", "members": 2, "guests": 4, "version": 3, "revision": ANY}
    assert held == {**moved.json(), **held_fields}
    status, first_evaluated = evaluated[0]
    assert status == 200
    assert first_evaluated == {**held, **evaluation, "revision": ANY}
    assert evaluated[1] == evaluated[0]
    assert campaign.post(f"{path}/cancel", {"reason": "other"})[0] == 409
    assert campaign.get(path) == evaluated[0]
    assert campaign.post("/activities", payload) == evaluated[0]
    status, regraded = campaign.post(f"{path}/evaluation", {"grade": 1})
    assert status == 200
    assert regraded == {**first_evaluated, "grade": 1, "revision": ANY}
    status, ungraded = campaign.post(f"{path}/evaluation", {"grade": None, "worked": None})
    assert status == 200
    assert ungraded == held


def test_cancelled_activity_refuses_attendance_and_signups(campaign: Client) -> None:
    path = create_planned_activity(campaign)

    cancelled = [campaign.post(f"{path}/cancel", {"reason": "weather"}) for _ in range(2)]

    assert [status for status, _ in cancelled] == [200, 200]
    assert cancelled[1][1]["cancel_reason"] == "weather"
    assert campaign.post(f"{path}/cancel", {"reason": "other"})[0] == 409
    assert campaign.post(f"{path}/attendance", {"member_ids": [str(ANNA)]})[0] == 409
    assert campaign.post(f"{path}/signups", {"member_id": str(ANNA)})[0] == 409


def test_cancelling_signup_promotes_next_on_waiting_list(campaign: Client) -> None:
    path = create_planned_activity(campaign, capacity=1)
    payload = {"id": str(uuid4()), "member_id": str(ANNA)}

    first, again = (campaign.post(f"{path}/signups", payload) for _ in range(2))
    _, waiting = campaign.post(f"{path}/signups", {"prospect_id": str(BO)})
    cancel = f"{path}/signups/{payload['id']}/cancel"
    cancelled = [campaign.post(cancel, {}) for _ in range(2)]
    _, listed = campaign.get(f"{path}/signups")

    assert first[0] == 201
    status, replayed = again
    assert status == 200
    assert replayed == first[1]
    assert first[1]["status"] == "signed_up"
    assert waiting["status"] == "waiting"
    assert cancelled == [(200, {**first[1], "status": "cancelled"})] * 2
    expected = [cancelled[0][1], {**waiting, "status": "signed_up"}]
    assert listed["items"] == expected
    assert campaign.get(f"{path}/signups?status=waiting")[1]["items"] == []


def test_meeting_id_in_a_link_is_no_contact_detail(campaign: Client) -> None:
    for path in ("j/0701234567?pwd=a.1", "l/meetup-join/19:meeting_NjA3@thread.v2/0"):
        online = body(mode="remote", place=None, link=f"https://meet.example/{path}")
        assert campaign.post("/activities", online)[0] == 201


def test_activities_are_listed_in_date_order(campaign: Client) -> None:
    late = create_planned_activity(
        campaign, unit="skane", kind="petition", starts_at=f"{TOMORROW}T10:00:00Z"
    )
    early = create_planned_activity(campaign, kind="petition")

    items = campaign.get("/activities?unit=skane&kind=petition")[1]["items"]
    from_tomorrow = campaign.get(f"/activities?kind=petition&from={TOMORROW}")[1]["items"]

    assert [f"/activities/{activity['id']}" for activity in items] == [early, late]
    assert [f"/activities/{activity['id']}" for activity in from_tomorrow] == [late]


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"title": "Ring 070-123 45 67"}, "title"),
        ({"other_partners": ["anna@example.se"]}, "other_partners.0"),
        ({"open": False, "closed_reason": "Fråga anna@example.se"}, "closed_reason"),
        ({"mode": "remote", "link": "http://mote.example.se"}, "link"),
        ({"mode": "remote", "link": "https://anna@example.se/x"}, "link"),
        ({"mode": "remote", "link": "mote"}, "link"),
        ({"link": "https://mote.example.se"}, "link"),
        ({"starts_at": "2014-12-31T22:59:59Z"}, "starts_at"),
        ({"starts_at": "2026-03-29T02:30:00"}, "starts_at"),
        ({"ends_at": "9999-12-31T23:59:59-14:00"}, "ends_at"),
        ({"ends_at": f"{YESTERDAY}T15:00:00Z"}, "ends_at"),
        ({"ends_at": f"{TOMORROW + timedelta(days=400)}T15:00:00Z"}, "ends_at"),
        ({"kind": "Dans"}, "kind"),
        ({"kind": "no_such_kind"}, "kind"),
        ({"capacity": 0}, "capacity"),
        ({"leader_id": NOBODYS}, "leader_id"),
        ({"partners": ["lo", "lo"]}, "partners"),
        ({"areas": [NOBODYS] * 101}, "areas"),
        ({"areas": [NOBODYS]}, "areas"),
        ({"kind": "door_knocking", "areas": [NOBODYS]}, "areas"),
        ({"name": "Anna"}, "name"),
    ],
)
def test_invalid_activity_returns_422_with_field_error(
    campaign: Client, changes: Row, field: str
) -> None:
    status, problem = campaign.post("/activities", body(**changes))

    assert status == 422
    assert set(problem["errors"]) == {field}


@pytest.mark.parametrize(
    ("action", "given", "field"),
    [
        ("attendance", {"member_ids": [NOBODYS] * 1001}, "member_ids"),
        ("attendance", {"member_ids": ["anna"]}, "member_ids.0"),
        ("attendance", {"guests": -1}, "guests"),
        ("attendance", {"held_on": str(TOMORROW)}, "held_on"),
        ("attendance", {"held_on": "2014-12-31"}, "held_on"),
        ("cancel", {"reason": "Anna är sjuk"}, "reason"),
        ("evaluation", {"grade": 6}, "grade"),
        ("evaluation", {"grade": 3, "worked": "Anna, 19800102-1230"}, "worked"),
        ("signups", {}, "member_id"),
        ("signups", {"member_id": NOBODYS, "prospect_id": NOBODYS}, "member_id"),
        ("signups", {"member_id": NOBODYS, "remote": True}, "remote"),
    ],
)
def test_invalid_activity_action_returns_422_with_field_error(
    campaign: Client, action: str, given: Row, field: str
) -> None:
    path = create_planned_activity(campaign)

    status, problem = campaign.post(f"{path}/{action}", given)

    assert status == 422
    assert set(problem["errors"]) == {field}
    assert campaign.get(path)[1]["version"] == 1


def test_branch_token_cannot_access_private_activity_of_district(campaign: Client) -> None:
    token = campaign.token(unit="1280")
    path = create_planned_activity(campaign, unit="skane", open=False, closed_reason="Styrelsen")

    assert campaign.post("/activities", body(unit="skane"), token=token)[0] == 403
    assert campaign.get(path, token=token)[0] == 403
    for action, payload in (
        ("attendance", {}),
        ("attendance/void", {}),
        ("restore", {}),
        ("cancel", {"reason": "other"}),
        ("evaluation", {"grade": 3}),
        ("signups", {"member_id": NOBODYS}),
    ):
        assert campaign.post(f"{path}/{action}", payload, token=token)[0] == 403
    assert campaign.get(f"{path}/signups", token=token)[0] == 403
    assert campaign.get(f"{path}/summary", token=token)[0] == 403
    assert campaign.get(f"/activities/{NOBODYS}")[0] == 404


def test_only_petitions_accept_signatures(campaign: Client) -> None:
    petition = create_planned_activity(campaign, kind="petition")
    activity = create_planned_activity(campaign)
    signed = campaign.post(f"{petition}/attendance", {"signatures": 412})
    refused = campaign.post(f"{activity}/attendance", {"signatures": 412})
    assert signed[0] == 200
    assert signed[1]["signatures"] == 412
    assert refused[0] == 422
    assert set(refused[1]["errors"]) == {"signatures"}


def test_open_activity_accepts_signups_from_other_units(campaign: Client) -> None:
    token = campaign.token(unit="1280")
    path = create_planned_activity(campaign, unit="skane", description="En forskare berättar.")
    signups = f"{path}/signups"

    signed_up, again = (campaign.post(signups, {"member_id": str(ANNA)}, token=token) for _ in "12")
    cancelled = campaign.post(f"{signups}/{signed_up[1]['id']}/cancel", {}, token=token)
    of_another = campaign.post(signups, {"member_id": str(BO)}, token=campaign.token(unit="ssu"))
    address = f"{campaign.url}/activities/open?unit=1280"
    page = campaign.process.http.get(address, timeout=60).json()
    (listed,) = [activity for activity in page["items"] if path.endswith(activity["id"])]

    assert campaign.get(path, token=token)[0] == 200
    assert signed_up[0] == 201
    assert again[0] == 409
    assert cancelled[0] == 200
    assert of_another[0] == 422
    assert listed["description"] == "En forskare berättar."
    assert "link" not in listed
    assert campaign.post(f"{path}/attendance", {"guests": 3}, token=token)[0] == 403


def test_only_the_organisers_manage_a_prospects_signup(campaign: Client) -> None:
    signups = f"{create_planned_activity(campaign)}/signups"
    neighbour = campaign.token(unit="1281")
    _, signup = campaign.post(signups, {"prospect_id": str(uuid4())})

    assert campaign.post(signups, {"prospect_id": str(uuid4())}, token=neighbour)[0] == 403
    assert campaign.post(f"{signups}/{signup['id']}/cancel", {}, token=neighbour)[0] == 403


def test_other_units_do_not_get_the_link_to_an_open_meeting(campaign: Client) -> None:
    link = "https://meet.example.org/malmo"
    path = create_planned_activity(campaign, mode="remote", link=link)

    _, for_organiser = campaign.get(path, token=campaign.token(unit="1280"))
    _, for_neighbour = campaign.get(path, token=campaign.token(unit="1281"))

    assert for_organiser["link"] == link
    assert for_neighbour["link"] is None
    assert for_neighbour["revision"] is None  # It would confirm a guess at the link.


def test_signup_does_not_outdate_the_revision(campaign: Client) -> None:
    _, activity = campaign.post("/activities", body())
    path = f"/activities/{activity['id']}"
    assert campaign.post(f"{path}/signups", {"member_id": str(ANNA)})[0] == 201

    change = {"title": "Nytt namn", "revision": activity["revision"]}

    assert campaign.send("PATCH", path, change).status_code == 200


def test_adding_activity_kind_requires_party_wide_token(campaign: Client) -> None:
    kind = {"word": "book_circle", "label": "Bokcirkel"}
    token = campaign.token(unit="1280")

    assert campaign.post("/activity-kinds", kind, token=token)[0] == 403
    status, added = campaign.post("/activity-kinds", kind)
    assert status == 201
    assert added == kind
    status, replayed = campaign.post("/activity-kinds", kind)
    assert status == 200
    assert replayed == kind
    assert campaign.post("/activity-kinds", {**kind, "label": "Läsecirkel"})[0] == 409
    assert kind in campaign.get("/activity-kinds", token=token)[1]["items"]
    assert create_planned_activity(campaign, kind="book_circle")


@pytest.mark.parametrize(
    ("ending", "repeat"), [("", {}), ("/series", {"every": "week", "count": 2})]
)
def test_unknown_entry_is_refused_in_plan_and_change(
    campaign: Client, ending: str, repeat: Row
) -> None:
    request = body(entry_id=NOBODYS, **repeat)
    path = create_planned_activity(campaign)

    planned = campaign.send("POST", f"/activities{ending}", request)
    changed = campaign.send("PATCH", path + ending, {"entry_id": NOBODYS})

    assert list(planned.json()["errors"]) == list(changed.json()["errors"]) == ["entry_id"]
    assert campaign.get(f"/activities/{request['id']}")[0] == 404
    assert campaign.get(path)[1]["entry_id"] is None

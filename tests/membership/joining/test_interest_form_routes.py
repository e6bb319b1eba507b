"""HTTP tests for the public interest form.

The form needs no token, and must not reveal or change other people's data.
"""

from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest

from infra.localisation.clock import today
from tests.conftest import System
from tests.membership.client import PURPOSE, Client
from tests.membership.joining.prospects.registration import post_prospect
from tests.support.branches import unused_branch

UNIT = unused_branch()
PHONE = "+46701740607"


def register(system: System, **changes: Any) -> Any:
    person = {"name": "Kim Öst", "phone": PHONE, "wish": "join", "consent": True}
    body = {"id": str(uuid4()), "token": uuid4().hex, "unit": UNIT, **person, **changes}
    response = system.call("POST", "membership", "/interest", body, token="x")
    assert response.status_code == 200, response.text
    assert response.json() == {"is_confirmed": False}, response.text
    return body


def prospects(system: System) -> dict[str, str]:
    """Return the names of the unit's prospects by id."""
    items = Client.of(system.running["membership"]).get(f"/prospects?unit={UNIT}", purpose=PURPOSE)[
        "items"
    ]
    return {item["id"]: item["contact"]["name"] for item in items}


def test_resubmitted_form_creates_one_prospect(embedded: System) -> None:
    body = register(embedded)
    response = embedded.call("POST", "membership", "/interest", body)
    assert response.json() == {"is_confirmed": False}
    assert list(prospects(embedded).values()).count("Kim Öst") == 1


def test_second_request_from_same_person_reuses_prospect(embedded: System) -> None:
    register(embedded, name="Robin Ek", wish="know_more")
    register(embedded, name="robin ek", wish="join")
    names = list(prospects(embedded).values())
    assert names.count("Robin Ek") == 1
    assert names.count("robin ek") == 0


def test_sender_cannot_change_or_delete_another_prospect(embedded: System) -> None:
    register(embedded, name="Alex Öst")
    other = register(embedded, name="Alex Ek")
    assert {"Alex Öst", "Alex Ek"} <= set(prospects(embedded).values())
    path = "/interest/withdraw"
    assert embedded.call("POST", "membership", path, {"token": other["token"]}).json() == {}
    left = prospects(embedded).values()
    assert "Alex Öst" in left
    assert "Alex Ek" not in left
    assert embedded.call("POST", "membership", path, {"token": uuid4().hex}).json() == {}


@pytest.mark.parametrize(
    ("changes", "field"),
    [({"phone": None}, "phone"), ({"consent": False}, "consent"), ({"wish": "x"}, "wish")],
)
def test_invalid_form_returns_422_naming_field(
    embedded: System, changes: dict[str, object], field: str
) -> None:
    person = {"name": "Kim Öst", "phone": PHONE, "wish": "join", "consent": True}
    body = {"token": uuid4().hex, "unit": UNIT, **person, **changes}
    response = embedded.call("POST", "membership", "/interest", body)
    assert response.status_code == 422
    assert list(response.json()["errors"]) == [field]


def count_prospects(system: System, activity_id: str) -> int:
    """Return the number of prospects signed up for the activity in the campaign service."""
    system.settle()
    items = system.call("GET", "campaign", f"/activities?unit={UNIT}").json()["items"]
    counts: dict[str, int] = {activity["id"]: activity["signed_up_prospects"] for activity in items}
    return counts[activity_id]


def test_withdrawn_or_discarded_signup_is_no_longer_counted(embedded: System) -> None:
    tomorrow = today() + timedelta(days=1)
    times = {"starts_at": f"{tomorrow}T17:00:00Z", "ends_at": f"{tomorrow}T19:00:00Z"}
    body = {"unit": UNIT, "kind": "theme_meeting", "title": "Skolan", "mode": "physical"}
    first, second = (
        embedded.call("POST", "campaign", "/activities", {**body, **times}).json()["id"]
        for _ in range(2)
    )
    person = {"name": "Kim Ek", "wish": "come"}
    known = register(embedded, **person, activity_id=first)
    register(embedded, **person, activity_id=second)
    register(embedded, **person, activity_id=str(uuid4()))
    assert list(prospects(embedded).values()).count("Kim Ek") == 1
    assert [count_prospects(embedded, activity_id) for activity_id in (first, second)] == [1, 1]

    assert embedded.call("POST", "membership", "/interest/withdraw", {"token": known["token"]}).ok
    assert [count_prospects(embedded, activity_id) for activity_id in (first, second)] == [0, 1]

    (spam,) = (key for key, name in prospects(embedded).items() if name == "Kim Ek")
    assert embedded.call("POST", "membership", "/prospects/discard", {"prospect_ids": [spam]}).ok
    assert [count_prospects(embedded, activity_id) for activity_id in (first, second)] == [0, 0]


def test_spam_is_discarded_together_or_not_at_all(embedded: System) -> None:
    names = {"Skräp Ett", "Skräp Två"}
    for name in names:
        register(embedded, name=name)
    spam = [key for key, name in prospects(embedded).items() if name in names]
    membership = Client.of(embedded.running["membership"])
    without_request = post_prospect(membership, name="Pia Papper")["id"]

    status, _ = membership.post("/prospects/discard", {"prospect_ids": [*spam, without_request]})
    assert status == 409
    assert names <= set(prospects(embedded).values())

    for _ in range(2):
        answer = membership.post("/prospects/discard", {"prospect_ids": spam})
        assert answer == (200, {"erased": 2, "kept": 0})
    assert names.isdisjoint(prospects(embedded).values())


def test_withdrawing_form_does_not_erase_member_with_same_id(embedded: System) -> None:
    member = {"unit": UNIT, "joined_on": str(today()), "source": "digital", "name": "Kim Öst"}
    member_id = embedded.call("POST", "membership", "/members", member).json()["id"]
    form = register(embedded, name="Kim Dahl", id=member_id)
    assert embedded.call("POST", "membership", "/interest/withdraw", {"token": form["token"]}).ok
    embedded.settle()
    tomorrow = today() + timedelta(days=1)
    times = {"starts_at": f"{tomorrow}T17:00:00Z", "ends_at": f"{tomorrow}T19:00:00Z"}
    body = {"unit": UNIT, "kind": "theme_meeting", "title": "Skolan", "mode": "physical"}
    activity = embedded.call("POST", "campaign", "/activities", {**body, **times}).json()
    path = f"/activities/{activity['id']}/signups"
    response = embedded.call("POST", "campaign", path, {"member_id": member_id})
    assert response.status_code == 201, response.text


def test_recruitment_statistics_do_not_reveal_member_phone_numbers(embedded: System) -> None:
    member = {"unit": "1287", "joined_on": "2024-05-06", "source": "digital", "name": "Eva Ek"}
    assert embedded.call("POST", "membership", "/members", {**member, "phone": "+46701740691"}).ok

    def count() -> int:
        counts = embedded.call("GET", "membership", "/call-list/counts?unit=1287").json()
        return int(counts["prospects"])

    for phone in ("+46701740690", "+46701740691"):
        before = count()
        register(embedded, unit="1287", phone=phone)
        assert count() == before + 1, phone

"""The week's facts, from the real services. No other test uses these branches."""

from datetime import timedelta
from typing import Any

from infra.localisation.clock import now, rfc3339, today
from services.access.roles.scopes import scopes_of
from tests.access.client import ok
from tests.conftest import System
from tests.mail.factories import create_member
from tests.support.branches import unused_branch
from tests.support.people import fake_person


def to_dos(system: System, unit: str, reader: str) -> dict[str, Any]:
    system.settle()
    token = system.token(scopes_of(["chair"]), unit=reader)
    week = ok(system.call("GET", "mail", f"/week?unit={unit}", token=token))
    assert week["missing"] == []
    return {to_do["kind"]: to_do for to_do in week["to_dos"]}


def test_unit_above_sees_the_same_week(embedded: System) -> None:
    create_member(embedded, "1760", 2)
    create_member(embedded, "1760", 9)
    own, above = (
        to_dos(embedded, "1760", reader)["call_newcomers"] for reader in ("1760", "varmland")
    )
    assert [(e["count"], e["is_undone"]) for e in (own, above)] == [(2, True)] * 2


def test_district_sees_undone_things_until_branch_acts(embedded: System) -> None:
    def undone() -> dict[str, int]:
        embedded.settle()
        items = ok(embedded.call("GET", "mail", "/week/undone?unit=varmland"))["items"]
        assert items[0]["unit"] == "varmland"
        [branch] = [unit for unit in items if unit["unit"] == "1761"]
        return {to_do["kind"]: to_do["count"] for to_do in branch["to_dos"]}

    create_member(embedded, "1761", 9)
    prospect = {"unit": "1761", "source": "conversation", "name": "Nyfiken Nilsson"}
    prospect |= {"phone": fake_person()["phone"], "consent_at": rfc3339(now())}
    ok(embedded.call("POST", "membership", "/prospects", prospect))
    calls = to_dos(embedded, "1761", "1761")["call_newcomers"]
    assert calls["count"] == 1
    assert calls["others"] == 1
    assert undone() == {"call_newcomers": 1, "plan_activity": 0}
    # Most of the district's 16 branches have no members.
    assert to_dos(embedded, "varmland", "varmland")["support_branches"]["count"] < 16

    start = now() + timedelta(days=3)
    activity = {"unit": "1761", "kind": "social", "title": "Fika", "mode": "physical"}
    activity |= {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=1))}
    ok(embedded.call("POST", "campaign", "/activities", activity))
    assert undone() == {"call_newcomers": 1}


def test_ended_activity_is_listed_only_for_those_who_can_report_it(embedded: System) -> None:
    unit = unused_branch()
    start = now() - timedelta(days=1)
    create_member(embedded, unit, 2)
    activity = {"unit": unit, "kind": "social", "title": "Fika", "mode": "physical"}
    activity |= {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=1))}
    ok(embedded.call("POST", "campaign", "/activities", activity))
    assert to_dos(embedded, unit, unit)["report_activities"]["count"] == 1
    token = embedded.token("membership:read", unit=unit)
    assert ok(embedded.call("GET", "mail", f"/week?unit={unit}", token=token))["to_dos"] == []


def test_lapses_wait_for_a_reminder_and_calls_are_one_line(embedded: System) -> None:
    unit = unused_branch()
    create_member(embedded, unit, 2, paid_until=str(today()))
    create_member(embedded, unit, 900, paid_until=str(today() - timedelta(days=500)))
    listed = to_dos(embedded, unit, unit)
    assert "end_lapses" not in listed
    assert listed["remind_of_fee"]["count"] == 1
    [calls] = [to_do for kind, to_do in listed.items() if kind.startswith("call_")]
    counts = ok(embedded.call("GET", "membership", f"/call-list/counts?unit={unit}"))
    assert calls["count"] + calls["others"] == counts["all"] == 2

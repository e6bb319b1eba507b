"""An officer cannot change the register unseen, and the log itself reveals no secrets."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.localisation import clock
from infra.security.caller import Person
from services.access.roles.scopes import scopes_of
from tests.access.client import ok
from tests.conftest import System
from tests.membership.client import Client
from tests.support.branches import unused_branch

TODAY = str(clock.today())
DEPARTURE = {"left_on": TODAY, "reason": "own_request"}


class Branch:
    """A branch with a chair and a member."""

    def __init__(self, system: System) -> None:
        self.api = Client.of(system.running["membership"])
        self.unit = unused_branch()
        self.chair = self.api.post_member(unit=self.unit, name="Olle Ord")
        self.api.appoint(self.chair, self.unit, "chair")
        self.member = self.api.post_member(unit=self.unit, name="Vera Ek")
        self.path = f"/members/{self.member['id']}"

    def token(self, hours_old: int = 0) -> str:
        verified_at = clock.now() - timedelta(hours=hours_old)
        person = Person(UUID(self.chair["id"]), uuid4(), ("chair",), self.unit, verified_at)
        return self.api.token(
            scopes_of(["chair"]), self.unit, subject=self.chair["id"], person=person
        )

    def changes(self, routine: str = "false") -> list[dict[str, Any]]:
        log = self.api.with_purpose(f"/audit?routine={routine}", token=self.token()).json()
        assert log["missing"] == []
        return [entry for entry in log["items"] if entry["kind"] == "change"]


@pytest.fixture
def branch(embedded: System) -> Branch:
    return Branch(embedded)


def test_undone_departure_is_shown_once_to_the_chair_and_the_member(branch: Branch) -> None:
    for part, body in (("leave", DEPARTURE), ("leave/void", {"left_on": TODAY})):
        for _ in range(2):
            ok(branch.api.send("POST", f"{branch.path}/{part}", body, branch.token()))

    changes = branch.changes()
    assert [
        (change["effect"], change["actor"]["name"], change["member_name"]) for change in changes
    ] == [
        ("membership_restored", "Olle Ord", "Vera Ek"),
        ("membership_ended", "Olle Ord", "Vera Ek"),
    ]
    own = branch.api.sign_in(branch.member)
    unnamed = [change | {"member_name": None} for change in changes]
    assert branch.api.get("/me/changes", own)["items"] == unnamed
    exported = branch.api.get("/me/export", own)["mentions"]["changes"]
    assert [change["operation"] for change in exported] == ["join", "leave", "void_departure"]


def test_unattended_session_cannot_end_move_or_change_settings(branch: Branch) -> None:
    stale = branch.token(hours_old=1)
    club = f"{branch.unit}-club"
    unit = {"code": club, "name": "Klubben", "kind": "association", "parent": branch.unit}
    ok(branch.api.send("POST", "/units", unit, stale))
    for method, path, body in (
        ("POST", f"{branch.path}/leave", DEPARTURE),
        ("POST", f"{branch.path}/transfer", {"unit": club, "on": TODAY}),
        ("POST", f"{branch.path}/correct", {"unit": club}),
        ("PATCH", "/joining/rule", branch.api.get("/joining/rule")),
    ):
        assert "confirmation_needed" in branch.api.send(method, path, body, stale).text, path
    correction = {"unit": branch.unit, "joined_on": "2024-05-07"}
    ok(branch.api.send("POST", f"{branch.path}/correct", correction, stale))

    assert [change["operation"] for change in branch.changes()] == [
        "correct_membership",
        "register_unit",
    ]


def test_move_names_the_member_only_to_the_new_chair(branch: Branch, embedded: System) -> None:
    other = Branch(embedded)
    ok(branch.api.send("POST", f"{branch.path}/transfer", {"unit": other.unit, "on": TODAY}))

    [left] = branch.changes()
    [came] = other.changes()
    assert left["effect"] == "moved_out"
    assert left["unit"] == branch.unit
    assert left["member_name"] is None
    assert branch.member["id"] not in str(branch.changes("true"))
    assert came["effect"] == "moved_in"
    assert came["member_name"] == "Vera Ek"


def test_union_consent_and_pseudonymising_leave_no_trace_of_the_member(branch: Branch) -> None:
    before = len(branch.changes("true"))
    ok(branch.api.send("PUT", f"{branch.path}/union-contact", {"agreed": True}))
    ok(branch.api.send("POST", f"{branch.path}/correct", {"joined_on": "2024-05-07"}))
    code_name = ok(branch.api.send("POST", f"{branch.path}/pseudonymise", {}))

    changes = branch.changes("true")
    assert len(changes) == before + 1
    assert branch.member["id"] not in str(changes)
    assert code_name["id"] not in str(changes)


def test_routine_changes_of_all_services_are_paged_together(
    branch: Branch, embedded: System
) -> None:
    campaign = {"unit": branch.unit, "name": "Skolan", "starts_on": TODAY, "method": "listen"}
    for _ in range(2):
        ok(embedded.call("POST", "campaign", "/campaigns", campaign))
        branch.api.post_member(unit=branch.unit)

    operations = []
    cursor = ""
    for _ in range(4):
        page = branch.api.get(f"/audit?routine=true&limit=1{cursor}", branch.token())
        operations += [change["operation"] for change in page["items"]]
        cursor = f"&cursor={page['next']}"
    assert operations == ["join", "create_campaign"] * 2
    assert branch.changes() == []


def test_chair_sees_voters_whom_a_higher_unit_adds_or_takes_away(branch: Branch) -> None:
    club = f"{branch.unit}-club"
    unit = {"code": club, "name": "Klubben", "kind": "association", "parent": branch.unit}
    ok(branch.api.send("POST", "/units", unit))
    ok(branch.api.send("PATCH", f"/units/{club}", {"parent": unused_branch(), "on": TODAY}))
    voter = {"name": "Ny Röst", "unit": branch.unit, "joined_on": TODAY, "source": "digital"}
    ok(branch.api.send("POST", "/members/batch", {"items": [voter]}))

    assert [change["operation"] for change in branch.changes()] == ["join_batch", "change_unit"]


def test_log_names_a_changed_member_only_for_a_purpose_that_they_can_see(branch: Branch) -> None:
    path = "/audit?routine=true"
    assert "Vera Ek" not in str(branch.api.get(path, branch.token()))
    assert "Vera Ek" in branch.api.with_purpose(path, token=branch.token(), purpose="Kontroll").text

    member_id = branch.member["id"]
    own = branch.api.token("me", "", subject=member_id, person=Person(UUID(member_id), uuid4()))
    assert "Kontroll" in str(branch.api.get("/me/access-log", own))

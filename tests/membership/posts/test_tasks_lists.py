"""Tests the lists of tasks, mentors and nominations: names, counts and protected identities."""

from dataclasses import dataclass
from typing import Any

import pytest

from infra import clock
from tests.membership.client import Client
from tests.membership.factories.members import Row

TODAY = str(clock.today())
CONSENT = {"tasks": True, "posts": True, "consent_at": "2024-06-01T10:00:00Z"}
ELECTED = {"title": "Kassör", "sphere": "party", "mandate_until": TODAY}
LISTS = ("assignments", "mentors", "mentorships", "willing-members", "nominations")


@dataclass
class Branch:
    """Sends requests with the branch's own token."""

    membership: Client
    unit: str

    def send(self, method: str, path: str, body: Row) -> Row:
        token = self.membership.token(unit=self.unit)
        response = self.membership.send(method, path, body, token)
        assert response.ok, response.text
        row: Row = response.json()
        return row

    def join(self, **details: Any) -> str:
        return str(self.membership.post_member(unit=self.unit, **details)["id"])

    def assign(self, member_id: str, role: str, **more: str) -> str:
        body = {"member_id": member_id, "unit": self.unit, "role": role, "started_on": TODAY}
        return str(self.send("POST", "/assignments", body | more)["id"])

    def pair(self, mentor: str, mentee: str) -> Row:
        return {"mentor_id": mentor, "mentee_id": mentee, "unit": self.unit, "started_on": TODAY}

    def agree(self, member_id: str, **changes: bool) -> None:
        self.send("PUT", f"/members/{member_id}/willingness", CONSENT | changes)

    def items(self, path: str, caller: str | None = None, query: str = "") -> list[Row]:
        path = f"/{path}?unit={self.unit}&{query}"
        rows: list[Row] = self.membership.with_purpose(
            path, token=self.membership.token(unit=caller or self.unit)
        ).json()["items"]
        return rows

    def counts(self, caller: str) -> dict[str, int]:
        counts = self.membership.with_purpose(
            f"/tasks/counts?unit={self.unit}", token=self.membership.token(unit=caller)
        ).json()
        return {name: count for name, count in counts.items() if count}


@dataclass
class Protected:
    """A protected member who is willing, elected, a mentor and a mentee."""

    branch: Branch
    member_id: str
    other_id: str
    assignment_id: str
    mentorship_ids: list[str]


@pytest.fixture(scope="module")
def vera(membership: Client) -> Protected:
    branch = Branch(membership, "1272")
    vera, other = branch.join(protected=True, competences=["ekonomi"]), branch.join()
    branch.agree(vera)
    branch.assign(vera, "elected_post", **ELECTED)
    branch.assign(other, "mentor")
    assignment_id = branch.assign(vera, "mentor")
    pairs = (branch.pair(vera, other), branch.pair(other, vera))
    ids = [branch.send("POST", "/mentorships", pair)["id"] for pair in pairs]
    return Protected(branch, vera, other, assignment_id, ids)


@pytest.mark.parametrize("path", LISTS)
@pytest.mark.parametrize("above", ["skane", "SE"])
def test_protected_member_is_listed_only_in_own_unit(
    vera: Protected, path: str, above: str
) -> None:
    assert vera.member_id in str(vera.branch.items(path))
    assert vera.member_id not in str(vera.branch.items(path, above))


def test_protected_member_is_counted_only_in_own_unit(membership: Client, vera: Protected) -> None:
    alone = dict.fromkeys(("willing", "candidates", "elected_posts", "ending_mandates"), 1)
    both = dict.fromkeys(("held_tasks", "mentors", "mentorships"), 2)

    assert vera.branch.counts("1272") == alone | both
    assert vera.branch.counts("skane") == {"held_tasks": 1, "mentors": 1}
    assert [each["mentees"] for each in vera.branch.items("mentors", "skane")] == [0]
    nominations = membership.get("/nominations?unit=1272")
    assert (nominations["candidates"], nominations["holders"]["members"]) == ([], 0)


@pytest.mark.parametrize("above", ["skane", "SE"])
def test_unit_above_cannot_change_protected_members_roles(
    membership: Client, vera: Protected, above: str
) -> None:
    member, assignment = f"/members/{vera.member_id}", f"/assignments/{vera.assignment_id}"
    token, ending = membership.token(unit=above), {"ended_on": TODAY}
    attempts: list[tuple[str, str, Row]] = [
        ("PUT", f"{member}/willingness", CONSENT),
        ("PUT", f"{member}/gender", {"gender": "woman"}),
        ("PUT", f"{assignment}/evaluation", {"grade": 3}),
        ("POST", f"{assignment}/end", ending),
        ("POST", f"{assignment}/void", {}),
        *(("POST", f"/mentorships/{each}/end", ending) for each in vera.mentorship_ids),
    ]
    for method, path, body in attempts:
        assert membership.send(method, path, body, token).status_code == 403, path


@pytest.mark.parametrize("above", ["skane", "SE"])
def test_unit_above_cannot_give_protected_member_a_role(
    membership: Client, vera: Protected, above: str
) -> None:
    branch, mentee = vera.branch, vera.branch.join()
    role = {"member_id": vera.member_id, "unit": branch.unit, "started_on": TODAY}
    attempts = [
        ("/assignments", role | {"role": "activity_leader"}, "member_id"),
        ("/assignments", role | {"role": "registrar"}, "member_id"),
        ("/mentorships", branch.pair(vera.other_id, vera.member_id), "mentee_id"),
        ("/mentorships", branch.pair(vera.member_id, mentee), "mentor_id"),
    ]
    for path, body, field in attempts:
        status, problem = membership.post(path, body, token=membership.token(unit=above))
        assert (status, list(problem["errors"])) == (422, [field])


@pytest.mark.parametrize(("unit", "code", "count"), [("skane", "1277", 0), ("1278", "1278", 1)])
def test_calls_show_protected_mentor_and_mentee_only_in_own_unit(
    membership: Client, unit: str, code: str, count: int
) -> None:
    branch = Branch(membership, code)
    protected, other = branch.join(protected=True), branch.join(joined_on=TODAY)
    for mentor in (protected, other):
        branch.assign(mentor, "mentor")
    branch.send("POST", "/mentorships", branch.pair(protected, other))
    branch.send("POST", "/mentorships", branch.pair(other, protected))

    called = membership.with_purpose(
        f"/call-list?unit={code}&list=newcomers", token=membership.token(unit=unit)
    ).json()["items"]
    mentors = membership.with_purpose(
        f"/members/{branch.join()}/mentors", token=membership.token(unit=unit)
    ).json()["mentors"]

    assert [bool(each["member"]["mentorship"]) for each in called] == [bool(count)]
    assert [each["mentees"] for each in mentors if each["member_id"] == other] == [count]


def test_unit_above_ends_posts_and_its_own_roles_without_names(membership: Client) -> None:
    branch = Branch(membership, "1273")
    member = branch.join()
    ids = {branch.assign(member, "registrar"), Branch(membership, "skane").assign(member, "mentor")}
    branch.assign(member, "activity_leader")
    branch.send("PATCH", f"/members/{member}", {"protected": True})

    listed = membership.with_purpose(
        f"/assignments?member_id={member}", token=membership.token(unit="skane")
    ).json()["items"]

    assert {each["id"] for each in listed if "contact" not in each} == ids
    for each in ids:
        assert membership.with_purpose(
            f"/assignments/{each}/end", {"ended_on": TODAY}, token=membership.token(unit="skane")
        ).ok


def test_willing_members_are_filtered_paged_and_counted(membership: Client) -> None:
    branch = Branch(membership, "1275")
    first = branch.join(name="Först", joined_on="2024-01-01", competences=["ekonomi"])
    second, neither = branch.join(name="Sist"), branch.join()
    branch.agree(first)
    branch.agree(second, posts=False)
    branch.agree(neither, tasks=False, posts=False)
    branch.assign(first, "activity_leader")
    ended = branch.assign(second, "local", title="Koka kaffe")
    branch.send("POST", f"/assignments/{ended}/end", {"ended_on": TODAY})
    branch.assign(neither, "nominating_committee")
    branch.send("POST", "/tasks", {"unit": branch.unit, "title": "Dela flygblad"})

    def listed(query: str) -> list[tuple[str, int]]:
        rows = branch.items("willing-members", query=query)
        return [(each["name"], each["assignments"]) for each in rows]

    assert listed("") == listed("tasks=true") == [("Sist", 0), ("Först", 1)]
    cursor = membership.get("/willing-members?unit=1275&limit=1")["next"]
    for query in ("posts=true", "competence=ekonomi", f"member_id={first}", f"cursor={cursor}"):
        assert listed(query) == [("Först", 1)], query
    ones = ("open_tasks", "held_tasks", "ended_tasks", "candidates", "committee")
    assert branch.counts("1275") == {"willing": 2, **dict.fromkeys(ones, 1)}


def test_names_need_scope_and_purpose_and_are_logged(membership: Client) -> None:
    branch = Branch(membership, "1276")
    mentor = branch.join(name="Maja Mentor", email="maja.mentor@example.se")
    branch.agree(mentor)
    branch.assign(mentor, "mentor")
    branch.assign(mentor, "elected_post", **ELECTED)
    branch.send("POST", "/mentorships", branch.pair(mentor, branch.join()))

    def read(path: str, scopes: str) -> Any:
        return membership.with_purpose(f"/{path}?unit=1276", None, membership.token(scopes), path)

    for path in LISTS[1:]:
        assert "Maja" not in str(membership.get(f"/{path}?unit=1276"))
        assert read(path, "membership:read").status_code == 403
        text = read(path, "membership:read membership:names").text
        assert "Maja Mentor" in text
        assert "@" not in text
    log = membership.access_log(mentor)
    assert [each["purpose"] for each in log if each["what"] == "list"] == list(LISTS[1:])

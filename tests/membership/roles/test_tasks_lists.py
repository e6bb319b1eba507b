"""Tests the lists of tasks, mentors and nominations, with their names and counts."""

from dataclasses import dataclass
from typing import Any

from infra.localisation import clock
from tests.membership.client import Client
from tests.membership.factories.members import Row

TODAY = str(clock.today())
CONSENT = {"tasks": True, "offices": True, "consent_at": "2024-06-01T10:00:00Z"}
ELECTED = {"title": "Kassör", "sphere": "party", "mandate_until": TODAY}
LISTS = ("roles", "mentors", "mentorships", "willing-members", "nominations")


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
        return str(self.send("POST", "/roles", body | more)["id"])

    def pair(self, mentor: str, mentee: str) -> Row:
        return {"mentor_id": mentor, "mentee_id": mentee, "unit": self.unit, "started_on": TODAY}

    def agree(self, member_id: str, **changes: bool) -> None:
        self.send("PATCH", f"/members/{member_id}/willingness", CONSENT | changes)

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


def test_counts_agree_with_the_lists(membership: Client) -> None:
    branch = Branch(membership, "1272")
    vera = branch.join(competences=["ekonomi"])
    other = branch.join()
    branch.agree(vera)
    branch.assign(vera, "elected_office", **ELECTED)
    branch.assign(other, "mentor")
    branch.assign(vera, "mentor")
    for pair in (branch.pair(vera, other), branch.pair(other, vera)):
        branch.send("POST", "/mentorships", pair)
    alone = dict.fromkeys(("willing", "candidates", "elected_offices", "ending_mandates"), 1)
    both = dict.fromkeys(("held_tasks", "mentors", "mentorships"), 2)

    assert branch.counts("skane") == alone | both
    assert all(vera in str(branch.items(path, "skane")) for path in LISTS)


def test_willing_members_are_filtered_paged_and_counted(membership: Client) -> None:
    branch = Branch(membership, "1275")
    first = branch.join(name="Först", joined_on="2024-01-01", competences=["ekonomi"])
    second = branch.join(name="Sist")
    neither = branch.join()
    branch.agree(first)
    branch.agree(second, offices=False)
    branch.agree(neither, tasks=False, offices=False)
    branch.assign(first, "activity_leader")
    ended = branch.assign(second, "local", title="Koka kaffe")
    branch.send("POST", f"/roles/{ended}/end", {"ended_on": TODAY})
    branch.send("POST", "/tasks", {"unit": branch.unit, "title": "Dela flygblad"})

    def listed(query: str) -> list[tuple[str, int]]:
        rows = branch.items("willing-members", query=query)
        return [(willing_member["name"], willing_member["held_roles"]) for willing_member in rows]

    assert listed("") == listed("tasks=true") == [("Sist", 0), ("Först", 1)]
    cursor = membership.get("/willing-members?unit=1275&limit=1")["next"]
    for query in ("offices=true", "competence=ekonomi", f"member_id={first}", f"cursor={cursor}"):
        assert listed(query) == [("Först", 1)], query
    ones = ("open_tasks", "held_tasks", "ended_tasks", "candidates")
    assert branch.counts("1275") == {"willing": 2, **dict.fromkeys(ones, 1)}


def test_names_need_scope_and_purpose_and_are_logged(membership: Client) -> None:
    branch = Branch(membership, "1276")
    mentor = branch.join(name="Maja Mentor", email="maja.mentor@example.se")
    branch.agree(mentor)
    branch.assign(mentor, "mentor")
    branch.assign(mentor, "elected_office", **ELECTED)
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
    assert [access["purpose"] for access in log if access["what"] == "list"] == list(LISTS[1:])

"""Tests that a small branch sees its results, over HTTP and on the member's page."""

from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from infra import clock
from tests.conftest import System
from tests.process import answer_token, eventually

BRANCH = "1276"
"""Klippan, whose members no other test asks."""

OPEN_FOR = timedelta(seconds=15)
RESULTS = [(12, 8), (11, 10), (22, 3), (25, 0), (18, 12), (3, 1)]
"""Each question is answered by the first members, so the second has the same 20 and one more."""


def post(system: System, service: str, path: str, body: Any, token: str | None = None) -> Any:
    """Send a request, by default with the branch's own token."""
    response = system.call("POST", service, path, body, token or system.token(unit=BRANCH))
    assert response.ok, response.text
    return response.json()


def register(system: System) -> str:
    joined = {"unit": BRANCH, "joined_on": str(clock.today()), "source": "digital"}
    return str(post(system, "membership", "/members", {**joined, "name": "Kim Öst"})["id"])


def consult(system: System, members: list[str], yes: int, no: int) -> str:
    """Ask the branch, let the first members answer, and return the consultation's id."""
    consultation_id, now = str(uuid4()), clock.now()
    times = {"opens_at": clock.rfc3339(now), "closes_at": clock.rfc3339(now + OPEN_FOR)}
    question = {"id": consultation_id, "question": "Ska vi?", "options": ["Ja", "Nej"]}
    post(system, "campaign", "/consultations", {"unit": BRANCH, **question, **times})
    for member, option in zip(members, [0] * yes + [1] * no, strict=False):
        path = f"/consultations/{consultation_id}/answers"
        post(system, "campaign", path, {"option": option}, answer_token(member, consultation_id))
    return consultation_id


@pytest.mark.long
def test_branch_sees_every_result_with_five_answers(page: Page, embedded: System) -> None:
    members = [register(embedded) for _ in range(30)]
    embedded.settle()
    *asked, too_few = [consult(embedded, members, *counts) for counts in RESULTS]

    def get(path: str, token: str) -> Any:
        return embedded.call("GET", "campaign", f"/consultations/{path}", token=token).json()

    def open_page(consultation_id: str) -> None:
        body = {"consultation_id": consultation_id, "member_ids": members[:1]}
        links = post(embedded, "access", "/consultation-links", body, embedded.token())["links"]
        page.goto("about:blank")
        page.goto(f"{embedded.url('access')}/svara#r={links[0]['key']}")

    member = answer_token(members[0], too_few)
    eventually(lambda: get(f"{too_few}/question", member)["counts"], "the last one is closed")

    branch = embedded.token(unit=BRANCH)
    counts = [get(f"{each}/results?unit={BRANCH}", branch)["counts"] for each in (*asked, too_few)]
    assert counts == [[12, 8], [11, 10], [22, 3], [25, 0], [18, 12], [None, None]]
    for consultation_id, (yes, no) in zip(asked, RESULTS, strict=False):
        open_page(consultation_id)
        expect(page.get_by_role("listitem")).to_contain_text([f"{yes} (", f"{no} ("])
        expect(page.get_by_text("Visas inte")).to_have_count(0)
    open_page(too_few)
    expect(page.get_by_text("Visas inte, eftersom färre än fem svarade.")).to_be_visible()

"""A caller that never pauses between services, and follows only the retry rule of the guide."""

import signal
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import uuid4

import pytest
import requests
from nameko.exceptions import RemoteError

from infra.localisation import clock
from infra.security.scopes import STABLE_ONLY
from tests.conftest import System
from tests.servers import RabbitServer
from tests.support.branches import unused_branch
from tests.support.process import TIMEOUT_SECONDS
from tests.support.rpc import stock_proxy

pytestmark = [pytest.mark.slow, pytest.mark.extended]

BRANCH = unused_branch()
MEMBERS = 20
SCOPES = f"membership:write campaign:write training:read training:write {STABLE_ONLY}"


def call(system: System, service: str, path: str, body: Any = None) -> Any:
    """Call as a connection of the branch does. Retry after 429 and 503, and after nothing else."""
    headers = {"Authorization": f"Bearer {system.token(SCOPES, BRANCH)}"}
    method = "GET" if body is None else "POST"
    url = system.url(service) + path
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        response = requests.request(method, url, json=body, headers=headers, timeout=30)
        if response.status_code not in (429, 503) or time.monotonic() > deadline:
            assert response.ok, response.text
            return response.json()
        time.sleep(int(response.headers["Retry-After"]))


def counters(system: System) -> Counter[str]:
    system.settle()
    report = system.call("GET", "metrics", f"/annual-report?unit={BRANCH}").json()
    board = system.call("GET", "metrics", f"/goals?unit={BRANCH}").json()
    goals = {goal["key"]: goal["value"] or 0 for goal in board["goals"]}
    return Counter(
        recruited=goals["members_recruited"],
        conversations=goals["conversations"],
        courses=report["figures"]["courses_completed"] or 0,
    )


def test_new_members_are_usable_at_once_and_counted_exactly(system: System) -> None:
    before = counters(system)
    today = str(clock.today())
    courses = call(system, "training", "/courses?kind=member_education")["items"]
    course = next(listed_course for listed_course in courses if not listed_course["required"])
    plan = {"course_id": course["id"], "unit": BRANCH, "starts_on": today, "mode": "physical"}
    session_id = call(system, "training", "/sessions", plan | {"municipality": BRANCH})["id"]

    def join_and_report(number: int) -> None:
        member_id = str(uuid4())
        member = {"unit": BRANCH, "joined_on": today, "source": "digital", "name": f"Kim {number}"}
        call(system, "membership", "/members", member | {"id": member_id})
        report = {"unit": BRANCH, "arena": "door", "held_on": today, "logged_by": member_id}
        call(system, "campaign", "/conversations", report | {"id": str(uuid4()), "count": 1})
        completion = {"id": str(uuid4()), "member_id": member_id, "completed_on": today}
        if number % 2:
            call(system, "training", f"/sessions/{session_id}/completions", completion)
        else:
            items = [completion | {"session_id": session_id}]
            batch = call(system, "training", "/completions/batch", {"items": items})
            assert batch["rejected"] == 0, batch

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(join_and_report, range(MEMBERS)))

    added = Counter(recruited=MEMBERS, conversations=MEMBERS, courses=MEMBERS)
    assert counters(system) == before + added


def test_unknown_unit_is_retryable_only_while_membership_is_silent(
    real: System, broker: RabbitServer
) -> None:
    report = {"unit": "nowhere", "arena": "door", "held_on": str(clock.today()), "count": 1}
    membership = real.running["membership"].process
    real.settle()

    with stock_proxy(broker.uri, real.token()) as rpc:
        membership.send_signal(signal.SIGSTOP)
        try:
            late = real.call("POST", "campaign", "/conversations", report)
            with pytest.raises(RemoteError, match="unavailable: "):
                rpc.campaign.log_conversation(**report)
            url = f"{real.url('campaign')}/activities/open?unit=nowhere"
            without_token = requests.get(url, timeout=30)
            ordinary = real.call("GET", "campaign", f"/conversations?unit={BRANCH}")
        finally:
            membership.send_signal(signal.SIGCONT)
    real.settle()

    assert late.status_code == 503
    assert late.headers["Retry-After"] == "1"
    assert without_token.status_code == 422
    assert ordinary.status_code == 200
    assert real.call("POST", "campaign", "/conversations", report).json()["type"] == "unknown_unit"

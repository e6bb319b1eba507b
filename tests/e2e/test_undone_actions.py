"""After a merge of members, a transfer or a departure is undone, it is as if it had never happened.

Each test begins two runs from the same stored state, and compares what all services then answer:

    earlier work   the action   work in between   the undo   later work
    earlier work                work in between              later work

The work in between has only requests that both runs accept. The later work is not chosen in that
way, so both runs must accept the same requests. A seed decides all the work, and the output of a
failed test lists it.
"""

import json
import re
import sys
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from random import Random
from typing import Any
from uuid import UUID, uuid4

import pytest
import requests

from infra.config import SERVICES
from infra.localisation import clock
from infra.security.caller import Person
from tests.e2e.member_work import ALL_WORK, BRANCHES, DAILY_WORK, Party, Request
from tests.support import fork_server
from tests.support.example_counts import examples
from tests.support.process import SHARED, STORED_STATE
from tests.web.actions.harness.comparison import ID, TIME
from tests.web.actions.harness.installation import EMPTY, Installation

pytestmark = pytest.mark.slow

LEFT_OUT = {
    **dict.fromkeys(
        ("access_log", "audit", "changes", "sign_in_changes", "membership_notices"), "a log"
    ),
    **dict.fromkeys(("mail", "last_mail"), "mail that has gone"),
    **dict.fromkeys(
        ("campaign.units", "training.units", "training.transfers", "training.departures"),
        "a service's log of the events that it has heard, also of those that were corrected",
    ),
    "unit_names": "it explains the units in those logs",
    "details_changed_at": "it logs when the details were last written, which an undo does too",
    "transfers.id": "it is a serial number",
    "imposed_addresses": "a log of who could have signed in with another record's address",
    "access": "what lets somebody sign in is revoked for good, and the undo says so",
    **dict.fromkeys(("revision", "event_revision", "version"), "it counts the changes"),
}
"""The fields of the answers that may differ, and why."""
ENDINGS_LEFT_OUT = tuple(f".{name}" for name in LEFT_OUT)


@pytest.fixture(scope="module")
def installation(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Installation]:
    home = tmp_path_factory.mktemp("undone")
    with closing(fork_server.start(SERVICES, home, SHARED | STORED_STATE)) as running:
        system = Installation(dict.fromkeys(SERVICES, running), "embedded")
        for service in SERVICES:
            running.wait_for_events(service)
        system.ask("mark", EMPTY)
        yield system


def send(system: Installation, request: Request) -> requests.Response:
    service, method, path = request.line.split()
    running = system.running[service]
    token = running.token()
    if request.member:
        person = Person(UUID(request.member), uuid4(), verified_at=clock.now())
        token = running.token("me", BRANCHES[0], subject=request.member, person=person)
    headers = {"Authorization": f"Bearer {token}", "X-Purpose": "Testing"}
    body = None if method == "GET" else request.body
    url = running.url(service) + path
    response = running.http.request(method, url, json=body, headers=headers, timeout=60)
    assert response.status_code < 500, f"{request}: {response.text}"
    return response


def perform(system: Installation, work: Sequence[Request]) -> list[Request]:
    """Send the requests, and return those that are accepted."""
    accepted = []
    for request in work:
        response = send(system, request)
        print(response.status_code, request, "" if response.ok else response.text, file=sys.stderr)
        if response.ok:
            accepted.append(request)
        if response.ok and re.search("/roles|/transfer|/leave", request.line):
            system.running["campaign"].wait_for_events("campaign")
            system.running["training"].wait_for_events("training")
    system.settle()
    return accepted


def require(system: Installation, work: Sequence[Request]) -> None:
    assert perform(system, work) == list(work)


def readings(party: Party) -> Iterator[str]:
    for member in party.members:
        for page in ("export", "profile", "history", "journey"):
            yield f"membership GET /members/{member}/{page}"
        yield f"training GET /members/{member}/courses"
    for session in party.sessions:
        yield f"training GET /sessions/{session}"
        yield f"training GET /sessions/{session}/enrolments"
    for activity in party.activities:
        yield f"campaign GET /activities/{activity}/signups"
    for area in party.areas:
        yield f"campaign GET /areas/{area}/assignments"
    for unit in BRANCHES:
        yield f"metrics GET /goals?unit={unit}"
    period = f"from={party.day(-30)}&to={party.day(30)}"
    yield f"campaign GET /activities?unit=SE&{period}"
    yield f"campaign GET /conversations?unit=SE&{period}"
    yield f"campaign GET /campaigns/{party.campaign}/progress"
    yield f"campaign GET /hosting?unit={BRANCHES[0]}"
    yield "membership GET /leader-offers"
    for listing in ("roles", "mentorships", "duplicates", "fees/counts", "call-list/counts"):
        yield f"membership GET /{listing}?unit=SE"
    yield "training GET /completions?unit=SE"
    # The cancelled ones are a log for other systems. The exports have those that were owed.
    for status in ("open", "overdue", "met", "met_late"):
        yield f"training GET /obligations?unit=SE&status={status}"


def facts(place: str, value: Any, known_ids: str) -> Iterator[str]:
    """Yield a line for each field and list item, without the ids and times that a run makes."""
    if isinstance(value, dict):
        for key, child in value.items():
            if not f"{place}.{key}".endswith(ENDINGS_LEFT_OUT):
                yield from facts(f"{place}.{key}", child, known_ids)
    elif isinstance(value, list):
        for item in value:
            fields = [fact.removeprefix(place) for fact in facts(place, item, known_ids)]
            yield f"{place}: {' '.join(sorted(fields))}"
    else:
        text = TIME.sub("<time>", json.dumps(value, ensure_ascii=False))
        yield f"{place}={ID.sub(lambda id_: id_[0] if id_[0] in known_ids else '<id>', text)}"


def read_all(system: Installation, party: Party, known_ids: str) -> list[str]:
    responses = {line: send(system, Request(line)) for line in readings(party)}
    assert {line: reply.text for line, reply in responses.items() if not reply.ok} == {}
    return sorted(
        fact for line, reply in responses.items() for fact in facts(line, reply.json(), known_ids)
    )


Steps = tuple[list[Request], list[Request]]
"""An action, and its undo."""


def merge(party: Party) -> Steps:
    path = f"membership POST /members/{party.bo}/merge"
    return [Request(path, {"into": party.anna})], [
        Request(f"{path}/void", {"are_different": False})
    ]


def transfer(party: Party) -> Steps:
    path = f"membership POST /members/{party.bo}/transfer"
    there, back = ({"unit": unit, "on": party.day(-1)} for unit in reversed(BRANCHES))
    return [Request(path, there)], [Request(path, back)]


def departure(party: Party) -> Steps:
    path = f"membership POST /members/{party.bo}/leave"
    day = {"left_on": party.day(-1)}
    return [Request(path, day | {"reason": "unpaid"})], [Request(f"{path}/void", day)]


def is_comparable(request: Request, action: Callable[[Party], Steps], party: Party) -> bool:
    """Leave out the work in between that means something else after the action."""
    is_about_bo = party.bo in request.line + str(request.body) or request.member == party.bo
    if action is merge:
        return not is_about_bo or not request.member  # A merged record's sessions are revoked.
    # A member who has moved on, or left, cannot be moved back.
    return not is_about_bo or not re.search("/transfer|/leave$", request.line)


@pytest.mark.property_test
@pytest.mark.parametrize("seed", range(examples(16)))
@pytest.mark.parametrize("action", [merge, transfer, departure])
def test_undone_action_leaves_what_a_run_without_it_leaves(
    installation: Installation, action: Callable[[Party], Steps], seed: int
) -> None:
    system = installation
    party = Party(Random(seed))
    system.ask("back_to", EMPTY)
    require(system, party.founding())
    earlier = perform(system, party.work(45, DAILY_WORK))
    between = [step for step in party.work(24, ALL_WORK) if is_comparable(step, action, party)]
    later = party.work(8, ALL_WORK)
    known_ids = system.ask("mark", "start") + str([earlier, between, later])
    doing, undoing = action(party)

    def run(*, has_action: bool) -> tuple[list[Request], list[str]]:
        print("\nWith the action:" if has_action else "\nWithout the action:", file=sys.stderr)
        system.ask("back_to", "start")
        require(system, doing if has_action else [])
        accepted = perform(system, between)
        require(system, undoing if has_action else [])
        at_once = read_all(system, party, known_ids)
        accepted_later = [f"accepts {request}" for request in perform(system, later)]
        in_the_end = [f"later, {line}" for line in read_all(system, party, known_ids)]
        return accepted, at_once + accepted_later + in_the_end

    # A refused request changes nothing, so a run also stands for one without that request.
    accepted, found = run(has_action=True)
    while True:
        between = accepted
        accepted, expected = run(has_action=False)
        if accepted == between:
            break
        between = accepted
        accepted, found = run(has_action=True)
        if accepted == between:
            break

    differences = [f"missing: {line}" for line in Counter(expected) - Counter(found)]
    differences += [f"extra: {line}" for line in Counter(found) - Counter(expected)]
    assert not differences, "\n".join(differences)


def test_log_shows_no_change_of_a_fee_for_a_merge_or_its_undo(installation: Installation) -> None:
    party = Party(Random(0))
    installation.ask("back_to", EMPTY)
    require(installation, [*party.founding(), *party.pay(party.anna), *party.pay(party.bo)])

    for step in merge(party):
        require(installation, step)

    log = send(installation, Request("membership GET /audit?unit=SE")).json()["items"]
    assert "member_merged" in [entry["kind"] for entry in log]
    assert [entry["effect"] for entry in log if entry["effect"]] == []

"""A caller of one district names the units, members and things of another.

Each route gets requests that are good but for one reference in the path, the body or the query. It
must refuse them, or tell and change nothing outside the caller's district. The routes are read from
the OpenAPI documents, so new ones are attacked as well.
"""

import re
from collections.abc import Callable, Iterator
from copy import deepcopy
from dataclasses import dataclass
from typing import Any

import pytest

from tests.attacks.test_rights import FROM_ANY_UNIT, FROM_THE_ROOT, place
from tests.contract.api import Api, Operation
from tests.contract.client import Answer
from tests.contract.given import IN_PATHS, Given
from tests.process import eventually

INSTANT = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+Z|\d{8}T\d{6}Z")

REFERENCES: dict[str, Callable[[Given], object]] = {
    **{name: IN_PATHS[name] for name in IN_PATHS if name.endswith("_id")},
    "area_id": lambda given: given.visited["area_id"],
    "areas": Given.area,
    "assignment_id": lambda given: given.visited["id"],
    "code": lambda given: given.home,
    "first": Given.member,
    "into": Given.member,
    "member_ids": Given.member,
    "members": Given.member,
    "mentee_id": Given.member,
    "mentor_id": lambda given: given.mentor_id,
    "parent": lambda given: given.home,
    "prospects": Given.prospect,
    "required": Given.course,
    "second": Given.member,
    "task_id": Given.task,
    "unit": lambda given: given.home,
    "units": lambda given: given.home,
}
"""What a field or parameter refers to: a thing of the other district."""

NO_REFERENCES = {
    "id": "the caller makes it up",
    "conference_id": "the party's conference is everybody's",
}

OPEN = {
    "campaign POST /activities/{activity_id}/attendance: members": "members go where they like",
    "campaign POST /activities/{activity_id}/signups: activity_id": "the activity is open to all",
    "training POST /sessions/{session_id}/enrolments: session_id": "the session is open to all",
}
"""References that change what another unit reads, and why they may."""

SHARED = {
    "campaign GET /conferences/{year}": "all units attend the party's conference",
    "campaign GET /templates": "it has the templates that others share",
    "campaign GET /units/{code}/calendar.ics": "it has the party's conference",
    "training GET /coverage": "it has the sessions that other units opened to all",
    "membership GET /members/{member_id}/access-log": "each read adds to it",
    "membership GET /members/{member_id}/export": "it has the access log",
}
"""What a unit reads, and why it changes without an attack."""


SINGLE = {"training POST /completions/batch": "training POST /sessions/{session_id}/completions"}
"""Batches whose items have what the address of the route for one has."""


@dataclass(frozen=True)
class Request:
    """A request, and the reference in it that is not the caller's own."""

    path: dict[str, str]
    body: Any
    query: dict[str, str]
    reference: str = ""


@pytest.fixture
def attacker(given: Given) -> Given:
    """What another district has."""
    return Given(given.api, "0184", "stockholms-lan")


@pytest.mark.long
@pytest.mark.parametrize("system", ["embedded"], indirect=True)
def test_nothing_of_another_district_is_told_or_changed(
    given: Given, attacker: Given, api: Api
) -> None:
    attempts = [(op, list(attacks(attacker, given, op))) for op in attacked(api)]
    reads = [(op, given.unsent(op)[0]) for op, _ in attempts if op.method == "GET"]
    eventually(lambda: is_overdue(given), "training finds what is overdue")
    before = read_all(given, reads)
    faults, accepted = [], []
    for op, requests in attempts:
        for request in requests:
            answer = send(attacker, op, request)
            if is_refused(answer):
                continue
            accepted.append(f"{op} with {request.reference}")
            in_path = request.reference.startswith("path")
            if in_path or given.home in answer.text:
                faults.append(f"{accepted[-1]}: {answer.status_code} {answer.text[:200]}")
        answer = send(attacker, op, good_request(attacker, op))
        if is_refused(answer):
            faults.append(f"{op}: its good request is refused: {answer.text[:300]}")
    after = read_all(given, reads)
    changed = [name for name in before if after[name] != before[name]]
    faults += [f"{name} changed:\n{before[name]}\n{after[name]}" for name in changed]
    assert not faults, "\n".join([*faults, "accepted:", *accepted])


def attacked(api: Api) -> list[Operation]:
    """The routes that act in a part of the organisation, with a token for that part."""
    open_to_all = FROM_ANY_UNIT | FROM_THE_ROOT
    with_token = [op for op in api.operations if op.scope not in (None, "campaign:answer")]
    return [op for op in with_token if place(op) not in open_to_all]


def send(caller: Given, op: Operation, request: Request) -> Answer:
    """The answer to a caller who has every scope in one district."""
    token = caller.api.token(unit=caller.district)
    return caller.api.send(op, request.path, request.body, request.query, token)


def is_refused(answer: Answer) -> bool:
    """Whether nothing was done, in a batch with no item."""
    if answer.status_code in (403, 404, 409, 422):
        return True
    assert answer.status_code in (200, 201), answer.text
    if b'"rejected"' not in answer.content:
        return False
    return all(result["status"] == "rejected" for result in answer.json()["results"])


def good_request(given: Given, op: Operation) -> Request:
    """A request that the route accepts."""
    body = None if op.body is None else given.body(op)
    return Request(given.path_values(op), body, given.query(op))


def attacks(attacker: Given, victim: Given, op: Operation) -> Iterator[Request]:
    """Good requests of the attacker's, each with one reference of the victim's."""
    good, theirs = good_request(attacker, op), victim.path_values(op)
    for name in theirs:
        if theirs[name] != good.path[name] and f"{op}: {name}" not in OPEN:
            yield Request({**good.path, name: theirs[name]}, good.body, good.query, f"path {name}")
    for name, _ in references(attacker.api, op, op.query):
        query = {**good.query, name: str(REFERENCES[name](victim))}
        yield Request(good.path, good.body, query, f"query {name}")
    for name, is_list in references(attacker.api, op, fields(attacker.api, op)):
        body, value = deepcopy(good.body), str(REFERENCES[name](victim))
        target = body["items"][0] if op.path.endswith("/batch") else body
        target[name] = [value] if is_list else value
        yield Request(good.path, body, good.query, f"body {name}")


def fields(api: Api, op: Operation) -> dict[str, Any]:
    """The fields of a body, or of an item of a batch."""
    single = api.operation(SINGLE.get(str(op), str(op).removesuffix("/batch")))
    found: dict[str, Any] = single.resolved(single.body or {}).get("properties", {})
    in_path = single.in_path if str(op) in SINGLE else ()
    return found | {name: {"format": "uuid"} for name in in_path}


def references(api: Api, op: Operation, schemas: Any) -> Iterator[tuple[str, bool]]:
    """The names that refer to something, and whether they hold a list."""
    for name, schema in schemas.items():
        is_id = "uuid" in (schema.get("format"), schema.get("items", {}).get("format"))
        if name in NO_REFERENCES or f"{op}: {name}" in OPEN or not (is_id or name in REFERENCES):
            continue
        if name not in REFERENCES:
            pytest.fail(f"Write what {name} of {op} refers to into REFERENCES in {__file__}.")
        yield name, "items" in schema


def is_overdue(given: Given) -> bool:
    """Whether time has changed the obligations of the member who joined long ago."""
    path = f"/obligations/summary?unit={given.home}"
    return bool(given.api.system.call("GET", "training", path).json()["overdue"])


def read_all(given: Given, reads: list[tuple[Operation, dict[str, str]]]) -> dict[str, str]:
    """What a unit reads of its own, without instants."""
    given.api.system.settle()
    token, answers = given.api.token(unit=given.home), {}
    for op, path in reads:
        if str(op) not in SHARED:
            answer = given.api.send(op, path, None, given.query(op), token)
            answers[str(op)] = re.sub(INSTANT, "", answer.text)
    return answers

"""Every route rejects invalid input, names the offending field, and changes nothing.

The routes, fields and constraints are read from the OpenAPI documents.
"""

from base64 import urlsafe_b64encode
from collections.abc import Iterator
from urllib.parse import quote
from uuid import uuid4

import pytest

from infra.config import SERVICES
from infra.core.error_codes import ERROR_CODES
from infra.localisation.texts import ADDRESSES
from tests.contract.api import Api, Operation
from tests.contract.client import Answer
from tests.contract.conftest import Unchanged
from tests.contract.seeded_data import EXAMPLES, IN_PATHS, SeededData
from tests.contract.wrong import MARK, Spoiled, spoiled, wrong_query
from tests.support.example_counts import sample_cases

ON_POSTGRESQL = pytest.mark.parametrize("system", ["real"], indirect=True)
"""Validation is the same in both modes, and PostgreSQL refuses more of what slips through it."""

CURSORS = (
    "[]",
    "{}",
    "null",
    "7",
    '"text"',
    "[null]",
    "[null,null]",
    '["2026-01-01",5]',
    '["2026-01-01",[]]',
    '[5,"2026-01-01"]',
    '["2026-01-01","x"]',
    '["2026-01-01","x","y"]',
    '["2026-02-30","00000000-0000-0000-0000-000000000000"]',
    '["a\\u0000"]',
    '["a\\u0000","b\\u0000"]',
    "[[[[]]]]",
    "[1e400]",
)
IN_QUERY = {"unit": "1280", "parent": "skane", "cursor": "x", "campaign_id": str(uuid4())}
FREE_TEXTS = {"assignee", "creator", "revision", "search", "topic", "workplace"}
"""Query parameters that accept invalid UTF-8, such as `%ff`.

Werkzeug passes such input on as the literal text "%ff", which is a valid value for these
parameters.
"""

NO_UUID = ("x", "%00", "%ff", "..", "{}", "0" * 32, "1" * 5000, f"{uuid4()}%0a", f"{{{uuid4()}}}")
NO_CODE = (
    "nowhere",
    "%00",
    "1280%00",
    "1280%0a",
    "%ff",
    "%ed%a0%80",
    "a%20b",
    "..%2F..%2Fetc",
    "%27%3B--",
    "%3Cscript%3E",
    "x" * 5000,
)
NO_YEAR = ("1899", "3000", "0", "-1", "abc", "1.5", "1e3", "%D9%A1%D9%A2", "9" * 40, "9" * 5000)
OF_THE_PAST = {
    "campaign POST /areas/campaigns",
    "campaign POST /areas/import/void",
    "campaign POST /areas/take-back",
    "campaign POST /phones/clear-up",
    "campaign POST /phones/clear-up/preview",
    "campaign POST /conversations/void",
    "membership POST /fees/search",
    "membership POST /members/search",
    "membership POST /member-numbers/search",
    "membership POST /member-list/search",
    "membership POST /names/search",
    "membership POST /call-list/search",
}
"""Routes that accept the code of a unit that has been closed down."""

ANY_UNIT = "access POST /me/token"
"""A page asks for the unit in its address. Where the member has no role, they get their highest."""

HOSTILE = {
    "code": NO_CODE,
    "unit": NO_CODE,
    "key": ("nothing", *NO_CODE),
    "name": NO_CODE,
    "connection": NO_CODE,
    "year": NO_YEAR,
}


def problem_of(answer: Answer, statuses: tuple[int, ...]) -> str:
    """Describe what is wrong with an error response, or return "" if it is correct."""
    if answer.status_code not in statuses:
        return f"{answer.status_code} {answer.text[:200]}"
    if answer.headers["Content-Type"] != "application/problem+json":
        return f"is {answer.headers['Content-Type']}"
    problem = answer.json()
    if problem["status"] != answer.status_code or not problem["title"]:
        return f"is no whole problem: {answer.text[:200]}"
    if problem["type"] not in ERROR_CODES:
        return f"has no code: {answer.text[:200]}"
    return ""


def fault(answer: Answer, wrong: Spoiled) -> str:
    """Describe what is wrong with the response to an invalid body, or return ""."""
    problem = problem_of(answer, (422,))
    if problem:
        return problem
    names = answer.json().get("errors", {})
    if not any(name == wrong.field or name.startswith(f"{wrong.field}.") for name in names):
        return f"names {list(names)[:3]}"
    if any(mark in answer.text for mark in wrong.marks):
        return f"repeats what was sent: {answer.text[:200]}"
    return ""


def format_faults(faults: list[tuple[str, str]]) -> str:
    """Format the first 40 failures for an assertion message, one per line."""
    return "\n".join(f"{what}: {why}" for what, why in faults[:40]) + f"\n{len(faults)} in all"


def test_every_route_has_valid_sample_request(api: Api) -> None:
    bodies = {str(op) for op in api.operations if op.body is not None}
    with_body = {name for name, example in EXAMPLES.items() if example.body}
    assert bodies == with_body, "EXAMPLES has a good body for each route, and no other."
    named = {name for op in api.operations for name in op.in_path}
    assert named == set(IN_PATHS), "IN_PATHS has a value for each name in an address, and no other."


@pytest.mark.extended
@ON_POSTGRESQL
@pytest.mark.parametrize("service", SERVICES)
def test_every_body_field_rejects_invalid_values(
    seeded: SeededData, api: Api, service: str, unchanged: Unchanged
) -> None:
    bodies = [(op, *seeded.unsent(op)) for op in api.of(service) if op.body is not None]
    cases = (
        (op, path, wrong)
        for op, path, good in bodies
        for wrong in spoiled(op, good, "" if str(op) in OF_THE_PAST else seeded.closed)
        if str(op) != ANY_UNIT or wrong.value not in (seeded.closed, f"{MARK}nowhere")
    )
    faults = []
    sent = 0
    with unchanged():
        for op, path, wrong in sample_cases(cases):
            sent += 1
            why = fault(api.send(op, path, wrong.body), wrong)
            if why:
                faults.append((f"{op} {wrong.field}={str(wrong.value)[:60]!a}", why))
        assert not faults, format_faults(faults)
    # A small service has only the two bodies that every service takes, for its dead letters.
    assert sent > min(50, 9 * len(bodies))


@pytest.mark.extended
@ON_POSTGRESQL
@pytest.mark.parametrize("service", SERVICES)
def test_every_query_parameter_rejects_invalid_values(
    seeded: SeededData, api: Api, service: str, unchanged: Unchanged
) -> None:
    routes = [(op, seeded.unsent_path(op)) for op in api.of(service) if op.query]
    cases = ((op, path, *wrong) for op, path in routes for wrong in wrong_queries(op))
    faults = []
    with unchanged():
        for op, path, name, query in sample_cases(cases):
            response = api.send(op, path, query=query)
            why = problem_of(response, (422,))
            if not why and name not in response.json().get("errors", {}):
                why = f"names {list(response.json().get('errors', {}))}"
            if not why and MARK in response.text:
                why = f"repeats what was sent: {response.text[:200]}"
            if why:
                faults.append((f"{op}?{query[:80]!a}", why))
        assert not faults, format_faults(faults)
    assert routes


@pytest.mark.extended
@ON_POSTGRESQL
@pytest.mark.parametrize("service", SERVICES)
def test_every_path_parameter_rejects_invalid_values(
    seeded: SeededData, api: Api, service: str, unchanged: Unchanged
) -> None:
    routes = [(op, *seeded.unsent(op)) for op in api.of(service) if op.in_path]
    cases = (
        (op, {**good, name: value}, name, body)
        for op, good, body in routes
        for name in op.in_path
        for value in HOSTILE.get(name, NO_UUID)
    )
    faults = []
    with unchanged():
        for op, path, name, body in sample_cases(cases):
            # The values are already percent-encoded, which is the only way to send invalid UTF-8.
            answer = api.send_as_it_is(op, op.path.format_map(path), body)
            # A public page ignores what follows a known unit, and says in HTML what is unknown.
            is_page = op.path.startswith(tuple(ADDRESSES.values())) and op.service == "access"
            is_shown = answer.status_code in (200, 404) and "<!doctype html>" in answer.text
            why = "" if is_page and is_shown else problem_of(answer, (404, 422))
            if why:
                faults.append((f"{op} {name}={path[name][:60]!a}", why))
        assert not faults, format_faults(faults)
    assert routes


def wrong_queries(op: Operation) -> Iterator[tuple[str, str]]:
    """Yield invalid query strings, as (expected error field, query string) pairs."""
    for name, schema in op.query.items():
        good = IN_QUERY.get(name) or str((schema.get("enum") or ["1"])[0])
        good = "true" if schema["type"] == "boolean" else good
        values = [quote(value, safe="") for value in wrong_query(schema, good)]
        if name == "cursor":
            values += [urlsafe_b64encode(text.encode()).decode() for text in CURSORS]
            values += [f"{MARK}cursor", "%C3%A5", "%ff", "A"]
        if name not in FREE_TEXTS:
            values += ["%ff", "%ed%a0%80"]
        yield from ((name, f"{name}={value}") for value in values)
        yield name, f"{name}={good}&{name}={good}"
    yield "x", "x=1"
    yield "(unknown)", f"{MARK}anna%40example.se=1"
    yield "(unknown)", f"{MARK}anna%40example.se=1&{MARK}anna%40example.se=2"
    yield "(unknown)", "%00=1"
    yield "(unknown)", f"{MARK * 500}=1"

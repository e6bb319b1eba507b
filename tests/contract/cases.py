"""Generates requests from a service's OpenAPI document and validates the responses."""

from collections import defaultdict
from collections.abc import Mapping
from random import Random

import requests
import schemathesis
from hypothesis import HealthCheck, Phase, given, seed, settings
from hypothesis import strategies as st
from schemathesis import Case, GenerationMode, Response
from schemathesis.checks import not_a_server_error
from schemathesis.specs.openapi.checks import (
    content_type_conformance,
    response_schema_conformance,
    status_code_conformance,
)

from tests.conftest import System
from tests.support.api_documents import full_document

CHECKS = [
    not_a_server_error,
    status_code_conformance,
    content_type_conformance,
    response_schema_conformance,
]
MAX_LINE_BYTES = 8192
UNITS = ("SE", "skane", "1280", "1281")


class Known:
    """Remembers ids from earlier responses, so that generated requests can use real data."""

    def __init__(self) -> None:
        self._ids: dict[str, list[str]] = defaultdict(list)

    def learn(self, case: Case, answer: Response) -> None:
        """Remember the ids in a successful JSON response."""
        if answer.status_code > 201 or answer.headers["content-type"] != ["application/json"]:
            return
        payload = answer.json()
        for item in [payload, *payload.get("items", [])]:
            if isinstance(item, dict) and isinstance(item.get("id"), str):
                self._ids[_noun(case)].append(item["id"])

    def put_into(self, case: Case, random: Random) -> None:
        """With 50% probability, put real unit codes and ids into the generated request.

        This lets some of the generated requests succeed.
        """
        if random.random() < 0.5:
            return
        ids = self._ids[_noun(case)]
        for part in (case.path_parameters, case.query, case.body):
            for name in part if isinstance(part, dict) else ():
                if name in ("unit", "code", "parent"):
                    part[name] = random.choice(UNITS)
                elif part is case.path_parameters and name.endswith("_id") and ids:
                    part[name] = random.choice(ids)


def send_many(system: System, service: str, count: int, number: int = 0) -> Mapping[int, int]:
    """Send generated requests, both valid and invalid, and count responses by status.

    The `number` argument is the random seed. Raises an error if a response fails a schemathesis
    check.
    """
    url = system.url(service)
    known = Known()
    status_counts = defaultdict[int, int](int)
    headers = {"Authorization": f"Bearer {system.token()}"}
    with requests.Session() as session:
        schema = schemathesis.openapi.from_dict(full_document(service))
        cases = st.one_of([schema.as_strategy(mode) for mode in GenerationMode])

        @seed(number)
        @settings(
            max_examples=count,
            database=None,
            phases=[Phase.generate],
            suppress_health_check=list(HealthCheck),
        )
        @given(case=cases, random=st.randoms(use_true_random=False))
        def send(case: Case, random: Random) -> None:
            known.put_into(case, random)
            _drop_unsendable_headers(case)
            response = case.call(base_url=url, session=session, headers=headers, timeout=30)
            status_counts[response.status_code] += 1
            if _has_long_line(response.request) and response.status_code in (414, 431):
                return
            # No watcher runs here, and `/health` says so with its documented status.
            is_unwell = (service, case.path, response.status_code) == ("access", "/health", 503)
            excluded = [not_a_server_error] if is_unwell else None
            case.validate_response(response, checks=CHECKS, excluded_checks=excluded)
            known.learn(case, response)

        send()
    return status_counts


def _drop_unsendable_headers(case: Case) -> None:
    """Remove generated headers that keep a request from reaching the service.

    eventlet refuses a second framing header, and the client's cookie jar fails on a host with
    brackets.
    """
    for name, value in [*(case.headers or {}).items()]:
        is_framing = name.lower() in ("content-length", "transfer-encoding")
        if is_framing or (name.lower() == "host" and {"[", "]"} & set(str(value))):
            del case.headers[name]


def _has_long_line(request: requests.PreparedRequest) -> bool:
    """Whether the web server refuses the request before any route sees it."""
    headers = (f"{name}: {value!s}\r\n" for name, value in request.headers.items())
    lines = (f"{request.method} {request.path_url} HTTP/1.1\r\n", *headers)
    return max(map(len, lines)) >= MAX_LINE_BYTES


def _noun(case: Case) -> str:
    return str(case.path).split("/")[1]

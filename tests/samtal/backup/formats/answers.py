"""Asks a version about its stored data, so that later versions can be asked the same."""

import hashlib
import json
import re
from datetime import datetime, timedelta
from itertools import islice
from typing import Any
from uuid import UUID, uuid4

from infra.config import SERVICES
from infra.security.caller import Person
from tests.conftest import System
from tests.contract.api import Api, Operation
from tests.contract.seeded_data import SeededData

NOT_RECORDED = re.compile(
    # These describe the running processes.
    r".* /(health|health/\w+|freshness|jobs|outages|status|mail-status|prometheus|rebuild)"
    r"|.* /(dead-letters|docs|openapi|events|sign-in|demo-roles|transport).*"
    # These are texts that come with the code or the programme.
    r"|.* /(guides|branches|privacy-notice|privacy-notice/source|me/vocabulary)|mail GET /templates"
    # These show sessions and invitations, or need a session, and a restore revokes those.
    r"|access GET /(sessions|holders|canvass-links|me/.*)"
)

INSTANT = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+(Z|\+00:00)")
NOW = "the time of the request"
LONGEST_TEST = timedelta(minutes=30)

Question = dict[str, Any]
"""An `operation`, with values for its `path` and `query`. A recorded one has an `answer` too."""


def choose_questions(seeded: SeededData) -> list[Question]:
    """Return a question for each route that reads stored data as JSON."""
    api = seeded.api
    questions = []
    for op in api.operations:
        is_json = op.answers.get(200) is not None and op.scope != "campaign:answer"
        if op.method == "GET" and is_json and not NOT_RECORDED.fullmatch(str(op)):
            query = seeded.query(op) | ({"limit": "200"} if "limit" in op.query else {})
            questions.append({"operation": str(op), "path": _fullest(seeded, op), "query": query})
    return [*questions, {"operation": "metrics GET /goals", "path": {}, "query": {"unit": "SE"}}]


def _fullest(seeded: SeededData, op: Operation) -> dict[str, str]:
    """Return the path of the thing with the longest answer, among those that its list has."""
    api = seeded.api
    paths = [seeded.unsent_path(op)]
    collection = f"{op.service} GET {op.path.partition('/{')[0]}"
    if len(op.in_path) == 1 and collection in map(str, api.operations):
        listing = api.operation(collection)
        items = api.send(listing, query=seeded.query(listing)).json().get("items", ())
        paths += [dict.fromkeys(op.in_path, item["id"]) for item in items if "id" in item]
    responses = [(path, api.send(op, path, query=seeded.query(op))) for path in paths]
    return max(responses, key=lambda pair: (pair[1].ok, len(pair[1].content)))[0]


def api_of(system: System, officer_id: str) -> Api:
    """Return a client that reads a member's own pages as this officer."""
    api = Api(system)
    api.person = Person(UUID(officer_id), uuid4())
    return api


def ask(api: Api, question: Question, stored_at: datetime) -> Any:
    op = api.operation(question["operation"])
    response = api.send(op, question["path"], query=question["query"])
    if not response.ok:
        return {"refused": response.text}
    answer = response.json()
    # Where a page ends can depend on the database, so all pages are compared as one.
    while "cursor" in op.query and answer["next"]:
        query = question["query"] | {"cursor": answer["next"]}
        page = api.send(op, question["path"], query=query).json()
        answer |= {"items": answer["items"] + page["items"], "next": page["next"]}
    return _without_present(answer, stored_at)


def _without_present(value: Any, stored_at: datetime) -> Any:
    """Leave out the time of the request, and the log entries that the questions have caused."""
    if isinstance(value, dict):
        return {name: _without_present(part, stored_at) for name, part in value.items()}
    if isinstance(value, list):
        rows = [_without_present(row, stored_at) for row in value]
        return [row for row in rows if not (isinstance(row, dict) and row.get("at") == NOW)]
    if isinstance(value, str) and INSTANT.fullmatch(value):
        age = datetime.fromisoformat(value) - stored_at
        return NOW if timedelta(0) <= age < LONGEST_TEST else value
    return value


def feed_digests(api: Api, heads: dict[str, int]) -> dict[str, str]:
    """Hash each feed up to a position. A published event never changes, not even by a field."""
    digests = {}
    for service in SERVICES:
        events = json.dumps(list(islice(api.feed(service), heads[service])), sort_keys=True)
        digests[service] = hashlib.sha256(events.encode()).hexdigest()
    return digests

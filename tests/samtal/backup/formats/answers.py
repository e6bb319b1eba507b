"""Records what a version answers about its stored data, and compares a later version with that.

A later version may add fields, order rows differently and remove a route, since `scripts/release`
guards the stable routes. Any other difference must be listed in `changed_answers.py`.
"""

import hashlib
import json
import re
from collections.abc import Iterator
from datetime import datetime, timedelta
from fnmatch import fnmatchcase
from itertools import islice
from typing import Any
from uuid import UUID, uuid4

from infra.config import SERVICES
from infra.security.caller import Person
from tests.conftest import System
from tests.contract.api import Api, Operation
from tests.contract.seeded_data import SeededData
from tests.samtal.backup.formats.changed_answers import CHANGED, RENAMED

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


def differences(question: Question, answer: Any, number: int) -> Iterator[str]:
    """Describe each field in which `answer` differs from the answer that format `number` gave."""
    changed = [name for last, names in CHANGED.items() if number <= last for name in names]
    renamed = [pair for last, pairs in RENAMED.items() if number <= last for pair in pairs.items()]
    operation = question["operation"]
    if isinstance(answer, dict) and "refused" in answer:
        if not any(fnmatchcase(f"{operation} ", pattern) for pattern in changed):
            yield f"{operation} is refused: {answer['refused']}"
        return
    recorded = _renamed(question["answer"], f"{operation} ", renamed)
    fields = {
        field
        for field, _ in _walk(recorded, f"{operation} ")
        if not any(fnmatchcase(field, pattern) for pattern in changed)
    }
    was, now = (_reduced(value, f"{operation} ", fields) for value in (recorded, answer))
    if was == now:
        return
    old, new = (_values_by_field(value, f"{operation} ") for value in (was, now))
    differing = [field for field in old if old[field] != new.get(field)]
    for field in differing:
        yield f"{field} was {old[field]}, and is {new.get(field, 'gone')}"
    if not differing:
        yield f"{operation} was {was}, and is {now}"


def _below(field: str, name: str) -> str:
    return field + name if field.endswith(" ") else f"{field}.{name}"


def _walk(value: Any, field: str) -> Iterator[tuple[str, Any]]:
    """Yield every part of an answer with its name, such as `campaign GET /areas items.name`."""
    yield field, value
    if isinstance(value, dict):
        for name, part in value.items():
            yield from _walk(part, _below(field, name))
    elif isinstance(value, list):
        for row in value:
            yield from _walk(row, field)


def _values_by_field(answer: Any, root: str) -> dict[str, list[Any]]:
    values: dict[str, list[Any]] = {}
    for field, value in _walk(answer, root):
        if not (value and isinstance(value, dict | list)):
            values.setdefault(field, []).append(value)
    return {field: sorted(found, key=repr) for field, found in values.items()}


def _renamed(value: Any, field: str, renamed: list[tuple[str, str]]) -> Any:
    if isinstance(value, list):
        return [_renamed(row, field, renamed) for row in value]
    if not isinstance(value, dict):
        return value
    result = {}
    for name, part in value.items():
        inner = _below(field, name)
        new_name = next((new for old, new in renamed if fnmatchcase(inner, old)), name)
        result[new_name] = _renamed(part, inner, renamed)
    return result


def _reduced(value: Any, field: str, fields: set[str]) -> Any:
    """Keep only `fields`, and sort the rows, whose order can depend on the database."""
    if isinstance(value, list):
        return sorted((_reduced(row, field, fields) for row in value), key=repr)
    if not isinstance(value, dict):
        return value
    names = sorted(name for name in value if _below(field, name) in fields)
    return {name: _reduced(value[name], _below(field, name), fields) for name in names}

"""Another system can follow every id, read every list in full, and trust a field's name."""

from base64 import urlsafe_b64encode
from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from typing import Any

import orjson
import pytest

from infra.config import SERVICES
from infra.security.scopes import CONNECTION_SCOPES, FIXED_ORDER, STABLE_ONLY
from infra.transport.http import openapi
from samtal.feeds.catalogue import public_event_classes
from samtal.installation.run import service_class
from scripts.published import documents
from tests.contract.api import Schema, types
from tests.contract.seeded_data import SeededData
from tests.contract.seeded_data.values import RECENT, TOMORROW

pytestmark = pytest.mark.slow

OTHER_NAMES = {
    "activity_id": {"series_id"},
    "conversation_id": {"corrects", "corrected_by"},
    "course_id": {"required"},
    "member_id": {"absent", "entered_by", "into_id", "leader_id", "merged_into", "recruited_by"},
}
NOT_FETCHED = {
    "It is the id of the object that contains it.": {"id", "obligation_id", "wave_id"},
    "The caller makes it up, and it names no record.": {"retry_id"},
    "It belongs to an event's envelope.": {"causationid", "event_id"},
    "docs/integrating.md says that it can only be compared.": {"areas", "entry_id", "task_id"},
}
STANDARD_SCHEMAS = {"Problem", "FeedEvent", "FeedPage"}
"""RFC 9457 and CloudEvents name the fields of the first two, and the feed is paged by position."""


@cache
def reference(service: str) -> dict[str, Any]:
    return openapi.document(service_class(service), stable=True)


def stable_fields() -> Iterator[tuple[str, str, Schema]]:
    """Yield the owner's name, the name and the schema of each field in a request or response."""
    for service in SERVICES:
        for owner, schema in reference(service)["components"]["schemas"].items():
            for name, field in schema.get("properties", {}).items():
                yield owner, name, field


def shape_of(field: Schema) -> str:
    field = field | field.get("anyOf", [{}])[0]
    if "$ref" in field:
        return "object"
    if "enum" in field:
        return "string"
    if "items" in field:
        return f"list of {shape_of(field['items'])}"
    if field.get("pattern", "").startswith("^[A-Za-z0-9](?:"):
        return "unit code"
    if field.get("format") in ("uuid", "date-time"):
        return str(field["format"])
    return " or ".join(sorted(types(field) - {"null"})).replace("integer", "number")


def test_field_name_has_one_type_in_all_services() -> None:
    shapes: dict[str, dict[str, str]] = defaultdict(dict)
    for owner, name, field in stable_fields():
        if owner not in STANDARD_SCHEMAS:
            shapes[name][shape_of(field)] = owner

    assert list(shapes["unit"]) == ["unit code"]
    assert {name: owners for name, owners in shapes.items() if len(owners) > 1} == {}


def test_every_published_id_can_be_listed_and_fetched() -> None:
    """`test_connection_scopes_open_every_stable_operation` checks the operations' scopes."""
    fields = [(name, field) for _, name, field in stable_fields()]
    events = documents.schemas()
    for event_class in public_event_classes():
        fields += events[event_class.type()]["properties"].items()
    ids = {name.replace("_ids", "_id") for name, field in fields if "uuid" in shape_of(field)}
    for service in SERVICES:
        paths = {path for path, methods in reference(service)["paths"].items() if "get" in methods}
        for path in paths:
            collection, _, name = path.removesuffix("}").rpartition("/{")
            if collection in paths:
                ids -= {name, *OTHER_NAMES.get(name, ())}

    assert ids == set().union(*NOT_FETCHED.values())


def test_connection_pages_every_list_by_a_key_that_cannot_change(seeded: SeededData) -> None:
    """A list only accepts a cursor with the columns of its sort key, which is normally the id."""
    api = seeded.api
    some_id = seeded.member_id
    keys = {
        "/conversations": [str(TOMORROW), some_id],
        "/counter-reports": [str(TOMORROW), some_id],
        "/templates": [f"{TOMORROW}T00:00:00Z", some_id],
        "/vocabulary": ["interest", "vård"],
    }
    token = api.token(" ".join([*CONNECTION_SCOPES, STABLE_ONLY]))
    for op in api.operations:
        if "cursor" in op.query and "get" in reference(op.service)["paths"].get(op.path, {}):
            cursor = urlsafe_b64encode(orjson.dumps(keys.get(op.path, [some_id]))).decode()
            for query in ({"cursor": cursor}, {"limit": 1}):
                answer = api.send(op, seeded.path_values(op), query=query, token=token)
                assert answer.ok, f"{op}: {answer.text}"


@pytest.mark.parametrize("scope", [STABLE_ONLY, FIXED_ORDER])
def test_session_that_moves_between_two_pages_is_read_once(seeded: SeededData, scope: str) -> None:
    api = seeded.api
    course_id = seeded.training.course()
    ids = [seeded.training.upcoming_session(course_id=course_id) for _ in range(2)]
    op = api.operation("training GET /sessions")
    token = api.token(f"training:read {scope}")
    query = {"course_id": course_id, "limit": 1}
    first = api.send(op, query=query, token=token).json()
    (unread,) = set(ids) - {first["items"][0]["id"]}

    seeded.training.write("PATCH", f"/sessions/{unread}", {"starts_at": f"{RECENT}T16:00:00Z"})

    rest = api.send(op, query=query | {"cursor": first["next"]}, token=token).json()
    assert [course_session["id"] for course_session in rest["items"]] == [unread]

"""Request bodies for people who may be registered twice."""

from typing import Any
from uuid import uuid4

from tests.membership.client import Client
from tests.membership.factories.members import Row
from tests.support import people

EVERYTHING = "membership:read membership:write membership:personal"


def person_body(**changes: Any) -> Row:
    """Return a member registration body for a different person on each call."""
    body = {
        "id": str(uuid4()),
        "unit": "1280",
        "joined_on": "2024-05-06",
        "source": "digital",
        **people.fake_person(),
    }
    return {**body, **changes}


def post_person(membership: Client, **changes: Any) -> Row:
    """Register a new member and return the request body."""
    body = person_body(**changes)
    assert membership.post("/members", body)[0] == 201
    return body


def another_join(body: Row, **changes: Any) -> Row:
    """Return a copy of a registration body with a new member id."""
    return {**body, "id": str(uuid4()), **changes}


def get_duplicates(membership: Client, unit: str) -> list[Row]:
    """Return the unit's probable duplicates from `GET /duplicates`."""
    page: Row = membership.send("GET", f"/duplicates?unit={unit}").json()
    items: list[Row] = page["items"]
    return items

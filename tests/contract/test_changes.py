"""The events name exactly those records that another system would read differently afterwards."""

from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest

from infra.security.scopes import CONNECTION_SCOPES, STABLE_ONLY
from tests.conftest import System
from tests.contract.api import Api
from tests.contract.seeded_data import SeededData
from tests.support.own_installation import embedded

pytestmark = pytest.mark.extended

__all__ = ["embedded"]

LISTS = {
    "member": "membership GET /members",
    "unit": "membership GET /units",
    "role": "membership GET /roles",
    "activity": "campaign GET /activities",
    "conversation": "campaign GET /conversations",
    "session": "training GET /sessions",
    "completion": "training GET /completions",
}
EVENTS = {*(f"{kind}_changed" for kind in LISTS), "unit_registered", "conversation_logged"}

NOT_COPIED = ("revision", "unit_name")
"""A member's `revision` also covers hidden facts, and a unit's name is announced with the unit."""


class Reader:
    """Reads a service's records as a connection, and compares each reading with the last."""

    def __init__(self, api: Api, service: str) -> None:
        self.api = api
        self.service = service
        self.token = api.system.token(" ".join([*CONNECTION_SCOPES, STABLE_ONLY]))
        self.kinds = [kind for kind, name in LISTS.items() if name.startswith(service)]
        self.position = 0
        self.records: dict[str, Any] = {}

    def catch_up(self) -> tuple[set[str], set[str]]:
        """Return the records that differ from the last reading, and those that were announced."""
        before = self.records
        events = self._read_events()
        while True:
            self.records = dict(
                keyed_record for kind in self.kinds for keyed_record in self._read(kind)
            )
            # A job or a handler may have changed something during the reading.
            if not (later := self._read_events()):
                break
            events += later
        announced = {event["subject"] for event in events if event["type"].split(".")[1] in EVENTS}
        keys = before.keys() | self.records.keys()
        return {key for key in keys if before.get(key) != self.records.get(key)}, announced

    def _read_events(self) -> list[Any]:
        events = []
        while True:
            page = self.api.system.call(
                "GET", self.service, f"/events?after={self.position}"
            ).json()
            events += page["items"]
            self.position = page["next"]
            if self.position == page["head"] and not page["pending"]:
                return events

    def _read(self, kind: str) -> Iterator[tuple[str, Any]]:
        op = self.api.operation(LISTS[kind])
        query = {"limit": "500"}
        headers = {"X-Purpose": "Keeping a copy"} if kind == "member" else {}
        while True:
            response = self.api.send(op, query=query, token=self.token, more_headers=headers)
            assert response.ok, response.text
            page = response.json()
            for item in page["items"]:
                copied = {name: value for name, value in item.items() if name not in NOT_COPIED}
                yield f"{kind}/{item.get('id') or item['code']}", copied
            if page["next"] is None:
                return
            query["cursor"] = page["next"]


@pytest.fixture(scope="module")
def seeded(embedded: System) -> Iterator[SeededData]:
    """Test data in an installation that is small enough to be read after every request."""
    with closing(Api(embedded)) as api:
        yield SeededData(api)


@pytest.mark.parametrize("service", ["training", "campaign", "membership"])
def test_every_write_announces_exactly_what_it_changes(
    seeded: SeededData, api: Api, service: str
) -> None:
    reader = Reader(api, service)
    faults = []
    for op in api.of(service):
        if op.method == "GET":
            continue
        body = None if op.body is None else seeded.body(op)
        request = seeded.path_values(op), body, seeded.query(op)
        changed, announced = reader.catch_up()
        faults += [f"preparing {op} did not announce {subject}" for subject in changed - announced]
        api.send(op, *request)
        if op.path.startswith("/imports"):
            seeded.membership.settle_imports()
        changed, announced = reader.catch_up()
        faults += [f"{op} did not announce {subject}" for subject in changed - announced]
        # A merge and its undoing always give the remaining member a new `revision`.
        if not op.path.startswith("/members/{member_id}/merge"):
            faults += [f"{op} announced the unchanged {subject}" for subject in announced - changed]
    assert not faults, "\n".join(faults)

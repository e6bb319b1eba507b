"""Every stable write can be repeated after a lost answer, and every change can be conditional.

The writes come from the published OpenAPI documents, and are sent over HTTP and over RPC. A new
write needs a case in `CASES`, which says how somebody else changes its record in the meantime.
"""

from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass, field, replace
from typing import Any
from uuid import uuid4

import pytest

from infra.config import SERVICES
from infra.transport.http import openapi
from samtal.installation.run import service_class
from tests.contract.api import HEADERS, WHY, Operation
from tests.contract.seeded_data.values import TODAY, Body
from tests.support.rpc import PlainCaller, payload

KEY = "Idempotency-Key"


@dataclass(frozen=True)
class Record:
    """Where a write's record is read. The URL takes values from the write's path and answer."""

    url: str
    pick: Callable[[Body, Body], Body] = lambda page, _: page


def pick_enrolment(page, values):
    member_id = values.get("member_id") or values["items"][0]["member_id"]
    return next(item for item in page["items"] if item["member_id"] == member_id)


def pick_target(page, values):
    return next(goal for goal in page["items"] if goal["key"] == values["key"])


MEMBER = Record("/members/{id}")
UNIT = Record("/units/{code}")
ACTIVITY = Record("/activities/{id}")
REPORT = Record("/conversations/{id}")
COUNTER_REPORT = Record("/counter-reports/{id}")
SESSION = Record("/sessions/{id}")
COMPLETION = Record("/completions/{id}")
ENROLMENT = Record("/sessions/{session_id}/enrolments?limit=500", pick_enrolment)
TARGET = Record("/targets?unit={unit}&year={year}", pick_target)


@dataclass(frozen=True)
class Case:
    """`change` is somebody else's request, with `…` for the record's URL, and `sent` its body.

    In the body, `revision` and `member_ids` are filled in from the record. Without a `change`,
    nobody can change the record after the write. `own` replaces the write's example body.
    """

    record: Record | None
    change: str | None = None
    sent: Body = field(default_factory=dict)
    own: Body | None = None


LEAVE = Case(MEMBER, "POST …/leave", {"left_on": str(TODAY), "reason": "own_request"})
NEW_INTERESTS = Case(MEMBER, "PATCH …", {"interests": ["klimat"]})
RENAME_UNIT = Case(UNIT, "PATCH …", {"name": "Ett tredje namn", "on": str(TODAY)})
RENAME_ACTIVITY = Case(ACTIVITY, "PATCH …", {"title": "En tredje rubrik"})
VOID_REPORT = Case(REPORT, "POST …/void", {"reason": "duplicate"})
RESIZE_SESSION = Case(SESSION, "PATCH …", {"capacity": 7})
OTHER_TARGET = Case(TARGET, "PUT /targets/{key}/{year}/{unit}", {"target": 7, "force": True})
ENROLMENTS = "/sessions/{session_id}/enrolments"

CASES = {
    "change_member": NEW_INTERESTS,
    "change_unit": replace(RENAME_UNIT, own={"name": "Nytt namn", "on": str(TODAY)}),
    "correct_membership": Case(MEMBER, "POST …/correct", {"source": "digital"}),
    "erase_member": Case(MEMBER),
    "join": NEW_INTERESTS,
    "leave": Case(MEMBER, "POST …/leave/void", {"left_on": str(TODAY)}),
    "record_member_opt_out": NEW_INTERESTS,
    "register_prospect": Case(Record("/prospects/{id}"), "PATCH …", {"interests": ["klimat"]}),
    "register_unit": RENAME_UNIT,
    "reinstate": LEAVE,
    "rejoin": Case(MEMBER, "POST …/correct", {"source": "union"}),
    "set_fee": Case(MEMBER, "PUT …/fee", {"paid_until": None, "revision": ...}),
    "submit_application": Case(None),
    "transfer_member": Case(
        MEMBER, "POST …/transfer", {"unit": "1281", "on": str(TODAY), "revision": ...}
    ),
    "void_departure": LEAVE,
    "cancel_activity": Case(ACTIVITY, "POST …/restore"),
    "change_activity": RENAME_ACTIVITY,
    "correct_conversation": VOID_REPORT,
    "log_conversation": VOID_REPORT,
    "log_counter_report": Case(COUNTER_REPORT, "POST …/void"),
    "plan_activity": RENAME_ACTIVITY,
    "record_attendance": Case(ACTIVITY, "POST …/attendance/void"),
    "restore_activity": Case(ACTIVITY, "POST …/cancel", {"reason": "weather"}),
    "void_conversation": Case(REPORT),
    "void_counter_report": Case(COUNTER_REPORT),
    "cancel_session": Case(SESSION),
    "change_session": RESIZE_SESSION,
    "complete_course": Case(COMPLETION, "POST …/void"),
    "enrol": Case(ENROLMENT, f"POST {ENROLMENTS}/{{member_id}}/withdraw"),
    "plan_session": RESIZE_SESSION,
    "set_nobody_completed": Case(SESSION, "POST …/nobody-completed", {"nobody_completed": False}),
    "void_completion": Case(COMPLETION, "POST …/restore"),
    "withdraw_enrolment": Case(ENROLMENT, f"POST {ENROLMENTS}", {"member_ids": ...}),
    "set_target": replace(OTHER_TARGET, own={"target": 5, "force": True}),
    "withdraw_target": replace(OTHER_TARGET, sent={"target": 8, "force": True}),
    "retry_webhook": Case(None),
}

NOT_WRITES = {"search_fees", "search_members"}

WITHOUT_REVISION = {
    "complete_course": "it creates a record under the one in its path",
    "enrol": "it creates records under the one in its path",
    "record_attendance": "it takes `version`",
    "record_member_opt_out": "it only adds an opt-out, which must never be refused",
    "retry_webhook": "it overwrites nothing that anybody has entered",
}
"""The writes that have a record in their path, and still take no `revision`."""


@dataclass(frozen=True)
class Declared:
    """A stable write, as its service's OpenAPI document describes it."""

    name: str
    route: str
    parameters: set[str]


def list_stable_writes():
    for service in SERVICES:
        paths = openapi.document(service_class(service), stable=True)["paths"]
        for path, operations in paths.items():
            for method, operation in operations.items():
                name = operation["operationId"]
                if method != "get" and name not in NOT_WRITES and not path.endswith("/batch"):
                    parameters = {parameter["name"] for parameter in operation["parameters"]}
                    yield Declared(name, f"{service} {method.upper()} {path}", parameters)


@dataclass(frozen=True)
class Write:
    """A valid request, which can be sent any number of times."""

    name: str
    op: Operation
    path: dict[str, str]
    body: Body | None
    key: str | None

    def with_revision(self, revision):
        """Return a new request, which neither a key nor an id makes a repetition."""
        body = {**(self.body or {}), "revision": revision}
        if "id" in body:
            body["id"] = str(uuid4())
        return replace(self, body=body, key=None)


@dataclass(frozen=True)
class Outcome:
    """An answer, and over HTTP its status."""

    is_refused: bool
    body: Any
    status: int | None = None


class Callers:
    """The system that writes, over HTTP or else through `rpc`, and somebody else."""

    def __init__(self, seeded, rpc):
        self.seeded = seeded
        self.api = seeded.api
        self.rpc = rpc
        self.other_token = self.api.system.token(subject="somebody-else")

    def prepare(self, declared):
        op = self.api.operation(declared.route)
        path = self.seeded.path_values(op)
        body = None if op.body is None else CASES[declared.name].own or self.seeded.body(op)
        key = str(uuid4()) if KEY in declared.parameters else None
        return Write(declared.name, op, path, body, key)

    def send(self, write):
        return self._call(write) if self.rpc else self._request(write)

    def _request(self, write):
        headers = {KEY: write.key} if write.key else {}
        query = write.body if write.op.body is None else None
        answer = self.api.send(write.op, write.path, write.body, query, more_headers=headers)
        return Outcome(not answer.ok, answer.json(), answer.status_code)

    def _call(self, write):
        op = write.op
        path = {name: int(text) if name == "year" else text for name, text in write.path.items()}
        arguments = path | (write.body or {}) | {"headers": op.said() | HEADERS.get(str(op), {})}
        context = {"nameko.auth_token": self.api.token()}
        if write.key:
            context["nameko.idempotency_key"] = write.key
        self.rpc.send(f"{op.service}.{write.name}", payload(**arguments), headers=context)
        reply = self.rpc.reply()
        if error := reply["error"]:
            return Outcome(is_refused=True, body=error.get("problem", error))
        return Outcome(is_refused=False, body=reply["result"])

    def read(self, write, answer=None):
        """Return the record that the answer describes, or else the one in the write's path."""
        record = CASES[write.name].record
        if record is None:
            return None
        values = values_of(write, answer)
        response = self.api.system.call("GET", write.op.service, record.url.format_map(values))
        assert response.ok, f"{write.name}: {response.text}"
        return record.pick(response.json(), values)

    def change_as_somebody_else(self, write, answer):
        case = CASES[write.name]
        if case.change is None:
            return
        record = self.read(write, answer)
        filled = {"revision": record.get("revision"), "member_ids": [record.get("member_id")]}
        body = {name: filled[name] if value is ... else value for name, value in case.sent.items()}
        method, url = case.change.replace("…", case.record.url).split()
        url = url.format_map(record | values_of(write, answer))
        service = write.op.service
        process = self.api.system.running[service]
        response = process.call(method, service, url, body, self.other_token, {"X-Purpose": WHY})
        assert response.ok, f"{write.name}: {response.text}"
        assert self.read(write, answer) != record, write.name


def values_of(write, answer):
    return {"id": next(iter(write.path.values()), None), **write.path, **(answer or {})}


@pytest.fixture(params=["http", "rpc"])
def callers(request, seeded, broker):
    with closing(PlainCaller(broker.uri)) as rpc:
        yield Callers(seeded, rpc if request.param == "rpc" else None)


ON_SERVERS = pytest.mark.parametrize("system", ["real"], indirect=True)


@pytest.mark.slow
def test_every_stable_write_has_a_case_and_documents_the_key():
    writes = list(list_stable_writes())
    assert {write.name for write in writes} == CASES.keys()
    assert [write.name for write in writes if KEY not in write.parameters] == []


@ON_SERVERS
def test_repetition_gets_the_lost_answer_and_changes_nothing(callers, unchanged):
    lost = []
    for write in map(callers.prepare, list_stable_writes()):
        outcome = callers.send(write)
        assert not outcome.is_refused, f"{write.name}: {outcome.body}"
        callers.change_as_somebody_else(write, outcome.body)
        lost.append((write, outcome))

    with unchanged():
        changed = []
        answered_differently = []
        for write, outcome in lost:
            record = callers.read(write, outcome.body)
            if callers.send(write) != outcome:
                answered_differently.append(write.name)
            if callers.read(write, outcome.body) != record:
                changed.append(write.name)
        assert changed == []
        assert answered_differently == []


@ON_SERVERS
def test_change_is_refused_with_a_stale_revision(callers):
    changes = [write for write in list_stable_writes() if "{" in write.route]
    conditional = [change for change in changes if change.name not in WITHOUT_REVISION]
    for write in map(callers.prepare, conditional):
        revisions = [callers.read(write)["revision"]]
        outcome = callers.send(write.with_revision(revisions[0]))
        assert not outcome.is_refused, f"{write.name}: {outcome.body}"
        answered = callers.read(write, outcome.body)["revision"]
        assert outcome.body["revision"] == answered, write.name
        revisions.append(callers.read(write)["revision"])
        callers.change_as_somebody_else(write, outcome.body)
        record = callers.read(write)

        stale = next(revision for revision in revisions if revision != record["revision"])
        refusal = callers.send(write.with_revision(stale))

        assert refusal.body.get("type") == "stale_revision", f"{write.name}: {refusal.body}"
        assert refusal.body["status"] == 409
        assert callers.read(write) == record, write.name

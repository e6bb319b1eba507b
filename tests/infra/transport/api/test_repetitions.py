"""The rules of `Idempotency-Key`. tests/contract/test_stable_writes.py tries every write."""

import hashlib
import sqlite3
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from uuid import uuid4

import psycopg2
import pytest
import requests

from infra.localisation import clock
from infra.security.caller import Person
from tests.conftest import migrate, own_databases
from tests.servers import free_ports
from tests.support import fork_server
from tests.support.concurrency import WAITING
from tests.support.process import SHARED, TIMEOUT_SECONDS, eventually

TODAY = str(clock.today())
REPORT = {"unit": "1280", "arena": "door", "held_on": TODAY, "count": 3}
LEAVING = {"left_on": TODAY, "reason": "own_request"}


@pytest.fixture
def key():
    return str(uuid4())


def send(system, route, body, key, token=None, **headers):
    service, method, path = route.split()
    token = token or system.token()
    headers |= {"Authorization": f"Bearer {token}", "Idempotency-Key": key, "X-Purpose": "Fees"}
    url = system.url(service) + path
    return requests.request(method, url, json=body, headers=headers, timeout=TIMEOUT_SECONDS)


def report(system, key, token=None, body=REPORT, **headers):
    return send(system, "campaign POST /conversations", body, key, token, **headers)


def pay(system, member_id, key, token=None):
    route = f"membership PUT /members/{member_id}/fee"
    return send(system, route, {"paid_until": TODAY}, key, token)


def joining():
    return {"unit": "1280", "joined_on": "2024-05-04", "source": "digital", "name": "Signe Ek"}


def write(system, service, path, body):
    response = system.call("POST", service, path, body)
    assert response.ok, response.text
    return response.json()


def new_member(system):
    return write(system, "membership", "/members", joining() | {"id": str(uuid4())})["id"]


def erase(system, member_id):
    write(system, "membership", f"/members/{member_id}/leave", LEAVING)
    write(system, "membership", f"/members/{member_id}/erase", {})
    system.settle()


def receipts(system, service):
    home = system.running[service].env["SAMTAL_HOME"]
    with closing(sqlite3.connect(f"{home}/{service}.db")) as connection:
        return connection.execute("SELECT key_index, content FROM receipt ORDER BY id").fetchall()


def test_repetition_is_marked_and_may_differ_in_order_and_quotes(embedded, key):
    first = report(embedded, key)

    again = report(embedded, f'"{key}"', body=dict(reversed(REPORT.items())))

    assert "Idempotent-Replayed" not in first.headers
    assert again.headers["Idempotent-Replayed"] == "true"
    assert again.status_code == 201
    assert again.json() == first.json()


def test_key_is_refused_with_another_body_or_record(embedded, key):
    report(embedded, key)
    pay(embedded, new_member(embedded), key)

    other_body = report(embedded, key, body=REPORT | {"count": 4})
    other_record = pay(embedded, new_member(embedded), key)

    assert other_body.status_code == 422
    assert other_body.json()["type"] == "idempotency_key_reused"
    assert other_record.json()["type"] == "idempotency_key_reused"


def test_each_system_has_its_own_keys(embedded, key):
    first = report(embedded, key)
    other = report(embedded, key, embedded.token(subject="other"))
    assert other.json()["id"] != first.json()["id"]


def test_refused_request_leaves_no_key(embedded, key):
    assert report(embedded, key, body=REPORT | {"campaign_id": str(uuid4())}).status_code == 422
    assert report(embedded, key).status_code == 201


@pytest.mark.parametrize("bad_key", ["", '""', "k" * 256, "é"], ids=len)
def test_malformed_key_is_refused(embedded, bad_key):
    assert "1 to 255" in report(embedded, bad_key).json()["errors"]["Idempotency-Key"][0]


def test_batch_refuses_a_key(embedded, key):
    refused = send(embedded, "campaign POST /conversations/batch", {"items": [REPORT]}, key)
    assert "choose the `id`" in refused.json()["errors"]["Idempotency-Key"][0]


def test_pages_and_searches_get_no_receipt(embedded, key):
    person = Person(uuid4(), uuid4(), verified_at=clock.now())
    token = embedded.token(subject=str(person.member_id), person=person)
    before = {name: receipts(embedded, name) for name in ("campaign", "membership")}

    assert report(embedded, key, token, Origin="null").status_code == 201
    assert send(embedded, "membership POST /fees/search", {"member_number": "7"}, key).ok

    assert {name: receipts(embedded, name) for name in before} == before


def test_memberships_receipt_is_useless_without_the_data_key(embedded):
    member_id = new_member(embedded)
    key = f"payment of {member_id}"
    pay(embedded, member_id, key)

    key_index, content = receipts(embedded, "membership")[-1]

    assert content.startswith(b"gAAAAA")
    assert key_index != hashlib.sha256(f"idempotency key:test\n{key}".encode()).digest()


def test_answer_is_withheld_when_a_scope_or_the_unit_is_lost(embedded, key):
    def repeat(scopes, unit):
        return report(embedded, key, embedded.token(scopes, unit))

    first = repeat("campaign:write campaign:read metrics:read", "SE")

    assert repeat("campaign:write campaign:read", "skane").json() == first.json()
    assert repeat("campaign:write", "SE").json()["type"] == "answer_withheld"
    assert repeat("campaign:write campaign:read", "1281").json()["type"] == "answer_withheld"
    assert repeat("campaign:read", "SE").status_code == 403


@pytest.fixture
def enrol(embedded):
    """A function that enrols a member in another district's open course."""
    course = {"kind": "academy", "title": uuid4().hex, "unit": "SE", "always_open": True}
    route = f"training POST /sessions/{write(embedded, 'training', '/courses', course)['id']}"

    def enrol_member(member_id, key, token=None):
        return send(embedded, f"{route}/enrolments", {"member_ids": [member_id]}, key, token)

    return enrol_member


def test_answer_is_withheld_when_the_member_has_left_the_callers_units(embedded, enrol, key):
    token = embedded.token(unit="skane")
    member_id = new_member(embedded)
    move = f"/members/{member_id}/transfer"
    paid = pay(embedded, member_id, key, token)
    enrolled = enrol(member_id, key, token)

    write(embedded, "membership", move, {"unit": "1281", "on": "2024-06-01"})
    embedded.settle()
    assert pay(embedded, member_id, key, token).json() == paid.json()
    assert enrol(member_id, key, token).json()["items"] == enrolled.json()["items"]

    write(embedded, "membership", move, {"unit": "0180", "on": TODAY})
    embedded.settle()
    assert pay(embedded, member_id, key, token).json()["type"] == "answer_withheld"
    assert enrol(member_id, key, token).json()["type"] == "answer_withheld"


def test_erasure_removes_the_answers_in_every_service_and_keeps_the_keys(embedded, enrol, key):
    member_id = send(embedded, "membership POST /members", joining(), key).json()["id"]
    own_report = REPORT | {"logged_by": member_id}
    assert report(embedded, key, body=own_report).ok
    assert enrol(member_id, key).ok

    erase(embedded, member_id)

    repetitions = [
        send(embedded, "membership POST /members", joining(), key),
        report(embedded, key, body=own_report),
        enrol(member_id, key),
    ]
    assert [answer.json()["type"] for answer in repetitions] == ["answer_withheld"] * 3
    for service in ("membership", "campaign", "training"):
        assert receipts(embedded, service)[-1][1] is None


def test_erased_prospect_is_not_registered_again(embedded, key):
    consent = {"consent_at": "2026-01-01T10:00:00Z", "source": "digital", "unit": "1280"}
    prospect = consent | {"name": "Nora Nyfiken", "email": f"{key}@example.se"}
    prospect_id = send(embedded, "membership POST /prospects", prospect, key).json()["id"]

    write(embedded, "membership", f"/prospects/{prospect_id}/erase", {})

    again = send(embedded, "membership POST /prospects", prospect, key)
    assert again.json()["type"] == "answer_withheld"


def test_copies_on_two_replicas_and_after_kills_are_carried_out_once(databases, tmp_path):
    [unused_port] = free_ports(1)
    no_broker = {"SAMTAL_AMQP_URI": f"amqp://127.0.0.1:{unused_port}"}
    env = own_databases(databases, "receipts") | SHARED | no_broker
    migrate(tmp_path, env)
    database = "receipts_membership"

    def register(replica, key):
        prospect = {"name": "Nora Nyfiken", "email": "nora@example.se", "source": "digital"}
        prospect |= {"unit": "1280", "consent_at": "2026-01-01T10:00:00Z"}
        # With only this scope, every request that is carried out makes a new prospect.
        token = replica.token("membership:prospect")
        return send(replica, "membership POST /prospects", prospect, key, token)

    def wait_for_blocked(count):
        eventually(lambda: databases.execute(WAITING, database=database) == str(count), "they wait")

    with (
        closing(fork_server.start(["membership"], tmp_path / "first", env)) as first,
        closing(fork_server.start(["membership"], tmp_path / "second", env)) as second,
        ThreadPoolExecutor(2) as clients,
        closing(psycopg2.connect(databases.url(database))) as blocker,
    ):
        blocker.cursor().execute("LOCK TABLE receipt_mention IN SHARE MODE")
        copies = [clients.submit(register, replica, "at once") for replica in (first, second)]
        wait_for_blocked(2)
        blocker.rollback()
        answer, other_answer = (copy.result().json() for copy in copies)
        assert answer == other_answer

        answered = register(first, "killed afterwards")
        blocker.cursor().execute("LOCK TABLE receipt_mention IN SHARE MODE")
        clients.submit(register, first, "killed halfway")
        wait_for_blocked(1)
        first.kill()
        blocker.rollback()
        assert register(second, "killed afterwards").json() == answered.json()
        assert "Idempotent-Replayed" not in register(second, "killed halfway").headers

    assert databases.execute("SELECT count(*) FROM prospect", database=database) == "3"

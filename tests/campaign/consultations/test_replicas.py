"""Ballots over HTTP to two replicas on PostgreSQL, while one of them is killed."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from datetime import timedelta
from pathlib import Path
from uuid import UUID

import pytest
import requests

from infra.localisation import clock
from tests.campaign.client import Client
from tests.campaign.factories.organisation import add_members
from tests.servers import PostgresServer, free_ports, rabbitmq
from tests.support import fork_server, process
from tests.support.answer_links import database_of
from tests.support.databases import clone_all_databases

pytestmark = [pytest.mark.servers("rabbitmq"), pytest.mark.extended]

VOTERS = [UUID(int=number) for number in range(1, 101)]


@pytest.fixture
def replicas(databases: PostgresServer, tmp_path: Path) -> Iterator[list[Client]]:
    """Two processes of campaign that know the voters. The first also runs membership."""
    with rabbitmq() as broker, ExitStack() as stack:
        env = {"SAMTAL_AMQP_URI": broker.uri} | clone_all_databases(databases, "ballots")
        first = fork_server.start(["membership", "campaign"], tmp_path / "first", env)
        stack.callback(first.close)
        ports = {**first.ports, "campaign": free_ports(1)[0]}
        env["SAMTAL_REPLICA"] = "2"
        second = fork_server.start(["campaign"], tmp_path / "second", env, ports=ports)
        stack.callback(second.close)
        with closing(database_of(first, "campaign")) as database, database.transaction() as session:
            add_members(session, *VOTERS, unit="SE")
        yield [Client(first), Client(second)]


@pytest.mark.slow
def test_each_ballot_counts_once_when_a_replica_is_killed(replicas: list[Client]) -> None:
    survivor, doomed = replicas
    body = {"unit": "SE", "question": "Vad?", "statements": ["A", "B", "C"]}
    body["opens_at"] = clock.rfc3339(clock.now())
    body["closes_at"] = clock.rfc3339(clock.now() + timedelta(days=1))
    process.eventually(lambda: survivor.get("/consultations")[0] == 200, "the party is known")
    asked = survivor.post("/consultations", body)[1]
    path = f"/consultations/{asked['id']}"

    def vote(replica: Client, member_id: UUID) -> int:
        answer = "agree" if member_id.int % 4 else "disagree"
        ballot = [{"statement_id": e["id"], "answer": answer} for e in asked["statements"]]
        headers = {"Authorization": f"Bearer {process.answer_token(member_id, asked['id'])}"}
        target = f"{replica.url}{path}/answers"
        try:
            sent = requests.post(target, json={"ballot": ballot}, headers=headers, timeout=30)
        except requests.RequestException:
            return 0
        return sent.status_code

    with ThreadPoolExecutor(8) as pool:
        first = []
        for status in pool.map(vote, [doomed, survivor] * 50, VOTERS):
            first.append(status)
            if len(first) == 30:
                doomed.process.kill()
        second = list(pool.map(vote, [survivor] * 100, VOTERS))

    assert 0 in first
    assert {*zip(first, second, strict=True)} <= {(201, 409), (0, 201), (0, 409)}
    survivor.post(f"{path}/close", {})
    results = survivor.read(f"{path}/results")
    assert results["answers"] == 100
    assert results["statement_result"]["group_sizes"] == [75, 25]
    for replica in (doomed, survivor):
        log = Path(replica.process.log).read_text(encoding="utf-8")
        assert not [word for word in ("/answers", "agree") if word in log]

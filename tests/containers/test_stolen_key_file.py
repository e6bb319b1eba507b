"""Rotates stolen secrets, and then restores an older backup and rolls back an upgrade."""

import gzip
import shutil
from datetime import UTC, datetime
from pathlib import Path

import pika
import pytest
import requests
from pika.exceptions import ProbableAuthenticationError

from infra.config.secrets import Secrets
from infra.security.auth import Tokens
from samtal.backup.nightly import LOGS_FILE_NAME
from tests.containers.stack import BRANCH, DAY, Caller, Failed, Stack, is_well, report
from tests.containers.subscribers import add_subscriber
from tests.support.operating_guide import shell_blocks

pytestmark = [pytest.mark.timeout(2400), pytest.mark.extended]


class Thief:
    """Somebody who has copied the secrets that the installation has right now."""

    def __init__(self, stack: Stack) -> None:
        self._url = f"{stack.url()}/campaign/events?after=0"
        mail = Tokens(Secrets(service_key=stack.secret("mail", "service_key")))
        self._tokens = {
            "operator": stack.tokens().sign("thief", "events:read", "SE", 7200),
            "service": mail.for_service("mail"),
        }
        self._broker = pika.URLParameters(stack.secret("operator", "amqp_uri"))
        self._broker.host = "127.0.0.1"
        self._broker.port = stack.ports["broker"]

    def find_ways_in(self) -> set[str]:
        ways = set()
        for name, token in self._tokens.items():
            headers = {"Authorization": f"Bearer {token}"}
            if requests.get(self._url, headers=headers, timeout=60).status_code != 401:
                ways.add(name)
        try:
            pika.BlockingConnection(self._broker).close()
        except ProbableAuthenticationError:
            return ways
        return ways | {"broker"}


def rotate(stack: Stack, thief: Thief) -> None:
    urls = [
        stack.secret("mail", "database_url").replace("{service}", "mail"),
        f"postgresql://postgres:{stack.secret('postgres', 'admin_password')}@postgres/postgres",
    ]
    assert "replace these yourself" in stack.run("scripts/rotate-secrets")
    assert thief.find_ways_in() == set()
    for url in urls:
        with pytest.raises(Failed, match="password authentication failed"):
            stack.compose("exec", "-T", "postgres", "psql", url)


def read_saved_logs(stack: Stack) -> str:
    files = sorted(stack.folder.glob("backups/logs-*"))
    for file in files:
        # The watcher reads a file's age from its name, in order to delete it when it is old.
        saved_at = datetime.strptime(file.name, LOGS_FILE_NAME).replace(tzinfo=UTC)
        assert saved_at <= datetime.now(UTC)
    return "".join(gzip.decompress(file.read_bytes()).decode() for file in files)


def check_data(stack: Stack, member_id: str, conversations: int) -> str:
    """Log one more conversation and read the member. Returns a request id that the logs have."""
    stack.authorise()
    caller = Caller(stack)
    caller.log(report())
    caller.await_count(conversations)
    url = f"{caller.gateway}/membership/members/{member_id}/export"
    response = stack.http.get(url, headers={"X-Purpose": "Request"}, timeout=60)
    assert "Ida Alm" in response.text
    return response.headers["X-Request-Id"]


def test_stolen_keys_stop_working_and_nothing_is_lost(tmp_path: Path) -> None:
    with Stack.cloned(tmp_path) as stack:
        stack.add_remote()
        stack.up("--build")
        member = {"name": "Ida Alm", "unit": BRANCH, "source": "digital", "joined_on": DAY}
        member_id = Caller(stack).post("/membership/members", member).json()["id"]
        atlas = add_subscriber(stack, "atlas", "--events", "campaign.conversation_logged")
        thief = Thief(stack)
        assert thief.find_ways_in() == {"operator", "service", "broker"}

        stack.publish({"NEWS": "A made-up next version."})
        assert is_well(stack.run("scripts/upgrade", "--no-pull"))
        pika.BlockingConnection(pika.URLParameters(atlas["AMQP_URI"])).close()
        check_data(stack, member_id, 1)
        shutil.copy(max(stack.folder.glob("backups/samtal-*")), stack.folder / "earlier.backup")

        rotate(stack, thief)
        with pytest.raises(ProbableAuthenticationError):
            pika.BlockingConnection(pika.URLParameters(atlas["AMQP_URI"]))
        request_id = check_data(stack, member_id, 2)

        _, *restore = shell_blocks()["back-up-2"].splitlines()
        output = stack.run("bash", "-ec", "\n".join(["backup=earlier.backup", *restore]))
        assert "connection atlas" in output
        atlas = add_subscriber(stack, "atlas")
        assert len(list(stack.folder.glob("backups/replaced-*.backup"))) == 1
        assert request_id in read_saved_logs(stack)
        assert thief.find_ways_in() == set()
        request_id = check_data(stack, member_id, 1)
        assert "A restore has removed" not in stack.samtal("affected-people", "test", "people.csv")

        assert is_well(stack.run("scripts/upgrade", "--rollback"))
        assert request_id in read_saved_logs(stack)
        assert thief.find_ways_in() == set()
        check_data(stack, member_id, 2)
        pika.BlockingConnection(pika.URLParameters(atlas["AMQP_URI"])).close()

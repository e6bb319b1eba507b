"""Upgrades from a version whose key file opened the site, then rotates, restores and rolls back.

The test needs the project's git history, because the earlier version's own script does the upgrade.
"""

import gzip
import shutil
from datetime import datetime
from pathlib import Path

import pika
import pytest
import requests
from pika.exceptions import ProbableAuthenticationError

from infra.secrets import Secrets
from infra.security.auth import Tokens
from samtal.backup.nightly import LOGS_FILE_NAME
from tests.containers.stack import BRANCH, DAY, Caller, Failed, Stack, report
from tests.containers.subscribers import add_subscriber
from tests.support.operating_guide import shell_blocks
from tests.support.process import PROJECT

pytestmark = [pytest.mark.timeout(2400), pytest.mark.extended]

EARLIER_COMMIT = "152386ff"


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
        self._broker.host, self._broker.port = "127.0.0.1", stack.ports["broker"]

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


def publish_this_version(stack: Stack) -> None:
    remote = Stack(stack.folder.with_name("remote"))
    remote.run("git", "rm", "-r", "--quiet", ".")
    remote.copy()
    stack.publish({})


def rotate(stack: Stack) -> None:
    thief = Thief(stack)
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
    newest = max(stack.folder.glob("backups/logs-*"))
    assert datetime.strptime(newest.name, LOGS_FILE_NAME).date()  # noqa: DTZ007
    return gzip.decompress(newest.read_bytes()).decode()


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
    archive = tmp_path / "earlier.tar"
    Stack(PROJECT).run("git", "archive", "--output", str(archive), EARLIER_COMMIT)
    Stack(tmp_path).run("tar", "--extract", "--one-top-level", "--file", str(archive))
    with Stack.cloned(tmp_path, tmp_path / "earlier") as stack:
        stack.add_remote()
        publish_this_version(stack)
        stack.up("--build")
        member = {"name": "Ida Alm", "unit": BRANCH, "source": "digital", "joined_on": DAY}
        member_id = Caller(stack).post("/membership/members", member).json()["id"]
        atlas = add_subscriber(stack, "atlas", "--events", "campaign.conversation_logged")
        # The earlier version derives all of these secrets from the key file.
        thief = Thief(stack)
        assert thief.find_ways_in() == {"operator", "service", "broker"}

        output = stack.run("scripts/upgrade", "--no-pull")
        assert "All is well" in output
        assert "samtal subscriber add atlas" in output
        pika.BlockingConnection(pika.URLParameters(atlas["AMQP_URI"])).close()
        assert thief.find_ways_in() == set()
        check_data(stack, member_id, 1)
        shutil.copy(max(stack.folder.glob("backups/samtal-*")), stack.folder / "earlier.backup")

        rotate(stack)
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
        assert "A restore has removed" in stack.samtal("affected-people", "test", "people.csv")

        assert "All is well" in stack.run("scripts/upgrade", "--rollback")
        assert request_id in read_saved_logs(stack)
        assert thief.find_ways_in() == set()
        check_data(stack, member_id, 2)
        pika.BlockingConnection(pika.URLParameters(atlas["AMQP_URI"])).close()

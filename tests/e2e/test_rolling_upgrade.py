"""Tests a rolling upgrade, as Kubernetes does it, against a fake next release."""

import re
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from infra.config import SERVICES
from infra.localisation import clock
from tests.e2e.shared_platform import Platform
from tests.support.next_release import write_next_release
from tests.support.process import ServiceProcess, environment, eventually, launch

REPORT = {"unit": "1280", "arena": "door", "held_on": "2026-03-03", "count": 1}
JOIN = {"unit": "1280", "joined_on": "2026-03-03", "source": "digital", "name": "Kim Öst"}
REQUESTS: dict[str, tuple[str, str, Any, int]] = {
    **dict.fromkeys(SERVICES, ("GET", "/freshness", None, 200)),
    "membership": ("POST", "/members", JOIN, 201),
    "campaign": ("POST", "/conversations", REPORT, 201),
    "training": ("GET", "/courses", None, 200),
    "metrics": ("GET", "/goals/conversations?unit=SE&year=2026", None, 200),
}
"""One request per service: its method, path, body and expected status."""


class Traffic:
    """Sends requests to one replica of each service, as the gateway does."""

    def __init__(self, replicas: dict[str, ServiceProcess]) -> None:
        self.statuses: Counter[tuple[str, int]] = Counter()
        self._replicas = dict(replicas)
        self._lock = threading.Lock()

    @contextmanager
    def flowing(self) -> Iterator[None]:
        is_over = threading.Event()
        with ThreadPoolExecutor(1) as threads:
            sender = threads.submit(self._send_until, is_over)
            try:
                yield
            finally:
                is_over.set()
                sender.result()

    def switch(self, service: str, replica: ServiceProcess) -> None:
        """Send the service's future requests to the given replica, and stop the old replica."""
        with self._lock:
            previous = self._replicas[service]
            self._replicas[service] = replica
            sent = self.statuses.total()
        assert previous.stop() == 0
        eventually(lambda: self.statuses.total() > sent, f"the new {service} has answered")

    def _send_until(self, is_over: threading.Event) -> None:
        while not is_over.wait(0.2):
            with self._lock:
                for service, (method, path, body, _) in REQUESTS.items():
                    response = self._replicas[service].call(method, service, path, body)
                    self.statuses[service, response.status_code] += 1


def restart(platform: Platform, traffic: Traffic, service: str) -> None:
    """Restart a service on its usual port while a temporary replica serves the traffic."""
    traffic.switch(service, platform.replica(service))
    platform.start(service)
    traffic.switch(service, platform.running[service])


def test_no_request_is_lost_during_rolling_upgrade(
    platform: Platform, count_before: int, tmp_path: Path
) -> None:
    """The platform keeps the added columns, which later tests must not notice either."""

    def count(column: str) -> int:
        query = f"SELECT count({column}) FROM conversation"
        return int(platform.database.execute(query, database="campaign"))

    write_next_release(tmp_path)
    traffic = Traffic(platform.running)
    dead_letters_before = platform.dead_letter_count()
    stored = count("id")
    with traffic.flowing():
        env = environment(platform.home, {}, platform.env)
        migrate = [sys.executable, "-m", "samtal", "migrate"]
        subprocess.run(migrate, cwd=tmp_path, env=env, check=True)
        for service in SERVICES:
            restart(platform, traffic, service)

    assert set(traffic.statuses) == {(name, request[-1]) for name, request in REQUESTS.items()}
    platform.assert_count(count_before + traffic.statuses["campaign", 201])
    assert platform.dead_letter_count() == dead_letters_before
    assert count("added") == stored + traffic.statuses["campaign", 201]


def add_field_to_calls(folder: Path) -> None:
    """Add an optional field to every class in the modules that declare internal calls."""
    contracts = folder.glob("infra/contracts/*.py")
    modules = [contract for contract in contracts if b"import Call" in contract.read_bytes()]
    assert modules
    for module in modules:
        source = module.read_text(encoding="utf-8")
        changed = re.sub(r"(?m)^class .*:\n", r"\g<0>    added: int = 1\n", source)
        module.write_text(changed, encoding="utf-8")


def check_calls_to_and_from_mail(platform: Platform) -> None:
    membership = platform.running["membership"]
    mail_log = platform.running["mail"].log
    failures = mail_log.read_bytes().count(b"call_failed")
    eventually(lambda: platform.get("mail", "/week?unit=1280")["missing"] == [], "mail calls four")
    assert platform.get("access", "/mail-status") == {"is_stopped": False}
    person = {**JOIN, "id": str(uuid4()), "email": f"{uuid4().hex}@example.org"}
    person["joined_on"] = clock.today().isoformat()
    assert membership.call("POST", "membership", "/members", person).status_code == 201

    def has_welcome() -> bool:
        response = membership.http.get(
            f"{membership.url('membership')}/members/{person['id']}/history",
            headers={
                "Authorization": f"Bearer {membership.token()}",
                "X-Purpose": "Check the welcome",
            },
        )
        assert response.json()["missing"] == []
        return any(entry["word"] == "welcome" for entry in response.json()["entries"])

    # To send it, mail also calls access. Its entry in the history is a nested object.
    eventually(has_welcome, "membership gets the welcome from mail's history")
    assert mail_log.read_bytes().count(b"call_failed") == failures


@pytest.mark.extended
def test_one_newer_service_works_beside_five_older_ones(platform: Platform, tmp_path: Path) -> None:
    """Mail is the newer service, since it calls all the others, and both other callers call it."""
    write_next_release(tmp_path)
    add_field_to_calls(tmp_path)
    migrate = [sys.executable, "-m", "samtal", "migrate", "--service", "mail"]
    env = environment(platform.home, {}, platform.env)
    subprocess.run(migrate, cwd=tmp_path, env=env, check=True)
    assert platform.running["mail"].stop() == 0
    newer = launch(["mail"], platform.home, platform.env, ports=platform.ports, code=tmp_path)
    platform.running["mail"] = newer
    try:
        newer.wait_ready()
        check_calls_to_and_from_mail(platform)
        assert newer.stop() == 0
    finally:
        newer.close()
        platform.start("mail")

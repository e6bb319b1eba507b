"""Each release's stored backup, and the responses that were recorded with it.

The people in the backups are invented, and the backups are encrypted with the tests' data key.
"""

import json
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from typing import Any

import time_machine

from infra.config import SERVICES
from infra.localisation import clock
from tests.conftest import System
from tests.contract.api import Api
from tests.contract.seeded_data import SeededData, example_of
from tests.contract.valid_requests import ask
from tests.membership.client import PURPOSE, Client
from tests.samtal.backup.installation import Installation, get
from tests.servers import free_ports
from tests.support import moved_clock, process

FOLDER = Path(__file__).with_name("releases")


def read_responses(system: System, member_id: str) -> dict[str, Any]:
    """Return the party's goal board and a member's export, without what each request changes."""
    goals = get(system, "metrics", "/goals?unit=SE")["goals"]
    membership = Client.of(system.running["membership"])
    export = membership.get(f"/members/{member_id}/export", None, PURPOSE)
    assert export["access_log"].pop()["what"] == "export"
    return {
        "goals": {
            goal["key"]: {"value": goal["value"], "target": goal["target"]} for goal in goals
        },
        "export": export,
    }


def fill(system: System) -> str:
    """Send the contract tests' examples that store something. Returns their member's id."""
    with closing(Api(system)) as api:
        seeded = SeededData(api)
        for operation in api.operations:
            stores = operation.method == "PUT" or example_of(operation).conflict
            # A restored webhook would make the test call another host.
            if stores and "webhook" not in operation.path:
                response = ask(seeded, operation)
                assert response.ok, f"{operation}: {response.text}"
        seeded.training.completion()
    system.settle_mail()
    return seeded.member_id


def store_backup(backup: Path, home: Path) -> None:
    """Fill an installation in `home`, back it up, and record its responses beside the backup."""
    samtal = Installation(home, {})
    with samtal.running() as system:
        member_id = fill(system)

    # Run every job two days later, so that no job is left to change the data after a restore.
    taken_at = clock.now() + timedelta(days=2)
    [port] = free_ports(1)
    start = str(taken_at.timestamp())
    env = {moved_clock.PORT_VARIABLE: str(port), moved_clock.START_VARIABLE: start}
    running = process.start(SERVICES, samtal.home, env, module=(moved_clock.__name__,))
    system = System(dict.fromkeys(SERVICES, running), "embedded")
    with closing(running), time_machine.travel(taken_at):
        # One service's job can cause work for another service's job.
        for _ in SERVICES:
            now = str(clock.now().timestamp())
            running.http.post(f"http://127.0.0.1:{port}", now).raise_for_status()
            system.settle()
        samtal.samtal("backup", backup)
        responses = read_responses(system, member_id)
        recorded = {
            "at": clock.rfc3339(clock.now()),
            "member_id": member_id,
            "responses": responses,
        }
    backup.chmod(0o644)
    text = json.dumps(recorded, indent=1, ensure_ascii=False)
    backup.with_suffix(".json").write_text(f"{text}\n", encoding="utf-8")

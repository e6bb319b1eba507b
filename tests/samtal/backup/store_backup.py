"""`make release-backup`: stores a backup of this version for `test_stored_backups.py`.

pytest runs this file, for the sake of its fixed clock, but only if the file is named explicitly.
"""

import json
from contextlib import closing
from datetime import timedelta
from pathlib import Path

import time_machine

from infra import clock
from infra.config import SERVICES
from samtal.installation.build import VERSION
from tests.conftest import System
from tests.contract.api import Api
from tests.contract.given import Given, example_of
from tests.contract.valid_requests import ask
from tests.samtal.backup.installation import Installation
from tests.samtal.backup.stored_backups import FOLDER, read_responses
from tests.servers import free_ports
from tests.support import moved_clock, process


def fill(system: System) -> str:
    """Send the contract tests' examples that store something. Returns their member's id."""
    with closing(Api(system)) as api:
        given = Given(api)
        for operation in api.operations:
            stores = operation.method == "PUT" or example_of(operation).conflict
            # A restored webhook would make the test call another host.
            if stores and "webhook" not in operation.path:
                response = ask(given, operation)
                assert response.ok, f"{operation}: {response.text}"
        given.training.completion()
    system.settle_mail()
    return given.member_id


def test_store_backup(tmp_path: Path) -> None:
    backup = FOLDER / f"{VERSION}.backup"
    assert not backup.exists(), f"{VERSION} has a backup. Raise the version in pyproject.toml."
    FOLDER.mkdir(exist_ok=True)
    samtal = Installation(tmp_path / "var", {})
    with samtal.running() as system:
        member_id = fill(system)

    # Run every job two days later, so that no job is left to change the data after a restore.
    taken_at, [port] = clock.now() + timedelta(days=2), free_ports(1)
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

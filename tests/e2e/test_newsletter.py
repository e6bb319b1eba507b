"""A newsletter tool keeps a true copy of the register, with the example from the guide."""

import os
import re
import shlex
import sqlite3
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from random import Random
from typing import Any

import pytest
import time_machine

from infra.config import SERVICES
from tests.conftest import System
from tests.e2e.register_changes import RegisterChanges
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.samtal.in_process import operate
from tests.support import fork_server
from tests.support.process import PROJECT, SHARED, eventually
from tests.support.ticker import EXAMPLES, read_settings, running

pytestmark = pytest.mark.slow

SEED = int(os.environ.get("STORY_SEED", "23"))
ROUNDS = 4
"""Each round makes about 35 changes."""

DETAILS = ("name", "email", "phone", "street", "postal_code", "city", "country")
DAY_SECONDS = 86400


class Newsletter:
    """The example as a process, with the connection that the guide's command gives it."""

    def __init__(self, system: System, folder: Path) -> None:
        guide = (PROJECT / "docs/keep-a-copy.md").read_text("utf-8")
        (command,) = re.findall(r"^samtal (.*) > newsletter.env", guide, re.MULTILINE)
        printed = operate(system.running["access"], *shlex.split(command)).stdout
        self._settings = read_settings(printed) | {
            "MEMBERSHIP_URL": system.url("membership"),
            "POLL_SECONDS": "0.3",
            "PAGE_SIZE": "7",
        }
        self.file = folder / "members.db"
        self._process = ExitStack()
        self.restart()

    def restart(self) -> None:
        self.kill()
        command = [sys.executable, str(EXAMPLES / "keep_a_copy.py")]
        self.read_output = self._process.enter_context(
            running(command, self.file.parent, self._settings)
        )

    def kill(self) -> None:
        self._process.close()

    def query(self, statement: str, *values: object) -> set[tuple[Any, ...]]:
        self.read_output()
        with closing(sqlite3.connect(self.file, timeout=60)) as db:
            return set(db.execute(statement, values))

    def wait_for_full_reading(self) -> None:
        eventually(lambda: "Copied" in self.read_output(), "the tool has read the register")


def check_copy(tool: Newsletter, changes: RegisterChanges) -> None:
    changes.system.settle()
    head = changes.client.feed_head()
    eventually(lambda: tool.query("SELECT 1 FROM feed WHERE position >= ?", head), "it catches up")
    members = changes.read_members()
    assert tool.query("SELECT * FROM member") == {
        (
            member["id"],
            member["unit"],
            member["mail_opted_out"],
            *map(member["personal"].get, DETAILS),
        )
        for member in members
    }
    recipients = tool.query("SELECT id FROM recipient")
    assert {
        member_id: (member_id,) not in recipients for member_id in changes.opt_outs
    } == changes.opt_outs
    stored = tool.file.read_bytes()
    assert [email for email in changes.erased_emails if email.encode() in stored] == []


@contextmanager
def restarted_a_day_later(system: System, home: Path) -> Iterator[None]:
    """Stop Samtal, and start it the next day."""
    stopped = system.running["access"]
    stopped.close()
    with pytest.MonkeyPatch.context() as patch, time_machine.travel(time.time() + DAY_SECONDS):
        patch.setenv(OFFSET_VARIABLE, str(offset_seconds() + DAY_SECONDS))
        with closing(fork_server.start(SERVICES, home, SHARED, ports=stopped.ports)) as started:
            system.running = dict.fromkeys(SERVICES, started)
            yield


@pytest.mark.story(23)
def test_copy_equals_the_register_after_random_changes_and_kills(tmp_path: Path) -> None:
    random = Random(SEED)
    home = tmp_path / "samtal"
    home.mkdir()
    with ExitStack() as stack:
        started = stack.enter_context(closing(fork_server.start(SERVICES, home, SHARED)))
        system = System(dict.fromkeys(SERVICES, started), "embedded")
        changes = RegisterChanges(system, tmp_path, random)
        changes.join_in_batch(50)
        system.settle()
        tool = Newsletter(system, tmp_path)
        stack.callback(tool.kill)
        for change in changes.begin_round():
            change()
        tool.wait_for_full_reading()
        check_copy(tool, changes)

        for number in range(ROUNDS):
            steps = changes.begin_round()
            if number == 1:  # An import takes seconds, so only one round has a file.
                steps.insert(random.randrange(len(steps)), changes.import_file)
            kill_at, restart_at = sorted(random.sample(range(len(steps)), 2))
            steps.insert(restart_at, tool.restart)
            steps.insert(kill_at, tool.kill)
            for step in steps:
                step()
            check_copy(tool, changes)
            assert "Copied" not in tool.read_output(), "a full reading would hide a missing event"

        remaining = len(changes.read_members())
        stack.enter_context(restarted_a_day_later(system, home))
        system.run_jobs("membership.erase_former_members")
        check_copy(tool, changes)
        assert "Copied" not in tool.read_output()
        assert len(tool.query("SELECT id FROM member")) == remaining
        goal = system.call("GET", "metrics", "/goals/members_total?unit=SE").json()
        assert goal["value"] == remaining + len(changes.code_name_ids)

        # After a restore, the copy may have a member of whom Samtal knows nothing.
        tool.kill()
        with closing(sqlite3.connect(tool.file, timeout=60)) as db, db:
            db.execute("INSERT INTO member (id) VALUES ('lost in the restore')")
            db.execute("UPDATE feed SET position = position + 1000")
        stack.enter_context(restarted_a_day_later(system, home))
        tool.restart()
        tool.wait_for_full_reading()
        check_copy(tool, changes)

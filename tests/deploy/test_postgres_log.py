"""Tests that PostgreSQL, with the settings of Docker Compose, logs no values."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import psycopg2
import pytest
import yaml

from tests.servers import postgres
from tests.servers.process import ServerFailed
from tests.support.process import PROJECT

COMPOSE = yaml.safe_load((PROJECT / "docker-compose.yml").read_text(encoding="utf-8"))["services"]
SETTINGS = dict(
    argument.split("=")
    for argument in COMPOSE["postgres"]["command"]
    if argument.startswith("log_")
)
VALUE = "1912121212"


def test_guide_gives_the_settings_of_compose() -> None:
    guide = (PROJECT / "docs/operating/monitor.md").read_text(encoding="utf-8")
    for name, value in SETTINGS.items():
        assert f"\n{name} = {value} " in guide


def cause_deadlock(url: str) -> None:
    locks = [f"SELECT pg_advisory_xact_lock({VALUE}, {number})" for number in (1, 2)]
    with (
        closing(psycopg2.connect(url)) as first,
        closing(psycopg2.connect(url)) as second,
        ThreadPoolExecutor() as pool,
    ):
        first.cursor().execute(locks[0])
        second.cursor().execute(locks[1])
        waits = [
            pool.submit(first.cursor().execute, locks[1]),
            pool.submit(second.cursor().execute, locks[0]),
        ]
        assert any("deadlock" in str(wait.exception()) for wait in waits)


@pytest.mark.servers("postgresql")
def test_failed_statements_leave_no_values_in_the_log() -> None:
    with postgres(settings=SETTINGS | {"deadlock_timeout": "10ms"}) as server:
        server.execute("CREATE TABLE people (number bigint PRIMARY KEY CHECK (number > 0))")
        for statement in (
            f"INSERT INTO people VALUES ({VALUE}), ({VALUE})",
            f"INSERT INTO people VALUES (-{VALUE})",
            f"SELECT '{VALUE}'::uuid",
            f"DO 'BEGIN PERFORM {VALUE}, pg_terminate_backend(pg_backend_pid()), pg_sleep(9); END'",
        ):
            with pytest.raises(ServerFailed, match=VALUE):
                server.execute(statement)
        cause_deadlock(server.url("postgres"))
        log = server.log.read_text(encoding="utf-8")
    assert "terminating connection" in log
    assert VALUE not in log

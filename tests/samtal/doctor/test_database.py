"""Tests that `samtal doctor` detects database, clock and disk problems."""

import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import NamedTuple

import click
import psycopg2
import pytest

from infra.localisation import clock
from samtal.doctor import machine
from samtal.doctor.finding import NAME_WIDTH
from tests.fixed_clock.sitecustomize import offset_seconds
from tests.samtal import in_process
from tests.servers import PostgresServer
from tests.support.databases import clone_all_databases
from tests.support.process import ServiceProcess, eventually

pytestmark = pytest.mark.extended

NOBODY = "amqp://nobody:nothing@127.0.0.1:1/"
WRITES = "metrics database writes"


class Site(NamedTuple):
    """Migrated databases without any running service."""

    home: Path
    server: PostgresServer

    def says(self, what: str, url: str = "") -> str:
        """Run `samtal doctor` and return the output line of the named check."""
        url = url or self.server.url("aches_{service}")
        variables = {"SAMTAL_AMQP_URI": NOBODY, "SAMTAL_DATABASE_URL": url}
        output = in_process.samtal(
            ["doctor", "--all"], self.home, variables, ok=False
        ).stdout.splitlines()
        return next(line for line in output if f"  {what:<{NAME_WIDTH}}  " in line)


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory, databases: PostgresServer) -> Site:
    clone_all_databases(databases, "aches")
    databases.execute("CREATE ROLE onlooker LOGIN", "CREATE ROLE guarded LOGIN PASSWORD 'right'")
    hba = Path(databases.execute("SHOW hba_file"))
    rules = hba.read_text(encoding="utf-8")
    hba.write_text(f"host all guarded 127.0.0.1/32 scram-sha-256\n{rules}", encoding="utf-8")
    databases.execute("SELECT pg_reload_conf()")
    return Site(tmp_path_factory.mktemp("aches"), databases)


def shift_clock(monkeypatch: pytest.MonkeyPatch, seconds: int) -> None:
    """Shift the clock that the doctor compares the others with."""
    shifted = SimpleNamespace(now=lambda: clock.now() + timedelta(seconds=seconds))
    monkeypatch.setattr(machine, "clock", shifted)


@pytest.mark.slow
def test_healthy_database_is_reported_ok(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    # PostgreSQL does not share the tests' clock.
    shift_clock(monkeypatch, -offset_seconds())
    for what in ("database", "database access", "publishing", "database disk", "database clock"):
        assert site.says(f"metrics {what}").startswith("ok ")


@pytest.mark.parametrize(
    ("url", "said"),
    [
        ("postgresql://guarded:wrong@127.0.0.1:{port}/aches_{service}", "The password is wrong"),
        (
            "postgresql://stranger@127.0.0.1:{port}/aches_{service}",
            "The user does not exist",
        ),
        ("postgresql://samtal@127.0.0.1:{port}/missing_{service}", "Create it: CREATE DATABASE"),
        ("postgresql://samtal@nowhere.invalid:{port}/{service}", "The host name does not exist"),
        ("postgresql://samtal@127.0.0.1:1/{service}", "The port is closed"),
    ],
)
@pytest.mark.slow
def test_database_connection_error_is_reported_with_advice(site: Site, url: str, said: str) -> None:
    line = site.says("database", url.replace("{port}", str(site.server.port)))
    assert line.startswith("not ok")
    assert said in line
    assert "wrong@" not in line


@pytest.mark.slow
def test_read_only_database_user_is_reported(site: Site) -> None:
    grant = "GRANT SELECT ON ALL TABLES IN SCHEMA public TO onlooker"
    url = f"postgresql://onlooker@127.0.0.1:{site.server.port}/aches_{{service}}"
    assert re.match("not ok .*Make it the owner", site.says("training database", url))
    site.server.execute(grant, database="aches_training")
    assert "may not write to outbox. Make it the owner" in site.says(
        "training database access", url
    )


@pytest.mark.slow
def test_read_only_database_is_named(site: Site) -> None:
    url = site.server.url("aches_{service}") + "?options=-cdefault_transaction_read_only%3Don"
    assert re.match("not ok .*it is read-only", site.says(WRITES, url))


@pytest.mark.slow
def test_blocking_session_is_named(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("samtal.doctor.database.MAX_LOCK_SECONDS", 0)
    # An ordinary user sees less of other users' sessions than a superuser does.
    grant = "GRANT SELECT ON ALL TABLES IN SCHEMA public TO onlooker"
    site.server.execute(grant, database="aches_metrics")
    url = f"postgresql://onlooker@127.0.0.1:{site.server.port}/aches_{{service}}"
    with (
        ThreadPoolExecutor() as pool,
        closing(psycopg2.connect(site.server.url("aches_metrics"))) as holder,
    ):
        named = f"a lock of session {holder.get_backend_pid()} (user samtal, program unknown)."
        holder.cursor().execute("LOCK TABLE processed_events")
        assert named in site.says(WRITES, url)
        holder.rollback()
        lock_row = "SELECT 1 FROM feed_head FOR UPDATE"
        holder.cursor().execute(lock_row)
        pool.submit(site.server.execute, lock_row, database="aches_metrics")
        eventually(lambda: named in site.says(WRITES, url), "the row's lock is named")


@pytest.mark.slow
def test_outdated_schema_fails_and_newer_schema_passes(site: Site) -> None:
    def says() -> str:
        return site.says("campaign database")

    table = "schema_version_service"
    database = "aches_campaign"
    current = site.server.execute(f"SELECT version_num FROM {table}", database=database)
    site.server.execute(f"DELETE FROM {table}", database=database)
    assert "missing or old. Run: samtal migrate" in says()
    site.server.execute(f"INSERT INTO {table} VALUES ('v9_0')", database=database)
    assert re.match("ok .*normal after a rollback", says())
    site.server.execute(f"UPDATE {table} SET version_num = '{current}'", database=database)
    assert says().startswith("ok ")


@pytest.mark.slow
def test_stalled_outbox_is_reported(site: Site) -> None:
    appended_at = clock.now() - timedelta(minutes=5)
    event = f"gen_random_uuid(), 'thing_happened', '{appended_at}', '{{}}'"
    insert = f"INSERT INTO outbox (event_id, name, time, body) VALUES ({event})"
    site.server.execute(insert, database="aches_campaign")
    line = site.says("campaign publishing")
    assert line.startswith("not ok")
    assert re.search(r"1 events wait, the oldest for 3\d\d s", line)
    assert "If campaign is running, its log says under outage_started" in line
    site.server.execute("DELETE FROM outbox", database="aches_campaign")


@pytest.mark.slow
def test_database_clock_skew_is_reported(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    shift_clock(monkeypatch, 7200 - offset_seconds())
    line = site.says("metrics database clock")
    assert line.startswith("not ok")
    assert "s behind this machine's." in line


def test_service_clock_skew_is_reported(
    running: ServiceProcess, monkeypatch: pytest.MonkeyPatch
) -> None:
    shift_clock(monkeypatch, 3600)
    output = in_process.operate(running, "doctor", ok=False).stdout
    assert re.search(r"membership live +its clock is (359\d|360\d) s behind", output)
    assert output.count("its clock is") == 1
    assert "(also in campaign, training, metrics, mail, access)" in output


def test_low_disk_space_is_reported(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    assert "GB free" in machine.check_disk(tmp_path)
    usage = type("Usage", (), {"total": 100 * machine.GB, "free": 2 * machine.GB})
    monkeypatch.setattr(machine.shutil, "disk_usage", lambda _: usage)
    with pytest.raises(click.ClickException, match=r"2\.0 of 100\.0 GB free\. Free some space"):
        machine.check_disk(tmp_path)


def test_disk_of_compose_fails_before_the_broker_blocks(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    usage = type("Usage", (), {"total": 20 * machine.GB, "free": 1.5 * machine.GB})
    monkeypatch.setattr(machine.shutil, "disk_usage", lambda _: usage)
    assert "GB free" in machine.check_disk(tmp_path)
    monkeypatch.setenv("SAMTAL_INSTALLATION", "compose")
    with pytest.raises(click.ClickException, match="enlarge the server's disk"):
        machine.check_disk(tmp_path)

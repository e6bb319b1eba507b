"""Follows docs/operating/rented-servers.md, with the servers and the services as processes."""

import os
import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from ssl import SSLCertVerificationError
from unittest.mock import patch
from uuid import uuid4

import click
import psycopg2
import pytest
from nameko.standalone.rpc import ClusterRpcProxy

from infra import config
from infra.config import SERVICES
from infra.core.errors import ConfigError
from infra.localisation import clock
from infra.transport.rabbitmq import connections
from infra.transport.rabbitmq.consumer_connection import ConsumerConnection
from samtal.broker import amqp
from samtal.broker.management_api import ManagementApi
from samtal.doctor.database import connection_finding
from samtal.keys.servers import BROKER_ADMIN, DATABASE_ADMIN, ROLES
from tests.samtal.in_process import operate, samtal
from tests.servers.external import PASSWORD, ExternalServers, external_servers, issue_certificate
from tests.servers.postgres import install_clients
from tests.support import process
from tests.support.process import ServiceProcess, eventually

pytestmark = [
    pytest.mark.servers("postgresql", "rabbitmq", "pgbouncer", "openssl"),
    pytest.mark.extended,
    pytest.mark.timeout(900),
]


@pytest.fixture(scope="module")
def started() -> Iterator[ExternalServers]:
    with external_servers() as servers:
        servers.broker.ctl("add_user", "reader", PASSWORD)
        servers.broker.ctl("set_user_tags", "reader", "monitoring")
        yield servers


@pytest.fixture
def servers(started: ExternalServers) -> ExternalServers:
    """The servers, without what earlier tests have left in PostgreSQL."""
    started.database.execute(
        *(f"DROP DATABASE IF EXISTS {name} (FORCE)" for name in SERVICES),
        f"DROP ROLE IF EXISTS {', '.join(ROLES)}",
        "ALTER ROLE tenant CREATEDB CREATEROLE",
        "ALTER ROLE tenant RESET ALL",
    )
    return started


@pytest.fixture(autouse=True)
def accept_the_installed_postgres(monkeypatch: pytest.MonkeyPatch) -> None:
    """These tests restore with the server's own pg_restore, and not with the image's."""
    monkeypatch.setattr("samtal.keys.servers.OLDEST_POSTGRES", 15)


def direct(servers: ExternalServers) -> dict[str, str]:
    """Return the setting that bypasses PgBouncer, written as providers suggest."""
    address = f"127.0.0.1:{servers.database.port}"
    return {DATABASE_ADMIN: f"postgres://tenant:{PASSWORD}@{address}/postgres?sslmode=require"}


def run_secrets(servers: ExternalServers, home: Path, changes: dict[str, str], *, ok: bool) -> str:
    env = servers.settings | {"SAMTAL_SERVER_CA": str(servers.authority)} | changes
    return samtal(["secrets", f"{home}/made/keys", f"{home}/made"], home, env, ok=ok).stderr


def set_up(servers: ExternalServers, home: Path, changes: dict[str, str]) -> dict[str, str]:
    """Set up the servers, and return the environment of the operator's commands."""
    run_secrets(servers, home, changes, ok=True)
    install_clients(home)
    return {
        "PATH": f"{home}:{os.environ['PATH']}",
        "SAMTAL_SERVER_CA": f"{home}/made/operator/server_ca.pem",
        **{
            f"SAMTAL_{name.upper()}_FILE": f"{home}/made/operator/{name}"
            for name in ("database_url", "amqp_uri", "broker_api")
        },
    }


def refusal(servers: ExternalServers, home: Path, changes: dict[str, str]) -> str:
    """Return the message of a set-up that must fail without changing anything."""
    state = ("SELECT rolname, rolpassword FROM pg_authid", "SELECT datname FROM pg_database")
    users = f"{servers.settings[BROKER_ADMIN]}/api/users"

    def read_state() -> tuple[str, str]:
        with process.session() as http:
            listed = http.get(users, verify=str(servers.authority)).text
        return servers.database.execute(*state), listed

    before = read_state()
    message = run_secrets(servers, home, changes, ok=False)
    assert read_state() == before
    assert not (home / "made").exists()
    assert PASSWORD not in message
    return message


@pytest.mark.parametrize(
    ("statement", "remedy"),
    [
        ("ALTER ROLE tenant NOCREATEDB", "ALTER ROLE tenant CREATEDB CREATEROLE"),
        ("ALTER ROLE tenant NOCREATEROLE", "ALTER ROLE tenant CREATEDB CREATEROLE"),
        ("ALTER ROLE tenant SET default_transaction_read_only = on", "Use the primary"),
        ("CREATE DATABASE metrics", "Rename that database"),
        ("CREATE ROLE mail SUPERUSER", "Use the administrator who created"),
    ],
)
def test_unfit_database_is_refused(
    servers: ExternalServers, tmp_path: Path, statement: str, remedy: str
) -> None:
    servers.database.execute(statement)
    assert remedy in refusal(servers, tmp_path, direct(servers))


@pytest.mark.parametrize(
    ("setting", "right", "wrong", "remedy"),
    [
        (DATABASE_ADMIN, "127.0.0.1", "localhost", "host name in its certificate"),
        (BROKER_ADMIN, "127.0.0.1", "localhost", "host name in its certificate"),
        ("SAMTAL_BROKER_NODES", "127.0.0.1", "localhost", "host name in its certificate"),
        (DATABASE_ADMIN, "@", "x@", "name and password"),
        (DATABASE_ADMIN, "@", "%@", "percent-encode"),
        (BROKER_ADMIN, "//tenant", "//reader", "an administrator's name"),
        (BROKER_ADMIN, "//tenant", "//samtal", "user names for itself"),
    ],
)
def test_wrong_setting_is_refused(
    servers: ExternalServers, tmp_path: Path, setting: str, right: str, wrong: str, remedy: str
) -> None:
    message = refusal(servers, tmp_path, {setting: servers.settings[setting].replace(right, wrong)})
    assert setting in message
    assert remedy in message


@pytest.mark.parametrize("name", ["ca.pem", "ca.key", "missing", ""])
def test_wrong_authority_is_refused(servers: ExternalServers, tmp_path: Path, name: str) -> None:
    issue_certificate(tmp_path, "127.0.0.1")
    for unused in (DATABASE_ADMIN, BROKER_ADMIN):
        changes = {"SAMTAL_SERVER_CA": name and str(tmp_path / name), unused: ""}
        assert "server_ca.pem" in refusal(servers, tmp_path, direct(servers) | changes)


def test_old_postgres_is_refused(
    servers: ExternalServers, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("samtal.keys.servers.OLDEST_POSTGRES", 99)
    assert "Upgrade to PostgreSQL 99" in refusal(servers, tmp_path, {})


def test_too_new_postgres_is_refused_unless_it_is_in_use(
    servers: ExternalServers, tmp_path: Path
) -> None:
    with patch("samtal.keys.servers.NEWEST_POSTGRES", 9):
        assert "Use PostgreSQL 9" in refusal(servers, tmp_path, {})
    set_up(servers, tmp_path, {})
    with patch("samtal.keys.servers.NEWEST_POSTGRES", 9):
        set_up(servers, tmp_path, {})


@pytest.mark.parametrize("setting", [DATABASE_ADMIN, BROKER_ADMIN])
def test_server_is_left_only_on_purpose(
    servers: ExternalServers, tmp_path: Path, setting: str
) -> None:
    set_up(servers, tmp_path, {})
    record = tmp_path / "made" / setting
    assert f"delete {record}" in run_secrets(servers, tmp_path, {setting: ""}, ok=False)
    record.unlink()
    set_up(servers, tmp_path, {setting: ""})


def test_move_to_an_occupied_server_is_refused(servers: ExternalServers, tmp_path: Path) -> None:
    set_up(servers, tmp_path, {DATABASE_ADMIN: ""})
    with closing(psycopg2.connect(servers.database.url("postgres"), application_name="samtal-x")):
        assert "Another Samtal" in run_secrets(servers, tmp_path, {}, ok=False)
    set_up(servers, tmp_path, {})
    with closing(psycopg2.connect(servers.database.url("postgres"), application_name="samtal-x")):
        set_up(servers, tmp_path, {})
        assert "Another Samtal" in run_secrets(servers, tmp_path, direct(servers), ok=False)


def test_set_up_that_fails_after_the_broker_is_completed_by_repeating_it(
    servers: ExternalServers, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with patch("samtal.keys.secrets.set_up_database", side_effect=ConfigError("It is gone.")):
        assert "It is gone." in run_secrets(servers, tmp_path, {}, ok=False)
    for name, value in process.environment(tmp_path, {}, set_up(servers, tmp_path, {})).items():
        monkeypatch.setenv(name, value)
    assert ManagementApi(config.load()).get("users")
    samtal(["migrate", "--service", "mail"], tmp_path, os.environ)


def test_login_that_the_server_rejects_is_named(servers: ExternalServers, tmp_path: Path) -> None:
    file = Path(servers.database.execute("SHOW hba_file"))
    rules = file.read_text()
    try:
        file.write_text(f"host mail operator all reject\n{rules}")
        servers.database.execute("SELECT pg_reload_conf()")
        assert "admit operator to mail" in run_secrets(servers, tmp_path, direct(servers), ok=False)
    finally:
        file.write_text(rules)
        servers.database.execute("SELECT pg_reload_conf()")
    set_up(servers, tmp_path, direct(servers))


@pytest.mark.parametrize("wrong", ["authority", "host"])
def test_every_client_verifies_its_server(
    servers: ExternalServers, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, wrong: str
) -> None:
    for name, value in process.environment(tmp_path, {}, set_up(servers, tmp_path, {})).items():
        monkeypatch.setenv(name, value)
    if wrong == "authority":
        monkeypatch.delenv("SAMTAL_SERVER_CA")
    else:
        for file in (tmp_path / "made/operator").iterdir():
            file.chmod(0o600)
            file.write_text(file.read_text().replace("127.0.0.1", "localhost"))
    settings = config.load()
    assert "TLS failed" in str(connection_finding(settings))
    with pytest.raises(SSLCertVerificationError):
        connections.connect(str(settings.amqp_uri))
    with pytest.raises(OSError, match="CERTIFICATE_VERIFY_FAILED"):
        ConsumerConnection(str(settings.amqp_uri))
    with pytest.raises(click.ClickException, match="TLS failed"), amqp.connect(settings):
        pass
    with pytest.raises(click.ClickException, match="TLS failed"):
        ManagementApi(settings).get("users")


def report_and_count(running: ServiceProcess, expected: int) -> None:
    today = clock.today()
    body = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": str(today), "count": 1}
    eventually(lambda: running.call("POST", "campaign", "/conversations", body).ok, "a report")
    path = f"/goals/conversations?unit=1280&year={today.year}"
    eventually(lambda: running.call("GET", "metrics", path).json().get("value") == expected, path)


def call_as_subscriber(running: ServiceProcess, servers: ExternalServers) -> None:
    arguments = ("add", "atlas", "--trusted", "--events", "campaign.conversation_logged")
    compose = {
        "SAMTAL_EXTERNAL_SERVERS": "rabbitmq",
        "SAMTAL_PUBLIC_URL": "https://samtal.example",
        "SAMTAL_BROKER_PORT": "5672",
    }
    output = samtal(["subscriber", *arguments], running.log.parent, {**running.env, **compose})
    printed = dict(line.split("=", 1) for line in output.stdout.splitlines())
    settings = {
        "AMQP_URI": printed["AMQP_URI"],
        "AMQP_SSL": {"server_hostname": "127.0.0.1", "ca_certs": str(servers.authority)},
        "rpc_exchange": printed["RPC_EXCHANGE"],
    }
    with ClusterRpcProxy(settings, {"auth_token": running.token()}, timeout=60) as rpc:
        assert rpc.membership.get_unit("1280")["code"] == "1280"


@pytest.mark.parametrize("route", ["direct", "pgbouncer"])
def test_installation_runs_rebuilds_and_restores(
    servers: ExternalServers, tmp_path: Path, route: str
) -> None:
    changes = direct(servers) if route == "direct" else {}
    env = set_up(servers, tmp_path, changes)
    backup = tmp_path / "one.backup"
    samtal(["migrate"], tmp_path, env)
    with closing(process.start(SERVICES, tmp_path, env)) as running:
        report_and_count(running, 1)
        call_as_subscriber(running, servers)
        operate(running, "setup", "--name=Kim Öst", "--email=kim@example.org", "--branch=Lund")
        set_up(servers, tmp_path, changes)
        for unused in (DATABASE_ADMIN, BROKER_ADMIN):
            assert "Another Samtal" in refusal(servers, tmp_path / "rehearsal", {unused: ""})
        operate(running, "rebuild")
        operate(running, "backup", backup)
        report_and_count(running, 2)
        running.stop()
    operate(running, "restore", "--replace", backup)
    with closing(process.start(SERVICES, tmp_path, env)) as running:
        report_and_count(running, 2)
        operate(running, "verify")
        # The doctor fails because of the tests' clock, and since there is no gateway or watcher.
        findings = operate(running, "doctor", "--all", ok=False).stdout
        for name in ("database", "broker", "broker users", "mail bindings"):
            assert re.search(rf"(?m)^ok +{name}  ", findings), findings
        operate(running, "subscriber", "remove", "atlas")
        running.stop()
    servers.broker.ctl("delete_vhost", "samtal")
    owners = "SELECT DISTINCT tableowner FROM pg_tables WHERE schemaname = 'public'"
    public_access_query = "SELECT has_database_privilege('public', current_database(), 'CONNECT')"
    for name in SERVICES:
        assert servers.database.execute(owners, public_access_query, database=name).split() == [
            name,
            "f",
        ]

"""Servers like a hosting provider's: TLS from a private authority, and no superuser."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.servers.postgres import SUPERUSER, USER, PostgresServer, postgres
from tests.servers.process import LOCALHOST, Process, clean_env, folder_for, free_ports
from tests.servers.rabbitmq import RabbitServer, is_listening, rabbitmq
from tests.support.operating_guide import BLOCK, FOLDER

PASSWORD = "the-tenants-password"


@dataclass
class ExternalServers:
    database: PostgresServer
    broker: RabbitServer
    authority: Path
    settings: dict[str, str]
    """The operator's settings, which reach the database through PgBouncer."""


def issue_certificate(folder: Path, address: str) -> None:
    """Write a new authority's ca.pem, and the server.pem and server.key that it has issued."""
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
    authority = "-subj /CN=provider -keyout ca.key -out ca.pem -addext keyUsage=keyCertSign"
    server = (
        "-subj /CN=server -keyout server.key -out server.pem -CA ca.pem -CAkey ca.key "
        f"-addext basicConstraints=CA:FALSE -addext subjectAltName=IP:{address}"
    )
    for options in (authority, server):
        subprocess.run(f"{request} {options}".split(), cwd=folder, check=True, capture_output=True)
    (folder / "server.key").chmod(0o644)


@contextmanager
def external_servers(host: str = LOCALHOST) -> Iterator[ExternalServers]:
    """Run PostgreSQL, PgBouncer and RabbitMQ. The last two accept TLS at the IP address `host`."""
    pooler_port, amqp_port, api_port = free_ports(3)
    with ExitStack() as stack:
        folder = stack.enter_context(folder_for("external", None))
        folder.chmod(0o755)
        issue_certificate(folder, host)
        database = stack.enter_context(postgres())
        _require_tls(database, folder)
        pooler = _pgbouncer(folder, database, host, pooler_port)
        stack.callback(pooler.discard)
        pooler.start()
        config = (
            f"listeners.ssl.default = {host}:{amqp_port}\ncollect_statistics_interval = 500\n"
            f"management.ssl.ip = {host}\nmanagement.ssl.port = {api_port}\n"
            f"default_user = tenant\ndefault_pass = {PASSWORD}\n"
        )
        for prefix in ("ssl_options", "management.ssl"):
            config += (
                f"{prefix}.certfile = {folder}/server.pem\n{prefix}.keyfile = {folder}/server.key\n"
            )
        broker = stack.enter_context(rabbitmq(config=config, plugins=["rabbitmq_management"]))
        settings = {
            "SAMTAL_DATABASE_ADMIN": f"postgresql://tenant:{PASSWORD}@{host}:{pooler_port}",
            "SAMTAL_BROKER_ADMIN": f"https://tenant:{PASSWORD}@{host}:{api_port}",
            "SAMTAL_BROKER_NODES": f"{host}:{amqp_port}",
        }
        yield ExternalServers(database, broker, folder / "ca.pem", settings)


def _require_tls(database: PostgresServer, folder: Path) -> None:
    data = Path(database.execute("SHOW data_directory"))
    shutil.copy(folder / "server.pem", data / "server.crt")
    key = Path(shutil.copy(folder / "server.key", data))
    key.chmod(0o600)
    os.chown(key, data.stat().st_uid, -1)
    rules = f"host all {SUPERUSER} all trust\nhostssl all all all scram-sha-256\n"
    (data / "pg_hba.conf").write_text(rules)
    database.execute(
        f"CREATE ROLE tenant LOGIN NOINHERIT CREATEDB CREATEROLE PASSWORD '{PASSWORD}'",
        "ALTER SYSTEM SET ssl = on",
    )
    database.restart()


def _pgbouncer(folder: Path, database: PostgresServer, host: str, port: int) -> Process:
    *_, (_, from_guide) = BLOCK.findall((FOLDER / "rented-servers.md").read_text("utf-8"))
    (folder / "users").write_text(f'"{SUPERUSER}" ""\n')
    (folder / "pgbouncer.ini").write_text(
        f"[databases]\n* = host={LOCALHOST} port={database.port}\n[pgbouncer]\n{from_guide}"
        f"listen_addr = {','.join({host, LOCALHOST})}\nlisten_port = {port}\nunix_socket_dir =\n"
        f"auth_type = scram-sha-256\nauth_file = users\nauth_user = {SUPERUSER}\n"
        "client_tls_sslmode = require\nserver_tls_sslmode = require\n"
        "client_tls_cert_file = server.pem\nclient_tls_key_file = server.key\n"
    )
    command = ["pgbouncer", "pgbouncer.ini"]
    user = USER if os.getuid() == 0 else None
    return Process(
        "pgbouncer", command, folder, lambda: is_listening(port), env=clean_env(), user=user
    )

"""Checks and sets up a PostgreSQL or RabbitMQ server that the operator rents.

Such an "external" server replaces Samtal's own container. The setting SAMTAL_DATABASE_ADMIN or
SAMTAL_BROKER_ADMIN has its administrator's URL, with the password, which the code calls `admin`.

`samtal secrets` first checks the server, then sets it up, and last records its address in a file
beside the key file. A server that is not the recorded one is new, and gets stricter checks. The
record also reveals if the setting has been removed by mistake.
"""

import json
from pathlib import Path
from secrets import token_urlsafe
from urllib.parse import SplitResult

from infra.config import DEMO_DATABASE, SERVICES
from infra.core.errors import ConfigError
from samtal.broker import users
from samtal.keys import servers
from samtal.keys.container_secrets import database_setup_statements
from samtal.keys.key_file import SERVER_SECRET_FILE, Seed, write_atomically

NO_TLS = "sslmode=disable"


def check_external_database(key_file: Path, folder: Path, is_demo: bool) -> SplitResult | None:
    """Check the external database, and return its administrator's URL, or None if there is none."""
    admin = servers.read_admin(servers.DATABASE_ADMIN, ("postgresql", "postgres"), servers.ROLES)
    recorded = _read_recorded_server(servers.DATABASE_ADMIN, key_file, folder)
    if admin is None:
        _refuse_removed_setting(servers.DATABASE_ADMIN, recorded, key_file)
        return None
    is_new_server = recorded != servers.address(admin)
    # Replace the URL's options. Providers often suggest `require`, which accepts any certificate.
    tls = NO_TLS if NO_TLS in admin.query else "sslmode=verify-full"
    admin = admin._replace(query=tls)
    # Test the server by creating the roles, with throwaway passwords, and then rolling back.
    throwaway_seed = Seed(token_urlsafe(32))
    create_roles = database_setup_statements(throwaway_seed, is_demo)[0]
    checks = [servers.REQUIRE_UNUSED, create_roles] if is_new_server else [create_roles]
    servers.execute(admin, ["BEGIN", *checks, "ROLLBACK"])
    return admin


def check_external_broker(
    key_file: Path, folder: Path, nodes: tuple[str, ...]
) -> tuple[SplitResult | None, tuple[str, ...]]:
    """Check any external broker. Return its administrator's URL or None, and the nodes to use."""
    samtal_users = (users.operator().name, *SERVICES)
    admin = servers.read_admin(servers.BROKER_ADMIN, ("https", "http"), samtal_users)
    recorded = _read_recorded_server(servers.BROKER_ADMIN, key_file, folder)
    if admin is None:
        _refuse_removed_setting(servers.BROKER_ADMIN, recorded, key_file)
        return None, nodes or ("rabbitmq:5672",)
    port = 5671 if admin.scheme == "https" else 5672
    nodes = nodes or (f"{admin.hostname}:{port}",)
    servers.check_broker(admin, nodes, is_new=recorded != servers.address(admin))
    return admin, nodes


def set_up_broker(admin: SplitResult, definitions: str) -> None:
    servers.call_broker(admin, "POST", "definitions", json.loads(definitions))


def set_up_database(admin: SplitResult, seed: Seed, is_demo: bool) -> None:
    """Create the roles and databases, and try every login that Samtal will use."""
    servers.execute(admin, database_setup_statements(seed, is_demo))
    for name in SERVICES:
        database = DEMO_DATABASE.format(service=name) if is_demo else name
        for role in (name, "operator"):
            login = f"{role}:{seed.password('database', role)}@{servers.address(admin)}"
            advice = f"Let pg_hba.conf and any pooler admit {role} to {database}, and try again"
            servers.execute(admin._replace(netloc=login, path=database), ["BEGIN", "END"], advice)


def record_server(setting: str, admin: SplitResult, key_file: Path) -> None:
    write_atomically(_record_of(setting, key_file), servers.address(admin), 0o444)


def _record_of(setting: str, key_file: Path) -> Path:
    """Return the file that records which external server was last set up for this setting.

    For example, secrets/SAMTAL_DATABASE_ADMIN contains "db.example:5432".
    """
    return key_file.with_name(setting)


def _read_recorded_server(setting: str, key_file: Path, folder: Path) -> str | None:
    """Return the host:port of the external server that this installation has set up, if any."""
    record = _record_of(setting, key_file)
    # Without a server secret, the installation is new, and the record is from an earlier one.
    if record.exists() and (folder / SERVER_SECRET_FILE).exists():
        return record.read_text("utf-8").strip()
    return None


def _refuse_removed_setting(setting: str, recorded: str | None, key_file: Path) -> None:
    """Raise ConfigError if `setting`, which is now missing, used to name an external server."""
    if recorded is not None:
        record = _record_of(setting, key_file)
        raise ConfigError(
            f"{setting} is missing, so Samtal would use a server with outdated data or none. "
            f"Set it again, or delete {record} if you mean to leave the external server."
        )

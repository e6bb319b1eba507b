"""Creates Samtal's users and databases on a PostgreSQL or RabbitMQ that somebody else runs.

`samtal secrets` logs in with an administrator's URL, from the setting DATABASE_ADMIN or
BROKER_ADMIN. It also saves `database_statements` as a script for Samtal's own PostgreSQL container.
"""

import os
import re
import socket
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from typing import Any
from urllib.parse import SplitResult, urlsplit

import psycopg2
import requests

from infra.config import SERVICES, with_authorities
from infra.config.server_trust import CERTIFICATE_ADVICE, authorities_file, tls_context
from infra.core.errors import ConfigError

DATABASE_ADMIN = "SAMTAL_DATABASE_ADMIN"
BROKER_ADMIN = "SAMTAL_BROKER_ADMIN"
ROLES = ("operator", *SERVICES)
TIMEOUT_SECONDS = 30
OLDEST_POSTGRES = 17
"""The image's pg_restore cannot restore to an older server."""
NEWEST_POSTGRES = 18
"""The image's pg_dump refuses a newer server.

Only a first set-up is refused, so that Samtal still starts after the provider has upgraded the
server. The watcher then reports the failing backups.
"""
MAX_CONNECTIONS = 250
"""The connection limit per service, so that one service cannot starve the others."""

GEXEC = r"\gexec"
"""psql's suffix for a query whose result is a statement, which is then executed."""

IN_USE = "Another Samtal uses this server, and would lose its passwords. Stop that Samtal first"
REQUIRE_UNUSED = f"""DO $$ BEGIN
IF EXISTS (SELECT FROM pg_stat_activity WHERE application_name ~ '^samtal-') THEN RAISE '{IN_USE}';
END IF; END $$"""

ADVICE = (
    ("permission denied|must be superuser", "Use the administrator who created Samtal's roles"),
    ("401 Client|authentication failed", "Use an administrator's name and password"),
    ("key usage extension", "Get an authority's certificate that has the key usage keyCertSign"),
    ("certificate|SSL", CERTIFICATE_ADVICE),
)
"""Each pattern in a server's error message, with the remedy that the operator is given."""
DEFAULT_ADVICE = "Check the host and the port, and that the server accepts this machine"


def read_admin(setting: str, schemes: Sequence[str], ours: Sequence[str]) -> SplitResult | None:
    """Return the administrator's URL, if it is set. Its user must not be one of `ours`."""
    if not os.environ.get(setting):
        return None
    with suppress(ValueError):
        url = urlsplit(os.environ[setting])
        # libpq would quote a badly encoded password in its error.
        is_plain = not re.search(r"@.*@|\s|%(?![\dA-Fa-f]{2})", url.netloc)
        if is_plain and url.scheme in schemes and url.port and url.username not in ours:
            return url
    raise ConfigError(
        f"Write {setting} as {schemes[0]}://USER:PASSWORD@HOST:PORT, and percent-encode the "
        f"password. Samtal needs these user names for itself: {', '.join(ours)}."
    )


def _requirement_checks() -> str:
    """Return PL/pgSQL that raises an error with a remedy if Samtal cannot use the server."""
    quoted_names = ", ".join(f"'{name}'" for name in SERVICES)
    return f"""
IF current_setting('transaction_read_only')::bool THEN
    RAISE 'The server is read-only. Use the primary, with default_transaction_read_only off';
ELSIF (SELECT NOT (rolsuper OR rolcreatedb AND rolcreaterole) FROM pg_roles
       WHERE rolname = current_user) THEN
    RAISE 'A privilege is missing. Have this run: ALTER ROLE % CREATEDB CREATEROLE', current_user;
ELSIF EXISTS (SELECT FROM pg_database
              WHERE datname IN ({quoted_names}) AND datname <> pg_get_userbyid(datdba)) THEN
    RAISE 'Another user owns one of the databases {", ".join(SERVICES)}. Rename that database';
ELSIF current_setting('server_version_num')::int / 10000 < {OLDEST_POSTGRES} THEN
    RAISE 'Backups cannot be restored to this server. Upgrade to PostgreSQL {OLDEST_POSTGRES}';
ELSIF current_setting('server_version_num')::int / 10000 > {NEWEST_POSTGRES}
      AND to_regrole('operator') IS NULL THEN
    RAISE 'Samtal cannot back up so new a server. Use PostgreSQL {NEWEST_POSTGRES}';
END IF;"""  # noqa: S608


def database_statements(passwords: Mapping[str, str], name_template: str) -> list[str]:
    """Return idempotent statements for psql, which give each service a role and a database.

    The first statement checks the server, and then creates all the roles or none. `name_template`
    gives the databases' names, such as "{service}".
    """
    role_steps = []
    database_steps = []
    for role in ROLES:
        role_steps += [
            f"IF to_regrole('{role}') IS NULL THEN CREATE ROLE {role} LOGIN; END IF;",
            f"ALTER ROLE {role} PASSWORD '{passwords[role]}' CONNECTION LIMIT {MAX_CONNECTIONS};",
        ]
    for name in SERVICES:
        database = name_template.format(service=name)
        # Only a superuser or a member of a role may make that role the owner of a database.
        role_steps.append(f"GRANT {name} TO operator, CURRENT_USER;")
        existing = f"SELECT FROM pg_database WHERE datname = '{database}'"
        create = f"CREATE DATABASE {database} OWNER {name}"
        database_steps += [
            # PostgreSQL has no CREATE DATABASE IF NOT EXISTS.
            f"SELECT '{create}' WHERE NOT EXISTS ({existing}) {GEXEC}",
            f"SET ROLE {name}; REVOKE CONNECT ON DATABASE {database} FROM PUBLIC; RESET ROLE;",
        ]
    create_roles = "\n".join(["DO $$ BEGIN", _requirement_checks(), *role_steps, "END $$;"])
    return [create_roles, *database_steps]


def address(admin: SplitResult) -> str:
    """Return the URL's host and port, without the user and the password."""
    return admin.netloc.rpartition("@")[2]


def execute(login: SplitResult, statements: Sequence[str], advice: str = "") -> None:
    """Run statements that were written for psql, which Samtal's container image lacks."""
    url = with_authorities(login._replace(path=login.path.rstrip("/") or "/postgres").geturl())
    with (
        _explained(DATABASE_ADMIN, advice),
        closing(psycopg2.connect(url, connect_timeout=TIMEOUT_SECONDS)) as connection,
    ):
        connection.autocommit = True
        cursor = connection.cursor()
        for statement in statements:
            cursor.execute(statement.removesuffix(GEXEC))
            if statement.endswith(GEXEC):
                for [generated_statement] in cursor.fetchall():
                    cursor.execute(generated_statement)


def check_broker(admin: SplitResult, nodes: Sequence[str], *, is_new: bool) -> None:
    """Raise ConfigError unless the user is an administrator, and every node can be trusted.

    `is_new` means that this installation has not used the broker before. Any connection to the
    virtual host "samtal" then belongs to another installation.
    """
    call_broker(admin, "GET", "users")  # Only an administrator may list the users.
    connections = call_broker(admin, "GET", "connections") if is_new else []
    if any(open_connection.get("vhost") == "samtal" for open_connection in connections):
        raise ConfigError(f"{BROKER_ADMIN}: {IN_USE}")
    for node in nodes:
        host, _, port = node.rpartition(":")
        with (
            _explained(f"SAMTAL_BROKER_NODES ({node})"),
            socket.create_connection((host, int(port)), TIMEOUT_SECONDS) as connection,
        ):
            if admin.scheme == "https":
                tls_context().wrap_socket(connection, server_hostname=host).close()


def call_broker(admin: SplitResult, method: str, path: str, body: Any = None) -> Any:
    with _explained(BROKER_ADMIN), requests.Session() as session:
        session.trust_env = False
        session.verify = authorities_file() or True
        url = f"{admin.geturl().rstrip('/')}/api/{path}"
        response = session.request(method, url, json=body, timeout=TIMEOUT_SECONDS)
        response.raise_for_status()
        return response.json() if method == "GET" else None


@contextmanager
def _explained(setting: str, advice: str = "") -> Iterator[None]:
    """Turn a server's error into a ConfigError that names the setting and a remedy."""
    try:
        yield
    except psycopg2.errors.RaiseException as error:
        raise ConfigError(f"{setting}: {error.diag.message_primary}") from None
    except (OSError, ValueError, psycopg2.Error) as error:
        # Leave out logins in URLs, and all later lines, because they can contain a password.
        reason = re.sub(r"//\S+@", "//", str(error)).partition("\n")[0]
        matching = (text for pattern, text in ADVICE if re.search(pattern, reason))
        advice = advice or next(matching, DEFAULT_ADVICE)
        raise ConfigError(f"{setting}: {advice}. The error was: {reason}") from None

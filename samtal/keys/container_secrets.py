"""Decides which secret files each container gets, and writes them.

For example, campaign gets its own database URL, broker URI and signing key, and the data key.
Metrics gets no data key. All passwords and signing keys are derived from the server secret, which
is `Logins.seed`, so the same secret always gives the same ones.
"""

import json
import os
from base64 import urlsafe_b64encode
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import SplitResult, urlsplit

from infra.config import DEMO_DATABASE, SERVICES
from infra.config.secrets import derive_webhook_keys
from infra.config.server_trust import MOUNTED_FILE
from infra.security.public_keys import key_set
from samtal.broker import definitions_json, users
from samtal.keys import servers
from samtal.keys.key_file import KeyFile, Seed, write_atomically


@dataclass(frozen=True, repr=False)
class Logins:
    """Builds the URL, with its password, by which a user reaches PostgreSQL or RabbitMQ.

    Whoever uses a database URL replaces `{service}` in it with a service's name.
    """

    seed: Seed
    database: str
    """PostgreSQL's host:port."""
    broker_nodes: Sequence[str]
    """Each RabbitMQ node's host:port."""
    is_demo: bool = False
    tls: str = ""
    """An external database's `sslmode=…`. Samtal's own container needs no such option."""
    api: SplitResult | None = None
    """An external broker's management API. Samtal's own container has it on port 15672."""

    def database_url(self, role: str, options: str = "") -> str:
        login = f"{role}:{self.seed.password('database', role)}"
        name = DEMO_DATABASE if self.is_demo else "{service}"
        query = "&".join(filter(None, (self.tls, options)))
        return f"postgresql://{login}@{self.database}/{name}?{query}".rstrip("?")

    def amqp_uri(self, user: str) -> str:
        scheme = "amqps" if self.api and self.api.scheme == "https" else "amqp"
        login = f"{user}:{self.seed.password('broker', user)}"
        return ";".join(f"{scheme}://{login}@{node}/samtal" for node in self.broker_nodes)

    def broker_api(self, user: str) -> str:
        api = self.api or urlsplit(f"http://{self.broker_nodes[0].rsplit(':', 1)[0]}:15672")
        login = f"{user}:{self.seed.password('broker', user)}"
        return f"{api.scheme}://{login}@{servers.address(api)}{api.path}"


def secrets_by_container(keys: KeyFile, logins: Logins) -> dict[str, dict[str, str]]:
    """Return the text of each file, by container and file name."""
    signing_key = logins.seed.private_key("operator")
    data_key = ",".join(keys.data_keys)
    service_keys = {name: logins.seed.private_key(f"service:{name}") for name in SERVICES}
    public_keys = key_set(signing_key, service_keys)
    operator = users.operator().name
    files = {
        name: {
            "database_url": logins.database_url(name),
            "amqp_uri": logins.amqp_uri(name),
            "public_keys.json": public_keys,
            "service_key": service_keys[name],
        }
        for name in SERVICES
    }
    files["membership"]["data_key"] = data_key
    files["campaign"]["data_key"] = data_key
    # Mail's own key cannot decrypt the register. It encrypts only the sign-in codes and invitations
    # that wait to be sent. A rotation revokes their secrets, so mail needs no older key.
    mail_key = Seed(keys.secret).derive("data key of mail")
    files["mail"]["data_key"] = urlsafe_b64encode(mail_key).decode()
    files["access"]["signing_key"] = signing_key
    files["access"]["webhook_key"] = ",".join(derive_webhook_keys(keys.data_keys))
    files["operator"] = {
        # The operator switches to the service's role, so the service owns what migrations create.
        "database_url": logins.database_url("operator", "options=-c%20role%3D{service}"),
        "amqp_uri": logins.amqp_uri(operator),
        "public_keys.json": public_keys,
        "broker_api": logins.broker_api(operator),
        "signing_key": signing_key,
        "data_key": data_key,
        "samtal.env": keys.text(),
    }
    files["postgres"] = _postgres_files(logins.seed, logins.is_demo)
    files["rabbitmq"] = _rabbitmq_files(logins.seed)
    return files


def _postgres_files(seed: Seed, is_demo: bool) -> dict[str, str]:
    script = [
        r"\set ON_ERROR_STOP on",
        r"\set VERBOSITY terse",
        *database_setup_statements(seed, is_demo),
    ]
    return {
        "admin_password": seed.password("database", "postgres"),
        "databases.sql": "\n".join(script),
    }


def _rabbitmq_files(seed: Seed) -> dict[str, str]:
    everybody = [users.operator(), *map(users.service, SERVICES)]
    passwords = {user.name: seed.password("broker", user.name) for user in everybody}
    return {
        "definitions.json": json.dumps(definitions_json.definitions("samtal", everybody, passwords))
    }


def database_setup_statements(seed: Seed, is_demo: bool) -> list[str]:
    passwords = {role: seed.password("database", role) for role in servers.ROLES}
    return servers.database_statements(passwords, DEMO_DATABASE if is_demo else "{service}")


def write_container_folder(folder: Path, files: dict[str, str]) -> None:
    """Write `files`, and the certificate authority of any external servers (SAMTAL_SERVER_CA)."""
    folder.mkdir(exist_ok=True)
    if authority := os.environ.get("SAMTAL_SERVER_CA"):
        files = files | {MOUNTED_FILE.name: Path(authority).read_text("utf-8")}
    else:
        (folder / MOUNTED_FILE.name).unlink(missing_ok=True)
    for name, text in files.items():
        # Readable by all, because the containers have different user ids. That is safe, since a
        # container mounts only its own subfolder, and the parent folder is private.
        write_atomically(folder / name, text, 0o444)

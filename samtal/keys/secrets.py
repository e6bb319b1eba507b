"""`samtal secrets`: creates the operator's key file, and each container's secrets.

All secrets come from two sources:

- The **key file**, secrets/samtal.env, has the data keys (SAMTAL_DATA_KEY), and SAMTAL_SECRET, from
  which the mail service's own key is derived. The operator keeps copies of this file elsewhere,
  because backups cannot be read without it. The secrets folder also has an "installed copy", which
  shows which keys the present data uses.
- The **server secret** exists only in the secrets folder. The keys that sign tokens, and all
  passwords for PostgreSQL and RabbitMQ, are derived from it. A stolen backup or copy of the key
  file therefore gives no access to the running site. A new machine simply generates another.

The command writes one subfolder for each container, with only the secrets that it needs. PostgreSQL
and RabbitMQ normally run in such containers. If the operator rents an "external" server instead,
the command sets that server up, by logging in as its administrator.
"""

import hmac
import json
import os
from base64 import urlsafe_b64encode
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from secrets import token_urlsafe
from tempfile import NamedTemporaryFile
from urllib.parse import SplitResult, urlsplit

import click
from cryptography.fernet import Fernet
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from infra.config import DEMO_DATABASE, SERVICES
from infra.config.secrets import Secrets, derive_webhook_keys
from infra.config.server_trust import MOUNTED_FILE
from infra.core.errors import ConfigError, ObsoleteData
from infra.security.public_keys import key_set
from samtal.broker import users
from samtal.keys import servers

INSTALLED_COPY = "operator/samtal.env"
SERVER_SECRET_FILE = "operator/server_secret"  # noqa: S105
NO_TLS = "sslmode=disable"


@dataclass(frozen=True, repr=False)
class KeyFile:
    secret: str
    data_keys: tuple[str, ...]

    @classmethod
    def read(cls, path: Path) -> "KeyFile":
        lines = [line.partition("=") for line in path.read_text("utf-8", "replace").splitlines()]
        values = {name.strip(): value.strip() for name, _, value in lines}
        secret = values.pop("SAMTAL_SECRET", "")
        data_keys = tuple(key.strip() for key in values.pop("SAMTAL_DATA_KEY", "").split(","))
        if any(name.startswith("SAMTAL_") for name in values):
            raise ConfigError(f"{path} is only for its two keys: move the other settings to .env.")
        try:
            Secrets(token_key=secret, data_keys=data_keys).checked(decrypts=True)
        except ConfigError:
            raise ConfigError(
                f"{path} lacks a valid SAMTAL_SECRET or SAMTAL_DATA_KEY: restore it from your copy."
            ) from None
        return cls(secret, data_keys)

    @classmethod
    def generate(cls, *older_data_keys: str) -> "KeyFile":
        return cls(token_urlsafe(32), (Fernet.generate_key().decode(), *older_data_keys))

    def text(self) -> str:
        return (
            "# Keep a copy of this file, apart from the backups. They cannot be read without it.\n"
            f"SAMTAL_SECRET={self.secret}\nSAMTAL_DATA_KEY={','.join(self.data_keys)}"
        )


@dataclass(frozen=True, repr=False)
class Seed:
    """A secret from which any number of passwords and keys can be derived."""

    secret: str

    def derive(self, purpose: str) -> bytes:
        return hmac.digest(self.secret.encode(), purpose.encode(), "sha256")

    def password(self, server: str, user: str) -> str:
        return self.derive(f"{server} password of {user}").hex()

    def private_key(self, owner: str) -> str:
        key = Ed25519PrivateKey.from_private_bytes(self.derive(f"private key of {owner}"))
        return key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()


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


@click.command("secrets")
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@click.option("--database", default="postgres:5432", help="PostgreSQL's host and port.")
@click.option(
    "--broker", multiple=True, envvar="SAMTAL_BROKER_NODES", help="Each node's host:port."
)
@click.option(
    "--demo", is_flag=True, help="Use the demo's databases, to which anybody can sign in."
)
@click.option("--rotate", is_flag=True, help="Replace all secrets, as a step of a key rotation.")
def command(
    file: Path, folder: Path, database: str, broker: tuple[str, ...], demo: bool, rotate: bool
) -> None:
    """Create FILE if it is missing, and write each container's secrets into a folder in FOLDER.

    Compose runs this at each start. Keep a copy of FILE, because backups cannot be read without it.
    Never copy FOLDER, whose keys open the running site.

    If SAMTAL_DATABASE_ADMIN or SAMTAL_BROKER_ADMIN names a server, the command checks that server
    before it changes anything, and then creates Samtal's users and databases there.
    """
    try:
        _refuse_obsolete(folder)
        # Each `admin` is the URL of an external server's administrator, or None for a container.
        database_admin = _checked_database(file, folder, demo)
        broker_admin, broker_nodes = _checked_broker(file, folder, broker)
        keys, server_seed = _prepare_keys(file, folder, rotate)
        logins = Logins(
            seed=server_seed,
            database=servers.address(database_admin) if database_admin else database,
            broker_nodes=broker_nodes,
            is_demo=demo,
            tls=database_admin.query if database_admin else "",
            api=broker_admin,
        )
        files_by_container = contents(keys, logins)
        for container, files in files_by_container.items():
            _write_folder(folder / container, files)
        if broker_admin:
            _set_up_broker(broker_admin, files_by_container["rabbitmq"]["definitions.json"])
            _record_server(servers.BROKER_ADMIN, broker_admin, file)
        if database_admin:
            _set_up_database(database_admin, server_seed, demo)
            _record_server(servers.DATABASE_ADMIN, database_admin, file)
    except OSError as error:
        raise ConfigError(
            f"The secrets cannot be written to {file} and {folder} ({error.strerror}): "
            "solve that, and try again."
        ) from error
    click.echo(f"The secrets are in place. Keep a copy of {file}, apart from the backups.")


def _refuse_obsolete(folder: Path) -> None:
    """Raise ObsoleteData if a pre-release version of Samtal wrote the folder.

    Those versions derived the database passwords from the key file. The new passwords that this
    command writes would not work with their database.
    """
    password_file = folder / "postgres/admin_password"
    if password_file.exists() and (folder / INSTALLED_COPY).exists():
        seed = Seed(KeyFile.read(folder / INSTALLED_COPY).secret)
        if password_file.read_text("utf-8").strip() == seed.password("database", "postgres"):
            raise ObsoleteData("This installation", "run docker compose down --volumes")


def _checked_database(file: Path, folder: Path, is_demo: bool) -> SplitResult | None:
    """Check the external database, and return its administrator's URL, or None if there is none."""
    admin = servers.read_admin(servers.DATABASE_ADMIN, ("postgresql", "postgres"), servers.ROLES)
    recorded = _read_recorded_server(servers.DATABASE_ADMIN, file, folder)
    if admin is None:
        _refuse_removed_setting(servers.DATABASE_ADMIN, recorded, file)
        return None
    is_new_server = recorded != servers.address(admin)
    # Replace the URL's options. Providers often suggest `require`, which accepts any certificate.
    tls = NO_TLS if NO_TLS in admin.query else "sslmode=verify-full"
    admin = admin._replace(query=tls)
    # Test the server by creating the roles, with throwaway passwords, and then rolling back.
    throwaway_seed = Seed(token_urlsafe(32))
    create_roles = _database_statements(throwaway_seed, is_demo)[0]
    checks = [servers.REQUIRE_UNUSED, create_roles] if is_new_server else [create_roles]
    servers.execute(admin, ["BEGIN", *checks, "ROLLBACK"])
    return admin


def _checked_broker(
    file: Path, folder: Path, nodes: tuple[str, ...]
) -> tuple[SplitResult | None, tuple[str, ...]]:
    """Check any external broker. Return its administrator's URL or None, and the nodes to use."""
    samtal_users = (users.operator().name, *SERVICES)
    admin = servers.read_admin(servers.BROKER_ADMIN, ("https", "http"), samtal_users)
    recorded = _read_recorded_server(servers.BROKER_ADMIN, file, folder)
    if admin is None:
        _refuse_removed_setting(servers.BROKER_ADMIN, recorded, file)
        return None, nodes or ("rabbitmq:5672",)
    port = 5671 if admin.scheme == "https" else 5672
    nodes = nodes or (f"{admin.hostname}:{port}",)
    servers.check_broker(admin, nodes, is_new=recorded != servers.address(admin))
    return admin, nodes


def _record_of(setting: str, key_file: Path) -> Path:
    """Return the file that records which external server was last set up for this setting.

    For example, secrets/SAMTAL_DATABASE_ADMIN contains "db.example:5432".
    """
    return key_file.with_name(setting)


def _record_server(setting: str, admin: SplitResult, key_file: Path) -> None:
    _write(_record_of(setting, key_file), servers.address(admin), 0o444)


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


def _set_up_broker(admin: SplitResult, definitions: str) -> None:
    servers.call_broker(admin, "POST", "definitions", json.loads(definitions))


def _set_up_database(admin: SplitResult, seed: Seed, is_demo: bool) -> None:
    """Create the roles and databases, and try every login that Samtal will use."""
    servers.execute(admin, _database_statements(seed, is_demo))
    for name in SERVICES:
        database = DEMO_DATABASE.format(service=name) if is_demo else name
        for role in (name, "operator"):
            login = f"{role}:{seed.password('database', role)}@{servers.address(admin)}"
            advice = f"Let pg_hba.conf and any pooler admit {role} to {database}, and try again"
            servers.execute(admin._replace(netloc=login, path=database), ["BEGIN", "END"], advice)


def _prepare_keys(file: Path, folder: Path, rotate: bool) -> tuple[KeyFile, Seed]:
    """Return the key file's keys and the server secret, after creating or rotating them."""
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    keys = _load_or_create(file, folder / INSTALLED_COPY)
    server_secret_file = folder / SERVER_SECRET_FILE
    server_secret_file.parent.mkdir(exist_ok=True)
    if rotate or not server_secret_file.exists():
        _write(server_secret_file, token_urlsafe(32), 0o400)
    if rotate:
        keys = KeyFile.generate(*keys.data_keys)
        # Write the installed copy first. After a crash, the key file can be recreated from it.
        _write(folder / INSTALLED_COPY, keys.text(), 0o444)
        _write(file, keys.text(), 0o600)
    return keys, Seed(server_secret_file.read_text("utf-8").strip())


def _load_or_create(file: Path, installed_copy: Path) -> KeyFile:
    """Read or create the key file. Raises ConfigError if its keys do not fit the installed data."""
    installed = KeyFile.read(installed_copy) if installed_copy.exists() else None
    if not file.exists():
        keys = installed or KeyFile.generate()
        _write(file, keys.text(), 0o600)
    keys = KeyFile.read(file)
    if installed and keys.secret != installed.secret:
        raise ConfigError(
            f"{file} belongs to another installation than the data here, or is from before a "
            "rotation. To keep the data, move the file away. To delete the data before a restore, "
            "run: docker compose down --volumes"
        )
    if installed and not set(keys.data_keys) & set(installed.data_keys):
        raise ConfigError(
            f"{file} lacks the SAMTAL_DATA_KEY that encrypts the data here: add it again, after a "
            "comma. To get the former file back, move this one away."
        )
    return keys


def _write_folder(folder: Path, files: dict[str, str]) -> None:
    folder.mkdir(exist_ok=True)
    if authority := os.environ.get("SAMTAL_SERVER_CA"):
        files = files | {MOUNTED_FILE.name: Path(authority).read_text("utf-8")}
    else:
        (folder / MOUNTED_FILE.name).unlink(missing_ok=True)
    for name, text in files.items():
        # Readable by all, because the containers have different user ids. That is safe, since a
        # container mounts only its own subfolder, and the parent folder is private.
        _write(folder / name, text, 0o444)


def _write(path: Path, text: str, mode: int) -> None:
    """Replace a file atomically, so that a crash cannot leave half a secret."""
    with NamedTemporaryFile("w", encoding="utf-8", dir=path.parent, delete=False) as draft:
        draft.write(text.strip() + "\n")
        draft.flush()
        os.fchmod(draft.fileno(), mode)
        os.fsync(draft.fileno())
    Path(draft.name).replace(path)


def contents(keys: KeyFile, logins: Logins) -> dict[str, dict[str, str]]:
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
        *_database_statements(seed, is_demo),
    ]
    return {
        "admin_password": seed.password("database", "postgres"),
        "databases.sql": "\n".join(script),
    }


def _rabbitmq_files(seed: Seed) -> dict[str, str]:
    everybody = [users.operator(), *map(users.service, SERVICES)]
    passwords = {user.name: seed.password("broker", user.name) for user in everybody}
    return {"definitions.json": json.dumps(users.definitions("samtal", everybody, passwords))}


def _database_statements(seed: Seed, is_demo: bool) -> list[str]:
    passwords = {role: seed.password("database", role) for role in servers.ROLES}
    return servers.database_statements(passwords, DEMO_DATABASE if is_demo else "{service}")

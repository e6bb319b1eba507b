"""Tests that scripts/secrets gives each service only the credentials that it needs."""

import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import jwt
import pytest
import yaml
from jwt.utils import base64url_decode
from sqlalchemy import create_engine, text
from sqlalchemy.exc import OperationalError

from infra import config
from infra.config import SERVICES, Config
from infra.errors import ConfigError, Unauthorized
from infra.security.auth import Tokens
from infra.security.scopes import CALLING_SCOPES
from samtal.migrate import open_database
from tests.samtal.in_process import samtal
from tests.servers import PostgresServer, postgres
from tests.servers.postgres import SUPERUSER
from tests.servers.postgres import command as command_of_postgresql
from tests.support.process import PROJECT

COMPOSE = yaml.safe_load((PROJECT / "docker-compose.yml").read_text(encoding="utf-8"))["services"]
DATABASES = (*SERVICES, "webhooks")
WITH_DATA_KEY = {"membership", "campaign", "mail", "webhooks", "migrate"}
WITH_SIGNING_KEY = {"access", "migrate"}
HBA = f"host all {SUPERUSER} all trust\nhost all all all scram-sha-256"


@pytest.fixture(scope="module")
def new_secrets(tmp_path_factory: pytest.TempPathFactory) -> Path:
    secrets = tmp_path_factory.mktemp("new") / "secrets"
    make(secrets)
    return secrets


@pytest.fixture(scope="module")
def other_secrets(tmp_path_factory: pytest.TempPathFactory) -> Path:
    secrets = tmp_path_factory.mktemp("other") / "secrets"
    make(secrets)
    return secrets


@pytest.fixture
def folder(new_secrets: Path, tmp_path: Path) -> Path:
    """The secrets of a new installation."""
    return shutil.copytree(new_secrets, tmp_path / "secrets")


@pytest.fixture(scope="module")
def server() -> Iterator[PostgresServer]:
    """A PostgreSQL server that requires a password for all roles except the superuser.

    The containers use the same setup.
    """
    with postgres() as server:
        server.execute(
            f"COPY (SELECT unnest(string_to_array('{HBA}', chr(10)))) TO PROGRAM 'cat >pg_hba.conf'"
        )
        server.execute("SELECT pg_reload_conf()")
        yield server


def make(folder: Path) -> str:
    # Use the tests' interpreter, because the script signs tokens and must see the same fake clock.
    command = [sys.executable, str(PROJECT / "scripts" / "secrets"), str(folder)]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def contents(folder: Path) -> dict[str, str]:
    return {file.name: file.read_text("utf-8").strip() for file in folder.iterdir()}


def mounted(name: str) -> dict[str, str]:
    """Map each secret's path inside the container to its source name in the Compose file."""
    files = {}
    for secret in COMPOSE[name]["secrets"]:
        source = secret if isinstance(secret, str) else secret["source"]
        target = source if isinstance(secret, str) else secret["target"]
        files[f"/run/secrets/{target.removeprefix('/run/secrets/')}"] = source
    return files


def environment(name: str, folder: Path) -> dict[str, str]:
    """Return a container's environment, with its secret paths pointing into `folder`."""
    files = mounted(name)
    return {
        variable: str(folder / files[value]) if value in files else value
        for variable, value in COMPOSE[name]["environment"].items()
        if "$" not in value
    }


def load(name: str, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Config:
    for variable in [each for each in os.environ if each.startswith("SAMTAL_")]:
        monkeypatch.delenv(variable)
    for variable, value in environment(name, folder).items():
        monkeypatch.setenv(variable, value)
    return config.load(decrypts=name in WITH_DATA_KEY)


def create_roles(server: PostgresServer, folder: Path) -> None:
    """Create the database roles by running the generated databases.sql."""
    command = [*command_of_postgresql("psql"), "--quiet", server.url("postgres")]
    script = (folder / "databases.sql").read_bytes()
    subprocess.run(command, input=script, check=True, capture_output=True)


def opens(server: PostgresServer, url: str, database: str) -> bool:
    """Return whether the URL's credentials can log in to the given database.

    The logged-in role must have the same name as the database.
    """
    address = f"@127.0.0.1:{server.port}/"
    url = url.replace("@postgres:5432/", address).replace("{service}", database)
    engine = create_engine(url.replace("postgresql:", "postgresql+psycopg2:"))
    try:
        with engine.connect() as connection:
            return connection.scalar(text("SELECT current_user")) == database
    except OperationalError:
        return False
    finally:
        engine.dispose()


def test_rerunning_script_keeps_existing_secrets(folder: Path) -> None:
    first = contents(folder)
    assert "complete" in make(folder)
    changed = {name for name, value in contents(folder).items() if first.get(name) != value}
    # The broker's password hashes get a new salt.
    assert changed <= {"broker_users.json"}
    assert folder.stat().st_mode & 0o777 == 0o700


@pytest.mark.parametrize("name", ["tls_key", "tls_certificate"])
def test_mismatched_tls_key_and_certificate_are_refused(
    folder: Path, other_secrets: Path, name: str
) -> None:
    for content in ((other_secrets / name).read_bytes(), b"\x30\x82\xff", b""):
        (folder / name).unlink()
        (folder / name).write_bytes(content)
        with pytest.raises(subprocess.CalledProcessError) as refusal:
            make(folder)
        assert "Copy both in PEM format" in refusal.value.stderr
        assert (folder / name).read_bytes() == content


def test_no_database_role_can_exhaust_all_connections(folder: Path, server: PostgresServer) -> None:
    create_roles(server, folder)
    limits = f"SELECT rolconnlimit FROM pg_roles WHERE rolname IN {DATABASES}"
    options = next(each for each in COMPOSE["postgres"]["command"] if "max_connections" in each)
    role_limits = server.execute(limits).split()
    assert len(role_limits) == len(DATABASES)
    for limit in role_limits:
        assert 0 < int(limit) < int(options.split("=")[1])


def test_deleted_secret_is_regenerated_with_its_derived_files(folder: Path) -> None:
    first = contents(folder)
    (folder / "metrics_database_password").unlink()
    (folder / "training_amqp_uri").unlink()
    make(folder)
    second = contents(folder)
    assert second["metrics_database_password"] != first["metrics_database_password"]
    assert second["metrics_database_password"] in second["metrics_database_url"]
    assert second["metrics_database_password"] in second["databases.sql"]
    assert second["training_amqp_uri"] != first["training_amqp_uri"]
    assert second["training_amqp_uri"] in second["cluster_training_amqp_uri"]
    assert second["campaign_amqp_uri"] == first["campaign_amqp_uri"]


@pytest.mark.parametrize("name", [*DATABASES, "migrate"])
def test_container_receives_only_keys_it_needs(
    folder: Path, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    secrets = load(name, folder, monkeypatch).secrets
    assert bool(secrets.data_keys) == (name in WITH_DATA_KEY)
    register_key = (folder / "data_key").read_text("utf-8").strip()
    assert (register_key in secrets.data_keys) == (name in WITH_DATA_KEY - {"mail"})
    assert secrets.can_sign == (name in WITH_SIGNING_KEY)
    for url in ("smtp_url", "bounce_url"):
        assert (url in mounted(name).values()) == (name == "mail")


def test_metrics_service_verifies_tokens_but_cannot_sign_them(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    signing = Tokens(load("migrate", folder, monkeypatch).secrets)
    metrics = Tokens(load("metrics", folder, monkeypatch).secrets)
    token = signing.sign("kim", "membership:read", "SE", 60)
    assert metrics.caller(f"Bearer {token}").subject == "kim"
    with pytest.raises(ConfigError, match="SAMTAL_SIGNING_KEY"):
        metrics.sign("kim", "membership:read", "SE", 60)
    # The public key is not secret, so a token that uses it as an HMAC key must be refused.
    key, *_ = json.loads((folder / "token_jwks.json").read_text("utf-8"))["keys"]
    claims = {"aud": "samtal", "sub": "kim", "scope": "ops", "unit": "SE", "exp": 4_000_000_000}
    forged = jwt.encode(claims, base64url_decode(key["x"]), "HS256")
    with pytest.raises(Unauthorized):
        metrics.caller(f"Bearer {forged}")


def test_each_service_signs_its_own_token(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in DATABASES:
        tokens = Tokens(load(name, folder, monkeypatch).secrets)
        caller = tokens.caller(f"Bearer {tokens.for_service(name)}")
        scopes = {"events:read", *CALLING_SCOPES.get(name, "").split()}
        assert (caller.subject, caller.scopes) == (f"service:{name}", scopes)
        assert caller.unit == "SE"


def test_each_service_can_connect_only_to_its_own_database(
    folder: Path, server: PostgresServer
) -> None:
    create_roles(server, folder)
    create_roles(server, folder)
    secrets = contents(folder)
    for name in DATABASES:
        own_secrets = [secrets[source] for source in mounted(name).values()]
        [url] = [value for value in own_secrets if value.startswith("postgresql://")]
        assert [each for each in DATABASES if opens(server, url, each)] == [name]
        for other in set(DATABASES) - {name}:
            assert not opens(server, url.replace(f"//{name}:", f"//{other}:"), other)
    assert all(opens(server, secrets["database_url"], name) for name in DATABASES)


def test_service_owns_its_tables_after_operator_runs_migrations(
    folder: Path, server: PostgresServer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    create_roles(server, folder)
    for name in ("database_url", "metrics_database_url"):
        url = (folder / name).read_text("utf-8")
        (folder / name).unlink()
        (folder / name).write_text(url.replace("@postgres:5432", f"@127.0.0.1:{server.port}"))
    env = environment("migrate", folder) | {"SAMTAL_TOKEN_KEY": "", "SAMTAL_DATA_KEY": ""}
    samtal(["migrate", "--service", "metrics"], tmp_path, env)
    settings = load("metrics", folder, monkeypatch)
    with open_database(settings, "metrics") as database, database.transaction() as session:
        session.execute(text("DROP TABLE outbox"))

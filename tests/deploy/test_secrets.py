"""`samtal secrets` gives each container only the credentials that it needs."""

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import jwt
import pytest
import yaml
from click.testing import CliRunner
from cryptography.fernet import Fernet
from jwt.utils import base64url_decode
from sqlalchemy import create_engine, text
from sqlalchemy.exc import OperationalError

from infra import config
from infra.config import SERVICES, Config
from infra.core.errors import ConfigError, Unauthorized
from infra.security.auth import Tokens
from infra.security.scopes import CALLING_SCOPES
from samtal.installation.migrate import open_database
from samtal.keys.key_file import KeyFile
from samtal.keys.secrets import command
from tests.samtal.in_process import samtal
from tests.servers import PostgresServer, postgres
from tests.servers.postgres import SUPERUSER
from tests.servers.postgres import command as command_of_postgresql
from tests.support.process import PROJECT

COMPOSE = yaml.safe_load((PROJECT / "docker-compose.yml").read_text(encoding="utf-8"))["services"]
WITH_DATA_KEY = {"membership", "campaign", "mail", "migrate"}
WITH_SIGNING_KEY = {"access", "migrate"}
HBA = f"host all {SUPERUSER} all trust\nhost all all all scram-sha-256"


@pytest.fixture(autouse=True)
def accept_the_installed_postgres(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("samtal.keys.servers.OLDEST_POSTGRES", 15)


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """The secrets of a new installation. Its key file lies beside them."""
    make(tmp_path / "volumes")
    return tmp_path / "volumes"


@pytest.fixture
def key_file(folder: Path) -> Path:
    return folder.parent / "samtal.env"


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


def make(folder: Path, *options: str) -> None:
    arguments = [str(folder.parent / "samtal.env"), str(folder), *options]
    assert CliRunner().invoke(command, arguments, catch_exceptions=False).exit_code == 0


def contents(folder: Path) -> dict[str, str]:
    """Return each file's text. The broker's password hashes get a new salt at each run."""
    files = [file for file in folder.glob("*/*") if file.name != "definitions.json"]
    return {str(file.relative_to(folder)): file.read_text("utf-8").strip() for file in files}


def mounted(name: str) -> str:
    """Return the name of the folder that the Compose file gives a container as /run/secrets."""
    [volume] = [mount for mount in COMPOSE[name]["volumes"] if ":/run/secrets:ro" in mount]
    prefix = f"{volume.partition(':')[0]}:/volumes/"
    [written] = [mount for mount in COMPOSE["secrets"]["volumes"] if mount.startswith(prefix)]
    return str(written.removeprefix(prefix))


def environment(name: str, folder: Path) -> dict[str, str]:
    """Return a container's environment, with its secret paths pointing into `folder`."""
    return {
        variable: value.replace("/run/secrets", str(folder / mounted(name)))
        for variable, value in COMPOSE[name]["environment"].items()
        if "$" not in value and variable != "SAMTAL_HOME"
    }


def load(name: str, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Config:
    for variable in [env_name for env_name in os.environ if env_name.startswith("SAMTAL_")]:
        monkeypatch.delenv(variable)
    for variable, value in environment(name, folder).items():
        monkeypatch.setenv(variable, value)
    return config.load(decrypts=name in WITH_DATA_KEY)


def create_roles(server: PostgresServer, folder: Path) -> None:
    """Create the database roles by running the generated databases.sql."""
    psql = [*command_of_postgresql("psql"), "--quiet", server.url("postgres")]
    script = (folder / "postgres/databases.sql").read_bytes()
    subprocess.run(psql, input=script, check=True, capture_output=True)


def opens(server: PostgresServer, url: str, database: str) -> bool:
    """Return whether the URL's credentials can log in to the given database.

    The logged-in role must have the same name as the database.
    """
    address = f"@127.0.0.1:{server.port}/"
    url = url.replace("@postgres:5432/", address).replace("{service}", database)
    engine = create_engine(url.replace("postgresql:", "postgresql+psycopg2:"))
    try:
        with engine.connect() as connection:
            return bool(connection.scalar(text("SELECT current_user")) == database)
    except OperationalError:
        return False
    finally:
        engine.dispose()


def test_second_run_changes_no_secret(folder: Path, key_file: Path) -> None:
    first = contents(folder)
    keys = key_file.read_text("utf-8")
    make(folder)
    assert contents(folder) == first
    assert key_file.read_text("utf-8") == keys
    assert folder.stat().st_mode & 0o777 == 0o700
    assert key_file.stat().st_mode & 0o777 == 0o600


def test_key_file_alone_gives_nothing_that_opens_the_site(folder: Path) -> None:
    make(folder.parent / "thief")
    known = contents(folder.parent / "thief").items() & contents(folder).items()
    assert {Path(path).name for path, _ in known} == {"samtal.env", "data_key", "webhook_key"}


def test_rotation_replaces_every_secret(folder: Path, key_file: Path) -> None:
    before = contents(folder)
    old = KeyFile.read(key_file)
    make(folder, "--rotate")
    after = contents(folder)
    assert not {*before.values()} & {*after.values()}
    assert KeyFile.read(key_file).data_keys[1:] == old.data_keys
    make(folder)
    assert contents(folder) == after
    key_file.write_text(old.text(), "utf-8")
    with pytest.raises(ConfigError, match="before a rotation"):
        make(folder)


def test_two_installations_share_no_secret(folder: Path, tmp_path: Path) -> None:
    make(tmp_path / "other/volumes")
    assert not {*contents(folder).values()} & {*contents(tmp_path / "other/volumes").values()}


def test_lost_key_file_comes_back_from_the_installation(folder: Path, key_file: Path) -> None:
    keys = key_file.read_text("utf-8")
    key_file.unlink()
    make(folder)
    assert key_file.read_text("utf-8") == keys


@pytest.mark.parametrize(
    ("lines", "remedy"),
    [
        ("", "restore it from your copy"),
        ("SAMTAL_SECRET={secret}", "restore it from your copy"),
        ("SAMTAL_SECRET=short\nSAMTAL_DATA_KEY={key}", "restore it from your copy"),
        ("SAMTAL_SECRET={secret}\nSAMTAL_DATA_KEY={key},å", "restore it from your copy"),
        ("SAMTAL_SECRET={other}\nSAMTAL_DATA_KEY={key}", "another installation"),
        ("SAMTAL_SECRET={secret}\nSAMTAL_DATA_KEY={other}", "add it again"),
        ("SAMTAL_SECRET={secret}\nSAMTAL_DATA_KEY={key}\nSAMTAL_SMTP_URL=x", "settings to .env"),
    ],
)
def test_wrong_key_file_is_refused_and_replaces_nothing(
    folder: Path, key_file: Path, lines: str, remedy: str
) -> None:
    first = contents(folder)
    keys = KeyFile.read(key_file)
    other = Fernet.generate_key().decode()
    wrong = lines.format(secret=keys.secret, key=keys.data_keys[0], other=other)
    key_file.write_text(wrong, "utf-8")
    with pytest.raises(ConfigError, match=remedy):
        make(folder)
    assert contents(folder) == first
    assert key_file.read_text("utf-8") == wrong


def test_data_key_is_rotated_in_two_steps(folder: Path, key_file: Path) -> None:
    keys = KeyFile.read(key_file)
    new = Fernet.generate_key().decode()
    for data_keys in ((new, *keys.data_keys), (new,)):
        key_file.write_text(KeyFile(keys.secret, data_keys).text(), "utf-8")
        make(folder)
        assert contents(folder)["membership/data_key"] == ",".join(data_keys)


@pytest.mark.parametrize("name", ["SAMTAL_DATA_KEY", "SAMTAL_TOKEN_KEY_FILE", "SAMTAL_HOME"])
def test_setting_that_compose_owns_is_refused_in_env(name: str) -> None:
    script = PROJECT / "infra/deploy/prepare"
    env = {"PATH": os.defpath, name: "x"}
    result = subprocess.run([script], env=env, capture_output=True, text=True, check=False)
    assert result.returncode == 2
    assert f"Remove {name} from .env" in result.stderr


@pytest.mark.servers("postgresql")
def test_no_database_role_can_exhaust_all_connections(folder: Path, server: PostgresServer) -> None:
    create_roles(server, folder)
    limits = f"SELECT rolconnlimit FROM pg_roles WHERE rolname IN {SERVICES}"
    options = next(
        argument for argument in COMPOSE["postgres"]["command"] if "max_connections" in argument
    )
    role_limits = server.execute(limits).split()
    assert len(role_limits) == len(SERVICES)
    for limit in role_limits:
        assert 0 < int(limit) < int(options.split("=")[1])


@pytest.mark.parametrize("name", [*SERVICES, "migrate"])
def test_container_receives_only_keys_it_needs(
    folder: Path, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    secrets = load(name, folder, monkeypatch).secrets
    assert bool(secrets.data_keys) == (name in WITH_DATA_KEY)
    register_key = contents(folder)["operator/data_key"]
    assert (register_key in secrets.data_keys) == (name in WITH_DATA_KEY - {"mail"})
    assert secrets.can_sign == (name in WITH_SIGNING_KEY)
    sources = ("samtal.env", "server_secret")
    files = {str(file) for file in (folder / mounted(name)).iterdir() if file.name not in sources}
    assert files <= set(environment(name, folder).values())
    for source in sources:
        assert (folder / mounted(name) / source).exists() == (name == "migrate")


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
    key = json.loads(contents(folder)["metrics/public_keys.json"])["keys"][0]
    claims = {"aud": "samtal", "sub": "kim", "scope": "ops", "unit": "SE", "exp": 4_000_000_000}
    forged = jwt.encode(claims, base64url_decode(key["x"]), "HS256")
    with pytest.raises(Unauthorized):
        metrics.caller(f"Bearer {forged}")


def test_each_service_signs_its_own_token(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in SERVICES:
        tokens = Tokens(load(name, folder, monkeypatch).secrets)
        caller = tokens.caller(f"Bearer {tokens.for_service(name)}")
        scopes = frozenset({"events:read", *CALLING_SCOPES.get(name, "").split()})
        assert caller.subject == f"service:{name}"
        assert caller.scopes == scopes
        assert caller.unit == "SE"


@pytest.mark.servers("postgresql")
def test_each_service_can_connect_only_to_its_own_database(
    folder: Path, server: PostgresServer
) -> None:
    create_roles(server, folder)
    create_roles(server, folder)
    secrets = contents(folder)
    for name in SERVICES:
        url = secrets[f"{mounted(name)}/database_url"]
        assert [database for database in SERVICES if opens(server, url, database)] == [name]
        for other in set(SERVICES) - {name}:
            assert not opens(server, url.replace(f"//{name}:", f"//{other}:"), other)
    assert all(opens(server, secrets["operator/database_url"], name) for name in SERVICES)


@pytest.mark.servers("postgresql")
def test_service_owns_its_tables_after_operator_runs_migrations(
    folder: Path, server: PostgresServer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    make(folder, "--database", f"127.0.0.1:{server.port}")
    create_roles(server, folder)
    env = environment("migrate", folder) | {"SAMTAL_TOKEN_KEY": "", "SAMTAL_DATA_KEY": ""}
    samtal(["migrate", "--service", "metrics"], tmp_path, env)
    settings = load("metrics", folder, monkeypatch)
    with open_database(settings, "metrics") as database, database.transaction() as session:
        session.execute(text("DROP TABLE outbox"))

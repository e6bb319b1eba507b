"""The settings, from environment variables. docs/operating/configure.md lists them."""

import os
import re
from dataclasses import dataclass, field
from ipaddress import ip_network
from pathlib import Path
from urllib.parse import parse_qs, quote, urlsplit

from environs import Env, EnvError
from marshmallow.validate import OneOf, Range, Regexp

from infra.config.mail_settings import MailSettings, read_mail_settings
from infra.config.map_tiles import MapTiles, read_map_tiles
from infra.config.secrets import Secrets, embedded_secrets
from infra.config.server_trust import authorities_file
from infra.core.errors import ConfigError
from infra.validation.origins import PROTECTED_ORIGIN, PROTECTED_URL

DEFAULT_PORTS = {
    "membership": 8001,
    "campaign": 8002,
    "training": 8003,
    "metrics": 8004,
    "mail": 8005,
    # Users open this service in a browser.
    "access": 8000,
}
SERVICES = tuple(DEFAULT_PORTS)
LEVELS = ("DEBUG", "INFO", "WARNING", "ERROR")
DEFAULT_HOME = "var"
SINGLE_SIGN_ON_FIELDS = ("id", "member_number", "personal_number")
DEMO_CALLER = "samtal-demo"
DEMO_FILE = "demo.json"
"""The name of the state file of `samtal demo`, inside the data folder."""

DEMO_DATABASE = "samtal_invented_party_{service}"
"""The name that marks a PostgreSQL database as the demo's.

A database gets its name when it is created, so no setting can turn real data into a demo.
"""

ADDRESS = Regexp(r"[^:/\s]+:\d+$", error="Write it as host:port, such as 127.0.0.1:9001.")
HOST = Regexp(r"[^:/\s]+$", error="Write a host without a port, such as {{service}}.internal.")


@dataclass(frozen=True)
class OpenIdClient:
    """The client settings for the party's OpenID Connect provider.

    `member_claim` names the ID token claim that identifies the member. If `second_factors` is not
    empty, the token's `amr` or `acr` claim must contain one of those values. `scopes` are asked for
    in addition to `openid`.
    """

    issuer: str
    client_id: str
    client_secret: str = field(repr=False)
    member_claim: str
    second_factors: frozenset[str]
    scopes: tuple[str, ...]


@dataclass(frozen=True)
class Config:
    """The settings of this process.

    If no broker and no database are configured, the process runs in embedded mode.
    """

    home: Path
    amqp_uri: str | None
    database_url: str | None
    addresses: dict[str, str]
    listen: str | None
    """The `host:port` to bind, if it differs from the service's own in `addresses`."""
    broker_api: str | None
    """The URL of RabbitMQ's management API."""
    secrets: Secrets
    log_level: str
    log_format: str
    replica: str
    """This process's name in the log."""
    young_age: int
    """Members below this age count as young."""
    backup_minutes: int | None
    traces: str | None
    """The URL of an OpenTelemetry collector, or None to send no traces."""
    webhook_networks: tuple[str, ...]
    """The private networks that webhooks may call."""
    public_base_url: str | None
    public_broker: str | None
    """The URL at which other systems reach Compose's broker."""
    broker_bind: str
    """The local IP address on which Compose exposes the broker."""
    gateway_address: str | None
    acme_directory: str | None
    """The certificate authority's URL, unless the party has its own certificate."""
    openid_client: OpenIdClient | None
    single_sign_on_field: str
    """The member field that is compared with a single sign-on user's id to find the member.

    Only the membership service reads this setting, and restricts who may change that field.
    """
    map_tiles: MapTiles | None
    mail: MailSettings

    @property
    def embedded(self) -> bool:
        """Whether one process runs everything, with SQLite and a local bus."""
        return self.amqp_uri is None

    @property
    def is_demo(self) -> bool:
        """Whether this process runs on the demo data of `samtal demo`."""
        if self.database_url is None:
            return (self.home / DEMO_FILE).exists()
        url = urlsplit(self.database_url)
        # Both the URL and DEMO_DATABASE still contain the placeholder `{service}`.
        # The query parameter `dbname` would override the name in the path.
        return url.path == f"/{DEMO_DATABASE}" and "dbname" not in parse_qs(url.query)

    @property
    def site(self) -> str:
        """The public URL of the web pages. Passkeys work only if it has a host name."""
        return self.public_base_url or self.url("access").replace("//127.0.0.1:", "//localhost:")

    def database(self, service: str) -> str:
        """The SQLAlchemy URL of a service's own database."""
        if self.database_url is None:
            return f"sqlite:///{self.home / service}.db"
        url = self.database_url.replace("{service}", service)
        return url.replace("postgresql://", "postgresql+psycopg2://", 1)

    def listen_address(self, service: str) -> str:
        """The `host:port` that the service binds."""
        return self.listen or self.addresses[service]

    def url(self, service: str) -> str:
        """The URL at which other services and clients reach the service."""
        return f"http://{self.addresses[service]}"

    def public_url(self, service: str) -> str:
        """The URL at which other systems reach the service, through the gateway if any."""
        return f"{self.public_base_url}/{service}" if self.public_base_url else self.url(service)


def is_compose_demo() -> bool:
    """Whether this process is a container that scripts/compose-demo has started."""
    return os.environ.get("SAMTAL_INSTALLATION") == "demo"


def is_external(container: str) -> bool:
    """Whether an external server replaces Compose's container `postgres` or `rabbitmq`."""
    return container in os.environ.get("SAMTAL_EXTERNAL_SERVERS", "").split()


def with_authorities(database_url: str) -> str:
    """Add the trusted authorities to a PostgreSQL URL that asks for verification but names none."""
    if "sslmode=verify" not in database_url or "sslrootcert=" in database_url:
        return database_url
    return f"{database_url}&sslrootcert={quote(authorities_file() or 'system')}"


def load(*, decrypts: bool = False) -> Config:
    """Read the settings. Raises ConfigError if a variable is missing or invalid.

    Pass `decrypts=True` if the process decrypts personal data. This makes the data key a
    required setting.
    """
    env = Env()
    try:
        return _read(env, decrypts)
    except EnvError as error:
        raise ConfigError(str(error)) from error


def _read(env: Env, decrypts: bool) -> Config:
    home = Path(env.str("SAMTAL_HOME", DEFAULT_HOME)).absolute()
    amqp_uri = _read_secret(env, "SAMTAL_AMQP_URI")
    database_url = _read_secret(env, "SAMTAL_DATABASE_URL")
    _check_mode(amqp_uri, database_url)
    configured = Secrets(
        token_key=_read_secret(env, "SAMTAL_TOKEN_KEY"),
        token_jwks=env.str("SAMTAL_TOKEN_JWKS", None),
        signing_key=_read_secret(env, "SAMTAL_SIGNING_KEY"),
        service_key=_read_secret(env, "SAMTAL_SERVICE_KEY"),
        webhook_keys=_split(_read_secret(env, "SAMTAL_WEBHOOK_KEY")),
        data_keys=_split(_read_secret(env, "SAMTAL_DATA_KEY")),
    )
    secrets = configured if amqp_uri else embedded_secrets(home, configured, decrypts=decrypts)
    if database_url:
        database_url = with_authorities(database_url)
    return Config(
        home=home,
        amqp_uri=amqp_uri,
        database_url=database_url,
        addresses={name: _read_address(env, name) for name in SERVICES},
        listen=env.str("SAMTAL_LISTEN_ADDRESS", None, validate=ADDRESS),
        broker_api=_read_secret(env, "SAMTAL_BROKER_API"),
        secrets=secrets.checked(decrypts=decrypts),
        log_level=env.str("SAMTAL_LOG_LEVEL", "INFO", validate=OneOf(LEVELS)),
        log_format=env.str("SAMTAL_LOG_FORMAT", "auto", validate=OneOf(("auto", "json", "text"))),
        replica=env.str("SAMTAL_REPLICA", env.str("HOSTNAME", "1")),
        traces=env.str("SAMTAL_TRACES", None),
        young_age=env.int("SAMTAL_YOUNG_AGE", 30, validate=Range(1, 120)),
        backup_minutes=env.int("SAMTAL_BACKUP_MINUTES", None, validate=Range(15, 720)),
        webhook_networks=_read_networks(env.list("SAMTAL_WEBHOOK_NETWORKS", [])),
        public_base_url=env.str("SAMTAL_PUBLIC_URL", "").rstrip("/") or None,
        public_broker=_read_public_broker(env),
        broker_bind=env.str("SAMTAL_BROKER_BIND", "") or "127.0.0.1",
        gateway_address=env.str("SAMTAL_GATEWAY_ADDRESS", None, validate=ADDRESS),
        acme_directory=env.str("SAMTAL_ACME_DIRECTORY", "") or None,
        openid_client=_read_openid_client(env),
        single_sign_on_field=env.str(
            "SAMTAL_OIDC_MEMBER_FIELD", "id", validate=OneOf(SINGLE_SIGN_ON_FIELDS)
        ),
        map_tiles=read_map_tiles(
            env.str("SAMTAL_MAP_TILES", None), env.str("SAMTAL_MAP_ATTRIBUTION", None)
        ),
        mail=read_mail_settings(
            env, _read_secret(env, "SAMTAL_SMTP_URL"), _read_secret(env, "SAMTAL_BOUNCE_URL")
        ),
    )


def _read_address(env: Env, service: str) -> str:
    host = env.str("SAMTAL_DEFAULT_HOST", "127.0.0.1", validate=HOST).replace("{service}", service)
    default = f"{host}:{DEFAULT_PORTS[service]}"
    return env.str(f"SAMTAL_{service.upper()}_ADDRESS", default, validate=ADDRESS)


def _read_public_broker(env: Env) -> str | None:
    host = urlsplit(env.str("SAMTAL_PUBLIC_URL", "")).hostname
    port = env.int("SAMTAL_BROKER_PORT", None)
    scheme = "amqps" if env.str("SAMTAL_TLS", "off") == "on" else "amqp"
    if not host or not port or is_external("rabbitmq"):
        return None
    return f"{scheme}://{host}:{port}"


def _read_openid_client(env: Env) -> OpenIdClient | None:
    """Read the SAMTAL_OIDC_* settings. Returns None if no issuer is set."""
    issuer = env.str("SAMTAL_OIDC_ISSUER", "")
    if not issuer:
        return None
    if not PROTECTED_URL.fullmatch(issuer):
        raise ConfigError("SAMTAL_OIDC_ISSUER must begin with https://")
    if not re.fullmatch(PROTECTED_ORIGIN + "/?", env.str("SAMTAL_PUBLIC_URL", "")):
        raise ConfigError(
            "SAMTAL_OIDC_ISSUER needs SAMTAL_PUBLIC_URL, to which people come back. "
            "Write it as https://samtal.party.example"
        )
    client_id = env.str("SAMTAL_OIDC_CLIENT_ID", "")
    client_secret = _read_secret(env, "SAMTAL_OIDC_CLIENT_SECRET")
    if not client_id or not client_secret:
        raise ConfigError(
            "SAMTAL_OIDC_ISSUER needs SAMTAL_OIDC_CLIENT_ID and SAMTAL_OIDC_CLIENT_SECRET_FILE"
        )
    member_claim = env.str("SAMTAL_OIDC_MEMBER_CLAIM", "")
    if not member_claim:
        raise ConfigError(
            "SAMTAL_OIDC_ISSUER needs SAMTAL_OIDC_MEMBER_CLAIM. Set it to the claim of the ID "
            "token that names the member, or remove SAMTAL_OIDC_ISSUER to use passkeys only."
        )
    factors = env.str("SAMTAL_OIDC_SECOND_FACTOR", "").replace(",", " ").split() or ["mfa"]
    # "unchecked" alone leaves the set empty, which turns off the check for a second factor.
    second_factors = frozenset(factors) - {"unchecked"}
    named_scopes = env.str("SAMTAL_OIDC_SCOPES", "").replace(",", " ").split()
    scopes = tuple(scope for scope in named_scopes if scope != "openid")
    return OpenIdClient(issuer, client_id, client_secret, member_claim, second_factors, scopes)


def _read_networks(networks: list[str]) -> tuple[str, ...]:
    try:
        return tuple(str(ip_network(network.strip())) for network in networks)
    except ValueError as error:
        raise ConfigError(f"SAMTAL_WEBHOOK_NETWORKS: {error}") from error


def _check_mode(amqp_uri: str | None, database_url: str | None) -> None:
    nodes = [uri for uri in (amqp_uri or "").split(";") if uri]
    if any("?" in uri or not uri.startswith(("amqp://", "amqps://")) for uri in nodes):
        raise ConfigError(
            "SAMTAL_AMQP_URI must begin with amqp:// or amqps://, and have no ?options"
        )
    if (amqp_uri is None) != (database_url is None):
        raise ConfigError(
            "SAMTAL_AMQP_URI and SAMTAL_DATABASE_URL go together: "
            "set both, or neither for embedded mode"
        )
    if database_url is None:  # Embedded mode.
        return
    if not database_url.startswith("postgresql://"):
        raise ConfigError("SAMTAL_DATABASE_URL must begin with postgresql://")
    if "{service}" not in database_url:
        raise ConfigError(
            "SAMTAL_DATABASE_URL must contain {service}, for one database per service"
        )


def _split(text: str | None) -> tuple[str, ...]:
    return tuple(part.strip() for part in (text or "").split(",") if part.strip())


def _read_secret(env: Env, name: str) -> str | None:
    """Read a secret from the file that the variable `<name>_FILE` names, or else from `<name>`."""
    path = env.str(f"{name}_FILE", None)
    if not path:
        return env.str(name, None) or None
    try:
        return Path(path).read_text(encoding="utf-8").strip()
    except OSError as error:
        raise ConfigError(f"{name}_FILE cannot be read: {error.strerror}") from error

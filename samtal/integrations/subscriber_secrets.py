"""A subscriber's two secrets: its broker password, and the client secret of its connection.

Both are stored only as hashes, yet `samtal subscriber add` can print them again. They are derived
from the installation's signing key, the name and a random salt. RabbitMQ keeps that salt at the
start of the user's password hash, so reusing it gives the same secrets, and a new salt replaces
both.
"""

import hmac
import os
from base64 import b64decode
from collections.abc import Iterator
from typing import Any, NamedTuple

from infra.config import Config
from samtal.broker import definitions_json, rabbitmq_subscribers
from samtal.broker.management_api import ManagementApi
from samtal.client import Json
from samtal.integrations import connection


class SubscriberSecrets(NamedTuple):
    password: str
    password_hash: str
    client_secret: str
    replace_earlier: bool
    """Whether the subscriber had other secrets, which stop working when these are stored."""


def choose_secrets(
    settings: Config,
    name: str,
    broker_user: Json | None,
    stored_connection: Json | None,
    *,
    renew: bool,
) -> SubscriberSecrets:
    """Return the subscriber's present secrets if they still work, unless `renew`, or new ones."""
    reused_salt = None if renew else _find_salt(settings, broker_user, stored_connection)
    salt = reused_salt or os.urandom(definitions_json.SALT_BYTES)
    password, client_secret = _derive_credentials(settings, name, salt)
    had_secrets = broker_user is not None or stored_connection is not None
    return SubscriberSecrets(
        password,
        definitions_json.hashed(password, salt),
        client_secret,
        replace_earlier=had_secrets and reused_salt is None,
    )


def _find_salt(settings: Config, user: Json | None, stored: Json | None) -> bytes | None:
    """Return the salt from which a subscriber's credentials were derived, if they still work."""
    if user is None or stored is None or stored["suspended_at"]:
        return None
    salt = _salt_of(user)
    _, secret = _derive_credentials(settings, user["name"], salt)
    return salt if connection.has_secret(settings, stored, secret) else None


def find_outdated(settings: Config, management: ManagementApi) -> Iterator[dict[str, Any]]:
    """Yield the subscribers' broker users whose passwords do not come from the present key."""
    names = rabbitmq_subscribers.load_limits(management)
    for user in management.get("definitions")["users"]:
        if user["name"] in names:
            salt = _salt_of(user)
            password, _ = _derive_credentials(settings, user["name"], salt)
            if definitions_json.hashed(password, salt) != user["password_hash"]:
                yield user


def _derive_credentials(settings: Config, name: str, salt: bytes) -> tuple[str, str]:
    """Return the broker password and the client secret."""
    key = str(settings.secrets.signing_key or settings.secrets.token_key).encode()
    digest = hmac.new(key, b"subscriber %s %s" % (name.encode(), salt), "sha512").hexdigest()
    return digest[:40], digest[-40:]


def _salt_of(user: Json) -> bytes:
    return b64decode(user["password_hash"])[: definitions_json.SALT_BYTES]

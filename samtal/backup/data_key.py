"""Checks that a restore has the key that decrypts the backup. Backups never contain that key."""

import os
from pathlib import Path

import click
from cryptography.fernet import InvalidToken
from sqlalchemy import Connection, select

from infra.config import DEFAULT_HOME, Config, secrets
from infra.observability.remedies import is_compose
from infra.security.encryption import Cipher
from samtal.backup.encryption import Header
from samtal.keys.data_key import is_configured
from services.membership.member_details.index_keys import BlindKey
from services.membership.member_details.vault import PersonalData


def read_samples(settings: Config, membership: Connection) -> list[str]:
    """Return encrypted values with which a restore can test that it has the right data keys."""
    samples = list(membership.scalars(select(BlindKey.sealed)))
    if not samples:
        # There are no members yet, but webhooks use the same key.
        samples = [Cipher(settings.secrets.data_keys).encrypt(PersonalData())]
    return [sample.decode() for sample in samples]


def can_decrypt(settings: Config, samples: list[str]) -> bool:
    """Whether the configured keys decrypt all the samples."""
    try:
        for sample in samples:
            Cipher(settings.secrets.data_keys).decrypt(sample.encode())
    except InvalidToken:
        return False
    return True


def check(settings: Config, header: Header, samples: list[str]) -> None:
    if not can_decrypt(settings, samples):
        raise click.ClickException(
            f"The data key in {location(settings)} does not decrypt this backup: keep that key, "
            f"and {_remedy(header)}."
        )


def check_exists(header: Header) -> None:
    """Raise ClickException if there is no data encryption key to restore the backup with.

    Call this before `config.load`, which would generate a new key.
    """
    home = Path(os.environ.get("SAMTAL_HOME", DEFAULT_HOME))
    if not is_configured() and not os.path.exists(home / secrets.FILE):  # noqa: PTH110
        raise click.ClickException(f"A restore needs the data key: {_remedy(header)}.")


def _remedy(header: Header) -> str:
    source = f"{header.key_location} on {header.taken_on}"
    if is_compose():
        return (
            f"put your copy of {source} in its place. Then delete the present data with: "
            "scripts/compose down --volumes && scripts/compose up --detach --wait postgres rabbitmq"
        )
    if Path(header.key_location).name == secrets.FILE:
        return f"restore into a new data folder with a copy of the file that was {source}"
    return f"set SAMTAL_DATA_KEY_FILE to a file with the key that was in {source}"


def location(settings: Config) -> str:
    """Return the name of the file or environment variable that supplies the data key."""
    if is_compose():
        return "secrets/samtal.env"
    if file := os.environ.get("SAMTAL_DATA_KEY_FILE"):
        return file
    if settings.embedded and not os.environ.get("SAMTAL_DATA_KEY"):
        return str(settings.home / secrets.FILE)
    return "SAMTAL_DATA_KEY"

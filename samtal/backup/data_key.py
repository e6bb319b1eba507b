"""Lets a restore check the data key, although a backup never contains it."""

import os

import click
from cryptography.fernet import InvalidToken
from sqlalchemy import Connection, select

from infra.config import Config
from infra.security import secrets
from infra.security.encryption import Cipher
from samtal.backup.archive import Manifest
from services.membership.personal_data.vault import BlindKey


def read_samples(settings: Config, membership: Connection) -> list[str]:
    """Return one encrypted value for each key that the register needs."""
    samples = list(membership.scalars(select(BlindKey.sealed)))
    if not samples:
        # There are no members yet, but webhooks use the same key.
        samples = [Cipher(settings.secrets.data_keys).encrypt({})]
    return [sample.decode() for sample in samples]


def opens(settings: Config, samples: list[str]) -> bool:
    """Whether the configured keys decrypt all the samples."""
    try:
        for sample in samples:
            Cipher(settings.secrets.data_keys).decrypt(sample.encode())
    except InvalidToken:
        return False
    return True


def check(settings: Config, manifest: Manifest) -> None:
    if not opens(settings, manifest.key_samples):
        raise click.ClickException(
            f"The data key in {location(settings)} does not decrypt this backup: replace it with "
            f"the key that was in {manifest.key_location} on {manifest.taken_at[:10]}."
        )


def location(settings: Config) -> str:
    """Return the file or the variable from which this process has the data key."""
    if file := os.environ.get("SAMTAL_DATA_KEY_FILE"):
        return file
    if settings.embedded and not os.environ.get("SAMTAL_DATA_KEY"):
        return str(settings.home / secrets.FILE)
    return "SAMTAL_DATA_KEY"

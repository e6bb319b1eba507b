"""Backs up and restores embedded mode's token signing key, so that tokens and links stay valid."""

import click
from cryptography.fernet import InvalidToken

from infra import secrets
from infra.config import Config
from infra.security.encryption import Cipher, KeyData


def export(settings: Config) -> str | None:
    """Return the token signing key, encrypted for a backup, if embedded mode has stored one."""
    key = secrets.stored_token_key(settings.home) if settings.embedded else None
    if key is None:
        return None
    return Cipher(settings.secrets.data_keys).encrypt(KeyData(key=key)).decode()


def restore(settings: Config, encrypted: str | None) -> None:
    if encrypted is None:
        return
    try:
        key = Cipher(settings.secrets.data_keys).decrypt_as(KeyData, encrypted.encode())["key"]
    except InvalidToken:
        click.echo("The backup's token key needs another data key: issue new tokens and links.")
    else:
        secrets.store_token_key(settings.home, key)

"""Tokens that the access service signs for users."""

from infra.config.secrets import Secrets
from infra.core.errors import Unavailable

TOKEN_SECONDS = 600
"""The lifetime of an access token obtained with a door-knocking link or a consultation link."""

PERSON_TOKEN_SECONDS = 45
"""The lifetime of a person's token. It is short, so that permissions end soon after a role does."""


def check_can_sign(secrets: Secrets) -> None:
    """Raise Unavailable if this process has no key to sign tokens with."""
    if not secrets.can_sign:
        raise Unavailable("This installation cannot sign tokens. Give access a signing key.")

"""Tokens that the access service signs for users."""

from infra.errors import Unavailable
from infra.security.secrets import Secrets

TOKEN_SECONDS = 600


def check_can_sign(secrets: Secrets) -> None:
    """Raise Unavailable if this process has no key to sign tokens with."""
    if not secrets.can_sign:
        raise Unavailable("This installation cannot sign tokens. Give access a signing key.")

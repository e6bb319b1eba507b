"""Makes the secrets that are shown only once, so that a repeated request gets the same secret.

A page that got no answer sends its request again. A second random secret would replace the first,
and would be logged and reported as another change. So the page sends a random id, which is never
stored or logged, and the secret is derived from that id, the caller and a key of the service.
"""

import hmac
import secrets
from base64 import urlsafe_b64encode
from uuid import UUID

from infra.config.secrets import Secrets, derive_webhook_keys
from infra.security.caller import Caller

SECRET_BYTES = 32


def secret_bytes(keys: Secrets, caller: Caller, use: str, request_id: UUID | None) -> bytes:
    """Return the bytes of a new secret for `use`. Without a `request_id`, they are random."""
    if request_id is None:
        return secrets.token_bytes(SECRET_BYTES)
    key, *_ = keys.webhook_keys or derive_webhook_keys(keys.data_keys)
    message = f"new secret\n{use}\n{caller.name}\n{request_id}"
    return hmac.digest(key.encode(), message.encode(), "sha256")


def client_secret(keys: Secrets, caller: Caller, name: str, request_id: UUID | None) -> str:
    """Return a new client secret for the connection `name`."""
    material = secret_bytes(keys, caller, f"connection {name}", request_id)
    return urlsafe_b64encode(material).decode().rstrip("=")

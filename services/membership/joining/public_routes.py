"""What the public routes for the interest form, the joining form and petitions have in common."""

from infra.security import context

MAX_BODY = 2000
"""The size limit on a request to a public route, in bytes."""


def client_ip_address() -> str:
    """Return the request's IP address, which the daily limits count by."""
    client = context.current().client
    return client.address if client else ""

"""Decides which certificate authorities may vouch for PostgreSQL and RabbitMQ."""

import os
import ssl
from pathlib import Path

MOUNTED_FILE = Path("/run/secrets/server_ca.pem")
"""Where a container finds the private authority that `samtal secrets` has given it."""

CERTIFICATE_ADVICE = (
    "TLS failed. Use the server's TLS port and the host name in its certificate, and give Samtal "
    "the authority that signed it: secrets/server_ca.pem in Compose, or else SAMTAL_SERVER_CA"
)


def authorities_file() -> str | None:
    """Return the operator's file of trusted authorities, or else the system's, if it has one."""
    default = str(MOUNTED_FILE) if os.path.exists(MOUNTED_FILE) else None  # noqa: PTH110
    return os.environ.get("SAMTAL_SERVER_CA") or default or ssl.get_default_verify_paths().cafile


def tls_context() -> ssl.SSLContext:
    return ssl.create_default_context(cafile=authorities_file())

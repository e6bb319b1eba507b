"""The rules for naming external systems that connect to the API or the broker."""

import re

from infra.config import SERVICES

NAME = re.compile("[a-z][a-z0-9_]{0,62}")

STANDALONE_CLIENTS = ("standalone_rpc_proxy", "standalone_rpc_client")
"""The names that nameko 2's `ClusterRpcProxy` and nameko 3's `ClusterRpcClient` give themselves."""

RESERVED_NAMES = {
    *SERVICES,
    "rpc",
    "amq",
    "samtal",
    "guest",
    "evt",
    "nameko",
    "anonymous",
    *STANDALONE_CLIENTS,
}
"""Names that external systems cannot use, because they would get access to internal queues."""

"""The rules for naming external systems that connect to the API or the broker."""

import re

from infra.config import SERVICES

NAME = re.compile("[a-z][a-z0-9_]{0,62}")

STANDALONE = "standalone_rpc_proxy"
"""The name that nameko's `ClusterRpcProxy` gives itself."""

RESERVED_NAMES = {
    *SERVICES,
    "rpc",
    "amq",
    "samtal",
    "guest",
    "evt",
    "nameko",
    "anonymous",
    STANDALONE,
}
"""Names that external systems cannot use, because they would get access to internal queues."""

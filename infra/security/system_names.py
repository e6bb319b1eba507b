"""The names that other systems may have, as connections and as users of the broker."""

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
"""Names that no external system may have, since it would get others' queues or exchanges."""

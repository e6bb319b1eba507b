"""Run in a process of its own, patched as a service is: how long is each try given?

`green_patience.py URIS` tries twenty times, and for days, then takes the node for good.
"""

import infra.startup.runner  # noqa: F401, I001  it patches the standard library, so it comes first

import json
import sys
from contextlib import suppress

from infra.rabbitmq.connections import Nodes

nodes = Nodes(sys.argv[1])
found = []
for _ in range(20):
    with suppress(OSError):
        nodes.connect()
    found.append(nodes.answer_timeout)
nodes._tries = 10**6
found.append(nodes.answer_timeout)
nodes.answered()
found.append(nodes.answer_timeout)
print(json.dumps(found))

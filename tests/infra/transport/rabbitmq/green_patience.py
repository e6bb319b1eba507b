"""A helper script that prints how the broker timeout changes, as a JSON list.

The list starts with the timeout after each of 20 connection attempts. Next is the timeout after a
simulated million attempts. Last is the timeout after a simulated reply from the broker.

Usage: `green_patience.py URIS`
"""

import samtal.installation.runner  # noqa: F401, I001  it patches the standard library, so it comes first

import json
import sys
from contextlib import suppress

from infra.transport.rabbitmq.connections import Nodes

nodes = Nodes(sys.argv[1])
found = []
for _ in range(20):
    with suppress(OSError):
        nodes.connect()
    found.append(nodes.answer_timeout)
nodes._connects_since_answer = 10**6
found.append(nodes.answer_timeout)
nodes.note_answer()
found.append(nodes.answer_timeout)
print(json.dumps(found))

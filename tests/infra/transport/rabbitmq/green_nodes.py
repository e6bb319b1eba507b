"""A helper script that connects repeatedly and prints which broker node it reached.

It runs in its own process, monkey-patched like a service.
"""

import samtal.installation.runner  # noqa: F401, I001  it patches the standard library, so it comes first

import sys

from infra.transport.rabbitmq.connections import Nodes, connect

nodes = Nodes(sys.argv[1])
for _ in range(int(sys.argv[2])):
    reached, connection = nodes.connect_with(lambda uri, seconds: (uri, connect(uri, 0, seconds)))
    connection.collect()
    print(reached)

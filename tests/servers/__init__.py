"""Real servers for the tests: PostgreSQL, and RabbitMQ as one node or a cluster.

Each listens only on 127.0.0.1, on its own ports, and stores everything in one folder. It touches no
other server on the machine. It is removed when its `with` block ends. If the test process dies, a
guard process removes it.

Works as root and as an ordinary user, on Linux. Needs what `scripts/servers-install` installs.
"""

from tests.servers.postgres import PostgresServer, postgres
from tests.servers.process import Process, ServerFailed, free_ports, wait_until
from tests.servers.rabbitmq import RabbitNode, RabbitServer, managed, rabbitmq

__all__ = [
    "PostgresServer",
    "Process",
    "RabbitNode",
    "RabbitServer",
    "ServerFailed",
    "free_ports",
    "managed",
    "postgres",
    "rabbitmq",
    "wait_until",
]

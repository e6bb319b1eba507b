"""Starts real PostgreSQL and RabbitMQ servers for the tests.

Each server listens on its own ports on 127.0.0.1 and keeps its data in one folder, so other servers
on the machine are unaffected. A server is removed when its `with` block ends. If the test process
dies, a guard process cleans up instead.

Requires Linux and the packages from `scripts/servers-install`. Root access is optional.
"""

from tests.servers.postgres import PostgresServer, postgres
from tests.servers.process import Process, ServerFailed, free_ports, wait_until
from tests.servers.rabbitmq import RabbitNode, RabbitServer, rabbitmq, rabbitmq_with_management

__all__ = [
    "PostgresServer",
    "Process",
    "RabbitNode",
    "RabbitServer",
    "ServerFailed",
    "free_ports",
    "postgres",
    "rabbitmq",
    "rabbitmq_with_management",
    "wait_until",
]

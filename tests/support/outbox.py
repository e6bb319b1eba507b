"""Checks in a service's database whether all its events are published."""

from tests.servers import PostgresServer

UNSENT = "SELECT (SELECT count(*) FROM outbox) + head - position FROM feed_head, published"


def is_published(databases: PostgresServer, service: str = "campaign") -> bool:
    """Whether the broker has confirmed all of the service's events."""
    return databases.execute(UNSENT, database=service) == "0"

"""Changes the shared broker through its management API, which is faster than rabbitmqctl."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import requests

from tests.servers import RabbitServer


def manage(broker: RabbitServer, method: str, path: str, body: Any = None) -> None:
    """Call RabbitMQ's management API and raise on an error status."""
    response = requests.request(method, f"{broker.api}/api/{path}", json=body or {}, timeout=90)
    response.raise_for_status()


@contextmanager
def virtual_host(broker: RabbitServer, name: str) -> Iterator[str]:
    """Create a temporary virtual host and yield its URI for the `guest` user."""
    manage(broker, "PUT", f"vhosts/{name}")
    yield f"{broker.uri}{name}"
    manage(broker, "DELETE", f"vhosts/{name}")

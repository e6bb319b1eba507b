"""The HTTP server of a service, as a nameko extension."""

import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from socket import IPPROTO_TCP, TCP_NODELAY
from typing import Any

import eventlet
from eventlet.semaphore import Semaphore
from nameko.extensions import SharedExtension
from werkzeug.routing import Map, Rule

from infra.errors import Unavailable
from infra.http import embedded_gateway
from infra.http.application import Application
from infra.http.eventlet_protocol import new_server, serve_connection

LISTEN_BACKLOG = 1024
"""The number of connections that the kernel queues until they are accepted."""

MAX_REQUESTS = 500
"""The maximum number of concurrent requests.

At 1,000 requests per second, this limits the queueing delay to half a second.
"""

MAX_BODY_MEMORY = 100_000_000
"""The limit in bytes for all request bodies in memory at the same time."""

AT_CAPACITY = "The service is at capacity. Try again in a few seconds."

KEEP_ALIVE_GRACE_SECONDS = 0.1
"""How long shutdown waits for requests that are still arriving on open connections."""

DRAIN_TIMEOUT_SECONDS = 8.0
"""How long shutdown waits for running requests.

This must be under ten seconds, after which process supervisors kill the service.
"""


class HttpServer(SharedExtension):
    """Accepts connections, and answers their requests with the routes of the service."""

    def __init__(self) -> None:
        self._rules: list[Rule] = []
        self.request_slots = Semaphore(MAX_REQUESTS)
        self._body_memory = 0
        self._stopping = False

    def add_route(self, method: str, url: str, endpoint: Any) -> None:
        """Route requests for `method` and `url` to `endpoint`. See `Application`."""
        self._rules.append(Rule(url, methods=[method], endpoint=endpoint))

    def start(self) -> None:
        container = self.container
        self._application = Application(Map(self._rules), container.service_name)
        host, _, port = container.settings.listen_address(container.service_name).rpartition(":")
        # With `reuse_port`, two processes on one port would silently share the requests.
        self._listener = eventlet.listen(
            (host, int(port)), backlog=LISTEN_BACKLOG, reuse_port=False
        )
        # Connections inherit TCP_NODELAY. Without it, the end of a long response is delayed by 40
        # ms.
        self._listener.setsockopt(IPPROTO_TCP, TCP_NODELAY, 1)
        application: Any = self._application
        if container.settings.embedded:
            embedded_gateway.applications[container.service_name] = application
            if container.service_cls.hosts_others:
                application = embedded_gateway.answer_for_all(application)
        self._server = new_server(self._listener, application)
        self._accepting = container.spawn_managed_thread(self._accept)

    def stop(self) -> None:
        """Accept no more connections, and wait until the requests in progress are answered."""
        if self._stopping:
            return
        self._stopping = True
        self._accepting.kill()
        # Closing the listener resets the connections in its backlog, so they are accepted first.
        self._listener.settimeout(0.001)
        with suppress(TimeoutError):
            while True:
                self._serve(*self._listener.accept())
        self._listener.close()
        eventlet.sleep(KEEP_ALIVE_GRACE_SECONDS)
        deadline = time.monotonic() + DRAIN_TIMEOUT_SECONDS
        while self._application.in_flight and time.monotonic() < deadline:
            eventlet.sleep(0.01)
        # A slow client may lose its response, but running methods must finish before the database
        # closes.
        while self.request_slots.balance < MAX_REQUESTS:
            eventlet.sleep(0.01)

    def kill(self) -> None:
        """Refuse connections from now on."""
        self._listener.close()

    def check_capacity(self) -> None:
        """Raise Unavailable if the limit on concurrent requests is reached."""
        if self.request_slots.locked():
            raise Unavailable(AT_CAPACITY)

    @contextmanager
    def reserve_memory(self, size: int) -> Iterator[None]:
        """Reserve `size` bytes for a request body. Raises Unavailable if over the total limit."""
        if self._body_memory + size > MAX_BODY_MEMORY:
            raise Unavailable(AT_CAPACITY)
        self._body_memory += size
        try:
            yield
        finally:
            self._body_memory -= size

    def _accept(self) -> None:
        while True:
            try:
                self._serve(*self._listener.accept())
            except OSError:
                # We are out of file descriptors. Open connections are still served.
                eventlet.sleep(0.05)

    def _serve(self, connection: Any, address: Any) -> None:
        self.container.spawn_managed_thread(
            partial(serve_connection, self._server, connection, address)
        )

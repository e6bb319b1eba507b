"""nameko's web server, with a graceful stop and protection against hostile connections."""

import time
from contextlib import suppress
from functools import partial
from socket import IPPROTO_TCP, SHUT_RDWR, TCP_NODELAY
from typing import Any
from wsgiref.types import WSGIApplication

import eventlet
from eventlet import wsgi
from nameko.web.server import WebServer

from infra.transport.http import embedded_gateway
from infra.transport.http.application import Application
from infra.transport.http.protocol import MAX_LINE_BYTES, GuardedProtocol
from infra.transport.workers import Resources

LISTEN_BACKLOG = 1024
"""The number of connections that the kernel queues until they are accepted."""

SILENCE_TIMEOUT_SECONDS = 60.0
"""A connection is closed after this long without receiving any data."""

KEEP_ALIVE_GRACE_SECONDS = 0.1
"""How long shutdown waits for requests that are still arriving on open connections."""

DRAIN_TIMEOUT_SECONDS = 8.0
"""How long shutdown waits for running requests.

This must be under ten seconds, after which process supervisors kill the service.
"""


class HttpServer(WebServer):
    """Accepts connections, and answers their requests with the routes of the service."""

    resources = Resources()
    is_stopping = False

    def start(self) -> None:
        """Start to listen. Raises OSError if the port is in use."""
        # nameko listens with SO_REUSEPORT, so two processes would silently share the requests.
        # Binding the port once without that option fails if another process has it.
        eventlet.listen(self.bind_addr, reuse_port=False).close()
        super().start()

    def get_wsgi_app(self) -> WSGIApplication:
        find_page = partial(self.container.service_cls.find_page, settings=self.resources.settings)
        application = Application(self.make_url_map(), self.container.service_name, find_page)
        if not self.resources.settings.embedded:
            return application
        embedded_gateway.applications[self.container.service_name] = application
        is_gateway = self.container.service_cls.hosts_others
        return embedded_gateway.with_gateway_routing(application) if is_gateway else application

    def get_wsgi_server(self, sock: Any, wsgi_app: WSGIApplication) -> wsgi.Server:
        sock.listen(LISTEN_BACKLOG)
        # Without TCP_NODELAY, the end of a long response is delayed by 40 ms.
        sock.setsockopt(IPPROTO_TCP, TCP_NODELAY, 1)
        self.wsgi_server = wsgi.Server(
            sock,
            sock.getsockname(),
            wsgi_app,
            protocol=GuardedProtocol,
            # No line reaches this limit, at which eventlet would refuse without a body.
            url_length_limit=MAX_LINE_BYTES + 1,
            log_output=False,
            # In debug mode, eventlet would send tracebacks to the client.
            debug=False,
            socket_timeout=SILENCE_TIMEOUT_SECONDS,
        )
        return self.wsgi_server

    def run(self) -> None:
        while not self.is_stopping:
            with suppress(OSError):
                super().run()
            # Accepting fails if the process is out of file descriptors. Try again shortly, while
            # the open connections are still served.
            eventlet.sleep(0.05)

    def process_request(self, sock: Any, address: Any) -> None:
        # eventlet raises various errors for malformed HTTP, and each would kill the container.
        with suppress(Exception):
            super().process_request(sock, address)

    def stop(self) -> None:
        """Accept no more connections, and wait until the requests in progress are answered."""
        if self.is_stopping:
            return
        self.is_stopping = True
        # Otherwise busy clients would go on sending, until the process ends during a request.
        self.wsgi_server.keepalive = False
        # Closing the listener resets the connections in its backlog, so they are accepted first.
        listener = self.wsgi_server.socket
        listener.setblocking(False)
        with suppress(OSError):
            while True:
                connection, address = listener.accept()
                connection.settimeout(SILENCE_TIMEOUT_SECONDS)
                self.container.spawn_managed_thread(
                    partial(self.process_request, connection, address)
                )
        super().stop()
        eventlet.sleep(KEEP_ALIVE_GRACE_SECONDS)
        deadline = time.monotonic() + DRAIN_TIMEOUT_SECONDS
        while self.wsgi_server.outstanding_requests and time.monotonic() < deadline:
            eventlet.sleep(0.01)

    def kill(self) -> None:
        """Refuse connections from now on."""
        self.is_stopping = True
        # Shut the socket down instead of closing it. Otherwise another service in this process
        # could get the same file descriptor while `accept` still waits on it.
        with suppress(OSError):
            self.wsgi_server.socket.shutdown(SHUT_RDWR)

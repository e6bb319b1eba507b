"""A fake external system that receives webhooks."""

import json
from collections.abc import Callable, Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from typing import Any

import pytest
import standardwebhooks

from infra.database import Database
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.access.connections.models import Connection
from services.access.webhooks.models import FeedPosition, Webhook
from tests.support.databases import new_database

SECRET = "whsec_c2FtdGFsIHRlc3RzIGFsb25lIHVzZSB0aGlzIQ=="
LOGGED = "campaign.conversation_logged.v1"


def with_atlas(database_url: str, cipher: Cipher, url: str = "https://atlas.example/") -> Database:
    """Create a database with one webhook, named "atlas", that has delivered no events yet."""
    database = new_database(database_url, "access")
    encrypted = cipher.encrypt({"secret": SECRET})
    with database.transaction() as session:
        about = {"scopes": "", "unit": "SE", "secret_digest": b"", "created_at": clock.now()}
        session.add(Connection(name="atlas", **about))
        session.flush()
        session.add(Webhook(name="atlas", url=url, secret=encrypted, events=[LOGGED]))
        session.flush()
        session.add(FeedPosition(webhook="atlas", source="campaign", epoch="one", position=0))
    return database


class Site(ThreadingHTTPServer):
    """A webhook receiver that records accepted events and responds with `status`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.events: list[dict[str, Any]] = []
        self.status = 204
        self.interim_statuses: list[int] = []
        self.host = ""
        self.secret = SECRET
        self.key: str | None = None
        self.retry_after = "0"
        self.body = b""
        self.content_type = ""
        self.connections = 0
        self.requests_per_connection = 1000
        """How many requests it answers on a connection. It drops the next one without a word."""
        self.on_request: Callable[[], object] = lambda: None
        self.url = f"http://127.0.0.1:{self.server_port}/hooks?from=samtal"


class Handler(BaseHTTPRequestHandler):
    server: Site
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def setup(self) -> None:
        super().setup()
        self.server.connections += 1
        self.requests = 0

    def handle(self) -> None:
        with suppress(ConnectionError):  # The sender hangs up on a long response.
            super().handle()

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.requests += 1
        if self.requests > self.server.requests_per_connection:
            self.close_connection = True
            return
        self.server.content_type = self.headers["Content-Type"]
        event = json.loads(body)
        assert self.headers["webhook-id"] == event["id"]
        try:
            standardwebhooks.Webhook(self.server.secret).verify(body, dict(self.headers))
        except standardwebhooks.WebhookVerificationError:
            self.send_error(401)
            return
        self.server.on_request()
        self.server.host = self.headers["Host"]
        self.server.key = self.headers["X-Api-Key"]
        if self.server.status < 300:
            self.server.events.append(event)
        for status in self.server.interim_statuses:
            self.send_response_only(status)
            self.send_header("Link", "</site.css>; rel=preload")
            self.end_headers()
        self.send_response(self.server.status)
        self.send_header("Location", "http://127.0.0.1:1/")
        self.send_header("Content-Length", str(len(self.server.body)))
        self.send_header("Retry-After", self.server.retry_after)
        self.end_headers()
        self.wfile.write(self.server.body)

    def log_message(self, *_: object) -> None:
        """Suppress request logging."""


@pytest.fixture
def site() -> Iterator[Site]:
    running = Site()
    thread = Thread(target=running.serve_forever, args=(0.01,))
    thread.start()
    yield running
    running.shutdown()
    thread.join()
    running.server_close()

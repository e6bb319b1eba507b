"""Lets a new webhook catch up with the conversations, with a quick receiver and with a slow one."""

import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Event, Thread

from bench.full_size.installation import Installation, poll
from bench.full_size.meter import measure_job

SLOW_ANSWER_SECONDS = 0.1


class Receiver(ThreadingHTTPServer):
    """Counts connections and events. It answers nothing until `is_open` is set."""

    def __init__(self, answer_seconds: float) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.answer_seconds = answer_seconds
        self.is_open = Event()
        self.connections = 0
        self.events = 0


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Receiver

    def setup(self) -> None:
        super().setup()
        self.server.connections += 1

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.is_open.wait()
        time.sleep(self.server.answer_seconds)
        self.server.events += body.count(b'"specversion"')
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")


def measure(installation: Installation) -> None:
    measure_catching_up(installation, "quick", 0, installation.members // 2)
    measure_catching_up(installation, "slow", SLOW_ANSWER_SECONDS, installation.members // 100)


def measure_catching_up(
    installation: Installation, name: str, answer_seconds: float, events: int
) -> None:
    """Measure the time until the receiver has at least so many events."""
    samtal = installation.system.run_command
    with Receiver(answer_seconds) as receiver:
        Thread(target=receiver.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{receiver.server_port}/events"
        samtal("connection", "add", name, "--scope", "campaign:read")
        try:
            chosen = ("--events", "campaign.conversation_logged", "--from-start")
            samtal("webhook", "add", name, url, *chosen)
            # The service takes a moment to notice a new webhook, which is not part of the rate.
            poll(lambda: receiver.connections)
            with measure_job(installation, f"a webhook to a {name} receiver", "access") as meter:
                receiver.is_open.set()
                poll(lambda: receiver.events >= events)
                meter.items = receiver.events
                meter.details["connections"] = receiver.connections
        finally:
            receiver.is_open.set()
            samtal("connection", "revoke", name)
            receiver.shutdown()

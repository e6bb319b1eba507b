import socketserver
import threading
from collections.abc import Callable, Iterator
from datetime import timedelta

import pytest

from infra.database import clock_leaps
from infra.localisation import clock
from services.mail.sending.rate_limit import RateLimiter
from tests.mail.harness import MailHarness, with_smtp
from tests.mail.sending.odd_server import Conversation, Interference


@pytest.fixture
def script_smtp(mail_harness: MailHarness) -> Iterator[Callable[[Interference], list[bytes]]]:
    """Send mail to a server with scripted replies, and return the recipients that it accepts."""
    with socketserver.TCPServer(("127.0.0.1", 0), Conversation) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        url = f"smtp+plain://127.0.0.1:{server.server_address[1]}"
        mail_harness.settings = with_smtp(mail_harness.settings, url)

        def start(interfere: Interference) -> list[bytes]:
            server.interfere = interfere
            server.recipients = []
            return server.recipients

        yield start
        server.shutdown()


@pytest.fixture
def run(mail_harness: MailHarness, monkeypatch: pytest.MonkeyPatch) -> Callable[..., None]:
    """Send for some seconds of a clock that moves in steps."""
    now = [clock.now()]
    monkeypatch.setattr(clock, "now", lambda: now[0])
    monkeypatch.setattr(RateLimiter, "wait", lambda _: None)
    monkeypatch.setattr(clock_leaps, "MAX_LEAP", timedelta(days=365))  # The time really passes.

    def send_for(seconds: int, step: int = 1) -> None:
        for _ in range(0, seconds, step):
            mail_harness.send()
            now[0] += timedelta(seconds=step)

    return send_for

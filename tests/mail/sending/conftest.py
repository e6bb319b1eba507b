import socketserver
import threading
from collections.abc import Callable, Iterator

import pytest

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

import socketserver
import threading
from collections.abc import Callable, Iterator

import pytest

from tests.mail.office import Office, with_smtp
from tests.mail.sending.odd_server import Conversation, Interference


@pytest.fixture
def serve(office: Office) -> Iterator[Callable[[Interference], list[bytes]]]:
    """Send the office's mail to an odd server, and return the recipients that it accepts."""
    with socketserver.TCPServer(("127.0.0.1", 0), Conversation) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        url = f"smtp+plain://127.0.0.1:{server.server_address[1]}"
        office.settings = with_smtp(office.settings, url)

        def start(interfere: Interference) -> list[bytes]:
            server.interfere, server.recipients = interfere, []
            return server.recipients

        yield start
        server.shutdown()

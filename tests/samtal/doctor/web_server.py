"""A web server for the doctor to examine."""

import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from wsgiref.types import WSGIApplication

from werkzeug.serving import make_server
from werkzeug.wrappers import Response

PAGE = Response("<p>Welcome</p>")


@contextmanager
def serve(
    application: WSGIApplication, context: ssl.SSLContext | None = None, port: int = 0
) -> Iterator[str]:
    """Serve the application, and yield its `host:port`."""
    server = make_server("127.0.0.1", port, application, threaded=True, ssl_context=context)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    try:
        yield f"localhost:{server.server_port}"
    finally:
        server.shutdown()
        server.server_close()

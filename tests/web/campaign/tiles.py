"""A server with map tiles, which any map of the pages can use."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

TILE = """<svg xmlns="http://www.w3.org/2000/svg" width="256" height="256">
<rect width="256" height="256" fill="#e9e5dc"/>
<path d="M0 64H256M0 180H256M90 0V256M200 0V256" stroke="#fff" stroke-width="9"/>
<rect x="110" y="84" width="70" height="76" fill="#cfe3c4"/>
<text x="8" y="20" font-size="11" fill="#77726b">{name}</text></svg>"""


class TileHandler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        match = re.fullmatch(r"/(\d+/\d+/\d+)\.svg", self.path)
        self.send_response(200 if match else 404)
        self.send_header("Content-Type", "image/svg+xml")
        self.end_headers()
        self.wfile.write(TILE.replace("{name}", match[1] if match else "").encode())

    def log_message(self, *_: object) -> None:
        """Nothing: the browser asks for hundreds of tiles."""


@contextmanager
def tile_server() -> Iterator[str]:
    """The address of its tiles, as in SAMTAL_MAP_TILES."""
    with ThreadingHTTPServer(("127.0.0.1", 0), TileHandler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/{{z}}/{{x}}/{{y}}.svg"
        server.shutdown()

"""Serves the goal board's static files, which need no authentication."""

from pathlib import Path

from infra.http import Raw, files, route
from infra.service import Service

FILES = files.read(
    Path(__file__).resolve().parent.parent / "web",
    "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
)


class PageRoutes(Service):
    @route("GET", "/", None)
    def board_page(self) -> Raw:
        """The goal board as a web page."""
        return FILES["index.html"]

    @route("GET", "/web/<path:name>", None)
    def page_file(self, name: str) -> Raw:
        """Return a static file of the web page."""
        return files.find(FILES, name)

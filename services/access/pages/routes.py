"""Serves the web pages. The pages are public, but loading their data needs a token."""

import hashlib
import re
from dataclasses import replace
from functools import cache
from html import escape
from operator import attrgetter
from pathlib import Path

from infra.config import MapTiles
from infra.database.paging import Page
from infra.errors import NotFound
from infra.http import Raw, files, route
from infra.service import Service
from services.access.pages.schemas import Branch

POLICY = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "connect-src 'self'; worker-src 'self'; manifest-src 'self'; form-action 'self'; "
    "base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; "
    "trusted-types lit-html samtal"
)
FILES = files.read(Path(__file__).resolve().parent.parent / "web", POLICY)
WORKER = "doors/worker.js"
UNIT_CODE = re.compile("[A-Za-z0-9-]{1,64}")
"""The format of a unit code. The route does not check that the unit exists.

For an unknown unit, the page asks the visitor to choose a municipality.
"""


def _worker() -> Raw:
    """Build the service worker for `/ute`. Its version changes when any web file changes."""
    tags = " ".join(str(file.tag) for file in FILES.values())
    version = hashlib.sha256(tags.encode()).hexdigest()[:16]
    file = FILES[WORKER]
    body = bytes(file.body).replace(b"{version}", version.encode())  # type: ignore[arg-type]
    headers = {**file.headers, "Service-Worker-Allowed": "/ute"}
    # The worker is small, so it is not compressed. Its ETag is the version.
    return replace(file, body=body, tag=version, headers=headers, compressed=None)


FILES[WORKER] = _worker()


def _page(name: str) -> Raw:
    """Build the HTML page that loads `web/{name}/page.js`."""
    frame = FILES["office/page.html"]
    body = bytes(frame.body).replace(b"{page}", name.encode())  # type: ignore[arg-type]
    return Raw.tagged(body, frame.content_type, frame.headers, compress=True)


PEOPLE, PLAN, AREAS = _page("people"), _page("plan"), _page("areas")
DEVICES, SUPPORT = _page("devices"), _page("support")
CURIOUS, ANSWER = _page("curious"), _page("answer")


@cache
def _areas_with_map(tiles: MapTiles) -> Raw:
    """Build the areas page with a map.

    Its content security policy allows the map tiles as the only external content.
    """
    values = {"map-tiles": tiles.address, "map-attribution": tiles.attribution}
    metas = "".join(f'<meta name="{name}" content="{escape(values[name])}">\n' for name in values)
    body = bytes(AREAS.body).replace(b"</head>", f"{metas}</head>".encode())  # type: ignore[arg-type]
    # Leaflet writes HTML, which Trusted Types would refuse.
    policy = POLICY.partition("; require-trusted-types-for")[0]
    policy = policy.replace("img-src 'self'", f"img-src 'self' {tiles.origin}")
    headers = {**AREAS.headers, "Content-Security-Policy": policy}
    return Raw.tagged(body, AREAS.content_type, headers, compress=True)


class PageRoutes(Service):
    @route("GET", "/", None)
    def start_page(self) -> Raw:
        """The start page, where users open their access link."""
        return FILES["start/page.html"]

    @route("GET", "/ute", None)
    def doors_page(self) -> Raw:
        """The page where volunteers report conversations."""
        return FILES["doors/page.html"]

    @route("GET", "/folk", None)
    def people_page(self) -> Raw:
        """The page that shows welcome officers the people they should call."""
        return PEOPLE

    @route("GET", "/plan", None)
    def plan_page(self) -> Raw:
        """The page where programme officers plan the year's activities."""
        return PLAN

    @route("GET", "/omraden", None)
    def areas_page(self) -> Raw:
        """The page for managing areas and door-knocking evenings."""
        tiles = self.settings.map_tiles
        return _areas_with_map(tiles) if tiles else AREAS

    @route("GET", "/behorighet", None)
    def devices_page(self) -> Raw:
        """The page for granting and revoking access."""
        return DEVICES

    @route("GET", "/distrikt", None)
    def support_page(self) -> Raw:
        """The page that shows district and party leaders which units need support."""
        return SUPPORT

    @route("GET", "/mot-oss", None)
    def curious_page(self) -> Raw:
        """The public page for prospective members. It first asks them to choose a unit."""
        return CURIOUS

    @route("GET", "/mot-oss/<unit>", None)
    def curious_page_of_unit(self, unit: str) -> Raw:
        """The public page for prospective members, with the unit already chosen."""
        if not UNIT_CODE.fullmatch(unit):
            raise NotFound("No unit has such a code. Choose your municipality at /mot-oss.")
        return CURIOUS

    @route("GET", "/svara", None)
    def answer_page(self) -> Raw:
        """The page where members answer a consultation or the member survey."""
        return ANSWER

    @route("GET", "/branches", None)
    def list_branches(self) -> Page[Branch]:
        """List the party's branches, sorted by name. No token is needed."""
        with self.database.read_only() as session:
            branches = [
                Branch(code=unit.code, name=unit.name)
                for unit in self.units.tree(session)
                if unit.kind == "branch" and unit.open
            ]
        return Page(sorted(branches, key=attrgetter("name")), None)

    @route("GET", "/web/<path:name>", None)
    def page_file(self, name: str) -> Raw:
        """A static file used by the web pages."""
        return files.find(FILES, name)

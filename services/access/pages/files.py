"""The files of the web application, and the page that is served for each URL path."""

import hashlib
import re
from collections.abc import Iterable
from dataclasses import replace
from functools import cache
from html import escape
from pathlib import Path
from typing import cast

from infra.config.map_tiles import MapTiles
from infra.core.errors import NotFound
from infra.localisation.texts import ADDRESSES, CATALOGUES, TEXTS
from infra.programme.current import PROGRAMME
from infra.transport.http import RawResponse
from services.access.pages.preloads import find_screen, list_modules, list_styles
from services.access.pages.programme import MAP, programme_tag

POLICY = (
    "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; "
    "img-src 'self' data:; connect-src 'self'; worker-src 'self'; manifest-src 'self'; "
    "form-action 'self'; base-uri 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types lit-html samtal"
)
HEADERS = {
    "Content-Security-Policy": POLICY,
    "Referrer-Policy": "no-referrer",
    # Always revalidate, so that a page never mixes files from two releases.
    "Cache-Control": "no-cache",
}
CONTENT_TYPES = {
    ".css": "text/css; charset=utf-8",
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".json": "application/json",
    ".mjs": "text/javascript; charset=utf-8",
    ".png": "image/png",
    ".svg": "image/svg+xml",
    ".txt": "text/plain; charset=utf-8",
    ".webmanifest": "application/manifest+json",
    ".woff2": "font/woff2",
}
FOLDER = Path(__file__).resolve().parents[3] / "web"
WORKER = "screens/volunteer/worker.js"
VOLUNTEER_PAGE = "screens/volunteer/page.html"
FRAMELESS_PAGES = {ADDRESSES["volunteer"]: VOLUNTEER_PAGE, "/start": "screens/sign_in/page.html"}
DEMO_PAGES = {"/demo/events": "demo/events/page.html", "/demo/catalogue": "demo/events/page.html"}
DEMO_TAG = b'<meta name="demo" content="true">'
MAIN_MODULE = "frame/main.js"


@cache
def read_files(is_demo: bool = False) -> dict[str, RawResponse]:
    """Return the web application's files as responses, by their path in `web/`.

    With `is_demo`, the folder `demo/` is included, and each HTML page is marked as a demo.
    """
    files = {}
    for path in sorted(FOLDER.rglob("*")):
        name = path.relative_to(FOLDER).as_posix()
        if path.suffix in CONTENT_TYPES and (is_demo or not name.startswith("demo/")):
            body = path.read_bytes()
            if path.suffix in (".html", ".webmanifest") or name == WORKER:
                body = _fill_in(body.decode()).encode()
            if path.suffix == ".html":
                tags = programme_tag(with_details=name != VOLUNTEER_PAGE)
                body = body.replace(b"<title>", tags + (DEMO_TAG if is_demo else b"") + b"<title>")
            files[name] = RawResponse.tagged(
                body, CONTENT_TYPES[path.suffix], HEADERS, compress=True
            )
    if MAP.is_file():
        files[MAP.name] = RawResponse.tagged(
            MAP.read_bytes(), CONTENT_TYPES[".json"], HEADERS, compress=True
        )
    return files | {WORKER: _build_worker(files)}


def find_file(name: str, *, is_demo: bool = False) -> RawResponse:
    """Return a file of the web application, or raise NotFound.

    If the name starts with `@<current version>/`, browsers may cache the file indefinitely.
    """
    version, _, rest = name.partition("/")
    file = read_files(is_demo).get(rest if version.startswith("@") else name)
    if file is None:
        raise NotFound("The application has no such file.")
    if version != f"@{current_version(is_demo)}":
        return file
    return replace(file, headers={**HEADERS, "Cache-Control": "max-age=31536000, immutable"})


def find_page(path: str, tiles: MapTiles | None, *, is_demo: bool = False) -> RawResponse:
    """Return the HTML page for a URL path whose first segment is a route in `web/routes.js`.

    Any other path gets the same page with status 404, and the page then links to the start page.
    """
    if path in FRAMELESS_PAGES:
        return read_files(is_demo)[FRAMELESS_PAGES[path]]
    if is_demo and path in DEMO_PAGES:
        return read_files(is_demo)[DEMO_PAGES[path]]
    prefix = path.removeprefix("/").partition("/")[0]
    if path == "/" or prefix in _route_prefixes(is_demo):
        screen = find_screen(text_of(read_files(is_demo)["routes.js"]), path)
        return _build_frame(screen, tiles if prefix == "doors" else None, is_demo)
    return replace(_build_frame(None, None, is_demo), status=404, tag=None)


def text_of(file: RawResponse) -> str:
    return cast("bytes", file.body).decode()


@cache
def _route_prefixes(is_demo: bool) -> frozenset[str]:
    prefixes = re.findall(r'path: "/([\w-]+)', text_of(read_files(is_demo)["routes.js"]))
    public = [path[1:] for path in ADDRESSES.values() if path not in FRAMELESS_PAGES]
    return frozenset(prefixes + public)


def _fill_in(source: str) -> str:
    """Replace the placeholders. A line with `{each_language}` is repeated for every language."""
    values = TEXTS["pages"] | {
        "language": PROGRAMME.language,
        "volunteer_address": ADDRESSES["volunteer"],
        "needs_javascript": " ".join(texts["needs_javascript"] for texts in CATALOGUES.values()),
        "not_loaded": " ".join(texts["not_loaded"] for texts in CATALOGUES.values()),
        "try_again": " / ".join(texts["try_again"] for texts in CATALOGUES.values()),
        "old_browser": escape(" ".join(texts["old_browser"] for texts in CATALOGUES.values())),
    }
    for name, value in values.items():
        source = source.replace(f"{{{name}}}", value)
    for line in re.findall(r".*\{each_language\}.*\n", source):
        lines = [line.replace("{each_language}", language) for language in CATALOGUES]
        source = source.replace(line, "".join(lines))
    return source


def _version_of(files: Iterable[RawResponse]) -> str:
    return hashlib.sha256(" ".join(str(file.tag) for file in files).encode()).hexdigest()[:16]


@cache
def current_version(is_demo: bool) -> str:
    """Return a hash of all files. Browsers cache the files under `/web/@<version>/` for good."""
    return _version_of(read_files(is_demo).values())


def _build_worker(files: dict[str, RawResponse]) -> RawResponse:
    """Build the volunteer's service worker. Its version changes with the files that it caches."""
    source = text_of(files[WORKER])
    names = {WORKER, VOLUNTEER_PAGE, *re.findall(r'"/web/([^"]+)"', source)}
    version = _version_of(files[name] for name in sorted(names))
    headers = {**HEADERS, "Service-Worker-Allowed": ADDRESSES["volunteer"]}
    return RawResponse.tagged(
        source.replace("{version}", version).encode(), CONTENT_TYPES[".js"], headers
    )


@cache
def _build_frame(screen: str | None, tiles: MapTiles | None, is_demo: bool) -> RawResponse:
    """Build the HTML page that can load any screen, and that preloads the module `screen`.

    The page's only external content can be map tiles.
    """
    files = read_files(is_demo)
    entries = [MAIN_MODULE, screen] if screen else [MAIN_MODULE]
    names = dict.fromkeys(
        name for entry in entries for name in list_modules(entry, lambda each: text_of(files[each]))
    )
    head = [f'<link rel="modulepreload" href="/web/{name}">' for name in names]
    sheets = {sheet for name in names for sheet in list_styles(name, text_of(files[name]))}
    head += [f'<link rel="preload" href="/web/{n}" as="style">' for n in files if n in sheets]
    policy = POLICY
    if tiles:
        head.append(f'<meta name="map-tiles" content="{escape(tiles.address)}">')
        head.append(f'<meta name="map-attribution" content="{escape(tiles.attribution)}">')
        # Leaflet writes HTML, which Trusted Types would refuse.
        policy = policy.partition("; require-trusted-types-for")[0]
        policy = policy.replace("img-src 'self'", f"img-src 'self' {tiles.origin}")
    page = text_of(files["frame/page.html"]).replace("</head>", "\n".join(head) + "</head>")
    page = page.replace('"/web/', f'"/web/@{current_version(is_demo)}/')
    headers = {**HEADERS, "Content-Security-Policy": policy}
    return RawResponse.tagged(page.encode(), CONTENT_TYPES[".html"], headers, compress=True)

"""The files of the web application, and the page that is served for each URL path.

`web/` has no build step, so this module reads it once, and fills in the party's texts and settings.
Most URLs get the app shell: the one HTML page whose script shows the menu and loads a screen.
The volunteers' page and the sign-in page are separate HTML files, without the app shell.
"""

import hashlib
import re
from collections.abc import Iterable
from dataclasses import replace
from functools import cache
from html import escape
from pathlib import Path
from typing import cast

import orjson

from infra.config import Config
from infra.config.map_tiles import MapTiles
from infra.core.errors import NotFound
from infra.localisation.texts import ADDRESSES, CATALOGUES, TEXTS
from infra.programme.current import PROGRAMME
from infra.transport.http import RawResponse
from services.access.pages.preloads import find_screen, list_modules, list_styles
from services.access.pages.programme import MAP, programme_tag, read_map

POLICY_WITHOUT_TRUSTED_TYPES = (
    "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; "
    "img-src 'self' data:; connect-src 'self'; worker-src 'self'; manifest-src 'self'; "
    "form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
)
TRUSTED_TYPES = "require-trusted-types-for 'script'; trusted-types lit-html samtal"
POLICY = f"{POLICY_WITHOUT_TRUSTED_TYPES}; {TRUSTED_TYPES}"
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
SIGN_IN_WORKER = "screens/sign_in/worker.js"
VOLUNTEER_PAGE = "screens/volunteer/page.html"
STANDALONE_PAGES = {ADDRESSES["volunteer"]: VOLUNTEER_PAGE, "/start": "screens/sign_in/page.html"}
DEMO_PAGES = {"/demo/events": "demo/events/page.html", "/demo/catalogue": "demo/events/page.html"}
DEMO_TAG = b'<meta name="demo" content="true">'
MAIN_MODULE = "shell/main.js"
MAP_ROUTE = "doors"
"""The first segment of the URLs whose screens show a street map."""
DEMO_BAR = "demo/bar.js"
DEMO_TRANSLATIONS = '<link rel="preload" href="/web/demo/en.json" as="fetch" crossorigin>'


class WebFiles:
    """The web application's files, and the pages that are built from them.

    The demo's files also include the folder `demo/`, and each of its pages is marked as a demo.
    """

    def __init__(self, *, is_demo: bool) -> None:
        self.is_demo = is_demo
        self.by_name = self._read_files()
        """The files as responses, by their path in `web/`."""
        self.version = _version_of(self.by_name.values())
        """A hash of all files. Browsers cache the files under `/web/@<version>/` for good."""
        self._route_prefixes = _find_route_prefixes(text_of(self.by_name["routes.js"]))
        self._cached_frame = cache(self._build_frame)

    def read_translations(self, language: str) -> dict[str, str]:
        """Return the translations of the texts that the demo stores. Other sites have none."""
        file = self.by_name.get(f"demo/{language}.json")
        return orjson.loads(text_of(file)) if file else {}

    def find_file(self, name: str) -> RawResponse:
        """Return a file of the web application, or raise NotFound.

        A page asks for `shell/main.js` as `@<version>/shell/main.js`. If that is the current
        version, browsers may cache the file indefinitely. With another version or none, they get
        the current file too, but must revalidate it.
        """
        is_versioned = name.startswith("@")
        plain_name = name.partition("/")[2] if is_versioned else name
        file = self.by_name.get(plain_name)
        if file is None:
            raise NotFound("The application has no such file.")
        is_current_version = name.startswith(f"@{self.version}/")
        if not is_current_version:
            return file
        return replace(file, headers={**HEADERS, "Cache-Control": "max-age=31536000, immutable"})

    def find_page(self, path: str, tiles: MapTiles | None) -> RawResponse:
        """Return the HTML page for a URL path that starts with a route in `web/routes.js`.

        Any other path gets the same page with status 404, which then links to the start page.
        """
        if path in STANDALONE_PAGES:
            return self.by_name[STANDALONE_PAGES[path]]
        if self.is_demo and path in DEMO_PAGES:
            return self.by_name[DEMO_PAGES[path]]
        prefix = path.removeprefix("/").partition("/")[0]
        if path == "/" or prefix in self._route_prefixes:
            screen = find_screen(text_of(self.by_name["routes.js"]), path)
            return self._cached_frame(screen, tiles if prefix == MAP_ROUTE else None)
        frame_without_screen = self._cached_frame(None, None)
        return replace(frame_without_screen, status=404, tag=None)

    def _build_frame(self, screen: str | None, tiles: MapTiles | None) -> RawResponse:
        """Build the HTML page that can load any screen, and that preloads the module `screen`.

        The page's only external content can be map tiles.
        """
        head = self._preload_tags(screen)
        policy = POLICY
        if tiles:
            head.append(f'<meta name="map-tiles" content="{escape(tiles.address)}">')
            head.append(f'<meta name="map-attribution" content="{escape(tiles.attribution)}">')
            # Leaflet writes HTML, which Trusted Types would refuse.
            policy = POLICY_WITHOUT_TRUSTED_TYPES.replace(
                "img-src 'self'", f"img-src 'self' {tiles.origin}"
            )
        page = text_of(self.by_name["shell/page.html"]).replace(
            "</head>", "\n".join(head) + "</head>"
        )
        page = page.replace('"/web/', f'"/web/@{self.version}/')
        headers = {**HEADERS, "Content-Security-Policy": policy}
        return RawResponse.tagged(page.encode(), CONTENT_TYPES[".html"], headers, compress=True)

    def _preload_tags(self, screen: str | None) -> list[str]:
        """Return the tags that make a browser fetch a screen's modules and styles at once."""
        entry_modules = [MAIN_MODULE, screen] if screen else [MAIN_MODULE]
        if self.is_demo:
            entry_modules.append(DEMO_BAR)
        modules: list[str] = []
        for entry_module in entry_modules:
            modules += list_modules(entry_module, self._read_text)
        tags = []
        sheets: set[str] = set()
        for module in dict.fromkeys(modules):  # Without duplicates.
            tags.append(f'<link rel="modulepreload" href="/web/{module}">')
            sheets.update(list_styles(module, self._read_text(module)))
        # Order the sheets by name, so that every process builds the same page.
        ordered_sheets = [name for name in self.by_name if name in sheets]
        tags += [f'<link rel="preload" href="/web/{name}" as="style">' for name in ordered_sheets]
        if self.is_demo:
            tags.append(DEMO_TRANSLATIONS)
        return tags

    def _read_text(self, name: str) -> str:
        return text_of(self.by_name[name])

    def _read_body(self, path: Path, name: str) -> bytes:
        """Read a file and fill in its placeholders. An HTML page also gets the programme."""
        body = path.read_bytes()
        if path.suffix in (".html", ".webmanifest") or name in (WORKER, SIGN_IN_WORKER):
            body = _fill_in(body.decode()).encode()
        if path.suffix == ".html":
            # The volunteers' page gets only the basics, without the goals, fees and so on.
            tags = programme_tag(with_details=name != VOLUNTEER_PAGE)
            tags += DEMO_TAG if self.is_demo else b""
            body = body.replace(b"<title>", tags + b"<title>")
        return body

    def _read_files(self) -> dict[str, RawResponse]:
        files = {}
        for path in sorted(FOLDER.rglob("*")):
            name = path.relative_to(FOLDER).as_posix()
            is_for_this_site = self.is_demo or not name.startswith("demo/")
            if path.suffix in CONTENT_TYPES and is_for_this_site:
                files[name] = RawResponse.tagged(
                    self._read_body(path, name), CONTENT_TYPES[path.suffix], HEADERS, compress=True
                )
        if MAP.is_file():
            files[MAP.name] = RawResponse.tagged(
                read_map(), CONTENT_TYPES[".json"], HEADERS, compress=True
            )
        headers = {**HEADERS, "Service-Worker-Allowed": "/start"}
        files[SIGN_IN_WORKER] = replace(files[SIGN_IN_WORKER], headers=headers)
        return files | {WORKER: _build_worker(files)}


@cache
def load_web_files(*, is_demo: bool = False) -> WebFiles:
    """Return the web application's files, which a process reads only once."""
    return WebFiles(is_demo=is_demo)


def web_files_of(settings: Config) -> WebFiles:
    """Return the files to serve now. `samtal demo` can turn running, empty services into a demo."""
    return load_web_files(is_demo=settings.is_demo)


def text_of(file: RawResponse) -> str:
    return cast("bytes", file.body).decode()


def _find_route_prefixes(routes_source: str) -> frozenset[str]:
    """Return the first segments of the URLs that the app shell serves, such as `doors`.

    `routes.js` spells most of them out, as in `path: "/doors"`. The paths that depend on the
    party's language, such as `/avregistrera` for unsubscribing, come from ADDRESSES.
    """
    spelt_out = re.findall(r'path: "/([\w-]+)', routes_source)
    translated = [path[1:] for path in ADDRESSES.values() if path not in STANDALONE_PAGES]
    return frozenset(spelt_out + translated)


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


def _build_worker(files: dict[str, RawResponse]) -> RawResponse:
    """Build the volunteer's service worker. Its version changes with the files that it caches."""
    source = text_of(files[WORKER])
    names = {WORKER, VOLUNTEER_PAGE, *re.findall(r'"/web/([^"]+)"', source)}
    version = _version_of(files[name] for name in sorted(names))
    headers = {**HEADERS, "Service-Worker-Allowed": ADDRESSES["volunteer"]}
    return RawResponse.tagged(
        source.replace("{version}", version).encode(), CONTENT_TYPES[".js"], headers
    )

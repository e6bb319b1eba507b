"""The files of `/ute` and `/start` as they are sent: small, whole, and closed to the outside."""

import gzip
import posixpath
import re

import pytest
import requests

from infra.config import SERVICES
from services.access.pages.files import SIGN_IN_WORKER, WORKER, load_web_files, text_of
from tests.conftest import System

UTE = "screens/volunteer/page.html"
IMPORT = re.compile(r'(?:^import [^;]*?|await import\(|^ *import\()"(\.[^"]+)"', re.MULTILINE)
STATIC_IMPORT = re.compile(r'^(?:import|export) [^;(]*?"(\.\.?/[^"]+)"', re.MULTILINE)


def content(name: str) -> bytes:
    body = load_web_files().by_name[name].body
    assert isinstance(body, bytes)
    return body


def text(name: str) -> str:
    return content(name).decode(errors="replace")


def files_of(page: str, imports: re.Pattern[str] = IMPORT) -> set[str]:
    """The files that a page loads, each through the one that names it."""
    names = set()
    new = {page}
    while new:
        names |= new
        found: set[str] = set()
        for name in new:
            found |= set(re.findall(r'"/web/([^"]+)"', text(name)))
            for path in imports.findall(text(name)):
                found.add(posixpath.normpath(f"{name}/../{path}"))
        new = found - names
    return names


def test_pages_let_nothing_in_from_outside(embedded: System) -> None:
    for path in ("/", "/start", "/ute"):
        page = requests.get(embedded.url("access") + path, timeout=90)
        assert page.headers["Content-Type"] == "text/html; charset=utf-8"
        policy = page.headers["Content-Security-Policy"]
        assert policy.startswith("default-src 'none'; script-src 'self';")
        assert "unsafe" not in policy
        assert "<script>" not in page.text


def test_worker_caches_every_file_that_the_page_loads() -> None:
    cached = set(re.findall(r'"/web/([^"]+)"', text(WORKER)))
    assert cached == files_of(UTE) - {UTE, WORKER, SIGN_IN_WORKER}


def test_the_page_for_volunteers_has_at_most_75_kb() -> None:
    size = sum(len(gzip.compress(content(name))) for name in files_of(UTE))
    assert size < 75_000


def test_public_pages_load_only_their_own_texts() -> None:
    screens = [
        name
        for name in load_web_files().by_name
        if re.fullmatch(r"screens/public/.*page\.js", name)
    ]
    loaded = set().union(*(files_of(name, STATIC_IMPORT) for name in ["shell/main.js", *screens]))
    catalogues = {name for name in loaded if re.fullmatch(r"texts/\w+/index\.js", name)}
    assert catalogues == {"texts/common/index.js", "texts/public/index.js"}


@pytest.mark.parametrize(
    ("path", "screen"),
    [
        ("/", "screens/overview/page.js"),
        ("/goals/targets", "screens/goals/targets/page.js"),
        ("/link/1280", "screens/public/links/page.js"),
        ("/svara", "screens/public/answer/page.js"),
        ("/goals/nowhere", "shell/main.js"),
    ],
)
def test_page_preloads_the_modules_of_its_screen_and_no_others(path: str, screen: str) -> None:
    page = text_of(load_web_files().find_page(path, None))
    preloaded = re.findall(r'"modulepreload" href="/web/@\w+/([^"]+)"', page)
    needed = files_of("shell/main.js", STATIC_IMPORT) | files_of(screen, STATIC_IMPORT)
    # STATIC_IMPORT does not find the imports of minified libraries.
    needed |= {"lib/lit-html/directive.js", "lib/lit-html/directive-helpers.js"}
    needed |= files_of("shell/preload.js", STATIC_IMPORT)
    assert set(preloaded) == {name for name in needed if name.endswith("js")}


def test_home_preloads_its_styles_and_no_texts_of_other_places() -> None:
    page = text_of(load_web_files().find_page("/me", None))
    styles = re.findall(r'/web/@\w+/([^"]+)" as="style"', page)
    assert styles == ["screens/me/forms.css", "screens/me/home.css"]
    assert re.findall(r"screens/(\w+)/texts/", page) == ["me"]


def test_worker_has_a_version_and_controls_one_page(embedded: System) -> None:
    worker = requests.get(f"{embedded.url('access')}/web/screens/volunteer/worker.js", timeout=90)
    assert worker.headers["Service-Worker-Allowed"] == "/ute"
    assert re.search(r'VERSION = "[0-9a-f]{16}"', worker.text)


def test_all_services_answer_at_one_address(embedded: System) -> None:
    address = embedded.url("access")
    for service in SERVICES:
        document = requests.get(f"{address}/{service}/openapi.json", timeout=90).json()
        assert document["info"]["title"] == f"Samtal {service}"
    assert requests.get(f"{address}/nowhere/", timeout=90).status_code == 404

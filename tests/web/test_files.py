"""The pages as they are sent: small, whole, and closed to anything from outside."""

import gzip
import re

import requests

from services.access.pages.routes import FILES
from tests.conftest import System

DOORS = "doors/page.html"


def content(name: str) -> bytes:
    body = FILES[name].body
    assert isinstance(body, bytes)
    return body


def text(name: str) -> str:
    return content(name).decode(errors="replace")


def files_of(page: str) -> set[str]:
    """The files that a page loads, each through the one that names it."""
    names, new = set(), {page}
    while new:
        names |= new
        found: set[str] = set()
        for name in new:
            found |= set(re.findall(r'"/web/([^"]+)"', text(name)))
            for up, path in re.findall(r'(?:from |import |import\()"(\.\.?)/([^"]+)"', text(name)):
                found.add(path if up == ".." else f"{name.partition('/')[0]}/{path}")
        new = found - names
    return names


def test_pages_let_nothing_in_from_outside(embedded: System) -> None:
    for path in ("/", "/ute"):
        page = requests.get(embedded.url("access") + path, timeout=90)
        assert page.headers["Content-Type"] == "text/html; charset=utf-8"
        policy = page.headers["Content-Security-Policy"]
        assert policy.startswith("default-src 'none'; script-src 'self';")
        assert "unsafe" not in policy
        assert "<script>" not in page.text


def test_the_phone_keeps_every_file_that_the_page_loads() -> None:
    cached = set(re.findall(r'"/web/([^"]+)"', text("doors/worker.js")))
    assert cached == files_of(DOORS) - {DOORS, "doors/worker.js"}


def test_the_page_for_volunteers_has_at_most_60_kb() -> None:
    size = sum(len(gzip.compress(content(name))) for name in files_of(DOORS))
    assert size < 60_000


def test_the_worker_changes_with_every_file_and_controls_one_page(embedded: System) -> None:
    worker = requests.get(f"{embedded.url('access')}/web/doors/worker.js", timeout=90)
    assert worker.headers["Service-Worker-Allowed"] == "/ute"
    assert re.search(r'VERSION = "[0-9a-f]{16}"', worker.text)


def test_all_services_answer_at_one_address(embedded: System) -> None:
    address = embedded.url("access")
    for service in ("membership", "campaign", "training", "metrics", "access"):
        document = requests.get(f"{address}/{service}/openapi.json", timeout=90).json()
        assert document["info"]["title"] == f"Samtal {service}"
    assert "web/board.js" in requests.get(f"{address}/metrics/", timeout=90).text
    assert requests.get(f"{address}/nowhere/", timeout=90).status_code == 404

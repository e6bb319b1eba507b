"""Tests that the goal board's static files are complete, small and self-contained."""

import json
import re

import pytest
import requests

from services.metrics.board_page.routes import FILES
from services.metrics.counting.reported_totals import SEGMENTS, YEARLY_TOTALS
from services.metrics.goals.board_figures import SUMMED_MEASURES
from services.metrics.programme.goals import GOALS
from tests.conftest import System

LANGUAGES = ("sv", "en")


def text(name: str) -> str:
    """Return the content of one of the page's static files."""
    body = FILES[name].body
    assert isinstance(body, bytes)
    return body.decode()


def test_page_is_public_with_strict_content_security_policy(embedded: System) -> None:
    page = requests.get(embedded.url("metrics") + "/", timeout=90)
    assert page.status_code == 200
    assert page.headers["Content-Type"] == "text/html; charset=utf-8"
    policy = page.headers["Content-Security-Policy"]
    assert policy.startswith("default-src 'self';")
    assert "unsafe" not in policy


def test_all_referenced_files_are_served(embedded: System) -> None:
    named = re.findall(r'(?:href|src)="(web/[^"]+)"', text("index.html"))
    named += [f"web/{name}" for name in re.findall(r'from "\./([^"]+)"', text("board.js"))]
    kinds = {}
    for name in named:
        response = requests.get(f"{embedded.url('metrics')}/{name}", timeout=90)
        assert response.status_code == 200, name
        kinds[name.rsplit(".", 1)[1]] = response.headers["Content-Type"].split(";")[0]
    assert kinds == {
        "css": "text/css",
        "js": "text/javascript",
        "json": "application/json",
        "svg": "image/svg+xml",
    }


@pytest.mark.parametrize("language", LANGUAGES)
def test_every_goal_and_figure_has_translated_name(language: str) -> None:
    texts = json.loads(text(f"locales/{language}.json"))
    figures = {*SUMMED_MEASURES, *YEARLY_TOTALS, *SEGMENTS, "days_to_first_task"}
    assert set(GOALS) == set(texts["goals"])
    assert figures <= set(texts["parts"])


def test_matching_etag_returns_304(embedded: System) -> None:
    url = embedded.url("metrics") + "/web/board.js"
    tag = requests.get(url, timeout=90).headers["ETag"]
    again = requests.get(url, headers={"If-None-Match": tag}, timeout=90)
    assert (again.status_code, again.content) == (304, b"")


@pytest.mark.parametrize("name", ["board.jsx", "..%2fpage.py", "%00", "__init__.py", "locales"])
def test_unknown_file_returns_404(embedded: System, name: str) -> None:
    response = requests.get(f"{embedded.url('metrics')}/web/{name}", timeout=90)
    assert response.status_code == 404
    assert response.headers["Content-Type"] == "application/problem+json"


def test_page_is_under_500_kb_without_external_urls() -> None:
    assert sum(len(text(name).encode()) for name in FILES) < 500_000
    for name in FILES:
        urls = re.findall(r"(?:https?:)?//[a-z0-9-]+\.[a-z.]+", text(name))
        assert [url for url in urls if not url.startswith("http://www.w")] == [], name


def test_locales_have_same_keys() -> None:
    swedish, english = (json.loads(text(f"locales/{name}.json")) for name in LANGUAGES)
    assert swedish.keys() == english.keys()
    assert [list(swedish[part]) for part in swedish] == [list(english[part]) for part in english]


def test_all_referenced_translation_keys_exist() -> None:
    page = json.loads(text("locales/en.json"))["page"]
    sources = "".join(text(name) for name in FILES if name.endswith((".js", ".html")))
    named = re.findall(r'(?:\btext\(|data-text=)"(\w+)"', sources)
    assert len(named) > 30
    assert set(named) <= set(page)

"""Which page an address gets, how long files are cached, and the unit tree behind the menu."""

import re

import pytest
import requests

from tests.conftest import System

BROWSER = {"Accept": "text/html,application/xhtml+xml,*/*;q=0.8"}


def fetch(system: System, path: str, headers: dict[str, str] | None = None) -> requests.Response:
    return requests.get(system.url("access") + path, headers=headers, timeout=90)


@pytest.mark.parametrize(
    "path", ["/", "/goals", "/activities/1", "/mot-oss/1280).", "/ute", "/start"]
)
def test_screen_gets_its_page_with_a_strict_policy(embedded: System, path: str) -> None:
    page = fetch(embedded, path)
    assert page.status_code == 200
    assert page.headers["Content-Type"] == "text/html; charset=utf-8"
    policy = page.headers["Content-Security-Policy"]
    assert policy.startswith("default-src 'none'; script-src 'self';")
    assert "unsafe" not in policy
    assert "require-trusted-types-for" in policy


@pytest.mark.parametrize(
    "path",
    [
        "/nowhere",
        "/%00",
        "/%FF",
        "/token",
        "/metrics/",
        "/campaign/x",
        "/web/x",
        "/campaign/units/1280/calendar.ics?ke",
    ],
)
def test_unknown_address_gives_only_browsers_a_page(embedded: System, path: str) -> None:
    page = fetch(embedded, path, BROWSER)
    assert page.headers["Content-Type"] == "text/html; charset=utf-8"
    assert fetch(embedded, path).json()["status"] == page.status_code


def test_only_the_current_version_is_cached_for_good(embedded: System) -> None:
    [script] = re.findall(r'<script type="module" src="([^"]+)"', fetch(embedded, "/").text)
    assert "immutable" in fetch(embedded, script).headers["Cache-Control"]
    for path in ("/", "/web/shell/main.js", "/web/@0123/shell/main.js"):
        assert fetch(embedded, path).headers["Cache-Control"] == "no-cache"


@pytest.mark.parametrize("name", ["__init__.py", "api/types.d.ts", "..%2Fpyproject.toml", "@0"])
def test_other_files_are_not_served(embedded: System, name: str) -> None:
    assert fetch(embedded, f"/web/{name}").status_code == 404


def test_unit_search_stays_below_its_unit(embedded: System) -> None:
    def names(query: str) -> list[str]:
        items = embedded.call("GET", "access", f"/unit-tree?{query}").json()["items"]
        return [unit["name"] for unit in items if unit["kind"] in ("district", "branch")]

    assert names("below=skane&search=HOLM") == ["Hässleholm", "Ängelholm"]
    assert names("below=skane")[:2] == ["Skåne", "Bjuv"]
    assert "Laholm" in names("search=holm")
    assert "below" in embedded.call("GET", "access", "/unit-tree?below=nowhere").json()["errors"]


def test_placed_unit_lists_its_ancestors(embedded: System) -> None:
    unit = embedded.call("GET", "access", "/unit-tree/1280").json()
    assert unit["parent_name"] == "Skåne"
    assert unit["ancestors"] == ["skane", "SE"]
    assert embedded.call("GET", "access", "/unit-tree/nowhere").status_code == 404

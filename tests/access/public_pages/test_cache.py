"""The cache of rendered pages."""

from concurrent.futures import ThreadPoolExecutor
from threading import Event

import pytest

from services.access.public_pages import cache
from services.access.public_pages.cache import FRESH_SECONDS, MAX_PAGES, STALE_SECONDS, PageCache


def set_time(monkeypatch: pytest.MonkeyPatch, seconds: float) -> None:
    monkeypatch.setattr(cache, "monotonic", lambda: seconds)


def test_page_is_rendered_again_when_it_has_expired(monkeypatch: pytest.MonkeyPatch) -> None:
    pages = PageCache[str]()
    shown = []
    for seconds, text in ((0, "first"), (FRESH_SECONDS - 1, "second"), (FRESH_SECONDS, "third")):
        set_time(monkeypatch, seconds)
        shown.append(pages.get("page", text.format))
    assert shown == ["first", "first", "third"]


@pytest.mark.parametrize(("age", "expected"), [(0, "old"), (STALE_SECONDS, "new")])
def test_only_one_request_renders_a_page(
    monkeypatch: pytest.MonkeyPatch, age: float, expected: str
) -> None:
    pages = PageCache[str]()
    has_begun = Event()
    may_finish = Event()
    set_time(monkeypatch, 0)
    pages.get("page", lambda: "old")
    set_time(monkeypatch, FRESH_SECONDS + age)

    def render_slowly() -> str:
        has_begun.set()
        may_finish.wait(60)
        return "new"

    with ThreadPoolExecutor(2) as pool:
        pool.submit(pages.get, "page", render_slowly)
        has_begun.wait(60)
        other = pool.submit(pages.get, "page", lambda: "rendered twice")
        if expected == "old":
            other.result(60)
        may_finish.set()
    assert other.result() == expected


def test_made_up_urls_push_out_only_pages_that_nobody_reads(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    pages = PageCache[str]()
    set_time(monkeypatch, 0)
    for number in range(MAX_PAGES + 1):
        pages.get(number, lambda: "kept")
        pages.get("popular", str(number).format)
    assert pages.get("popular", lambda: "again") == "0"
    assert pages.get(0, lambda: "again") == "again"


def test_invented_ids_push_out_no_page(monkeypatch: pytest.MonkeyPatch) -> None:
    set_time(monkeypatch, 0)
    pages = PageCache[str]()
    pages.get("real", lambda: "first")
    for number in range(MAX_PAGES + 1):
        with pytest.raises(LookupError):
            pages.get(number, list[str]().pop)
    assert pages.get("real", lambda: "second") == "first"

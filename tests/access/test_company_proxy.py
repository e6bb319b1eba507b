"""Tests that a service's token goes straight to another service, although a proxy is set."""

from collections.abc import Iterator
from threading import Thread
from unittest.mock import Mock
from wsgiref.simple_server import make_server

import pytest
import requests

from infra.events.feed import RemoteFeed
from services.access.connections import goal_exports


@pytest.fixture
def url(monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """The URL of a server that answers 418 as a service, and 502 when it is used as a proxy."""

    def application(environ, start_response):
        is_proxied = environ["PATH_INFO"].startswith("http:")
        start_response("502 Proxy" if is_proxied else "418 Service", [])
        return []

    with make_server("127.0.0.1", 0, application) as server:
        own_url = f"http://127.0.0.1:{server.server_port}"
        monkeypatch.setenv("http_proxy", own_url)
        monkeypatch.delenv("no_proxy", raising=False)
        monkeypatch.delenv("NO_PROXY", raising=False)
        Thread(target=server.serve_forever, args=(0.01,)).start()
        yield own_url
        server.shutdown()


def test_feed_is_read_without_the_proxy(url: str) -> None:
    with pytest.raises(requests.HTTPError, match="418"):
        RemoteFeed(url, lambda: "token", Mock()).read(0, 1)


def test_goals_are_fetched_without_the_proxy(url: str) -> None:
    assert goal_exports.fetch(f"{url}/goals.csv", {}, "token").status_code == 418

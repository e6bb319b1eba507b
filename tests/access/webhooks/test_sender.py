"""Tests which addresses and connections the sender uses. All of them are on loopback."""

import socket
from collections.abc import Iterator
from contextlib import closing
from ipaddress import ip_network
from typing import Any
from urllib.parse import urlsplit

import pytest

from services.access.webhooks.models import PLAIN_JSON
from services.access.webhooks.sender import MAX_BODY_BYTES, Sender, SendFailed
from services.access.webhooks.url_policy import UrlRefused, parse, resolve
from tests.access.webhooks.deliverers import event
from tests.access.webhooks.sample_site import SECRET, Site, site

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""

LOOPBACK = [ip_network("127.0.0.0/29"), ip_network("::1")]
NOT_ALLOWED = "127.0.0.9"


@pytest.fixture
def addresses(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The addresses of the hosts under .example, which the test fills in."""
    records: list[str] = []
    find = socket.getaddrinfo

    def look_up(host: str, *more: Any, **named: Any) -> list[Any]:
        found = records if host.endswith(".example") else [host]
        return [answer for address in found for answer in find(address, *more, **named)]

    monkeypatch.setattr(socket, "getaddrinfo", look_up)
    return records


@pytest.fixture
def sender() -> Iterator[Sender]:
    with closing(Sender(LOOPBACK)) as opened:
        yield opened


def send(sender: Sender, site: Site, position: int = 1, host: str = "hooks.example") -> int:
    url = site.url.replace("127.0.0.1", host)
    return sender.send(url, PLAIN_JSON, {"secret": SECRET}, event(position))


def positions(site: Site) -> list[int]:
    return [received["position"] for received in site.events]


def test_next_address_is_tried_if_connecting_fails(
    sender: Sender, site: Site, addresses: list[str]
) -> None:
    addresses += ["::1", "127.0.0.2", "127.0.0.1"]
    assert send(sender, site) == 204
    assert positions(site) == [1]


def test_sending_fails_if_no_address_can_be_reached(
    sender: Sender, site: Site, addresses: list[str]
) -> None:
    addresses += ["::1", "127.0.0.2"]
    with pytest.raises(SendFailed, match="NewConnectionError"):
        send(sender, site)


def test_refused_event_is_not_sent_to_the_next_address(
    sender: Sender, site: Site, addresses: list[str]
) -> None:
    addresses += ["127.0.0.1", "127.0.0.2"]
    site.status = 500
    with pytest.raises(SendFailed, match="answered 500"):
        send(sender, site)


def test_no_address_is_tried_if_one_is_not_allowed(
    sender: Sender, site: Site, addresses: list[str]
) -> None:
    addresses += ["127.0.0.1", NOT_ALLOWED]
    with pytest.raises(SendFailed, match="private network"):
        send(sender, site)
    assert site.connections == 0


def test_address_families_take_turns(addresses: list[str]) -> None:
    addresses += ["::1", "127.0.0.1", "127.0.0.2", "127.0.0.1"]
    ordered = resolve(urlsplit("https://hooks.example/"), LOOPBACK)
    assert ordered == ["127.0.0.1", "::1", "127.0.0.2"]


@pytest.mark.parametrize(("body_bytes", "connections"), [(0, 1), (100, 1), (MAX_BODY_BYTES + 1, 3)])
def test_connection_is_reused_unless_the_response_is_long(
    sender: Sender, site: Site, body_bytes: int, connections: int
) -> None:
    site.status = 200
    site.body = b"x" * body_bytes
    for position in (1, 2, 3):
        send(sender, site, position, "127.0.0.1")
    assert positions(site) == [1, 2, 3]
    assert site.connections == connections


def test_connection_that_the_receiver_drops_is_no_failure(sender: Sender, site: Site) -> None:
    site.requests_per_connection = 1
    for position in (1, 2, 3):
        send(sender, site, position, "127.0.0.1")
    assert positions(site) == [1, 2, 3]


def test_changed_url_is_checked_although_a_connection_is_open(
    sender: Sender, site: Site, addresses: list[str]
) -> None:
    send(sender, site, 1, "127.0.0.1")
    addresses.append(NOT_ALLOWED)
    with pytest.raises(SendFailed, match="private network"):
        send(sender, site, 2)
    assert positions(site) == [1]


def test_final_status_counts_after_interim_ones(sender: Sender, site: Site) -> None:
    site.interim_statuses = [103, 100, 102]
    assert send(sender, site, 1, "127.0.0.1") == 204
    site.status = 500
    with pytest.raises(SendFailed, match="answered 500"):
        send(sender, site, 2, "127.0.0.1")
    assert site.connections == 1


def test_host_with_accented_letters_is_called_by_its_ascii_name(
    sender: Sender, site: Site, addresses: list[str]
) -> None:
    addresses.append("127.0.0.1")
    send(sender, site, host="Malmö.example")
    assert site.host == f"xn--malm-8qa.example:{site.server_port}"


def test_host_that_has_no_ascii_name_is_refused() -> None:
    with pytest.raises(UrlRefused, match="not a valid domain name"):
        parse("https://malmö_.example/", LOOPBACK)

"""Restricts webhook URLs to public HTTPS addresses and explicitly allowed networks."""

import socket
from collections.abc import Collection
from contextlib import suppress
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address
from itertools import zip_longest
from urllib.parse import SplitResult, urlsplit

import idna

from infra.core.concurrency import Timeout, time_limit

Network = IPv4Network | IPv6Network
GLOBAL_UNICAST = IPv6Network("2000::/3")
SETTING = "SAMTAL_WEBHOOK_NETWORKS"
LOOKUP_TIMEOUT_SECONDS = 8.0


class UrlRefused(Exception):
    """The URL is not allowed as a webhook target. The message gives the reason."""


class HostNotFound(UrlRefused):
    """The host name does not currently resolve."""


def parse(url: str, allowed: Collection[Network]) -> SplitResult:
    """Validate the URL and split it into parts. Raises UrlRefused if it is invalid.

    Plain HTTP is accepted only if at least one allowed network is configured. A host such as
    malmö.example is returned in its ASCII form, which is the one that its certificate names.
    """
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError as error:
        raise UrlRefused("this is not a URL") from error
    if parts.scheme == "http" and not allowed:
        raise UrlRefused(f"the URL must begin with https://, unless {SETTING} has its network")
    if parts.scheme not in ("https", "http"):
        raise UrlRefused("the URL must begin with https://")
    if not parts.hostname or parts.username is not None or port == 0:
        raise UrlRefused("the URL must have a host, and no user")
    if parts.netloc.isascii():
        return parts
    try:
        host = idna.encode(parts.hostname, uts46=True).decode()
    except UnicodeError as error:
        raise UrlRefused("the host is not a valid domain name") from error
    return parts._replace(netloc=f"{host}:{port}" if port else host)


def resolve(parts: SplitResult, allowed: Collection[Network]) -> list[str]:
    """Resolve the URL's host and return its IP addresses, in the order in which to try them.

    Raises UrlRefused for private addresses and for plain HTTP. Addresses in the allowed networks
    are exempt from both rules.

    The caller must connect to these addresses, not the host name. This prevents DNS rebinding.
    """
    host = str(parts.hostname)
    addresses: list[str] = []
    with suppress(OSError, UnicodeError, Timeout), time_limit(LOOKUP_TIMEOUT_SECONDS):
        results = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
        addresses = [str(address_info[4][0]) for address_info in results]
    if not addresses:
        raise HostNotFound(f"the host {host} was not found")
    for address in (ip_address(address_text.partition("%")[0]) for address_text in addresses):
        if any(address in network for network in allowed):
            continue
        if not _is_public(address):
            raise UrlRefused(
                f"{host} is in a private network: to allow it, add that network to {SETTING}"
            )
        if parts.scheme != "https":
            raise UrlRefused(
                f"{host} is a public host: its URL must begin with https://, unless {SETTING} "
                f"has {address}"
            )
    return _alternate_families(list(dict.fromkeys(addresses)))


def _alternate_families(addresses: list[str]) -> list[str]:
    """Let IPv4 and IPv6 take turns, so that a family without a route cannot use up all the time.

    IPv4 comes first, because the containers' network normally has no IPv6.
    """
    ipv4 = [address for address in addresses if ":" not in address]
    ipv6 = [address for address in addresses if ":" in address]
    return [address for pair in zip_longest(ipv4, ipv6) for address in pair if address]


def _is_public(address: IPv4Address | IPv6Address) -> bool:
    if isinstance(address, IPv6Address) and (
        address not in GLOBAL_UNICAST or address.sixtofour or address.teredo
    ):
        # The IPv6 address may embed a private IPv4 address.
        return False
    return address.is_global and not address.is_multicast

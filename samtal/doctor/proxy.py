"""Checks what stands between the visitors and the gateway: Docker's ports, and a proxy."""

import os
import re
import time
import warnings
from collections.abc import Iterator

import requests
from urllib3.exceptions import InsecureRequestWarning

from infra.config import Config
from infra.observability.remedies import is_compose
from samtal.client import SINGLE_TRY_TIMEOUTS
from samtal.doctor.finding import Finding
from services.mail.mailings.schemas import MAX_BODY

LARGEST_REQUEST_PATH = "/mail/mailings"
RECHECK_SECONDS = 24 * 3600
"""How long the watcher relies on a passed check, since each one uploads the largest request."""

IPV4_BINDING = re.compile(r"[\d.]+:\d*")
"""A published port with an IPv4 address, such as "0.0.0.0:443"."""

_passed_at: dict[str, float] = {}
"""When each site last accepted the largest request, by the monotonic clock."""


def findings(settings: Config) -> Iterator[Finding]:
    """Yield a "to do" for each problem, since most of Samtal works in spite of them."""
    binding = os.environ.get("SAMTAL_HTTPS_PORT")
    if is_compose() and binding and not IPV4_BINDING.fullmatch(binding):
        text = (
            "Docker hides the IP addresses of IPv6 visitors, so they share one visitor's limits. "
            "Remove any AAAA record of the host name, write SAMTAL_HTTPS_PORT in .env as "
            "0.0.0.0:PORT, and run: scripts/install"
        )
        yield Finding(True, "visitors' addresses", text, remark="to do")
    if settings.site.startswith("https:") and _refuses_largest_request(settings.site):
        text = (
            f"a proxy at {settings.site} refuses large imports and attachments. Let it pass "
            f"requests of {MAX_BODY // 10**6} MB: see docs/operating/install.md"
        )
        yield Finding(True, "request size", text, remark="to do")


def _refuses_largest_request(site: str) -> bool:
    """Send the largest request without credentials, which Samtal itself refuses with 401.

    The request holds nothing secret, so the certificate need not be verified. A site that cannot be
    reached counts as passed, because many servers cannot reach their own public address.
    """
    if site in _passed_at and time.monotonic() < _passed_at[site] + RECHECK_SECONDS:
        return False
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", InsecureRequestWarning)
            response = requests.post(
                site + LARGEST_REQUEST_PATH,
                b" " * MAX_BODY,
                headers={"Content-Type": "application/json"},
                verify=False,  # noqa: S501
                allow_redirects=False,
                timeout=SINGLE_TRY_TIMEOUTS,
            )
    except OSError:
        response = None
    if response is not None and response.status_code == requests.codes.request_entity_too_large:
        return True
    _passed_at[site] = time.monotonic()
    return False

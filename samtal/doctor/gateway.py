"""Checks that paths such as `/campaign/…`, which the pages call, reach the services."""

import warnings
from collections.abc import Sequence

import click
import requests
from urllib3.exceptions import InsecureRequestWarning

from infra.config import Config
from samtal.client import SINGLE_TRY_TIMEOUTS

DEFAULT_ADDRESS = "127.0.0.1:8080"
REMEDY = "The pages need a gateway: see docs/operating/install.md"


def check_gateway(settings: Config, services: Sequence[str]) -> str:
    """Raise ClickException unless the gateway passes requests on to the given services."""
    if settings.embedded and not (settings.gateway_address or settings.public_address):
        return "built into access"
    public = None if settings.gateway_address else settings.public_address
    address = settings.gateway_address or DEFAULT_ADDRESS
    setting = "SAMTAL_GATEWAY_ADDRESS" if settings.gateway_address else "SAMTAL_PUBLIC_ADDRESS"
    try:
        url = public or _local_url(address)
        missed = [name for name in services if not _reaches(url, name, verify=bool(public))]
    except requests.exceptions.SSLError as error:
        raise click.ClickException(
            f"TLS fails at {public or address}. Check that its certificate is valid for this name. "
            "For a private certificate authority, set REQUESTS_CA_BUNDLE to its certificate"
        ) from error
    except OSError as error:
        raise click.ClickException(
            f"no answer at {public or address}. {REMEDY}. If it is elsewhere, set {setting}"
        ) from error
    if missed:
        paths = ", ".join(f"/{name}/" for name in missed)
        raise click.ClickException(
            f"{url} does not pass on {paths}. {REMEDY}. If it is elsewhere, set {setting}"
        )
    if url.startswith("https:") and (settings.public_address or "").startswith("http:"):
        raise click.ClickException(f"{url} needs TLS. Begin SAMTAL_PUBLIC_ADDRESS with https://")
    return f"{url} reaches {', '.join(services)}"


def _local_url(address: str) -> str:
    # With TLS, the gateway answers unencrypted requests with 400.
    has_tls = _get(f"http://{address}/", verify=False).status_code == requests.codes.bad_request
    return f"{'https' if has_tls else 'http'}://{address}"


def _reaches(url: str, service: str, *, verify: bool) -> bool:
    response = _get(f"{url}/{service}/health/live", verify=verify)
    # Another web server may answer any path with a page and status 200.
    return response.ok and response.headers.get("Content-Type", "").startswith("application/json")


def _get(url: str, *, verify: bool) -> requests.Response:
    """Send a request without credentials.

    A certificate names only the public address, so `verify` is false for a local one. Only
    requests to the public address use this machine's proxy and REQUESTS_CA_BUNDLE.
    """
    with requests.Session() as session, warnings.catch_warnings():
        warnings.simplefilter("ignore", InsecureRequestWarning)
        session.trust_env = verify
        return session.get(url, verify=verify, timeout=SINGLE_TRY_TIMEOUTS)

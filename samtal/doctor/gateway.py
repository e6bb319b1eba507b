"""Checks the site's TLS certificate, and that the gateway routes each path to its service."""

import socket
import ssl
import warnings
from collections.abc import Iterator, Sequence
from datetime import timedelta
from typing import NamedTuple
from urllib.parse import urlsplit

import click
import requests
from cryptography import x509
from urllib3.exceptions import InsecureRequestWarning

from infra.config import Config
from infra.localisation import clock
from infra.observability.remedies import is_compose, start_command
from samtal.client import SINGLE_TRY_TIMEOUTS
from samtal.doctor.finding import Finding

DEFAULT_ADDRESS = "127.0.0.1:8080"
REMEDY = "The pages need a gateway, such as nginx with the files in infra/deploy/gateway"
EXPIRY_MARGIN = timedelta(days=14)
HOST_NAME_MISMATCH = (62, 64)
"""OpenSSL's error codes for a certificate that names another host or IP address."""


class Target(NamedTuple):
    """Where to reach the gateway: at the site's public URL, or at a local host:port."""

    address: str
    is_public: bool


def _choose_target(settings: Config) -> Target:
    if settings.gateway_address:
        return Target(settings.gateway_address, is_public=False)
    if settings.public_base_url:
        return Target(settings.public_base_url, is_public=True)
    return Target(DEFAULT_ADDRESS, is_public=False)


def check_gateway(settings: Config, services: Sequence[str]) -> str:
    """Raise ClickException unless the gateway passes requests on to the given services."""
    if settings.embedded and not (settings.gateway_address or settings.public_base_url):
        return "built into access"
    target = _choose_target(settings)
    setting = "SAMTAL_GATEWAY_ADDRESS" if settings.gateway_address else "SAMTAL_PUBLIC_URL"
    advice = f"{REMEDY}. If it is elsewhere, set {setting}"
    try:
        url = target.address if target.is_public else _local_url(target.address)
        missed = [name for name in services if not _reaches(url, name, is_public=target.is_public)]
    except requests.exceptions.SSLError as error:
        raise click.ClickException(
            f"TLS fails at {target.address}. Check that its certificate is valid for this name. "
            "For a private certificate authority, set REQUESTS_CA_BUNDLE to its certificate"
        ) from error
    except OSError as error:
        if is_compose():
            raise click.ClickException(
                f"does not answer. Run: {start_command('gateway')}. If it is running already, "
                "run: docker compose restart gateway"
            ) from error
        raise click.ClickException(f"no answer at {target.address}. {advice}") from error
    if missed:
        paths = ", ".join(f"/{name}/" for name in missed)
        raise click.ClickException(f"{url} does not pass on {paths}. {advice}")
    public_url = settings.public_base_url or ""
    if url.startswith("https:") and public_url.startswith("http:"):
        raise click.ClickException(f"{url} needs TLS. Begin SAMTAL_PUBLIC_URL with https://")
    return f"{url} reaches {', '.join(services)}"


def _local_url(address: str) -> str:
    """Turn an address such as "127.0.0.1:8080" into a URL, by finding out whether it has TLS."""
    # With TLS, the gateway answers unencrypted requests with 400.
    has_tls = _get(f"http://{address}/", is_public=False).status_code == requests.codes.bad_request
    return f"{'https' if has_tls else 'http'}://{address}"


def _reaches(url: str, service: str, *, is_public: bool) -> bool:
    response = _get(f"{url}/{service}/health/live", is_public=is_public)
    # Another web server may answer any path with a page and status 200.
    return response.ok and response.headers.get("Content-Type", "").startswith("application/json")


def _get(url: str, *, is_public: bool) -> requests.Response:
    """Send a request without credentials.

    The certificate is verified only for the public URL, because it does not name a local address.
    Only requests to the public URL use this machine's proxy and REQUESTS_CA_BUNDLE.
    """
    with requests.Session() as session, warnings.catch_warnings():
        warnings.simplefilter("ignore", InsecureRequestWarning)
        session.trust_env = is_public
        return session.get(url, verify=is_public, timeout=SINGLE_TRY_TIMEOUTS)


def certificate_findings(settings: Config) -> Iterator[Finding]:
    """Check the site's TLS certificate, at the gateway or else at the public URL.

    Yields nothing if neither can be reached. The issuer is not checked, since it may be private.
    """
    public = urlsplit(settings.site)
    if public.scheme != "https":
        yield Finding(True, "certificate", f"{settings.site} needs none", remark="unused")
        return
    name = str(public.hostname)
    for address in filter(None, (settings.gateway_address, public.netloc)):
        server = urlsplit(f"//{address}")
        try:
            finding = _check_certificate(name, (str(server.hostname), server.port or 443))
        except OSError:
            continue  # No answer here, so try the next address.
        yield finding
        return


def _check_certificate(name: str, address: tuple[str, int]) -> Finding:
    """Check that the certificate at `address` is for the host `name`, and not about to expire."""
    served = _fetch_unverified_certificate(name, address)
    certificate = x509.load_der_x509_certificate(served)
    expiry = certificate.not_valid_after_utc
    if _is_for_other_host(served, name, address):
        problem = f"is not for {name}"
    elif _expires_soon(certificate):
        problem = f"{'expired' if expiry < clock.now() else 'expires'} on {expiry:%Y-%m-%d}"
    else:
        return Finding(True, "certificate", f"is valid until {expiry:%Y-%m-%d}", time=expiry)
    text = f"{problem}. Install a new one: see docs/operating/install.md"
    return Finding(False, "certificate", text, time=expiry)


def _fetch_unverified_certificate(name: str, address: tuple[str, int]) -> bytes:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return _shake_hands(context, name, address)


def _is_for_other_host(served: bytes, name: str, address: tuple[str, int]) -> bool:
    """Let OpenSSL compare the host name, by connecting again and trusting this very certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=served)
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # Trust it without its issuer.
    try:
        _shake_hands(context, name, address)
    except ssl.SSLCertVerificationError as error:
        return error.verify_code in HOST_NAME_MISMATCH
    return False


def _expires_soon(certificate: x509.Certificate) -> bool:
    expiry = certificate.not_valid_after_utc
    lifetime = expiry - certificate.not_valid_before_utc
    # Automatic renewal begins when a third of the lifetime is left, so complain only when half of
    # that has passed too. A 6-day certificate thus gets a margin of 1 day, and not of 14.
    margin = min(EXPIRY_MARGIN, lifetime / 6)
    return expiry - clock.now() < margin


def _shake_hands(context: ssl.SSLContext, name: str, address: tuple[str, int]) -> bytes:
    """Return the server's certificate in DER."""
    with (
        socket.create_connection(address, SINGLE_TRY_TIMEOUTS[0]) as plain,
        context.wrap_socket(plain, server_hostname=name) as encrypted,
    ):
        return encrypted.getpeercert(binary_form=True) or b""

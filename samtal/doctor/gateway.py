"""Checks the site's TLS certificate, and that the gateway routes each path to its service."""

import socket
import ssl
import warnings
from collections.abc import Iterator, Sequence
from datetime import timedelta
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
REMEDY = "The pages need a gateway: see docs/operating/install.md"
EXPIRY_MARGIN = timedelta(days=14)
HOST_NAME_MISMATCH = (62, 64)
"""OpenSSL's error codes for a certificate that names another host or IP address."""


def check_gateway(settings: Config, services: Sequence[str]) -> str:
    """Raise ClickException unless the gateway passes requests on to the given services."""
    if settings.embedded and not (settings.gateway_address or settings.public_base_url):
        return "built into access"
    # Prefer the gateway's own address, if it is set. The last resort is its usual local port.
    public_url = settings.public_base_url or ""
    uses_public_url = bool(public_url) and not settings.gateway_address
    target = public_url if uses_public_url else settings.gateway_address or DEFAULT_ADDRESS
    setting = "SAMTAL_GATEWAY_ADDRESS" if settings.gateway_address else "SAMTAL_PUBLIC_URL"
    try:
        url = target if uses_public_url else _local_url(target)
        missed = [name for name in services if not _reaches(url, name, is_public=uses_public_url)]
    except requests.exceptions.SSLError as error:
        raise click.ClickException(
            f"TLS fails at {target}. Check that its certificate is valid for this name. "
            "For a private certificate authority, set REQUESTS_CA_BUNDLE to its certificate"
        ) from error
    except OSError as error:
        if is_compose():
            raise click.ClickException(
                f"does not answer. Run: {start_command('gateway')}. If it is running already, "
                "run: docker compose restart gateway"
            ) from error
        raise click.ClickException(
            f"no answer at {target}. {REMEDY}. If it is elsewhere, set {setting}"
        ) from error
    if missed:
        paths = ", ".join(f"/{name}/" for name in missed)
        raise click.ClickException(
            f"{url} does not pass on {paths}. {REMEDY}. If it is elsewhere, set {setting}"
        )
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
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    served = _shake_hands(context, name, address)
    certificate = x509.load_der_x509_certificate(served)
    expiry = certificate.not_valid_after_utc
    # Automatic renewal begins when a third of the lifetime is left, so complain only when half of
    # that has passed too. A 6-day certificate thus gets a margin of 1 day, and not of 14.
    margin = min(EXPIRY_MARGIN, (expiry - certificate.not_valid_before_utc) / 6)
    problem = None
    if expiry - clock.now() < margin:
        problem = f"{'expired' if expiry < clock.now() else 'expires'} on {expiry:%Y-%m-%d}"
    # Connect again, now trusting this very certificate, so that OpenSSL checks only the host name.
    context.load_verify_locations(cadata=served)
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    context.check_hostname = True
    try:
        _shake_hands(context, name, address)
    except ssl.SSLCertVerificationError as error:
        if error.verify_code in HOST_NAME_MISMATCH:
            problem = f"is not for {name}"
    if problem:
        text = f"{problem}. Install a new one: see docs/operating/install.md"
        return Finding(False, "certificate", text, time=expiry)
    return Finding(True, "certificate", f"is valid until {expiry:%Y-%m-%d}", time=expiry)


def _shake_hands(context: ssl.SSLContext, name: str, address: tuple[str, int]) -> bytes:
    """Return the server's certificate in DER."""
    with (
        socket.create_connection(address, SINGLE_TRY_TIMEOUTS[0]) as plain,
        context.wrap_socket(plain, server_hostname=name) as encrypted,
    ):
        return encrypted.getpeercert(binary_form=True) or b""

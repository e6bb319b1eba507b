"""`samtal certificate`: gets the site's certificate by ACME, or installs the operator's own.

The gateway and the broker read one file with the key and the chain, and notice when it changes.
"""

import re
import ssl
import subprocess
import sys
from pathlib import Path
from tempfile import NamedTemporaryFile
from urllib.parse import urlsplit

import click
from cryptography import x509

from infra import config
from infra.config import Config
from infra.localisation import clock

FOLDER = Path("/var/lib/certificate")
TIMEOUT_SECONDS = 300
CERTBOT = (sys.executable, "-c", "import sys, certbot.main; sys.exit(certbot.main.main())")
FAILURES = {
    r"Type:\s+dns": "{host} has no address in DNS: add an A record that points to this machine.",
    r"Type:\s+(connection|unauthorized|tls)": (
        "The certificate authority did not reach this machine at {host}: point the name's A record "
        "here, remove any AAAA record, and open port 80 in the firewall."
    ),
    r"Type:\s+caa": "A CAA record of {host} forbids certificates from {authority}: allow it there.",
    r"(?i)rateLimited|too many": "{authority} has had too many requests for {host}: wait an hour.",
    r"CERTIFICATE_VERIFY_FAILED": (
        "The certificate authority {authority} is not trusted: set REQUESTS_CA_BUNDLE in .env."
    ),
    r"(?i)ConnectionError|Requesting |timed out|serverInternal|ClientError|Response \[5": (
        "The certificate authority {authority} does not answer: check that this machine reaches "
        "the internet, or try again later."
    ),
    r"Another instance": "The certificate is being renewed right now: try again in a minute.",
}
"""Patterns in certbot's output, and what the operator is told."""


@click.command("certificate")
@click.argument("files", nargs=-1, type=click.Path(exists=True, dir_okay=False, path_type=Path))
def command(files: tuple[Path, ...]) -> None:
    """Install the certificate and key in FILES, or renew by ACME if that is due.

    Nothing needs a restart. The files are in PEM format, with the site's certificate first.
    """
    settings = config.load()
    if files and settings.acme_directory:
        raise click.ClickException(
            "The certificate renews itself, which would replace yours: run scripts/install, and "
            'answer "own".'
        )
    if files:
        pem = b"\n".join(file.read_bytes() for file in files)
        _check(pem, _host(settings))
        _install(pem)
    elif settings.acme_directory:
        renew(settings)
    else:
        raise click.UsageError("Name your certificate and its key, or run scripts/install.")
    [site, *_] = x509.load_pem_x509_certificates((FOLDER / "site.pem").read_bytes())
    click.echo(f"{_host(settings)} has a certificate until {site.not_valid_after_utc.date()}.")


def renew(settings: Config) -> None:
    """Get a certificate if ACME is in use and one is due. Raises ClickException with a remedy."""
    if not settings.acme_directory:
        return
    host = _host(settings)
    authority = urlsplit(settings.acme_directory).netloc
    # Certbot would keep a certificate of another authority until it expires.
    state = FOLDER / "certbot" / authority
    state.parent.mkdir(mode=0o700, exist_ok=True)
    arguments = (
        "certonly", "--non-interactive", "--agree-tos", "--register-unsafely-without-email",
        "--keep-until-expiring", "--server", settings.acme_directory,
        "--domain", host, "--cert-name", host, "--webroot", "--webroot-path", FOLDER,
        "--config-dir", state, "--work-dir", state / "work", "--logs-dir", state / "logs",
        "--max-log-backups", "3",
    )  # fmt: skip
    try:
        subprocess.run(  # noqa: S603
            [*CERTBOT, *arguments], capture_output=True, check=True, timeout=TIMEOUT_SECONDS
        )
    except subprocess.TimeoutExpired:
        raise _explain("timed out", host, authority) from None
    except subprocess.CalledProcessError as error:
        raise _explain((error.stdout + error.stderr).decode(), host, authority) from None
    live = state / "live" / host
    _install((live / "fullchain.pem").read_bytes() + (live / "privkey.pem").read_bytes())


def _host(settings: Config) -> str:
    return urlsplit(settings.public_base_url or "").hostname or "localhost"


def _explain(output: str, host: str, authority: str) -> click.ClickException:
    for pattern, message in FAILURES.items():
        if re.search(pattern, output):
            return click.ClickException(message.format(host=host, authority=authority))
    reason = output.partition("Ask for help")[0].strip().rpartition("\n")[2]
    return click.ClickException(
        f"{authority} gave no certificate for {host} ({reason}): check the name, or use your own."
    )


def _check(pem: bytes, host: str) -> None:
    try:
        with NamedTemporaryFile() as file:
            Path(file.name).write_bytes(pem)
            ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(file.name, password="")
        [site, *_] = x509.load_pem_x509_certificates(pem)
        alternatives = site.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except (ssl.SSLError, ValueError, x509.ExtensionNotFound):
        raise click.ClickException(
            "These files are not a site's certificate and its key: use PEM without a passphrase."
        ) from None
    names = {name.lower() for name in alternatives.get_values_for_type(x509.DNSName)}
    if not names & {host, f"*.{host.partition('.')[2]}"}:
        raise click.ClickException(f"The certificate is for another name: get one for {host}.")
    if not site.not_valid_before_utc <= clock.now() < site.not_valid_after_utc:
        period = f"{site.not_valid_before_utc.date()} to {site.not_valid_after_utc.date()}"
        raise click.ClickException(f"The certificate is valid from {period}: get a current one.")


def _install(pem: bytes) -> None:
    with NamedTemporaryFile(dir=FOLDER, delete=False) as draft:
        draft.write(pem)
    # The gateway and the broker run as other users, so everybody must be able to read the file.
    # The services still cannot read its private key, because none of them mounts this folder.
    Path(draft.name).chmod(0o644)
    Path(draft.name).replace(FOLDER / "site.pem")

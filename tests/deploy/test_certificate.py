"""Gets certificates from Pebble through the gateway, and installs the operator's."""

import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import requests
from click.testing import CliRunner, Result

from infra.localisation import clock
from samtal.keys import certificate
from tests.servers import free_ports
from tests.servers.pebble import Pebble, pebble, self_signed
from tests.support.gateway import gateway
from tests.support.process import eventually

pytestmark = [pytest.mark.servers("nginx", "openssl", "pebble"), pytest.mark.extended]


@pytest.fixture(autouse=True)
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(certificate, "FOLDER", tmp_path)
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path / "var"))
    monkeypatch.setenv("SAMTAL_PUBLIC_URL", "https://localhost")


@contextmanager
def authority(folder: Path, http_port: int, lifetime_seconds: int = 10**7) -> Iterator[Pebble]:
    with (
        pebble(folder / "pebble", http_port, lifetime_seconds=lifetime_seconds) as running,
        pytest.MonkeyPatch.context() as patch,
    ):
        patch.setenv("SAMTAL_ACME_DIRECTORY", running.directory)
        patch.setenv("REQUESTS_CA_BUNDLE", str(running.own))
        # Certbot must see the authority's time, not the tests' clock.
        patch.delenv("PYTHONPATH", raising=False)
        patch.delenv("LD_PRELOAD", raising=False)
        yield running


def run(*files: Path) -> Result:
    return CliRunner().invoke(certificate.command, [str(file) for file in files])


def served(url: str) -> str:
    return ssl.get_server_certificate(("127.0.0.1", urlsplit(url).port or 443))


def test_acme_certificate_is_served_and_kept_until_due(tmp_path: Path) -> None:
    [port] = free_ports(1)
    with authority(tmp_path, port) as ca, gateway(tmp_path, tls="on", http_port=port) as (url, _):
        assert "localhost has a certificate until" in run().output
        address = url.replace("http://127.0.0.1", "https://localhost")
        assert requests.get(address, verify=str(ca.root), timeout=60).status_code == 503
        first = served(url)
        assert run().exit_code == 0
        assert served(url) == first


def test_due_certificate_is_renewed_without_reloading_gateway(tmp_path: Path) -> None:
    [port] = free_ports(1)
    with authority(tmp_path, port, 4), gateway(tmp_path, tls="on", http_port=port) as (url, _):
        assert run().exit_code == 0
        first = served(url)
        eventually(lambda: run().exit_code == 0 and served(url) != first, "it is renewed")


def test_acme_failures_name_the_remedy_and_keep_the_certificate(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    before = self_signed(tmp_path / "site.pem", "DNS:localhost").read_bytes()
    with authority(tmp_path, *free_ports(1)) as ca:
        assert "A record here, remove any AAAA record" in run().output
        with monkeypatch.context() as patch:
            patch.delenv("REQUESTS_CA_BUNDLE")
            assert "is not trusted: set REQUESTS_CA_BUNDLE" in run().output
        ca.process.kill()
        result = run()
    assert result.exit_code == 1
    assert "does not answer" in result.output
    assert len(result.output.splitlines()) == 1
    assert (tmp_path / "site.pem").read_bytes() == before


@pytest.fixture
def tomorrow(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """OpenSSL dates its certificates by the machine's clock, which also dates files."""
    now = clock.now().fromtimestamp(tmp_path.stat().st_mtime, clock.now().tzinfo)
    monkeypatch.setattr(clock, "now", lambda: now + timedelta(hours=36))


@pytest.mark.usefixtures("tomorrow")
def test_own_certificate_may_have_a_wildcard(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMTAL_PUBLIC_URL", "https://samtal.party.example")
    own = self_signed(tmp_path / "own.pem", "DNS:*.party.example")
    assert run(own).exit_code == 0
    assert (tmp_path / "site.pem").read_bytes() == own.read_bytes()


@pytest.mark.usefixtures("tomorrow")
def test_unusable_own_certificate_is_refused(tmp_path: Path) -> None:
    other = self_signed(tmp_path / "other.pem", "DNS:other.example")
    expired = self_signed(tmp_path / "expired.pem", "DNS:localhost", days=1)
    mixed = tmp_path / "mixed.pem"
    begin = "-----BEGIN CERTIFICATE"
    key = other.read_text().partition(begin)[0]
    mixed.write_text(key + begin + expired.read_text().partition(begin)[2])
    assert "get one for localhost" in run(other).output
    assert "get a current one" in run(expired).output
    assert "not a site's certificate and its key" in run(mixed).output
    assert not (tmp_path / "site.pem").exists()

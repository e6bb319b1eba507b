"""The doctor reads the certificate that browsers get."""

import ssl
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest

from infra import config
from infra.config import Config
from infra.localisation import clock
from samtal.doctor.gateway import certificate_findings
from tests.fixed_clock.sitecustomize import offset_seconds
from tests.samtal.doctor.web_server import PAGE, serve
from tests.support.certificates import certificate


@pytest.fixture
def settings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Config]:
    """A gateway whose certificate for `localhost` is valid for one more day."""
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate(tmp_path, "localhost"))
    with serve(PAGE, context) as address:
        yield replace(config.load(), public_base_url=f"https://{address}", gateway_address=address)


def move_clock(monkeypatch: pytest.MonkeyPatch, hours: int) -> None:
    now = clock.now() + timedelta(hours=hours, seconds=-offset_seconds())
    monkeypatch.setattr(clock, "now", lambda: now)


@pytest.mark.parametrize(
    ("hours", "ok", "said"),
    [(0, True, "is valid until"), (20, False, "expires on"), (25, False, "expired on")],
)
def test_certificate_fails_shortly_before_it_expires(
    settings: Config, monkeypatch: pytest.MonkeyPatch, hours: int, ok: bool, said: str
) -> None:
    move_clock(monkeypatch, hours)
    [finding] = certificate_findings(settings)
    assert finding.ok == ok
    assert finding.text.startswith(said)


def test_certificate_for_another_name_fails(settings: Config) -> None:
    [finding] = certificate_findings(replace(settings, public_base_url="https://party.example"))
    assert not finding.ok
    assert finding.text.startswith("is not for party.example")


def test_proxy_is_asked_if_gateway_has_no_tls(settings: Config) -> None:
    with serve(PAGE) as plain:
        [finding] = certificate_findings(replace(settings, gateway_address=plain))
    assert finding.time is not None


def test_address_without_tls_needs_no_certificate(settings: Config) -> None:
    [finding] = certificate_findings(replace(settings, public_base_url="http://localhost:8080"))
    assert finding.ok is True
    assert finding.remark == "unused"

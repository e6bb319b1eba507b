"""The doctor finds what Docker's ports or the operator's proxy would spoil for visitors."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

import pytest

from infra import config
from samtal.doctor import proxy
from samtal.doctor.finding import Finding, list_needing_attention
from tests.servers import free_ports
from tests.servers.pebble import self_signed
from tests.support.gateway import gateway


@pytest.fixture(autouse=True)
def fresh_doctor(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    monkeypatch.setattr(proxy, "_passed_at", {})


def examine(site: str = "http://localhost:8080") -> list[Finding]:
    settings = replace(config.load(), public_base_url=site)
    return list_needing_attention(list(proxy.findings(settings)))


@contextmanager
def nginx(folder: Path, limit: str) -> Iterator[tuple[str, Path]]:
    """Run the gateway with TLS and this limit in place of its highest. Yields its URL and log."""

    def set_limit(text: str) -> str:
        return text.replace("client_max_body_size 8m", f"client_max_body_size {limit}")

    self_signed(folder / "site.pem", "IP:127.0.0.1")
    with gateway(folder, set_limit, tls="on") as (url, log):
        yield url.replace("http:", "https:"), log


@pytest.mark.servers("nginx", "openssl")
@pytest.mark.parametrize("limit", ["1m", "7m"])
def test_proxy_that_refuses_the_largest_request_is_found(tmp_path: Path, limit: str) -> None:
    with nginx(tmp_path, limit) as (site, _):
        [finding] = examine(site)
        assert examine(site) == [finding]
    assert "Let it pass requests of 8 MB" in finding.text


@pytest.mark.servers("nginx", "openssl")
def test_proxy_that_follows_the_guide_passes_and_gets_only_one_upload(tmp_path: Path) -> None:
    with nginx(tmp_path, "8m") as (site, log):
        assert examine(site) == []
        assert examine(site) == []
    assert log.read_text().count('"POST"') == 1


def test_site_that_cannot_be_reached_from_here_is_no_finding() -> None:
    assert examine(f"https://127.0.0.1:{free_ports(1)[0]}") == []


@pytest.mark.parametrize(
    ("binding", "names"),
    [
        ("443", ["visitors' addresses"]),
        ("[::]:443", ["visitors' addresses"]),
        ("0.0.0.0:443", []),
        ("127.0.0.1:8180", []),
    ],
)
def test_port_that_docker_opens_for_ipv6_is_found(
    monkeypatch: pytest.MonkeyPatch, binding: str, names: list[str]
) -> None:
    monkeypatch.setenv("SAMTAL_INSTALLATION", "compose")
    monkeypatch.setenv("SAMTAL_HTTPS_PORT", binding)
    assert [finding.name for finding in examine()] == names

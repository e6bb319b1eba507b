"""Tests the doctor's findings on the first start, the data key, the gateway and the provider."""

import shutil
import ssl
from collections.abc import Iterator
from pathlib import Path

import pytest
from cryptography.fernet import Fernet
from werkzeug.wrappers import Request, Response

from infra.config import SERVICES
from infra.formats import json
from samtal.doctor.finding import NAME_WIDTH
from samtal.doctor.sign_in import PASSKEY_ORIGIN
from tests.samtal import in_process
from tests.samtal.doctor.web_server import PAGE, serve
from tests.servers import free_ports
from tests.support import process
from tests.support.certificates import certificate
from tests.support.gateway import gateway
from tests.support.process import DATA_KEY, ServiceProcess

STARTED = ("membership", "access")


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ServiceProcess]:
    """Membership and access in embedded mode, with a provider that is not running."""
    home = tmp_path_factory.mktemp("doctor")
    ports = dict(zip((*SERVICES, "provider"), free_ports(len(SERVICES) + 1), strict=True))
    env = {
        "SAMTAL_DATA_KEY": DATA_KEY,
        "SAMTAL_PUBLIC_URL": f"http://127.0.0.1:{ports['access']}",
        "SAMTAL_OIDC_ISSUER": f"https://localhost:{ports.pop('provider')}",
        "SAMTAL_OIDC_CLIENT_ID": "samtal",
        "SAMTAL_OIDC_CLIENT_SECRET": "secret",
        "SAMTAL_OIDC_MEMBER_CLAIM": "member",
        "REQUESTS_CA_BUNDLE": str(certificate(home, "localhost")),
    }
    # The fork server imports urllib3 before eventlet's patch, which breaks TLS in a service.
    running = process.start(STARTED, home, env, ports=ports)
    yield running
    running.close()


def says(running: ServiceProcess, name: str, **env: str) -> str:
    """Return the line of a check. The doctor has none of the settings for single sign-on."""
    own = ("SAMTAL_OIDC", "SAMTAL_PUBLIC", "REQUESTS_CA")
    shared = {key: value for key, value in running.env.items() if not key.startswith(own)}
    home = Path(running.env["SAMTAL_HOME"])
    output = in_process.samtal(["doctor", "--all"], home, shared | env, ok=False).stdout
    return next(line for line in output.splitlines() if f"  {name:<{NAME_WIDTH}}  " in line)


def nowhere() -> dict[str, str]:
    ports = zip(SERVICES, free_ports(len(SERVICES)), strict=True)
    return {f"SAMTAL_{name.upper()}_ADDRESS": f"127.0.0.1:{port}" for name, port in ports}


def test_unused_folder_gets_one_line(tmp_path: Path) -> None:
    def check() -> None:
        [line] = in_process.samtal(["doctor"], tmp_path, nowhere(), ok=False).stdout.splitlines()
        assert f"Samtal has never run in {tmp_path}. Run: samtal run." in line

    check()
    assert not list(tmp_path.glob("*.db"))
    in_process.samtal(["migrate", "--service", "access"], tmp_path, {})
    check()


@pytest.mark.slow
def test_stopped_installation_is_not_called_new(running: ServiceProcess) -> None:
    assert says(running, "services", **nowhere()).endswith("Run: samtal run")


@pytest.mark.slow
def test_wrong_data_key_is_reported(running: ServiceProcess) -> None:
    member = {"name": "Åsa Öberg", "unit": "1280", "joined_on": "2026-03-03", "source": "digital"}
    running.call("POST", "membership", "/members", member).raise_for_status()
    assert says(running, "data key").startswith("ok ")
    line = says(running, "data key", SAMTAL_DATA_KEY=Fernet.generate_key().decode(), **nowhere())
    assert line.startswith("not ok")
    assert "does not decrypt the register. Set SAMTAL_DATA_KEY" in line


@pytest.mark.slow
def test_embedded_mode_needs_no_gateway(running: ServiceProcess) -> None:
    assert says(running, "gateway").endswith("built into access")


@pytest.mark.slow
def test_public_url_must_reach_the_services(running: ServiceProcess) -> None:
    closed = f"http://127.0.0.1:{free_ports(1)[0]}"
    assert f"no answer at {closed}" in says(running, "gateway", SAMTAL_PUBLIC_URL=closed)
    with serve(PAGE) as address:
        line = says(running, "gateway", SAMTAL_PUBLIC_URL=f"http://{address}")
    assert line.startswith("not ok")
    assert "does not pass on /membership/, /access/" in line


@pytest.mark.servers("nginx", "openssl")
def test_certificate_is_verified_only_at_public_url(
    running: ServiceProcess, tmp_path: Path
) -> None:
    pem = certificate(tmp_path, "localhost")
    shutil.copy(pem, tmp_path / "site.pem")
    with gateway(tmp_path, tls="on", services=running.ports) as (url, _):
        local = url.removeprefix("http://")
        public = {"SAMTAL_PUBLIC_URL": url.replace("http://127.0.0.1", "https://localhost")}
        assert "set REQUESTS_CA_BUNDLE" in says(running, "gateway", **public)
        assert says(running, "gateway", **public, REQUESTS_CA_BUNDLE=str(pem)).startswith("ok ")
        line = says(running, "gateway", **public, SAMTAL_GATEWAY_ADDRESS=local)
        plain = {"SAMTAL_PUBLIC_URL": url, "SAMTAL_GATEWAY_ADDRESS": local}
        assert "Begin SAMTAL_PUBLIC_URL with https://" in says(running, "gateway", **plain)
    assert line.endswith(f"https://{local} reaches membership, access")


@pytest.mark.slow
def test_missing_chair_and_address_without_passkeys_are_reported(running: ServiceProcess) -> None:
    assert says(running, "leadership").endswith("Run: samtal setup")
    line = says(running, "public address")
    assert line.startswith("not ok")
    assert "passkeys do not work at http://127.0.0.1:" in line


@pytest.mark.parametrize(
    ("address", "works"),
    [
        ("https://samtal.party.example", True),
        ("http://localhost:8000", True),
        ("https://192.0.2.1:8080", False),
        ("https://[::1]", False),
        ("http://samtal.party.example", False),
        ("https://party.example/samtal", False),
    ],
)
def test_passkeys_need_tls_and_host_name_or_localhost(address: str, works: bool) -> None:
    assert bool(PASSKEY_ORIGIN.fullmatch(address)) == works


@pytest.mark.slow
def test_provider_is_checked_as_access_sees_it(running: ServiceProcess, tmp_path: Path) -> None:
    issuer = running.env["SAMTAL_OIDC_ISSUER"]
    port = int(issuer.rpartition(":")[2])

    @Request.application
    def provider(_: Request) -> Response:
        names = ("issuer", "authorization_endpoint", "token_endpoint", "jwks_uri")
        return Response(json.dumps(dict.fromkeys(names, issuer)))

    assert f"access cannot reach {issuer}" in says(running, "sign-in provider")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate(tmp_path, "localhost"))
    with serve(provider, context, port):
        assert "set REQUESTS_CA_BUNDLE for access" in says(running, "sign-in provider")
        context.load_cert_chain(running.env["REQUESTS_CA_BUNDLE"])
        assert says(running, "sign-in provider").endswith(f"access reaches {issuer}")

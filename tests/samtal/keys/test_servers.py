"""What the operator is told when a rented server cannot be used."""

import ssl
import subprocess
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from infra.core.errors import ConfigError
from samtal.keys import servers
from tests.samtal.doctor.web_server import PAGE, serve

REQUEST = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
AUTHORITY = "-subj /CN=provider -keyout ca.key -out ca.pem"
SERVER = (
    "-subj /CN=server -keyout server.key -out server.pem -CA ca.pem -CAkey ca.key "
    "-addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost"
)


@pytest.mark.servers("openssl")
def test_authority_without_key_usage_is_named_as_the_cause(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for options in (AUTHORITY, SERVER):
        subprocess.run(f"{REQUEST} {options}".split(), cwd=tmp_path, check=True)
    server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    server.load_cert_chain(tmp_path / "server.pem", tmp_path / "server.key")
    client = ssl.create_default_context(cafile=tmp_path / "ca.pem")
    client.verify_flags |= ssl.VERIFY_X509_STRICT  # The default from Python 3.13.
    monkeypatch.setattr(servers, "tls_context", lambda: client)
    monkeypatch.setattr(servers, "call_broker", lambda *_: [])
    with serve(PAGE, server) as node, pytest.raises(ConfigError, match="keyCertSign"):
        servers.check_broker(urlsplit(f"https://{node}"), [node], is_new=False)

import pytest
from werkzeug.test import EnvironBuilder

from infra.transport.http.requests import client_address


@pytest.mark.parametrize(
    ("peer", "forwarded", "client"),
    [
        ("8.8.8.8", "1.1.1.1", "8.8.8.8"),
        ("10.0.0.2", "1.1.1.1, 8.8.8.8", "8.8.8.8"),
        ("100.96.1.7", "8.8.8.8", "8.8.8.8"),
        ("127.0.0.1", "", "127.0.0.1"),
        ("10.0.0.2", "2a00:1:2:3:4::5", "2a00:1:2::/56"),
        ("::ffff:8.8.8.8", "1.1.1.1", "8.8.8.8"),
        ("10.0.0.2", "nonsense", ""),
    ],
)
def test_only_a_proxy_can_name_the_client(peer: str, forwarded: str, client: str) -> None:
    environ = {"REMOTE_ADDR": peer, "HTTP_X_FORWARDED_FOR": forwarded}
    assert client_address(EnvironBuilder(environ_base=environ).get_request()) == client

"""Tests `samtal check-mail` against a real mail server."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from samtal.mail.check_mail import command
from services.mail.sending import transports
from tests.servers import free_ports
from tests.servers.smtp import LOGIN, SmtpServer


@pytest.mark.parametrize(
    ("login", "address", "text"),
    [
        (LOGIN, "it@party.example", "took a test message"),
        ("samtal:wrong", "it@party.example", "with 535: check the user name and password."),
        (LOGIN, "blocked@party.example", "this login may send as hej@party.example"),
        (LOGIN, "it", "Write it as name@party.example"),
    ],
)
def test_check_mail_succeeds_only_if_server_takes_message(
    tmp_path: Path, login: str, address: str, text: str
) -> None:
    [port] = free_ports(1)
    with SmtpServer(tmp_path, port, "starttls") as server:
        url = server.env["SAMTAL_SMTP_URL"].replace(LOGIN, login)
        env = {**server.env, "SAMTAL_SMTP_URL": url, "SAMTAL_HOME": str(tmp_path / "var")}
        transports._tls_context.cache_clear()
        result = CliRunner().invoke(command, [address], env=env)
        transports._tls_context.cache_clear()
        assert text in result.output
        assert len(server.received()) == (result.exit_code == 0) == ("took" in text)

"""Story 16, on the stack that the other tests have used. It runs last, since it turns on TLS."""

import re
import socket
import ssl
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from ipaddress import ip_network
from pathlib import Path

import pika
import pytest
import requests
from authlib.integrations.requests_client import OAuth2Session, OAuthError
from playwright.sync_api import Page, expect

from tests.containers.stack import COMMAND_TIMEOUT_SECONDS, Stack
from tests.servers import free_ports
from tests.servers.pebble import Pebble, pebble, self_signed
from tests.servers.smtp import PASSWORD, USER, SmtpServer
from tests.support.browser import launched
from tests.support.process import eventually
from tests.web.conftest import add_authenticator
from tests.web.test_connections import read_credentials
from tests.web.test_doors import click
from tests.web.test_first_day import create_passkey

pytestmark = pytest.mark.timeout(1800)

OPERATOR = "it@party.example"
SENDER = "Workers' $ Party <hello@party.example>"


@dataclass
class Machine:
    """The operator's server, and the certificate authority and mail server that it reaches."""

    stack: Stack
    authority: Pebble
    relay: SmtpServer
    https_port: int

    @property
    def site(self) -> str:
        return f"https://localhost:{self.https_port}"

    @property
    def home(self) -> Path:
        return self.stack.folder.parent / "home"

    def type(self, command: str, *answers: str) -> subprocess.CompletedProcess[str]:
        """Run a line in the operator's shell, in their home folder."""
        env = self.stack.env
        env.setdefault("DOCKER_CONFIG", str(Path.home() / ".docker"))
        return subprocess.run(
            ["bash", "-c", command],
            input="".join(f"{each}\n" for each in answers),
            cwd=self.home,
            env={**env, "HOME": str(self.home), "PATH": f"{self.home}/.local/bin:{env['PATH']}"},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
            timeout=COMMAND_TIMEOUT_SECONDS,
        )

    def install(self, *answers: str) -> subprocess.CompletedProcess[str]:
        return self.type(f"{self.stack.folder}/scripts/install", *answers)

    def health(self) -> int:
        root = str(self.authority.root)
        return requests.get(f"{self.site}/health", verify=root, timeout=60).status_code

    def await_mail(self, subject: str) -> None:
        def has_arrived() -> bool:
            return any(re.match(subject, each.subject) for each in self.relay.received(OPERATOR))

        eventually(has_arrived, f"the operator gets {subject}", 420)


@pytest.fixture(scope="module")
def machine(stack: Stack, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    folder = tmp_path_factory.mktemp("internet")
    # The host has the subnet's first address. A new engine does not report it as the gateway.
    template = "{{(index .IPAM.Config 0).Subnet}}"
    subnet = stack.run("docker", "network", "inspect", "bridge", "--format", template).strip()
    host = str(ip_network(subnet)[1])
    https_port, http_port, relay_port = free_ports(3)
    with ExitStack() as servers:
        authority = servers.enter_context(pebble(folder / "pebble", http_port, host))
        relay = servers.enter_context(SmtpServer(folder, relay_port, "starttls", host=host))
        # Every container mounts the programmes.
        trusted = authority.own.read_text() + relay.certificate.read_text()
        (stack.folder / "programmes/trusted.pem").write_text(trusted)
        with (stack.folder / ".dockerignore").open("a") as ignored:
            ignored.write("programmes/trusted.pem\n")
        with (stack.folder / ".env").open("a") as settings:
            settings.write(
                f"SAMTAL_ACME_DIRECTORY={authority.directory}\n"
                f"SAMTAL_HTTPS_PORT=127.0.0.1:{https_port}\n"
                f"SAMTAL_HTTP_PORT=127.0.0.1:{http_port}\n"
                "REQUESTS_CA_BUNDLE=/app/programmes/trusted.pem\n"
                "SSL_CERT_FILE=/app/programmes/trusted.pem\n"
            )
        machine = Machine(stack, authority, relay, https_port)
        machine.home.mkdir()
        yield machine


@pytest.fixture(scope="module", autouse=True)
def installed(machine: Machine) -> str:
    """Run the installer, with two wrong answers on the way, and return what it printed."""
    keys = machine.stack.folder / "secrets/samtal.env"
    before = keys.read_bytes()
    relay = (f"{machine.relay.host}:{machine.relay.port}", USER)
    result = machine.install(
        *("192.0.2.1", machine.site, ""),
        *(*relay, "wrong", SENDER, OPERATOR),
        *("", "", PASSWORD, "", ""),
        *("Petra Partsson", "petra@example.org", "Stockholm"),
    )
    assert result.returncode == 0, result.stdout
    assert keys.read_bytes() == before
    return result.stdout


def connect_fee_system(page: Page, machine: Machine) -> OAuth2Session:
    page.goto("/settings?tab=connections")
    click(page, "Anslut ett system")
    dialog = page.get_by_role("dialog").last
    dialog.get_by_label("Namn", exact=True).fill("Avgifter")
    click(dialog, "Anslut")
    fees = read_credentials(page)
    fees.verify, fees.trust_env = str(machine.authority.root), False
    fees.headers["X-Purpose"] = "Avgifter"
    return fees


@pytest.mark.containers("chromium", "openssl", "pebble")
@pytest.mark.story(16)
def test_operator_installs_connects_is_warned_and_revokes(machine: Machine, installed: str) -> None:
    backups = machine.stack.folder / "backups"
    assert "Passkeys do not work with an IP address" in installed
    assert "refused the login with 535: check the user name and password" in installed
    assert PASSWORD not in installed
    assert machine.health() == 200
    assert machine.relay.received(OPERATOR)[0].email["From"] == SENDER

    expect.set_options(timeout=120_000)
    with launched() as browser:
        # Chromium cannot be given Pebble's root. The other clients verify the certificate.
        page = browser.new_page(base_url=machine.site, locale="sv-SE", ignore_https_errors=True)
        add_authenticator(page)
        [link] = re.findall(rf"{machine.site}/start#\S+", installed)
        create_passkey(page, link, "Ordförande i hela partiet")
        fees = connect_fee_system(page, machine)
        fees.fetch_token()
        assert fees.get(f"{machine.site}/membership/fee-system/changes?unit=SE").ok
        code, own = {"email": "petra@example.org"}, {"Sec-Fetch-Site": "same-origin"}
        assert page.request.post("/access/sign-in/code", data=code, headers=own).ok
        eventually(lambda: machine.relay.received("petra@example.org"), "mail goes out", 120)

        backups.chmod(0o550)
        for file in backups.iterdir():
            file.rename(machine.home / file.name)
        machine.await_mail("Samtal needs attention: backup")
        assert machine.health() == 503
        backups.chmod(0o770)

        click(page, "Återkalla: avgifter")
        click(page.get_by_role("dialog").last, "Återkalla")
        expect(page.get_by_role("heading", name="avgifter")).to_have_count(0)
        with pytest.raises(OAuthError):
            fees.fetch_token()


@pytest.mark.extended
def test_broker_has_the_certificate_of_the_site(machine: Machine) -> None:
    broker = pika.URLParameters(machine.stack.secret("operator", "amqp_uri"))
    broker.host, broker.port = "localhost", machine.stack.ports["broker"]
    with pytest.raises(pika.exceptions.AMQPConnectionError):
        pika.BlockingConnection(broker)
    broker.ssl_options = pika.SSLOptions(ssl.create_default_context(cafile=machine.authority.root))
    with pika.BlockingConnection(broker) as connection:
        connection.channel().exchange_declare("campaign.events", passive=True)


@pytest.mark.extended
def test_command_reads_and_writes_the_operators_files(machine: Machine, tmp_path: Path) -> None:
    (machine.home / "new members.csv").write_text("name,unit,joined_on\nTea Lind,0180,2020-01-01\n")
    result = machine.type(f"samtal import members 'new members.csv' && samtal backup {tmp_path}")
    assert result.returncode == 0, result.stdout
    [backup] = tmp_path.iterdir()
    assert str(backup) in result.stdout


@pytest.mark.extended
def test_failed_installation_changes_no_setting(machine: Machine) -> None:
    settings = machine.stack.folder / ".env"
    before = settings.read_text()
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        settings.write_text(f"{before}SAMTAL_HTTPS_PORT=127.0.0.1:{port}\n")
        assert f"Port {port} is taken: stop the program" in machine.install("", "").stdout
    settings.write_text(before)
    self_signed(machine.home / "other.pem", "DNS:other.example")
    result = machine.install("", "own", "other.pem", "other.pem")
    assert result.returncode == 1
    assert "get one for localhost" in result.stdout
    assert settings.read_text() == before


@pytest.mark.extended
def test_second_installation_keeps_settings_containers_and_chair(machine: Machine) -> None:
    def state() -> tuple[list[str], list[str]]:
        lines = (machine.stack.folder / ".env").read_text().splitlines()
        return sorted(lines), machine.stack.containers("access")

    before = state()
    result = machine.install(*[""] * 5)
    assert result.returncode == 0, result.stdout
    assert "already" in result.stdout.splitlines()[-1]
    assert state() == before

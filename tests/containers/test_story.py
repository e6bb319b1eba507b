"""Story 16, on the stack that the other tests have used. It runs last, since it turns on TLS."""

import re
import socket
import ssl
from pathlib import Path
from urllib.parse import urljoin

import pika
import pytest
from authlib.integrations.requests_client import OAuth2Session, OAuthError
from playwright.sync_api import Page, expect

from tests.containers.machine import OPERATOR, SENDER, Machine
from tests.containers.rehearsal import (
    REHEARSAL_PROJECT,
    REHEARSER_EMAIL,
    describe_installation,
    reaches_relay,
    rehearse,
    type_in_clone,
)
from tests.containers.stack import BRANCH, DAY, NAME, Caller
from tests.servers.pebble import self_signed
from tests.servers.smtp import PASSWORD, USER
from tests.support.browser import headless_browser
from tests.support.process import eventually
from tests.web.conftest import add_authenticator
from tests.web.controls import click
from tests.web.steps.connections import read_credentials
from tests.web.steps.sign_in import create_passkey

pytestmark = [pytest.mark.timeout(1800), pytest.mark.extended]


@pytest.fixture(scope="module")
def early_member_id(machine: Machine) -> str:
    """A member who was registered after a plain `docker compose up`, before the installer ran."""
    member = {"name": "Tora Tidig", "email": "tora@example.org", "unit": BRANCH}
    body = {**member, "source": "import", "joined_on": DAY}
    return str(Caller(machine.stack).post("/membership/members", body).json()["id"])


@pytest.fixture(scope="module", autouse=True)
def installed(machine: Machine, early_member_id: str) -> str:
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


def test_installer_moves_the_data_out_of_the_shared_project(
    machine: Machine, early_member_id: str
) -> None:
    url = f"{machine.site}/membership/members/{early_member_id}/export"
    root = str(machine.authority.root)
    export = machine.stack.http.get(url, headers={"X-Purpose": "Request"}, verify=root, timeout=60)
    assert "Tora Tidig" in export.text
    assert f"{NAME}_" not in machine.stack.run("docker", "volume", "ls")


def test_installer_leaves_the_default_broker_port_to_other_clones(machine: Machine) -> None:
    settings = machine.stack.config()["services"]["migrate"]["environment"]
    assert int(settings["SAMTAL_BROKER_PORT"]) > 5672


@pytest.mark.containers("chromium")
def test_rehearsal_shows_a_member_and_leaves_the_installation_unchanged(machine: Machine) -> None:
    events = "--events campaign.conversation_logged,campaign.conversation_voided"
    type_in_clone(machine, f"samtal connection add map --scope events:read {events}")
    type_in_clone(machine, f"samtal webhook add map https://map.example/hooks {events}")
    type_in_clone(machine, f"samtal subscriber add warehouse {events}")
    type_in_clone(machine, "samtal backup backups")
    assert reaches_relay(machine, machine.stack.containers("mail")[0])
    before = describe_installation(machine)

    expect.set_options(timeout=120_000)
    with rehearse(machine) as link, headless_browser() as browser:
        assert not reaches_relay(machine, f"{REHEARSAL_PROJECT}-mail-1")
        assert not reaches_relay(machine, f"{REHEARSAL_PROJECT}-access-1")
        page = browser.new_page(locale="sv-SE")
        page.set_default_timeout(120_000)
        add_authenticator(page)
        create_passkey(page, link, "Ordförande i hela partiet")
        page.goto(urljoin(link, "/members?list=all"))
        page.get_by_role("searchbox").fill("Tidig")
        page.get_by_role("link", name="Tora Tidig").first.click()
        expect(page.get_by_role("main")).to_contain_text("tora@example.org")

    assert describe_installation(machine) == before
    assert not machine.relay.received(REHEARSER_EMAIL)
    assert machine.health() == 200


def connect_fee_system(page: Page, machine: Machine) -> OAuth2Session:
    page.goto("/settings?tab=connections")
    click(page, "Anslut ett system")
    dialog = page.get_by_role("dialog").last
    dialog.get_by_label("Namn", exact=True).fill("Avgifter")
    click(dialog, "Anslut")
    fees = read_credentials(page)
    fees.verify = str(machine.authority.root)
    fees.trust_env = False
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
    with headless_browser() as browser:
        # Chromium cannot be given Pebble's root. The other clients verify the certificate.
        page = browser.new_page(base_url=machine.site, locale="sv-SE", ignore_https_errors=True)
        add_authenticator(page)
        [link] = re.findall(rf"{machine.site}/start#\S+", installed)
        create_passkey(page, link, "Ordförande i hela partiet")
        fees = connect_fee_system(page, machine)
        fees.fetch_token()
        assert fees.get(f"{machine.site}/membership/fee-system/changes?unit=SE").ok
        code = {"email": "petra@example.org"}
        own = {"Sec-Fetch-Site": "same-origin"}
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


def test_broker_has_the_certificate_of_the_site(machine: Machine) -> None:
    broker = pika.URLParameters(machine.stack.secret("operator", "amqp_uri"))
    broker.host = "localhost"
    broker.port = machine.stack.ports["broker"]
    with pytest.raises(pika.exceptions.AMQPConnectionError):
        pika.BlockingConnection(broker)
    broker.ssl_options = pika.SSLOptions(ssl.create_default_context(cafile=machine.authority.root))
    with pika.BlockingConnection(broker) as connection:
        connection.channel().exchange_declare("campaign.events", passive=True)


def test_command_reads_and_writes_the_operators_files(machine: Machine, tmp_path: Path) -> None:
    (machine.home / "new members.csv").write_text("name,unit,joined_on\nTea Lind,0180,2020-01-01\n")
    result = machine.type(f"samtal import members 'new members.csv' && samtal backup {tmp_path}")
    assert result.returncode == 0, result.stdout
    [backup] = tmp_path.iterdir()
    assert str(backup) in result.stdout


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


def test_second_installation_keeps_settings_containers_and_chair(machine: Machine) -> None:
    def state() -> tuple[list[str], list[str]]:
        lines = (machine.stack.folder / ".env").read_text().splitlines()
        return sorted(lines), machine.stack.containers("access")

    before = state()
    result = machine.install(*[""] * 5)
    assert result.returncode == 0, result.stdout
    assert "already" in result.stdout.splitlines()[-1]
    assert state() == before

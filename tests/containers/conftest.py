"""The Compose stack that the container tests share, and the order in which they use it."""

from collections.abc import Iterator
from contextlib import ExitStack
from ipaddress import ip_network

import pytest

from tests.containers.machine import Machine
from tests.containers.stack import Caller, Stack
from tests.servers import free_ports
from tests.servers.pebble import pebble
from tests.servers.smtp import SmtpServer


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    # These remove their own stacks before the shared one starts under the same project name.
    first = (
        "test_clones.py",
        "test_core_alone.py",
        "test_external_servers.py",
        "test_guide.py",
        "test_second_year.py",
        "test_stolen_key_file.py",
    )
    items.sort(key=lambda item: item.path.name not in first)
    # The story turns on TLS, which the other tests of the shared stack do not speak.
    items.sort(key=lambda item: item.path.match("containers/test_story.py"))


@pytest.fixture(scope="session")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """One start of docker-compose.yml.

    test_cluster.py has its own under the same project name, so it must run before the others.
    """
    with Stack.cloned(tmp_path_factory.mktemp("compose")) as stack:
        (stack.folder / ".env").write_text("SAMTAL_YOUNG_AGE=31\n", encoding="utf-8")
        stack.up("--build")
        yield stack


@pytest.fixture
def caller(stack: Stack) -> Caller:
    return Caller(stack)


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

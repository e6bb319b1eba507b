"""Runs Compose with an external database and broker, as docs/operating/rented-servers.md says."""

import shutil
import subprocess
from ipaddress import ip_network
from pathlib import Path

import pytest

from tests.containers.stack import Caller, Failed, Stack, report
from tests.servers import images
from tests.servers.external import external_servers
from tests.support.operating_guide import shell_blocks
from tests.support.process import PROJECT

pytestmark = [
    pytest.mark.containers("postgresql", "rabbitmq", "pgbouncer", "openssl"),
    pytest.mark.timeout(2400),
    pytest.mark.extended,
]


@pytest.fixture(autouse=True)
def current_servers(monkeypatch: pytest.MonkeyPatch) -> None:
    """Run the servers from Compose's images, because the set-up refuses an old PostgreSQL."""
    folder = subprocess.check_output([PROJECT / "scripts/current-servers"], text=True)
    monkeypatch.setattr(images, "FOLDER", folder.strip())


def test_compose_starts_rotates_restores_and_upgrades_on_external_servers(tmp_path: Path) -> None:
    template = "{{(index .IPAM.Config 0).Subnet}}"
    subnet = Stack(tmp_path).run("docker", "network", "inspect", "bridge", "--format", template)
    with (
        external_servers(str(ip_network(subnet.strip())[1])) as servers,
        Stack.cloned(tmp_path) as stack,
    ):
        stack.add_remote()
        lines = [f"{name}={value}\n" for name, value in servers.settings.items()]
        (stack.folder / ".env").write_text("".join(lines), "utf-8")
        (stack.folder / "secrets").mkdir()
        with pytest.raises(Failed, match="TLS failed"):
            stack.run("scripts/install")
        assert not (stack.folder / "secrets/samtal.env").exists()

        shutil.copy(servers.authority, stack.folder / "secrets/server_ca.pem")
        stack.up()
        caller = Caller(stack)
        caller.log(report(1))
        caller.await_count(1)

        stack.run("scripts/rotate-secrets")
        stack.authorise()
        stack.samtal("backup", "backups")
        [restore] = [block for block in shell_blocks(["back-up"]).values() if "--replace" in block]
        stack.run("bash", "-ec", restore)

        stack.publish({"NEWS": "A new version"})
        stack.run("scripts/upgrade", "--no-pull")
        stack.authorise()
        caller.log(report(2))
        caller.await_count(3)
        assert not stack.compose("ps", "--all", "--quiet", "postgres", "rabbitmq").strip()

"""The demo under Compose, in a clone that also has a real installation's settings."""

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import requests

from infra.config import SERVICES
from tests.containers.stack import Stack, report
from tests.servers import free_ports
from tests.support.process import PROJECT, eventually
from tests.support.ticker import running

pytestmark = pytest.mark.timeout(1800)

PORTS = ("DEMO_PORT", "DEMO_BROKER_PORT", "DEMO_MANAGEMENT_PORT")
REAL = "of-the-real-installation"


@dataclass
class Demo:
    folder: Path
    env: dict[str, str]

    @property
    def site(self) -> str:
        return f"http://localhost:{self.env['DEMO_PORT']}"

    def run(self, *arguments: str) -> str:
        command = ["scripts/compose-demo", *arguments]
        return subprocess.check_output(command, cwd=self.folder, env=self.env, text=True)


@pytest.fixture(scope="module")
def demo(tmp_path_factory: pytest.TempPathFactory) -> Demo:
    folder = tmp_path_factory.mktemp("demo")
    Stack(folder).copy()
    (folder / "examples").mkdir()
    shutil.copy(PROJECT / "examples/with_pika.py", folder / "examples")
    (folder / ".env").write_text(f"SAMTAL_PROGRAMME={REAL}\nSAMTAL_SMTP_URL={REAL}\n")
    exported = dict.fromkeys(("SAMTAL_OIDC_ISSUER", "SAMTAL_TLS", "COMPOSE_PROJECT_NAME"), REAL)
    ports = dict(zip(PORTS, map(str, free_ports(len(PORTS))), strict=True))
    return Demo(folder, {**os.environ, **exported, **ports, "DEMO_SUFFIX": "-test"})


@pytest.fixture(scope="module")
def printed(demo: Demo) -> Iterator[str]:
    """Start and fill the demo, and yield what the command printed."""
    try:
        yield demo.run()
    finally:
        demo.run("down", "--volumes")
    assert "samtal-demo-test" not in subprocess.check_output(["docker", "volume", "ls"], text=True)


def test_demo_shares_nothing_with_a_real_installation(demo: Demo) -> None:
    config = json.loads(demo.run("config", "--format", "json"))
    services = config["services"]
    assert services.keys() >= {*SERVICES, "postgres", "rabbitmq"}
    assert REAL not in json.dumps(services)
    assert all(volume["name"].startswith("samtal-demo") for volume in config["volumes"].values())
    for name, service in services.items():
        if "samtal" in service["image"]:
            assert service["image"] == "samtal-demo-test:local", name
        for port in service.get("ports", []):
            assert port["host_ip"] == "127.0.0.1"
            assert port["published"] in map(demo.env.get, PORTS)
        for mount in (volume for volume in service["volumes"] if volume["type"] == "bind"):
            folder = Path(mount["source"]).relative_to(demo.folder).parts[0]
            assert folder in ("examples", "infra", "programmes"), name
            assert mount["read_only"], name


@pytest.mark.extended
def test_printed_addresses_and_password_work(printed: str) -> None:
    assert "The demo is complete." in printed
    *pages, management = re.findall(r"http://\S+", printed.partition("What to try")[2])
    assert [requests.get(url, timeout=60).status_code for url in pages] == [200] * 3
    [login] = re.findall(r"the user (\w+), with the password (\w+)", printed)
    queues = requests.get(f"{management}/api/queues", auth=login, timeout=60).json()
    assert "metrics.subscription" in [queue["name"] for queue in queues]


@pytest.mark.extended
@pytest.mark.usefixtures("printed")
@pytest.mark.parametrize("header", ["Host", "X-Forwarded-For", "X-Forwarded-Proto", "Via"])
def test_sign_in_works_except_for_a_foreign_host_or_proxy(demo: Demo, header: str) -> None:
    url = f"{demo.site}/access/demo-roles/sign-in"
    chair = {"role": "chair", "unit": "SE"}
    assert requests.post(url, json=chair, timeout=60).cookies
    refused = requests.post(url, json=chair, headers={header: "192.0.2.1"}, timeout=60)
    assert refused.status_code == 404


@pytest.mark.extended
def test_printed_pika_command_receives_an_event(demo: Demo, printed: str) -> None:
    [command] = re.findall(r"with pika: +(.*)", printed)
    token = demo.run("samtal", "token", "--scope", "campaign:write").strip()
    url = f"{demo.site}/campaign/conversations"
    headers = {"Authorization": f"Bearer {token}"}
    with running(command.split(), demo.folder, demo.env) as read_output:
        eventually(lambda: "Waiting" in read_output(), "the example has caught up", 300)
        logged = requests.post(url, json=report(), headers=headers, timeout=60).json()
        eventually(lambda: logged["id"] in read_output(), "the example prints the event")

"""The README's Docker command for the demo."""

import os
import re
import subprocess
from contextlib import suppress

import pytest
import requests

from tests.containers.stack import NAME
from tests.servers import free_ports
from tests.support.process import PROJECT, eventually

pytestmark = [pytest.mark.timeout(1800), pytest.mark.extended]


def test_demo_signs_in_and_is_published_on_loopback_only() -> None:
    readme = (PROJECT / "README.md").read_text("utf-8")
    [compose] = re.findall(r"(?m)^(docker compose .*) up --build$", readme)
    [port] = free_ports(1)
    env = os.environ | {"SAMTAL_DEMO_PORT": str(port), "COMPOSE_PROJECT_NAME": f"{NAME}-demo"}
    site = f"http://localhost:{port}"

    def run(arguments: str) -> str:
        command = f"{compose} {arguments}".split()
        return subprocess.check_output(command, cwd=PROJECT, env=env, text=True)

    def has_chair() -> bool:
        with suppress(requests.RequestException):
            roles = requests.get(f"{site}/access/demo-roles", timeout=60).json()["roles"]
            return any(each["role"] == "chair" for each in roles)
        return False

    try:
        run("up --build --detach")
        assert run("port demo 8000").split() == [f"127.0.0.1:{port}"]
        complete = f"The demo is complete. Open Samtal: {site}"
        eventually(lambda: complete in run("logs"), "the demo is complete", 1200)
        eventually(has_chair, "the demo offers its roles")
        chair, own = {"role": "chair", "unit": "SE"}, {"Sec-Fetch-Site": "same-origin"}
        sign_in = f"{site}/access/demo-roles/sign-in"
        assert requests.post(sign_in, json=chair, headers=own, timeout=60).cookies
    finally:
        run("down --volumes --rmi local")

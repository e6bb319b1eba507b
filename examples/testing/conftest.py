"""A pytest fixture that starts an empty Samtal. docs/testing-your-system.md explains it."""

import os
import random
import shutil
import socket
import subprocess
import sysconfig

import pytest
from authlib.integrations.requests_client import OAuth2Session

SCOPES = "campaign:read campaign:write metrics:read"
EVENTS = None  # With the scope events:read, name them, as in "membership.member_changed".
SERVICES = ("access", "campaign", "mail", "membership", "metrics", "training")
COMMAND = shutil.which("samtal", path=sysconfig.get_path("scripts")) or "samtal"


class Samtal:
    def __init__(self, home):
        self.home = home
        # Your shell's settings could point to a real installation, so only the programme is kept.
        self.env = {name: text for name, text in os.environ.items() if name[:7] != "SAMTAL_"}
        if programme := os.environ.get("SAMTAL_PROGRAMME"):
            self.env["SAMTAL_PROGRAMME"] = programme
        self.env["SAMTAL_HOME"] = str(home)
        for service, port in zip(SERVICES, free_ports(), strict=False):
            self.env[f"SAMTAL_{service.upper()}_ADDRESS"] = f"127.0.0.1:{port}"
        self.url = f"http://{self.env['SAMTAL_ACCESS_ADDRESS']}"

    def run(self, *arguments):
        """Run a `samtal` command against this installation, and return its output."""
        done = subprocess.run(
            [COMMAND, *arguments], env=self.env, capture_output=True, text=True, check=False
        )
        if done.returncode:
            pytest.fail(f"samtal {arguments[0]}: {done.stderr}The log is {self.home}/samtal.log")
        return done.stdout

    def wait(self):
        """Wait until everything that has been written so far is counted."""
        self.run("wait")

    def connect(self, name, scopes, events=None):
        """Make a connection, and return its TOKEN_URL, CLIENT_ID and CLIENT_SECRET."""
        feed = ["--events", events] if events else []
        output = self.run("connection", "add", name, "--scope", scopes, *feed)
        return dict(line.split("=", 1) for line in output.splitlines())


def free_ports():
    # These are below the ports that the system gives to outgoing connections.
    for port in random.sample(range(10_200, 12_000), 1000):
        try:
            socket.create_server(("127.0.0.1", port)).close()
        except OSError:
            continue
        yield port


@pytest.fixture(scope="session")
def samtal(tmp_path_factory):
    """A running Samtal, with the party's units but no members, activities or reports."""
    samtal = Samtal(tmp_path_factory.mktemp("samtal"))
    with (samtal.home / "samtal.log").open("w") as log:
        process = subprocess.Popen([COMMAND, "run"], env=samtal.env, stdout=log, stderr=log)
    try:
        samtal.run("wait", "--timeout", "180")  # A busy CI machine starts slowly.
        yield samtal
    finally:
        process.kill()  # The data is thrown away, so it needs no orderly stop.
        process.wait()


@pytest.fixture(scope="session")
def connection(samtal):
    """The settings to give to your system."""
    return samtal.connect("my_system", SCOPES, EVENTS) | {"GATEWAY_URL": samtal.url}


@pytest.fixture
def client(connection):
    """A `requests` session that has the connection's token, and renews it."""
    credentials = connection["CLIENT_ID"], connection["CLIENT_SECRET"]
    with OAuth2Session(*credentials, token_endpoint=connection["TOKEN_URL"], leeway=10) as client:
        client.trust_env = False  # No proxy.
        client.fetch_token()
        yield client

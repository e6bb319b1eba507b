"""The server on which an operator follows the operating guide."""

import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

import requests

from tests.containers.stack import COMMAND_TIMEOUT_SECONDS, Stack
from tests.servers.pebble import Pebble
from tests.servers.smtp import SmtpServer
from tests.support.process import eventually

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
            input="".join(f"{answer}\n" for answer in answers),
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
            return any(re.match(subject, mail.subject) for mail in self.relay.received(OPERATOR))

        eventually(has_arrived, f"the operator gets {subject}", 420)

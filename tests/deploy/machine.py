"""Follows the installation guide in a folder that stands for a machine.

The guide's commands run as written, with other paths and ports. There are no users. `systemctl`
starts each unit's own commands, without its limits.
"""

import os
import re
import shlex
import signal
import socket
import subprocess
from pathlib import Path
from threading import Thread
from uuid import uuid4

import requests

from infra.config import SERVICES
from tests.servers import PostgresServer, RabbitServer, free_ports
from tests.servers.postgres import install_clients
from tests.support.process import PROJECT, TIMEOUT_SECONDS, eventually, session

GUIDE = (PROJECT / "docs/operating/install.md").read_text("utf-8")
UNITS = PROJECT / "infra/deploy/systemd"
PATHS = re.compile(r"/(?:opt/samtal|etc/samtal|etc/systemd|var/lib|var/backups|usr/local|root/)")
STAND_INS = {
    "useradd": "",
    "chown": "",
    "runuser": 'shift 3; exec "$@"',
    "psql": 'cat >> "$ROOT/sql"',
    "rabbitmqctl": 'echo "$@" >> "$ROOT/rabbitmqctl"',
}
"""Replacements for commands that need root. The last two are passed on to the tests' servers."""


def steps(heading: str) -> list[str]:
    """Return the command blocks under a heading of the guide."""
    section = GUIDE.partition(f"# {heading}\n")[2].partition("\n##")[0]
    return re.findall(r"```sh\n(.*?)```", section, re.DOTALL)


class Machine:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.port, *ports = free_ports(1 + len(SERVICES))
        self.url = f"https://localhost:{self.port}"
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.http = session()
        self.http.verify = certificate = str(root / "root/fullchain.pem")
        self.env = {
            **{name: value for name, value in os.environ.items() if not name.startswith("SAMTAL_")},
            **{
                f"SAMTAL_{name.upper()}_ADDRESS": f"127.0.0.1:{port}"
                for name, port in zip(SERVICES, ports, strict=True)
            },
            "PATH": f"{root}/usr/local/bin:{os.environ['PATH']}",
            "ROOT": str(root),
            "TMPDIR": str(root),
            "REQUESTS_CA_BUNDLE": certificate,
            "SSL_CERT_FILE": certificate,
        }
        self._create_files()

    def _create_files(self) -> None:
        for folder in ("opt/samtal", "etc/systemd/system", "usr/local/bin"):
            (self.root / folder).mkdir(parents=True)
        for name in (".venv", "scripts", "services"):
            (self.root / "opt/samtal" / name).symlink_to(PROJECT / name)
        for file in filter(Path.is_file, UNITS.rglob("*")):
            copy = self.root / "opt/samtal" / file.relative_to(PROJECT)
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(self._localise(file.read_text()))
        install_clients(self.root / "usr/local/bin")
        for name, script in STAND_INS.items():
            (self.root / "usr/local/bin" / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.root / "usr/local/bin" / name).chmod(0o755)
        subprocess.run([PROJECT / "scripts/secrets", self.root / "root"], check=True)
        (self.root / "root/tls_certificate").rename(self.root / "root/fullchain.pem")
        (self.root / "root/tls_key").rename(self.root / "root/privkey.pem")

    def _localise(self, text: str) -> str:
        text = text.replace("https://samtal.party.example", self.url)
        text = text.replace("gateway 443", f"gateway 127.0.0.1:{self.port}")
        return PATHS.sub(lambda path: f"{self.root}{path[0]}", text)

    def run(self, *blocks: str) -> str:
        """Run command blocks, and return what they print."""
        # The tests run in the environment that this step creates.
        script = self._localise("".join(blocks)).replace("scripts/setup run\n", "")
        output = ""
        for part in filter(None, re.split(r"(?m)^(systemctl .*\n)", script)):
            if part.startswith("systemctl "):
                self._systemctl(*self._bash(f"echo {part}").split()[1:])
            else:
                output += self._bash(part)
        return output

    def create_databases(self, databases: PostgresServer, broker: RabbitServer) -> None:
        """Follow that section of the guide, with names that no other test uses."""
        [script] = steps("Create the databases and the broker's user")
        script = re.sub(r"(?<!/etc/)(?<!/opt/)\bsamtal", f"guide{uuid4().hex[:8]}", script)
        ports = {5432: databases.port, 5672: broker.nodes[0].port}
        for old, new in {**ports, 15672: broker.api.rpartition(":")[2]}.items():
            script = script.replace(f"127.0.0.1:{old}", f"127.0.0.1:{new}")
        self.run(script)
        databases.execute(*(self.root / "sql").read_text().splitlines())
        for line in (self.root / "rabbitmqctl").read_text().splitlines():
            broker.ctl(*line.split())

    def wait_until_ready(self) -> None:
        def is_ready(service: str) -> bool:
            ended = [name for name, each in self.processes.items() if each.poll() is not None]
            assert not ended, (self.root / "journal").read_text()[-3000:]
            try:
                return self.http.get(f"{self.url}/{service}/health/ready", timeout=60).ok
            except requests.ConnectionError:
                return False

        for service in SERVICES:
            eventually(lambda name=service: is_ready(name), f"{service} is ready")

    def close(self) -> None:
        for process in self.processes.values():
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        self.http.close()

    def _bash(self, script: str) -> str:
        command = ["bash", "-euc", script]
        done = subprocess.run(
            command, cwd=self.root, env=self.env, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, f"{script}\n{done.stdout}\n{done.stderr}"
        return done.stdout

    def _systemctl(self, verb: str, *arguments: str) -> None:
        for unit in arguments:
            if unit == "--now":
                continue
            if unit.endswith(".timer"):
                assert (self.root / "etc/systemd/system" / unit).exists()
            elif verb == "disable":
                self.processes[unit].terminate()
                assert self.processes.pop(unit).wait(TIMEOUT_SECONDS) == 0
            elif verb == "start":
                self._bash(self._script(unit, "{}"))
            else:
                self._start(unit)

    def _script(self, unit: str, command: str) -> str:
        """Return a script that runs the installed unit's commands in its environment."""
        folder = self.root / "etc/systemd/system"
        name, at, instance = unit.partition("@")
        text = (folder / f"{name}{at}.service").read_text().replace("%i", instance)
        text += (folder / "samtal-.service.d/hardening.conf").read_text()
        text += "".join(each.read_text() for each in folder.glob(f"{unit}.service.d/*.conf"))
        lines = ["set -a", f"CREDENTIALS_DIRECTORY={shlex.quote(str(self.root))}"]
        lines += [f". {file}" for file in re.findall(r"EnvironmentFile=(.*)", text)]
        lines += [f"cp {b} {a}" for a, b in re.findall(r"LoadCredential=(.*):(.*)", text)]
        return "\n".join([*lines, *map(command.format, re.findall(r"ExecStart=(.*)", text))])

    def _start(self, unit: str) -> None:
        # systemd's journal is a socket, which a program cannot open as /dev/stdout.
        reader, writer = socket.socketpair()
        with writer:
            self.processes[unit] = subprocess.Popen(
                ["bash", "-euc", self._script(unit, "exec {}")],
                cwd=self.root,
                env=self.env,
                stdout=writer.fileno(),
                stderr=writer.fileno(),
                start_new_session=True,
            )
        Thread(target=self._write_journal, args=[reader], daemon=True).start()

    def _write_journal(self, reader: socket.socket) -> None:
        with reader, (self.root / "journal").open("ab", buffering=0) as journal:
            while data := reader.recv(65536):
                journal.write(data)

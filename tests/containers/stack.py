"""Runs Samtal with Docker Compose from a copy of the project, as an operator would."""

import json
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from uuid import uuid4

import requests

from infra.config.secrets import Secrets
from infra.security.auth import Tokens
from infra.security.scopes import SCOPES
from tests.servers import free_ports
from tests.support.process import PROJECT, eventually

BASE = ("docker-compose.yml", "tests/containers/ports.yml")
CLUSTER = (*BASE, "tests/containers/cluster.yml")
NAME = os.environ.get("COMPOSE_PROJECT_NAME", "samtal-test")
"""Replaces `samtal` in the names of Compose projects, which must not be those of real ones."""
CLONED = (
    "docker-compose.yml",
    ".dockerignore",
    ".gitignore",
    "CHANGELOG.md",
    "pyproject.toml",
    "requirements.lock",
    "infra",
    "programmes",
    "samtal",
    "scripts",
    "services",
    "tests/containers",
    "web",
)
PUBLISHED = ("gateway", "broker", "prometheus")
GIT = ("git", "-c", "user.name=Developer", "-c", "user.email=developer@party.example")
COMMAND_TIMEOUT_SECONDS = 900
DAY = "2025-05-01"
YEAR = 2025
BRANCH = "1280"


def report(count: int = 1) -> dict[str, object]:
    return {"id": str(uuid4()), "unit": BRANCH, "arena": "door", "held_on": DAY, "count": count}


def is_well(output: str) -> bool:
    """Whether the doctor found nothing, apart from the age of this machine's cached base image."""
    return "All is well" in output or "needs attention: security updates." in output


class Failed(Exception):
    """A command failed. The message contains its output."""


@dataclass
class Stack:
    """A clone of the project and the containers that run from it."""

    folder: Path
    files: Sequence[str] = BASE
    http: requests.Session = field(default_factory=requests.Session)
    ports: Mapping[str, int] = field(
        default_factory=lambda: dict(zip(PUBLISHED, free_ports(len(PUBLISHED)), strict=True))
    )

    @classmethod
    @contextmanager
    def cloned(cls, folder: Path) -> Iterator["Stack"]:
        """Clone the project. On exit, remove the containers and their data."""
        stack = cls(folder / "samtal")
        stack.folder.mkdir()
        stack.copy()
        try:
            yield stack
        finally:
            stack.compose("down", "--volumes", "--timeout", "5")
            # Each run of the installer makes a new name, so these tags would pile up.
            project = stack.config()["name"]
            if project != NAME:
                listed = ("docker", "image", "ls", "--format", "{{.Repository}}:{{.Tag}}", project)
                for image in stack.run(*listed).split():
                    stack.run("docker", "image", "rm", image)

    def copy(self) -> None:
        """Copy the project's files into the clone."""
        for path in [path for pattern in CLONED for path in PROJECT.glob(pattern)]:
            if path.is_dir():
                ignored = shutil.ignore_patterns("__pycache__", "node_modules")
                shutil.copytree(path, self.folder / path.relative_to(PROJECT), ignore=ignored)
            else:
                shutil.copy(path, self.folder)
        self._replace("docker-compose.yml", "PROJECT:-samtal}", f"PROJECT:-{NAME}}}")
        self._replace("scripts/rehearse", "=samtal-rehearsal", f"={NAME}-rehearsal")

    def _replace(self, file: str, old: str, new: str) -> None:
        path = self.folder / file
        text = path.read_text("utf-8")
        assert old in text, f"{file} would use the name of a real project"
        path.write_text(text.replace(old, new), "utf-8")

    def add_remote(self) -> None:
        """Make the folder a git clone of a repository beside it, to which `publish` commits."""
        self.run("git", "init", "--initial-branch", "main")
        self.run("git", "add", "--all")
        self.run(*GIT, "commit", "--message", "Release")
        self.run("git", "clone", ".", "../remote")
        self.run("git", "remote", "add", "origin", "../remote")
        self.run("git", "fetch")
        self.run("git", "branch", "--set-upstream-to", "origin/main")

    def publish(self, files: Mapping[str, str]) -> str:
        """Commit these files, by path and text, to the remote. Returns the commit's short id."""
        for name, text in files.items():
            path = self.folder.with_name("remote") / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, "utf-8")
        self.run("git", "-C", "../remote", "add", "--all")
        self.run(*GIT, "-C", "../remote", "commit", "--message", "Change")
        return self.run("git", "-C", "../remote", "rev-parse", "--short", "HEAD").strip()

    def compose(self, *arguments: str) -> str:
        return self.run("docker", "compose", *arguments)

    def run(self, *arguments: str) -> str:
        """Run a command in the clone and return its stdout. Raise Failed with all its output."""
        result = subprocess.run(
            arguments,
            stdin=subprocess.DEVNULL,
            cwd=self.folder,
            env=self.env,
            capture_output=True,
            text=True,
            check=False,
            timeout=COMMAND_TIMEOUT_SECONDS,
        )
        if result.returncode:
            raise Failed(
                f"{arguments}: {result.returncode}\n{result.stdout}{result.stderr}"[-8000:]
            )
        return result.stdout

    @property
    def env(self) -> dict[str, str]:
        """The environment variables, including the ports that the test compose files publish."""
        ports = {f"{name.upper()}_PORT": str(port) for name, port in self.ports.items()}
        env = {**os.environ, **ports, "COMPOSE_FILE": ":".join(self.files)}
        env.pop("COMPOSE_PROJECT_NAME", None)
        return env

    def up(self, *arguments: str) -> None:
        """Start all containers and wait until they are healthy."""
        try:
            self.compose("up", "--detach", "--wait", *arguments)
        except Failed as error:
            logs = self.compose("logs", "--tail", "5", "--no-color")
            states = self.compose("ps", "--all", "--format", "{{.Name}}: {{.Status}}")
            raise Failed(f"{error}\n{logs[-12_000:]}\n{states}") from error
        self.authorise()

    def authorise(self) -> None:
        """Give `http` a party-wide token with all scopes. The first start makes the keys."""
        token = self.tokens().sign("test", " ".join(SCOPES), "SE", 7200)
        self.http.headers["Authorization"] = f"Bearer {token}"

    def samtal(self, *arguments: str) -> str:
        """Run a `samtal` command as the operator does."""
        return self.run("scripts/samtal", *arguments)

    def config(self) -> dict[str, Any]:
        """Return the merged Compose configuration."""
        config: dict[str, Any] = json.loads(self.compose("config", "--format", "json"))
        return config

    def secret(self, container: str, name: str) -> str:
        """Return the text of a file in a container's /run/secrets."""
        path = f"/volumes/{container}/{name}"
        return self.compose("run", "--rm", "--no-deps", "--no-TTY", "secrets", "cat", path).strip()

    def tokens(self) -> Tokens:
        """Return a token signer with the operator's key."""
        return Tokens(Secrets(signing_key=self.secret("operator", "signing_key")))

    def url(self, service: str = "gateway") -> str:
        """Return the local URL of a container's published port."""
        return f"http://127.0.0.1:{self.ports[service]}"

    def containers(self, service: str) -> list[str]:
        return self.compose("ps", "--quiet", service).split()

    def crash(self, service: str) -> None:
        """Kill a service's containers with SIGKILL from the host. Docker restarts them."""
        for container in self.containers(service):
            state = subprocess.run(
                ["docker", "inspect", "--format", "{{.State.Pid}}", container],
                capture_output=True,
                text=True,
                check=True,
            )
            os.kill(int(state.stdout), signal.SIGKILL)


class Caller:
    """An HTTP client that calls the gateway with a party-wide token and all scopes."""

    def __init__(self, stack: Stack) -> None:
        self._http = stack.http
        self.gateway = stack.url()

    def get(self, path: str) -> requests.Response:
        return self._http.get(self.gateway + path, timeout=60, allow_redirects=False)

    def post(self, path: str, body: object) -> requests.Response:
        return self._http.post(self.gateway + path, json=body, timeout=60)

    def log(self, report: dict[str, Any]) -> None:
        """Log a conversation report, retrying until the request succeeds."""

        def is_logged() -> bool:
            try:
                response = self.post("/campaign/conversations", report)
            except requests.ConnectionError:
                return False
            assert response.status_code in (200, 201, 429, 502, 503, 504), response.text
            return response.status_code in (200, 201)

        eventually(is_logged, "the report is logged", 180)

    def counted(self, unit: str = BRANCH) -> int:
        """Return the unit's conversation count from the metrics service."""
        response = self.get(f"/metrics/goals/conversations?unit={unit}&year={YEAR}")
        response.raise_for_status()
        return int(response.json()["value"])

    def await_count(self, total: int) -> None:
        """Wait until all events are counted, then assert that the branch's count is `total`."""

        def is_counted() -> bool:
            try:
                freshness = self.get("/metrics/freshness")
                return freshness.ok and freshness.json()["current"] and self.counted() >= total
            except requests.RequestException:
                return False

        eventually(is_counted, f"{total} are counted", 300)
        assert self.counted() == total

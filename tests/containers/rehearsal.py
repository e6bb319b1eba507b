"""Follows "Rehearse a restore" in docs/operating/back-up.md."""

import re
from collections.abc import Iterator
from contextlib import contextmanager

from tests.containers.machine import Machine
from tests.containers.stack import NAME, is_well
from tests.servers import free_ports
from tests.support.operating_guide import shell_blocks

REHEARSAL_PROJECT = f"{NAME}-rehearsal"
REHEARSER_EMAIL = "olle@example.org"
START, CHECK, REMOVE = (block for block in shell_blocks().values() if "scripts/rehearse" in block)


def type_in_clone(machine: Machine, commands: str, *answers: str) -> str:
    """Run commands that must succeed, and return their output."""
    result = machine.type(f"set -eo pipefail\ncd {machine.stack.folder}\n{commands}", *answers)
    assert result.returncode == 0, result.stdout
    return result.stdout


@contextmanager
def rehearse(machine: Machine) -> Iterator[str]:
    """Start the copy, and yield the link for signing in. Afterwards, check and remove the copy."""
    [port] = free_ports(1)
    export = f"export REHEARSAL_PORT={port}\n"
    try:
        output = type_in_clone(machine, export + START, "Olle Drift", REHEARSER_EMAIL, "Stockholm")
        [link] = re.findall(rf"http://localhost:{port}/start#\S+", output)
        yield link
        assert is_well(type_in_clone(machine, export + CHECK))
    finally:
        type_in_clone(machine, REMOVE)


def reaches_relay(machine: Machine, container: str) -> bool:
    """Return whether a container can connect to the mail server, which is outside its network."""
    address = (machine.relay.host, machine.relay.port)
    code = (
        f"import socket; socket.setdefaulttimeout(5); print(socket.socket().connect_ex({address}))"
    )
    return machine.stack.run("docker", "exec", container, "python", "-c", code).strip() == "0"


def describe_installation(machine: Machine) -> dict[str, object]:
    """Return what a rehearsal must leave as it was."""
    stack = machine.stack
    containers = sorted(stack.compose("ps", "--all", "--quiet").split())
    files = [
        stack.folder / ".env",
        *stack.folder.glob("secrets/*"),
        *stack.folder.glob("backups/*"),
    ]
    psql = ("exec", "-T", "postgres", "psql", "--username", "postgres", "membership", "--command")
    images = stack.run("docker", "images", "--format", "{{.Repository}} {{.ID}}", f"{NAME}*")
    return {
        "starts": stack.run("docker", "inspect", "--format", "{{.State.StartedAt}}", *containers),
        "volumes": stack.run("docker", "volume", "ls", "--filter", f"name=^{NAME}"),
        "images": sorted(images.splitlines()),
        "files": {file.name: file.stat().st_mtime_ns for file in files},
        "members": stack.compose(*psql, "SELECT id FROM member ORDER BY id"),
    }

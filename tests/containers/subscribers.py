"""Adds a subscriber to an installation in containers."""

from tests.containers.stack import Stack
from tests.support.ticker import read_settings


def add_subscriber(stack: Stack, *arguments: str) -> dict[str, str]:
    """Return the printed settings. The command learns the test's ports as it would from .env."""
    ports = [f"SAMTAL_PUBLIC_URL={stack.url()}", f"SAMTAL_BROKER_PORT={stack.ports['broker']}"]
    run = ["run", "--rm", "--no-deps", "-T", *(f"--env={setting}" for setting in ports), "migrate"]
    return read_settings(stack.compose(*run, "samtal", "subscriber", "add", *arguments))

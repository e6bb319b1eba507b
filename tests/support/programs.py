"""Finds out which of the programs that tests need are missing, and says how to install them."""

import os
import shutil
import subprocess
from collections.abc import Collection
from functools import cache
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]

HEADLESS_SHELL = "chromium-headless-shell"
"""Chromium without a user interface. It opens a page in half the CPU time."""

WHOLE_BROWSERS = ("chromium", "chromium-browser", "google-chrome", "google-chrome-stable")

COMMANDS = {
    "chromium": (HEADLESS_SHELL, *WHOLE_BROWSERS),
    "firefox": ("firefox-esr", "firefox"),
    "postgresql": ("initdb",),
    "rabbitmq": ("rabbitmq-server",),
    "webkit": ("WPEWebDriver",),
}
"""The commands of the programs that are not called by their name. Any one of them will do."""


@cache
def is_installed(program: str) -> bool:
    """Return whether the tests can use a program. Node.js needs the project's npm packages too."""
    # Debian keeps these folders off an ordinary user's PATH.
    folders = ["/usr/sbin", "/opt/rabbitmq/sbin", *Path("/usr/lib/postgresql").glob("*/bin")]
    path = os.pathsep.join(map(str, [*os.get_exec_path(), *folders]))
    if not any(shutil.which(name, path=path) for name in COMMANDS.get(program, [program])):
        return False
    if program == "docker":
        return _succeeds("docker", "version") and _succeeds("docker", "compose", "version")
    if program == "node":
        packages = ("scripts/node/node_modules", "examples/nodejs/node_modules")
        return all((PROJECT / folder).exists() for folder in packages)
    if program == "webkit":
        return find_wpe_browser() is not None
    return True


def find_wpe_browser() -> Path | None:
    """Return the oldest installed browser of WPE WebKit, or None. It is never on the PATH."""
    # Debian has a folder for each architecture, such as /usr/lib/x86_64-linux-gnu.
    patterns = ("lib/*/wpe-webkit-*/MiniBrowser", "lib*/wpe-webkit-*/MiniBrowser")
    return min((path for pattern in patterns for path in Path("/usr").glob(pattern)), default=None)


def installation_advice(missing: Collection[str]) -> str:
    """Return what to do about the missing programs, in one or two sentences."""
    advice = []
    if set(missing) - {"docker"}:
        advice.append("Run scripts/servers-install, which installs what is missing or says how to.")
    if "docker" in missing:
        advice.append("Install Docker with Compose, and start its engine.")
    return " ".join(advice)


def _succeeds(*command: str) -> bool:
    return subprocess.run(command, capture_output=True, check=False).returncode == 0

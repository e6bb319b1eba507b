"""Runs the test servers from the Docker Compose images instead of local installations.

The SERVERS environment variable names the folder where `scripts/current-servers` put the images.
The servers use the image's file system, but share this machine's processes, network and temporary
folders. Root access is required.
"""

import os
import tempfile
from pathlib import Path

FOLDER = os.environ.get("SERVERS")
ENTER = Path(__file__).with_name("enter-image")


def image_of(server: str) -> Path | None:
    return Path(FOLDER, server) if FOLDER else None


def command_in(image: Path, user: str, program: str) -> list[str]:
    """Return the command that runs a program from the image as the given user."""
    shared = tempfile.gettempdir()
    return ["unshare", "--mount", str(ENTER), str(image), shared, user, program]


def ids_of(image: Path, user: str) -> tuple[int, int]:
    """Return the uid and gid of a user in the image."""
    for line in (image / "etc/passwd").read_text().splitlines():
        name, _, uid, gid, *_ = line.split(":")
        if name == user:
            return int(uid), int(gid)
    raise LookupError(f"{image} has no user {user}")

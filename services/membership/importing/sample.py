"""The sample file. The demo is open to the public, so it accepts no other file."""

from base64 import b64encode
from pathlib import Path

from infra.errors import invalid

CONTENT = (Path(__file__).parent / "data" / "sample.csv").read_bytes()

REFUSAL = (
    "The demo imports only its sample file, since anybody can sign in to it. Download the sample "
    "and upload it unchanged, or start an empty installation."
)


def check_size(size: int) -> None:
    if size != len(CONTENT):
        raise invalid("size", REFUSAL)


def check_content(base64: str) -> None:
    if base64 != b64encode(CONTENT).decode():
        raise invalid("content", REFUSAL)

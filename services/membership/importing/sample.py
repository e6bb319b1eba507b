"""A sample file of members to import. The public demo accepts no other file."""

import csv
import io
from base64 import b64encode

from infra.core.errors import invalid
from infra.localisation.country.phones import example_phone
from infra.localisation.texts import TEXTS
from infra.programme.current import PROGRAMME


def _read_sample() -> bytes:
    """Return `sample.csv` from the party's configuration, or a CSV of one invented member."""
    own = PROGRAMME.folder / "sample.csv"
    if own.is_file():
        return own.read_bytes()
    row = {
        "member_number": "EX-1",
        "name": TEXTS["sample_name"],
        "email": "member@example.org",
        "phone": example_phone(),
        "unit": next((unit.name for unit in PROGRAMME.units if unit.kind == "branch"), ""),
        "joined_on": "2021-09-14",
        **dict.fromkeys(("paid_until", "street", "postal_code", "city"), ""),
    }
    text = io.StringIO()
    csv.writer(text).writerows([[TEXTS["member_list"][field] for field in row], row.values()])
    return text.getvalue().encode("utf-8-sig")


CONTENT = _read_sample()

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

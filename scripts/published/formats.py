"""Reads the formats' records, and checks what old and new replicas share during an upgrade.

A format is a commit whose data and published names are on record. See docs/compatibility.md.
"""

import re
from collections.abc import Collection, Iterator
from pathlib import Path

FOLDER = Path("docs/releases")

SURVIVED_BY: dict[str, int] = {}
"""Maps each withdrawn broker permission, lock or call to the first format that does not use it.

A key is the start of a recorded line, such as `call mail.get_paper_copy`, which covers that call's
fields too.
"""

HOW_TO_WITHDRAW = (
    "Keep it until a recorded format works without it, and then name that format in SURVIVED_BY "
    "in scripts/published/formats.py."
)


def read_records(root: Path) -> dict[int, str]:
    """Return each format's record by the format's number, oldest first."""
    paths = {int(path.stem): path for path in (root / FOLDER).glob("[0-9]*.txt")}
    return {number: paths[number].read_text(encoding="utf-8") for number in sorted(paths)}


def markdown_table(root: Path) -> list[str]:
    rows = ["| format | commit |", "| --- | --- |"]
    for number, record in read_records(root).items():
        [commit] = re.findall(r"(?m)^commit (\w{9})", record)
        rows.append(f"| {number} | `{commit}` |")
    return rows


def without_withdrawn(record: str, formats: Collection[int]) -> str:
    """Leave out the lines that one of the recorded `formats` has stopped using."""
    for start, number in SURVIVED_BY.items():
        if number in formats:
            record = re.sub(rf"(?m)^{re.escape(start)}([ .].*)?$", "", record)
    return record


def early_withdrawals(record: str, current: str) -> Iterator[str]:
    """Yield a message for each of the record's permissions and locks that `current` lacks."""
    kept = set(current.splitlines())
    for line in re.findall(r"(?m)^(?:permission|lock) .*", record):
        if line not in kept:
            yield f"{line}: the previous version may need it. {HOW_TO_WITHDRAW}"

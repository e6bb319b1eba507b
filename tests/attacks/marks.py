"""Test people with unique marker values, and a search for those markers in any output."""

import os
import random
import string
import subprocess
from base64 import b64encode
from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

LETTERS = 12

# The range of birth dates. No other test data uses these years.
FIRST_DAY = date(1931, 1, 1)
DAYS = 3650


class Person:
    """A test person with a unique, searchable marker in every personal field."""

    def __init__(self, chance: random.Random) -> None:
        self.given, self.family, self.mailbox, self.host, self.union = (
            word(chance) for _ in range(5)
        )
        self.born = FIRST_DAY + timedelta(days=chance.randrange(DAYS))
        self.number = personal_number(self.born, chance)
        digits = "".join(chance.choices(string.digits, k=7))
        self.phone = f"070-{digits[:3]} {digits[3:5]} {digits[5:]}"
        self.name = f"{self.given.title()} Ö {self.family.title()}"
        self.email = f"{self.mailbox}@{self.host}.se"

    def joining(self, unit: str, **changes: Any) -> dict[str, Any]:
        """Return a request body that registers this person as a member."""
        body = {
            "id": str(uuid4()),
            "unit": unit,
            "joined_on": "2024-05-06",
            "source": "digital",
            **self.personal(),
        }
        return {**body, **changes}

    def personal(self) -> dict[str, Any]:
        """Return the personal fields of a request body."""
        return {
            "name": self.name,
            "email": self.email,
            "phone": self.phone,
            "personal_number": self.number,
            "birth_date": self.born.isoformat(),
            "union": {"organisation": self.union, "consent_at": "2024-05-06T10:00:00Z"},
        }

    def marks(self) -> list[str]:
        """Return the lowercase strings that identify only this person."""
        digits = self.phone.replace("-", "").replace(" ", "")
        number = self.number.replace("-", "")
        words = [self.given, self.family, self.mailbox, self.host, self.union]
        # Omit the prefixes, so that the phone and personal numbers match in any format.
        numbers = [self.phone, digits[1:], number[2:], self.number[2:], self.born.isoformat()]
        return [*words, *numbers]


def word(chance: random.Random) -> str:
    """Return a random word that is long enough to be unique."""
    return "".join(chance.choices(string.ascii_lowercase, k=LETTERS))


def personal_number(born: date, chance: random.Random) -> str:
    """Return a personal number with a valid checksum, formatted as `19310102-1234`."""
    serial = f"{chance.randrange(1000):03}"
    digits = f"{born:%y%m%d}{serial}"
    doubled = (int(digit) * (2 - index % 2) for index, digit in enumerate(digits))
    check = -sum(value // 10 + value % 10 for value in doubled) % 10
    return f"{born:%Y%m%d}-{serial}{check}"


class Search:
    """Searches for markers in plain text, uppercase, UTF-16, hexadecimal and base64."""

    def __init__(self, marks: Iterable[str]) -> None:
        self._plain: dict[bytes, str] = {}
        self._exact: dict[bytes, str] = {}
        for mark in marks:
            self._plain[mark.lower().encode("utf-16-le")] = mark
            for text in {mark.encode(), mark.title().encode()}:
                self._plain |= {text.lower(): mark, text.hex().encode(): mark}
                self._exact |= dict.fromkeys(in_base64(text), mark)

    def __call__(self, data: bytes | str) -> set[str]:
        """Return the markers that occur in `data`."""
        raw = data.encode() if isinstance(data, str) else data
        small = raw.lower()
        matches = {mark for form, mark in self._plain.items() if form in small}
        return matches | {mark for form, mark in self._exact.items() if form in raw}

    def in_files(self, folder: Path, called: str = "*") -> dict[str, set[str]]:
        """Return the markers found in each file under `folder`, including in file names."""
        matches: dict[str, set[str]] = defaultdict(set)
        for path in folder.rglob(called):
            matches[str(path.relative_to(folder))] |= self(path.name)
        for forms, as_small in ((self._plain, True), (self._exact, False)):
            for name, form in _grep(folder, called, forms, as_small):
                matches[str(Path(name).relative_to(folder))].add(forms[form])
        return {name: marks for name, marks in matches.items() if marks}


def _grep(
    folder: Path, called: str, forms: Iterable[bytes], as_small: bool
) -> Iterator[tuple[str, bytes]]:
    """Yield (file name, matched form) for each match, using a single grep call."""
    options = ["-raoFZ", "--file=-", f"--include={called}", *(["-i"] if as_small else [])]
    result = subprocess.run(
        ["grep", *options, str(folder)],
        input=b"\n".join(forms),
        capture_output=True,
        env={**os.environ, "LC_ALL": "C"},
        check=False,
    )
    assert result.returncode < 2, result.stderr
    for line in result.stdout.splitlines():
        name, _, form = line.partition(b"\0")
        yield os.fsdecode(name), form.lower() if as_small else form


def in_base64(text: bytes) -> Iterator[bytes]:
    """Yield the base64 encoding of `text` for each of the three possible byte alignments."""
    for before in range(3):
        whole = b64encode(b"\0" * before + text).rstrip(b"=")
        # Trim both ends, because those characters also depend on the neighbouring bytes.
        yield whole[(0, 2, 3)[before] : -1]

"""Makes the stored changes of two runs comparable, and describes how they differ.

Each run draws its own ids and tokens, and happens at its own time. So an id that the case did not
begin with becomes `<id>`, a token becomes `<token>`, and a time becomes its distance from the start
of the case, in steps of five minutes.
"""

import json
import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping
from datetime import UTC, datetime, timedelta
from fnmatch import fnmatchcase
from functools import cache
from typing import Any

from infra.localisation.clock import TIME_ZONE
from infra.security.encryption import Cipher
from tests.support.clear_text import FERNET_PREFIX
from tests.support.process import DATA_KEY

ID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
TIME = re.compile(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?")
TOKEN = re.compile(r"(?<![\w<-])(?=[\w-]*(?:\d|[a-z][A-Z]))[\w-]{16,}", re.ASCII)
CODE = re.compile(r"(?m)^(?:\d ?){12}$|(?<=code=)\d+")
"""A mailed code has twelve digits. It stands on a line of its own, and in a link."""
CODE_NAME = re.compile(r"Kodnamn \w+ \d{4}")
UNIT_CODE = re.compile(r"(?:unit/)?([a-z0-9]+-(?:[0-9a-f]{4}){1,2})")
"""The code that a page makes for a new unit ends with a part of the form's id."""
CLOCK = re.compile(r"\b\d\d?[:.]\d\d\b")
TIME_STEP = timedelta(minutes=5)
MAX_LINES = 12
CIPHER = Cipher([DATA_KEY])

Changes = Mapping[str, tuple[list[dict[str, Any]], list[dict[str, Any]]]]
"""The rows that each table has lost and gained."""


class Comparison:
    def __init__(self, earlier_state: str) -> None:
        self._earlier_state = earlier_state
        self._known_ids = set(ID.findall(earlier_state))
        self._started_at = datetime.now(UTC) - timedelta(minutes=1)

    def differences(self, expected: Changes, found: Changes, left_out: Collection[str]) -> str:
        """Return the rows that differ, or an empty text."""
        runs = [list(self._lines(changes, tuple(left_out))) for changes in (expected, found)]
        without_ids = [[(self._hide_ids(line), sign) for line, sign in run] for run in runs]
        return _describe(*without_ids) or _describe(*map(self._name_ids_by_use, runs))

    def has_new_id(self, text: str) -> bool:
        return not self._known_ids.issuperset(ID.findall(text))

    def plain_words(self, text: str) -> str:
        """Return what a page says, without that which differs between runs."""
        return CLOCK.sub("<time>", self._hide_ids(self._plain_text(text)))

    def _lines(self, changes: Changes, left_out: tuple[str, ...]) -> Iterator[tuple[str, int]]:
        """Yield each row as a line, with -1 if it was lost and 1 if it was gained."""
        for table, (lost, gained) in changes.items():
            if not is_left_out(table, left_out):
                has_versions = f"{table} but the last" in left_out
                for sign, rows in ((-1, lost), (1, gained[-1:] if has_versions else gained)):
                    for row in rows:
                        if is_row_left_out(table, row, left_out):
                            continue
                        plain = self._plain(row, table, left_out)
                        yield f"{table} {json.dumps(plain, ensure_ascii=False)}", sign

    def _plain(self, value: Any, table: str, left_out: tuple[str, ...]) -> Any:
        value = decoded(value)
        if isinstance(value, dict):
            kept = [key for key in sorted(value) if not is_left_out(f"{table}.{key}", left_out)]
            return {key: self._plain(value[key], table, left_out) for key in kept}
        if isinstance(value, list | tuple):
            return [self._plain(item, table, left_out) for item in value]
        if isinstance(value, bytes):
            return "<bytes>"
        if value is None or isinstance(value, int | float):
            return value
        return self._plain_text(str(value))

    def _plain_text(self, text: str) -> str:
        unit_code = UNIT_CODE.fullmatch(text)
        if unit_code and unit_code[1] not in self._earlier_state:
            return "<unit code>"
        text = CODE_NAME.sub("<code name>", text)
        text = CODE.sub("<code>", TIME.sub(self._plain_time, text))
        return TOKEN.sub(self._plain_token, CLOCK.sub(self._plain_clock, text))

    def _plain_clock(self, match: re.Match[str]) -> str:
        """Hide a time of day at which the case has been running, as in "changed at 11.01"."""
        hour, minute = map(int, re.split("[:.]", match[0]))
        start = self._started_at.astimezone(TIME_ZONE)
        since_start = timedelta(hours=hour - start.hour, minutes=minute - start.minute)
        is_now = since_start % timedelta(days=1) <= datetime.now(UTC) - start + timedelta(minutes=1)
        return "<time>" if is_now else match[0]

    def _plain_time(self, match: re.Match[str]) -> str:
        time = datetime.fromisoformat(match[0])
        steps = (time.replace(tzinfo=time.tzinfo or UTC) - self._started_at) // TIME_STEP
        return f"<now{steps * TIME_STEP.seconds // 60:+} min>" if steps else "<now>"

    def _plain_token(self, match: re.Match[str]) -> str:
        is_kept = ID.search(match[0]) or match[0] in self._earlier_state
        return match[0] if is_kept else "<token>"

    def _hide_ids(self, text: str, names: Mapping[str, str] | None = None) -> str:
        def replace(match: re.Match[str]) -> str:
            if match[0] in self._known_ids:
                return match[0]
            return names[match[0]] if names else "<id>"

        return ID.sub(replace, text)

    def _name_ids_by_use(self, lines: list[tuple[str, int]]) -> list[tuple[str, int]]:
        """Name each new id after the rows that hold it, so that a wrong reference shows."""
        uses = defaultdict(list)
        for line, _ in lines:
            for place, found in enumerate(ID.findall(line)):
                uses[found].append((self._hide_ids(line), place))
        names = {found: f"<id {hash(tuple(sorted(uses[found]))) % 10**6}>" for found in uses}
        return [(self._hide_ids(line, names), sign) for line, sign in lines]


def decoded(value: Any) -> Any:
    """Return a column's value decrypted, and as an object if it is the JSON text of one."""
    if isinstance(value, str) and value.startswith(FERNET_PREFIX.decode()):
        value = value.encode()
    if isinstance(value, bytes) and value.startswith(FERNET_PREFIX):
        value = CIPHER.decrypt(value)
    if isinstance(value, str) and value.startswith('{"'):
        value = json.loads(value)
    return value


@cache
def is_left_out(name: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns)


def is_row_left_out(table: str, row: Mapping[str, Any], patterns: tuple[str, ...]) -> bool:
    facts = {f"{'where' if value else 'without'} {column}" for column, value in row.items()}
    facts |= {f"where {column} is {value}" for column, value in row.items()}
    rules = [rule.removeprefix(f"{table} ") for rule in patterns if rule.startswith(f"{table} ")]
    return any(facts.issuperset(rule.split(" and ")) for rule in rules)


def _describe(expected: list[tuple[str, int]], found: list[tuple[str, int]]) -> str:
    surplus: Counter[str] = Counter()
    for line, sign in found:
        surplus[line] += sign
    for line, sign in expected:
        surplus[line] -= sign
    lines = [
        f"  {'extra  ' if count > 0 else 'missing'} {abs(count)} x {line[:900]}"
        for line, count in sorted(surplus.items())
        if count
    ]
    tables = sorted({line.split()[3] for line in lines})
    rest = [f"  and more, in {', '.join(tables)}"] if len(lines) > MAX_LINES else []
    return "\n".join(lines[:MAX_LINES] + rest)

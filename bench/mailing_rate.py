"""Measures how fast a mailing is sent with the rate limit out of the way.

The timed mailing is the second, after PostgreSQL has gathered its statistics on an empty queue.
"""

from collections.abc import Iterator
from pathlib import Path

from bench import mailing
from bench.results import Results, Row, speed_row
from infra.mail_settings import MAX_RATE

MEMBERS = 20_000


def measure(home: Path) -> Results:
    return mailing.measure(home, MEMBERS, MAX_RATE, is_second=True)


def rows(results: Results) -> Iterator[Row]:
    members = results["members"]
    own, plain = (members / results[each] for each in ("seconds", "smtplib_seconds"))
    label = f"a mailing to {members:,} members with the limit off, against a plain smtplib loop"
    yield speed_row(label, [own], [plain], 0.25)

"""Measures how fast a mailing is sent with the rate limit out of the way."""

from collections.abc import Iterator
from pathlib import Path

from bench import mailing
from bench.results import Results, Row
from infra.mail_settings import MAX_RATE

MEMBERS = 20_000


def measure(home: Path) -> Results:
    return mailing.measure(home, MEMBERS, MAX_RATE)


def rows(results: Results) -> Iterator[Row]:
    members = results["members"]
    own, plain = (members / results[each] for each in ("seconds", "smtplib_seconds"))
    label = f"a mailing to {members:,} members with the limit off"
    yield Row(label, f"{own:,.0f} messages/s (a plain loop: {plain:,.0f})")

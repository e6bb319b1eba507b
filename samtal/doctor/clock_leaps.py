"""Reports the jobs that wait because the clock has leapt ahead."""

import math
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import datetime

import click

from infra.localisation import clock
from samtal.client import Client, Json
from samtal.doctor.finding import Finding


def findings(client: Client, running: Iterable[str]) -> Iterator[Finding]:
    """Yield one task for all the services whose jobs wait, or nothing."""
    leaps: dict[str, Json] = {}
    for service in running:
        # The other checks name a service that does not answer.
        with suppress(click.ClickException):
            if leap := client.get_once(service, "/jobs").get("clock_leap"):
                leaps[service] = leap
    if not leaps:
        return
    longest = max(leaps.values(), key=lambda leap: leap["seconds_left"])
    trusted_day = clock.day_of(datetime.fromisoformat(longest["trusted_at"]))
    shown_day = clock.day_of(datetime.fromisoformat(longest["now"]))
    waiting = "; ".join(f"{name}: {', '.join(leap['jobs'])}" for name, leap in leaps.items())
    text = (
        f"it has leapt from {trusted_day} to {shown_day}, so nothing is erased, pruned or closed, "
        "and earlier mail is not sent. If the date is wrong, run: timedatectl set-ntp true. If it "
        f"is right, all goes on after {math.ceil(longest['seconds_left'] / 3600)} more hours, or "
        "when you give today's date to: samtal confirm-clock. "
        f"These jobs wait. {waiting}"
    )
    yield Finding(True, "clock", text, remark="to do")

"""Checks of clocks and disks."""

import shutil
from collections.abc import Callable
from datetime import datetime, timedelta
from pathlib import Path

import click

from infra import clock

MAX_CLOCK_DIFFERENCE = timedelta(seconds=5)
MIN_FREE_SHARE = 0.05
GB = 10**9


def check_clock(read: Callable[[], datetime | None]) -> str:
    """Raise ClickException if a remote clock differs too much from the local clock.

    `read` is a function that returns the remote time.
    """
    before = clock.now()
    other = read()
    after = clock.now()
    if other is None:
        return "its clock is unknown"
    difference = other - after if other > after else min(other - before, timedelta())
    if abs(difference) > MAX_CLOCK_DIFFERENCE:
        direction = "ahead of" if difference > timedelta() else "behind"
        raise click.ClickException(
            f"its clock is {abs(difference).total_seconds():.0f} s {direction} this machine's. "
            "Tokens and deadlines depend on it. Synchronise both: timedatectl set-ntp true"
        )
    return "its clock is correct"


def check_disk(folder: Path) -> str:
    usage = shutil.disk_usage(folder)
    text = f"{usage.free / GB:.1f} of {usage.total / GB:.1f} GB free"
    if usage.free < MIN_FREE_SHARE * usage.total:
        raise click.ClickException(
            f"{text}. Free some space, or move {folder} to a larger disk. On a full disk, the "
            "services refuse writes, and lose nothing"
        )
    return text

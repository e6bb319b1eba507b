"""Checks of clocks and disks."""

import shutil
from collections.abc import Callable
from datetime import datetime, timedelta
from pathlib import Path

import click

from infra.localisation import clock
from infra.observability.remedies import is_compose

MAX_CLOCK_DIFFERENCE = timedelta(seconds=5)
MIN_FREE_SHARE = 0.05
GB = 10**9

MIN_FREE_IN_COMPOSE_BYTES = 2 * GB
"""The free disk space that Compose needs: twice the level at which RabbitMQ blocks publishing."""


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
    """Describe the free space on the disk of `folder`. Raises ClickException if it is nearly full.

    In Docker Compose, all volumes share one disk, so checking any `folder` covers them all.
    """
    usage = shutil.disk_usage(folder)
    text = f"{usage.free / GB:.1f} of {usage.total / GB:.1f} GB free"
    needed_bytes = MIN_FREE_IN_COMPOSE_BYTES if is_compose() else 0
    if usage.free < max(MIN_FREE_SHARE * usage.total, needed_bytes):
        remedy = "enlarge the server's disk" if is_compose() else f"move {folder} to a larger disk"
        raise click.ClickException(
            f"{text}. Free some space, or {remedy}. On a full disk, the services refuse writes, "
            "and lose nothing. Afterwards, run samtal doctor again, to see what needs a restart"
        )
    return text

"""Warns when the running container images are so old that they probably lack security fixes."""

import os
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

from infra.localisation import clock
from infra.observability.remedies import is_compose
from samtal.doctor.finding import UPDATES, Finding

MAX_AGE = timedelta(days=92)

BASE_IMAGE = "Samtal's base image"

PACKAGE_LIST = Path("/var/lib/dpkg/status")
"""A file whose modification time shows when the container's base image was built."""


def findings() -> Iterator[Finding]:
    """Yield one finding about the images' age, or none outside a container.

    Old images are no failure, because the installation still works. Only Samtal's base image makes
    the finding a "to do", since the watcher cannot see the others, and must agree with the doctor.
    """
    if not (is_compose() or "KUBERNETES_SERVICE_HOST" in os.environ):
        return
    dates = _read_dates()
    old = [f"{name} ({at:%Y-%m-%d})" for name, at in dates.items() if at < clock.now() - MAX_AGE]
    if not old:
        yield Finding(True, UPDATES, f"the oldest image is from {min(dates.values()):%Y-%m-%d}")
        return
    remedy = "Run: scripts/upgrade" if is_compose() else "Build with --pull, and deploy again"
    text = f"these images are over three months old, and may lack security fixes: {', '.join(old)}"
    is_base_old = dates[BASE_IMAGE] < clock.now() - MAX_AGE
    yield Finding(True, UPDATES, f"{text}. {remedy}", remark="to do" if is_base_old else "note")


def _read_dates() -> dict[str, datetime]:
    """Return when each container image was built, by image name.

    A container cannot ask Docker about the other containers, so scripts/samtal lists their images
    in SAMTAL_IMAGES, in the form `nginx:1.30=2026-08-04T01:02:03Z`.
    """
    dates = {BASE_IMAGE: datetime.fromtimestamp(PACKAGE_LIST.stat().st_mtime, UTC)}
    for word in os.environ.get("SAMTAL_IMAGES", "").split():
        name, _, built_at = word.partition("=")
        dates[name] = datetime.fromisoformat(built_at)
    return dates

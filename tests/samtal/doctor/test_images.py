"""The doctor warns about container images that are more than three months old."""

import os
from datetime import timedelta
from pathlib import Path

import pytest

from infra.localisation import clock
from samtal.doctor import images


@pytest.mark.parametrize(
    ("base_days", "nginx_days", "named", "remark"),
    [
        (80, 80, [], None),
        (100, 80, ["Samtal's base image"], "to do"),
        (80, 100, ["nginx:1.30"], "note"),
    ],
)
def test_only_old_images_are_named(
    base_days: int,
    nginx_days: int,
    named: list[str],
    remark: str | None,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    base, nginx = (clock.now() - timedelta(days=days) for days in (base_days, nginx_days))
    os.utime(tmp_path, (base.timestamp(), base.timestamp()))
    monkeypatch.setattr(images, "PACKAGE_LIST", tmp_path)
    monkeypatch.setenv("SAMTAL_INSTALLATION", "compose")
    # Docker gives nanoseconds.
    monkeypatch.setenv("SAMTAL_IMAGES", f"nginx:1.30={nginx:%Y-%m-%dT%H:%M:%S}.123456789Z ")
    [finding] = images.findings()
    assert finding.ok is True
    assert finding.remark == remark
    assert [name for name in ("Samtal's base image", "nginx:1.30") if name in finding.text] == named

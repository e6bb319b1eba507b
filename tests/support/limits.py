"""Lowers the daily limit on a person's own actions, so that a test reaches it quickly."""

import pytest

from infra.database import attempts


def allow_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(attempts, "MAX_DAILY_OWN_ACTIONS", 1)

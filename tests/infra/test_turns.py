from unittest.mock import Mock

import pytest

from infra import turns


def test_others_run_once_for_each_turn(monkeypatch: pytest.MonkeyPatch) -> None:
    time = Mock()
    monkeypatch.setattr(turns, "time", time)
    monkeypatch.setattr(turns, "_turn_ends_at", 0.0)
    pauses = []
    for elapsed_turns in (0, 0.9, 1.1, 2, 2.2):
        time.monotonic.return_value = elapsed_turns * turns.TURN_SECONDS
        turns.give_way()
        pauses.append(time.sleep.call_count)
    assert pauses == [1, 1, 2, 2, 3]

from unittest.mock import Mock

import pytest

from infra.core import green_threads


def test_others_run_once_per_time_slice(monkeypatch: pytest.MonkeyPatch) -> None:
    time = Mock()
    monkeypatch.setattr(green_threads, "time", time)
    monkeypatch.setattr(green_threads, "_slice_ends_at", 0.0)
    pauses = []
    for elapsed_slices in (0, 0.9, 1.1, 2, 2.2):
        time.monotonic.return_value = elapsed_slices * green_threads.TIME_SLICE_SECONDS
        green_threads.cooperative_yield()
        pauses.append(time.sleep.call_count)
    assert pauses == [1, 1, 2, 2, 3]

import pytest

from infra.core.chunks import in_chunks
from tests.support.switches import count_switches


@pytest.mark.parametrize(("count", "parts"), [(0, []), (2, [[0, 1]]), (5, [[0, 1], [2, 3], [4]])])
def test_other_requests_run_only_between_chunks(count: int, parts: list[list[int]]) -> None:
    with count_switches() as switches:
        seen = [(switches.call_count, part) for part in in_chunks(range(count), 2)]
    assert seen == list(enumerate(parts))
    assert switches.call_count == len(parts[1:])

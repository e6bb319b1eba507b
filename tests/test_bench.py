"""A smoke test for the benchmarks, which are otherwise run by hand."""

import json

import bench.__main__ as bench


def test_stored_benchmark_results_can_be_rendered() -> None:
    results = json.loads(bench.RESULTS.read_text(encoding="utf-8"))
    assert set(results) == set(bench.PARTS)
    for name, part in bench.PARTS.items():
        assert [*part.rows(results[name])]

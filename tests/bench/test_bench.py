"""Tests the benchmark results table. The benchmarks themselves are run manually."""

import json

import pytest

import bench.__main__ as bench
from bench import counting


def test_performance_document_matches_stored_results() -> None:
    results = json.loads(bench.RESULTS.read_text(encoding="utf-8"))
    assert bench.render_table(results) in bench.DOCUMENT.read_text(encoding="utf-8")


@pytest.mark.parametrize(("pika", "nodejs", "met"), [(9, 10, True), (11, 9, False), (9, 11, False)])
def test_benchmark_fails_if_slower_than_pika_or_nodejs(pika: int, nodejs: int, met: bool) -> None:
    rates = {"samtal": [10], "pika": [pika], "nodejs": [nodejs], "nameko": [1]}
    *_, verdict = counting.rows({"events": 100, "per_second": rates})
    assert verdict.met is met

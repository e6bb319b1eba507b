"""Tests when and how the results of the benchmark at full size are shown."""

import pytest

from bench.full_size import imports, report
from bench.full_size.parts import PARTS
from bench.results import Results


def new_results(members: int = report.FULL_SIZE) -> Results:
    parts = {name: {size: {"load_before": 0} for size in report.SIZES} for name in PARTS}
    conditions = {"commit": "abc", "machine": "Linux", "python": "CPython"}
    return {"conditions": conditions, "date": "2026-01-01", "members": members, "parts": parts}


def new_job(processor_seconds: float, peak_mb: int = 200) -> Results:
    return {
        "service": "membership",
        "items": 1000,
        "seconds": 50,
        "processor_seconds": {"membership": processor_seconds, "metrics": processor_seconds},
        "database_seconds": 10,
        "before_mb": {"membership": 100},
        "peak_mb": {"membership": peak_mb, "metrics": 999},
        "after_mb": {"membership": 150},
        "longest_write_seconds": {"membership": 0.25, "campaign": 1.5},
        "refused_writes": ["/members: 503"],
    }


@pytest.mark.parametrize(("members", "is_published"), [(100_000, True), (10_000, False)])
def test_only_the_full_size_is_published(members: int, is_published: bool) -> None:
    assert report.is_publishable(new_results(members)) is is_published


def test_interrupted_run_is_not_published() -> None:
    results = new_results()
    del results["parts"]["merge"]["full"]
    assert not report.is_publishable(results)


def test_failed_part_is_reported_and_not_published() -> None:
    results = new_results()
    results["parts"]["merge"]["tenth"]["error"] = "TimeoutError()"
    assert "The part `merge` **failed**" in report.render(results)
    assert not report.is_publishable(results)


def test_job_is_shown_with_its_growth_and_its_longest_write() -> None:
    assert report.job_cells(new_job(45, peak_mb=300), new_job(5)) == [
        "1,000 (20.0 a second)",
        "50.0 s",
        "90.0 and 10.0 s",
        "5.00 ×",
        "100, 300, 150 MB",
        "1.50 ×",
        "1.50 s, **1 refused**",
    ]


def test_import_is_compared_with_the_plain_script() -> None:
    results = new_results()
    jobs = {imports.IMPORT: new_job(20), imports.PLAIN_SCRIPT: new_job(10)}
    results["parts"]["import"]["full"]["jobs"] = jobs
    sentence = "The import takes 2.00 × the processor time of the plain script"
    assert sentence in report.render(results)


@pytest.mark.parametrize(("min_seconds", "is_shown"), [(50, True), (51, False)])
def test_short_job_can_be_left_out(min_seconds: int, is_shown: bool) -> None:
    results = new_results()
    results["parts"]["merge"]["full"]["jobs"] = {"merging": new_job(10)}
    assert ("| merging |" in report.render(results, min_seconds)) is is_shown


def test_ten_slowest_reads_have_their_slowest_reader_and_leave_out_files() -> None:
    reads = {f"GET /{ms}": {"party": {"ms": ms, "is_file": False}} for ms in range(12)}
    reads["GET /0"]["district"] = {"ms": 500, "is_file": False}
    reads["GET /a.csv"] = {"party": {"ms": 9000, "is_file": True}}
    others = [(f"GET /{ms}", "party") for ms in range(11, 2, -1)]
    assert report.slowest_reads(reads) == [("GET /0", "district"), *others]


def test_read_is_listed_if_the_party_gets_no_answer() -> None:
    results = new_results()
    results["parts"]["reads"]["full"]["reads"] = {
        "GET /slow": {"party": {"refusal": "503"}, "district": {}},
        "GET /never": {"party": {"refusal": "404"}},
        "GET /quick": {"party": {}, "district": {"refusal": "403"}},
    }
    assert report.render_refusals(results).splitlines() == [
        "Not answered for the party: GET /slow: 503",
        "Not answered for any reader: GET /never: 404",
    ]

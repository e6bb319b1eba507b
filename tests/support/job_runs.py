"""Runs a job's function with the handling of bad records, but without a service."""

from collections.abc import Callable

from infra.database.job_records import CURRENT, JobRecords


def run_job(call: Callable[[], bool]) -> list[type[Exception]]:
    """Call the function until it has no more work. Returns the error of each skipped record."""
    records = JobRecords()
    token = CURRENT.set(records)
    try:
        return [type(error) for error in records.run(call) if error]
    finally:
        CURRENT.reset(token)

"""Tests that a job skips its bad records, and handles all the others."""

from collections.abc import Collection

import pytest
from sqlalchemy import select
from sqlalchemy.exc import OperationalError

from infra.database import Database, job_records
from infra.database.job_records import skip_failed_records, take, take_batch
from infra.database.restarts import ProcessStart as Row
from infra.localisation import clock
from tests.support.job_runs import run_job

BATCH_SIZE = 4


@pytest.mark.parametrize("bad", ["c", "abcdej"])
def test_only_bad_records_remain_even_if_they_fill_a_batch(
    database: Database, bad: Collection[str]
) -> None:
    def sweep() -> bool:
        with database.transaction() as session:
            query = select(Row).order_by(Row.place).limit(BATCH_SIZE)
            rows = take_batch(session, query.with_for_update(skip_locked=True), id_column=Row.place)
            for row in rows:
                if row.place in bad:
                    row.crashes = None  # type: ignore[assignment]  # This fails at the commit.
                else:
                    session.delete(row)
        return len(rows) == BATCH_SIZE

    with database.transaction() as session:
        for name in "abcdefghijk":
            session.add(Row(place=name, started_at=clock.now(), has_stopped=True, crashes=0))
    assert len(run_job(sweep)) == len(bad)
    with database.read_only() as session:
        assert set(session.scalars(select(Row.place))) == set(bad)


@pytest.mark.parametrize(
    ("error", "tried"), [(OperationalError("", {}, OSError()), [0]), (KeyError(), [0, 1, 2])]
)
def test_outage_or_too_many_bad_records_fail_the_job(
    monkeypatch: pytest.MonkeyPatch, error: Exception, tried: list[int]
) -> None:
    seen = []

    def sweep() -> bool:
        for number in skip_failed_records(range(9), "number"):
            seen.append(number)
            raise error
        return False

    monkeypatch.setattr(job_records, "MAX_SKIPPED", 2)
    with pytest.raises(type(error)):
        run_job(sweep)
    assert seen == tried


def test_run_ends_if_a_skipped_record_fails_again() -> None:
    def send() -> bool:
        take("message", 1)
        raise KeyError

    with pytest.raises(KeyError):
        run_job(send)

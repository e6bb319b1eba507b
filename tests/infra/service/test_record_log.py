"""Tests that a job, such as an import, logs one summary for all its batches."""

from pathlib import Path

import pytest
from nameko.containers import ServiceContainer
from structlog.testing import capture_logs

from infra import config
from infra.observability import record_log
from infra.observability.record_log import Record
from infra.service import timer
from infra.service.record_log import RecordLog
from tests.support.databases import new_database


def test_job_logs_one_summary_for_its_run(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    new_database(config.load().database("membership"), "membership").close()
    units = ["1281", "1280", "1280"]

    class Importer:
        name = "membership"
        records = RecordLog()

        @timer(interval=3600)
        def apply(self) -> bool:
            record_log.note([Record("join", "counted", units.pop())])
            return bool(units)

    container = ServiceContainer(Importer, {})
    container.extensions.all.setup()
    [job] = container.entrypoints
    with capture_logs() as lines:
        job.handle_timer_tick()

    [line] = lines
    assert line["totals"] == [
        {"record": "join", "outcome": "counted", "unit": "1280", "records": 2},
        {"record": "join", "outcome": "counted", "unit": "1281", "records": 1},
    ]

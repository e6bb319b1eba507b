"""Runs each periodic job once, and writes its milliseconds to the JSON file that is named.

`growth` starts this as a process of its own, because hosting a service needs eventlet's patches.
"""

from importlib import import_module

import_module("infra.startup.runner")  # This import applies the patches, so it must come first.

# ruff: noqa: E402
import json
import sys
import time
from pathlib import Path

from nameko.containers import ServiceContainer
from sqlalchemy import text

from infra import config
from infra.service.job import Job
from infra.workers import container_config, run_worker
from samtal.installation.run import service_class

MIN_INTERVAL_SECONDS = 60
"""More frequent jobs only poll a queue."""


def time_jobs() -> dict[str, int]:
    times = {}
    for name in config.SERVICES:
        container = ServiceContainer(service_class(name), container_config(config.load(), name))
        # The container is not started, so it neither listens nor runs jobs by itself.
        container.extensions.all.setup()
        for job in container.entrypoints:
            if isinstance(job, Job) and job.interval >= MIN_INTERVAL_SECONDS:
                if job.method_name == "count_segments":
                    # This job does nothing if it has already run today.
                    with job.resources.database.transaction() as session:
                        session.execute(text("UPDATE segment_run SET counted_on = NULL"))
                start = time.perf_counter()
                while run_worker(job, (), {}):
                    pass
                times[f"{name}.{job.method_name}"] = round((time.perf_counter() - start) * 1000)
    return times


if __name__ == "__main__":
    Path(sys.argv[1]).write_text(json.dumps(time_jobs(), sort_keys=True), encoding="utf-8")

"""Runs a service whose infrequent jobs run only at startup and when the benchmark asks."""

# This import patches the standard library for eventlet, so it must be the first.
import samtal.installation.runner  # noqa: F401

# isort: split
import os
import sys

from samtal.main import main
from tests.support import job_control
from tests.support.process import JOBS_PORT_VARIABLE

if __name__ == "__main__":
    service = sys.argv[-1]
    os.environ[JOBS_PORT_VARIABLE] = os.environ[f"BENCH_{service.upper()}_JOBS_PORT"]
    job_control.install()
    main()

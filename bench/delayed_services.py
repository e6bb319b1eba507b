"""Runs `samtal` with a pause after each SQL statement, so that locks alone limit its speed."""

# This import patches the standard library for eventlet, so it must be the first.
import samtal.installation.runner  # noqa: F401

# isort: split
import time

from sqlalchemy import Engine, event

from samtal.main import main

DELAY_SECONDS = 0.02

if __name__ == "__main__":
    event.listen(Engine, "after_cursor_execute", lambda *_: time.sleep(DELAY_SECONDS))
    main()

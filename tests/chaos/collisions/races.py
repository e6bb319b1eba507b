"""Makes rare races common in the services' processes, without changing what they do."""

import random
import time

from sqlalchemy import Engine, event

from infra.events import inbox

VARIABLE = "TEST_COLLISIONS"
"""The environment variable that makes `tests/chaos/command.py` call `widen`."""

BLOCK_POSITIONS = 4
"""With this many markers in a row, replicas begin a new row all the time."""

PAUSE_SECONDS = 0.05
PAUSE_SHARE = 0.15


def widen() -> None:
    """Make the rows of markers small, and let transactions pause while they hold their locks."""
    inbox.BLOCK_POSITIONS = BLOCK_POSITIONS

    @event.listens_for(Engine, "after_cursor_execute", named=True)
    def pause(statement: str, **_: object) -> None:
        takes_lock = "FOR UPDATE" in statement or "ON CONFLICT" in statement
        if takes_lock and random.random() < PAUSE_SHARE:
            time.sleep(PAUSE_SECONDS)

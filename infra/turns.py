"""Lets other requests run during a computation whose cost depends on the caller's input."""

import time

TURN_SECONDS = 0.005

_turn_ends_at = 0.0


def give_way() -> None:
    """Let other green threads run, at most once every TURN_SECONDS.

    The call is cheap, so it can be made in every iteration of a long loop. An open transaction
    keeps its locks during the pause.
    """
    global _turn_ends_at  # noqa: PLW0603
    if time.monotonic() >= _turn_ends_at:
        # In a service, eventlet's `sleep` switches to another green thread.
        time.sleep(0)
        _turn_ends_at = time.monotonic() + TURN_SECONDS

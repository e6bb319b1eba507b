"""Lets other requests run during a computation whose cost depends on the caller's input."""

import time

TIME_SLICE_SECONDS = 0.005

_slice_ends_at = 0.0


def cooperative_yield() -> None:
    """Let other green threads run, at most once every TIME_SLICE_SECONDS.

    The call is cheap, so it can be made in every iteration of a long loop. An open transaction
    keeps its locks during the pause.
    """
    global _slice_ends_at  # noqa: PLW0603
    if time.monotonic() >= _slice_ends_at:
        # In a service, eventlet's `sleep` switches to another green thread.
        time.sleep(0)
        _slice_ends_at = time.monotonic() + TIME_SLICE_SECONDS

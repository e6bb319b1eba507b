"""Ids of new rows and events."""

from uuid import UUID

from uuid_utils.compat import uuid7


def new_id() -> UUID:
    """Return a UUIDv7, so that rows created together are adjacent in the index."""
    return uuid7()

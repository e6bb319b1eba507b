"""One cache of compiled SQL for all databases of a test process.

SQLAlchemy keeps one cache per engine, and most tests create an engine. Compiling the same
statements again took an eighth of their time.
"""

from typing import Any

from sqlalchemy import Connection, Engine, event

Key = tuple[Any, ...]
"""SQLAlchemy's cache key. It begins with the engine's own instance of the dialect."""


class StatementCache(dict[Key, Any]):
    """A compiled SQL cache keyed by dialect class instead of dialect instance."""

    def get(self, key: Key, default: Any = None) -> Any:
        return super().get(_with_dialect_class(key), default)

    def __setitem__(self, key: Key, compiled: Any) -> None:
        super().__setitem__(_with_dialect_class(key), compiled)


def share_between_engines() -> None:
    cache = StatementCache()

    @event.listens_for(Engine, "engine_connect")
    def use_cache(connection: Connection) -> None:
        connection.execution_options(compiled_cache=cache)


def _with_dialect_class(key: Key) -> Key:
    dialect, *statement = key
    return (type(dialect), *statement)

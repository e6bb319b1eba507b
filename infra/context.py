"""The request, event or job that the current thread works on, for its log lines and events."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, replace


@dataclass(frozen=True, slots=True)
class Context:
    """The correlation of a piece of work, where it runs, and whose token it uses."""

    correlation_id: str | None = None
    causation_id: str | None = None
    traceparent: str | None = None
    service: str | None = None
    caller: str | None = None
    unit: str | None = None

    @property
    def sender(self) -> str | None:
        """The caller who can replay a request: the subject and the unit of the token."""
        return None if self.caller is None else f"{self.caller}@{self.unit}"

    def of(self, caller: str, unit: str) -> "Context":
        """The same work, for this caller and the unit of its token."""
        return replace(self, caller=caller, unit=unit)


NOTHING = Context()
_current: ContextVar[Context] = ContextVar("samtal_context", default=NOTHING)


def current() -> Context:
    return _current.get()


def begin(about: Context) -> None:
    """Set the context of the current green thread."""
    _current.set(about)


@contextmanager
def working_on(about: Context) -> Iterator[None]:
    """Set the context of the block."""
    token = _current.set(about)
    try:
        yield
    finally:
        _current.reset(token)

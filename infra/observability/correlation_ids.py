"""Puts the correlation ids of events in log lines, so that a request can be traced."""

from collections import Counter
from collections.abc import Iterable, Iterator

from infra import tracing
from infra.security.context import valid_request_id

IDS_PER_LINE = 100


def trace_fields(
    correlation_id: object, traceparent: object = None, **identifiers: object
) -> dict[str, object]:
    """Return the log fields that identify one event, or none if it has no valid correlation id.

    An anonymous event has no correlation id, and the log must not say when it came.
    """
    if valid_request_id(correlation_id):
        return {
            **identifiers,
            "correlation_ids": [correlation_id],
            **tracing.log_fields([traceparent]),
        }
    return {}


def split_into_lines(
    correlation_ids: Iterable[object], total: int
) -> Iterator[tuple[int, list[str]]]:
    """Split a batch's correlation ids into log lines, yielding `(event count, ids)` for each.

    The counts add up to `total`, because the first line also counts the events without an id.
    """
    # Another system may have published a correlation id that is not a string.
    events_by_id = Counter(
        [correlation_id for correlation_id in correlation_ids if type(correlation_id) is str]
    )
    ids = list(events_by_id)
    counts = list(events_by_id.values())
    unlisted = total - sum(counts)
    for start in range(0, len(ids) or 1, IDS_PER_LINE):
        end = start + IDS_PER_LINE
        yield unlisted + sum(counts[start:end]), ids[start:end]
        unlisted = 0

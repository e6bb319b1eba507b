"""Splits the correlation ids of a batch of events over log lines of a limited length."""

from collections import Counter
from collections.abc import Iterable, Iterator

IDS_PER_LINE = 100


def split_into_lines(
    correlation_ids: Iterable[object], total: int
) -> Iterator[tuple[int, list[str]]]:
    """Split a batch's correlation ids into log lines, yielding `(event count, ids)` for each.

    The counts add up to `total`, because the first line also counts the events without an id.
    """
    # Another system may have published a correlation id that is not a string.
    events_by_id = Counter([each for each in correlation_ids if type(each) is str])
    ids, counts = list(events_by_id), list(events_by_id.values())
    unlisted = total - sum(counts)
    for start in range(0, len(ids) or 1, IDS_PER_LINE):
        end = start + IDS_PER_LINE
        yield unlisted + sum(counts[start:end]), ids[start:end]
        unlisted = 0

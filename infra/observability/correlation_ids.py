"""Splits the correlation ids of a batch of events over log lines of a limited length."""

from collections.abc import Iterable, Iterator

IDS_PER_LINE = 100


def split_ids(correlation_ids: Iterable[object]) -> Iterator[list[str]]:
    """Yield the distinct ids in groups, one group per log line. At least one group is yielded."""
    # Another system may have published a correlation id that is not a string.
    ids = list(dict.fromkeys([each for each in correlation_ids if type(each) is str]))
    for start in range(0, len(ids) or 1, IDS_PER_LINE):
        yield ids[start : start + IDS_PER_LINE]

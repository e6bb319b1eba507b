"""Limits the work in one chunk of an import, because every registration waits for the chunk.

Most rows are written together, and weigh 1. A row that needs statements of its own, such as a new
address or a role, weighs HEAVY. So a chunk has 250 new members or payments, but only 25 addresses.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import accumulate, takewhile

from services.membership.importing.register_row import MEMBER_KEYS

CHUNK_WEIGHT = 250
HEAVY = 10

RENEWAL = ["paid_until"]
"""The changed fields of a row that only extends the paid period."""


def weight_of(values: Mapping[str, object], changed_fields: Sequence[str]) -> int:
    """Return the relative cost of an accepted row. A new member has no `changed_fields`."""
    is_written_alone = changed_fields not in ([], RENEWAL)
    is_searched_by_name = not any(values.get(key) for key in MEMBER_KEYS)
    if is_written_alone or is_searched_by_name or values.get("roles") or values.get("exemption"):
        return HEAVY
    return 1


def count_fitting(weights: Iterable[int], limit: int) -> int:
    """Return how many of the first rows fit within the limit. The very first always does."""
    fitting = list(takewhile(lambda total: total <= limit, accumulate(weights)))
    return max(len(fitting), 1)

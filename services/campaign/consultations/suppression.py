"""Suppresses small counts of answers, so that none reveals what a few people answered."""

from collections.abc import Mapping

from infra.organisation.tree import ROOT, Tree
from infra.security.cell_suppression import MIN_PEOPLE, Numbers, parts_to_show, total

CountsBySource = Mapping[str | None, Numbers]
"""The answers for each option, by the district whose callers may have made them up, or None."""

SuppressedCounts = tuple[int | None, ...]
"""The answers for each option, with None for suppressed counts."""


def suppress_small_counts(
    tree: Tree,
    counts: Mapping[str, CountsBySource],
    others: Mapping[str, CountsBySource],
) -> dict[str, SuppressedCounts]:
    """The counts that can be shown, by unit. `counts` are of units with all below them.

    So are `others`: the number of people that a comparison with earlier consultations reveals.

    An option that few chose in the whole party is suppressed in every unit. Then units with a small
    count, or few others, are suppressed with all below them. In both steps the next smallest is
    suppressed as well if subtraction would reveal the small one.
    """
    options = _options_to_show(counts.get(ROOT, {}))
    if not options:
        return {}
    rows = {
        unit: {
            source: numbers + others[unit][source]
            for source, numbers in _join_suppressed(of_unit, options).items()
        }
        for unit, of_unit in counts.items()
    }
    published_units = []
    pending = [ROOT] if _is_publishable(rows[ROOT]) else []
    while pending:
        unit = pending.pop()
        published_units.append(unit)
        children = {child: rows[child] for child in tree.children(unit) if child in rows}
        pending += parts_to_show(rows[unit], children, _is_publishable)
    return {
        unit: tuple(
            n if option in options else None for option, n in enumerate(total(counts[unit]))
        )
        for unit in published_units
    }


def _options_to_show(counts: CountsBySource) -> list[int]:
    """The options that enough people chose, the most popular first."""
    totals = total(counts)
    options = sorted(range(len(totals)), key=totals.__getitem__, reverse=True)
    while options and not _is_publishable(_join_suppressed(counts, options)):
        options.pop()
    return options


def _join_suppressed(counts: CountsBySource, options: list[int]) -> CountsBySource:
    """The counts of the options to show, then the sum of the others if there are any."""
    rows = {}
    for source, numbers in counts.items():
        option_counts = tuple(numbers[option] for option in options)
        others = (sum(numbers) - sum(option_counts),) if len(options) < len(numbers) else ()
        rows[source] = option_counts + others
    return rows


def _is_publishable(counts: CountsBySource) -> bool:
    """Whether each number is large enough without those whom one district may have made up."""
    of_all = total(counts)
    made_up = [numbers for district, numbers in counts.items() if district is not None]
    largest = map(max, zip(*made_up, strict=True)) if made_up else [0] * len(of_all)
    return bool(of_all) and min(n - m for n, m in zip(of_all, largest, strict=True)) >= MIN_PEOPLE

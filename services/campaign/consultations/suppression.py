"""Small-cell suppression, so that results never reveal how a few people answered."""

from collections.abc import Mapping

from infra.organisation.tree import ROOT, Tree
from infra.security.cell_suppression import MIN_PEOPLE, Numbers, parts_to_show, total

CountsBySource = Mapping[str | None, Numbers]
"""Answer counts per option, keyed by the district whose tokens could have forged them.

The key None holds the answers that no district could have forged.
"""

SuppressedCounts = tuple[int | None, ...]
"""Answer counts per option, with None for suppressed counts."""


def suppress_small_counts(
    tree: Tree,
    counts: Mapping[str, CountsBySource],
    others: Mapping[str, CountsBySource],
) -> dict[str, SuppressedCounts]:
    """Return the publishable counts per unit, after small-cell suppression.

    `counts` holds the answers per option. `others` holds the number of respondents who differ from
    an earlier consultation. Both include each unit's descendants.

    First, an option with few answers in the whole party is suppressed in every unit. Then a unit
    with a small number in `counts` or `others` is suppressed, along with its descendants.

    In both steps, the next smallest count is also suppressed if subtraction would reveal the small
    one.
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
    """Return the options with enough answers to be published, most popular first."""
    totals = total(counts)
    options = sorted(range(len(totals)), key=totals.__getitem__, reverse=True)
    while options and not _is_publishable(_join_suppressed(counts, options)):
        options.pop()
    return options


def _join_suppressed(counts: CountsBySource, options: list[int]) -> CountsBySource:
    """Return the counts of `options`, followed by one sum for any suppressed options."""
    rows = {}
    for source, numbers in counts.items():
        option_counts = tuple(numbers[option] for option in options)
        others = (sum(numbers) - sum(option_counts),) if len(options) < len(numbers) else ()
        rows[source] = option_counts + others
    return rows


def _is_publishable(counts: CountsBySource) -> bool:
    """Return whether every count is at least MIN_PEOPLE, allowing for forged answers.

    From each count, the largest number of answers that any single district could have forged is
    subtracted first.
    """
    of_all = total(counts)
    made_up = [numbers for district, numbers in counts.items() if district is not None]
    largest = map(max, zip(*made_up, strict=True)) if made_up else [0] * len(of_all)
    return bool(of_all) and min(n - m for n, m in zip(of_all, largest, strict=True)) >= MIN_PEOPLE

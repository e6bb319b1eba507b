"""Decides which units' results are shown, so that none reveals how a few members answered."""

from collections.abc import Mapping

from infra.organisation.tree import ROOT, Tree
from infra.security.cell_suppression import MIN_PEOPLE


def units_to_show(tree: Tree, answers: Mapping[str, int]) -> set[str]:
    """Return the units in which at least MIN_PEOPLE answered, however they voted.

    `answers` includes each unit's descendants. A caller can subtract the units below a unit from
    its result. If that leaves a small group, the next smallest unit is suppressed too.
    """
    large = {unit for unit, count in answers.items() if count >= MIN_PEOPLE}
    shown = set()
    pending = large & {ROOT}
    while pending:
        unit = pending.pop()
        shown.add(unit)
        parts = large.intersection(tree.children(unit))
        while 0 < answers[unit] - sum(answers[part] for part in parts) < MIN_PEOPLE:
            smallest = min(sorted(parts), key=answers.__getitem__)
            parts.remove(smallest)
            parts |= large.intersection(tree.children(smallest))
        pending |= parts
    return shown

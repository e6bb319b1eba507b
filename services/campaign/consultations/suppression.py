"""Hides the consultation results of units with few answers, to keep members' answers private."""

from collections.abc import Mapping

from infra.domain.privacy.cell_suppression import MIN_PEOPLE
from infra.domain.tree import ROOT, Tree


def units_to_show(tree: Tree, answers: Mapping[str, int]) -> set[str]:
    """Return the units whose results can be shown without exposing a small group.

    `answers` maps each unit to its number of answers, including descendants. A unit with fewer than
    MIN_PEOPLE answers is hidden.

    Subtracting the visible children's results from their parent's results reveals the remaining
    answers. If fewer than MIN_PEOPLE answers remain, the smallest visible child is hidden too.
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

"""The annual report's facts about sub-units: which reported work, moved or fulfilled duties."""

from collections import Counter
from dataclasses import replace
from datetime import date, timedelta

from infra.domain.organisation.commitments import CATALOGUE, LEVELS
from infra.programme.tree import Node, Tree
from services.metrics.counting.commitments import fulfilled_on_day
from services.metrics.counting.counters import UnitHistory
from services.metrics.counting.queries import year_sums
from services.metrics.goals.board import GoalReader
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import Goal
from services.metrics.reports import schemas

REPORTED_MEASURES = {
    "conversations": "conversations.",
    "activities": "activities.",
    "courses": "courses.",
}


def tree_on(tree: Tree, history: UnitHistory, day: date) -> Tree:
    """Return the unit tree, undoing changes of parent and closures of units made after `day`."""
    return Tree(
        replace(
            node,
            parent=next(iter(history.path(node.code, day)[1:]), node.parent),
            open=node.open or node.valid_from > day,
        )
        for node in tree
    )


def moves(
    tree: Tree, history: UnitHistory, unit: str, period: Period
) -> list[schemas.AnnualReportMove]:
    """Return the year's changes of parent for `unit`, its branches, and units moving in or out."""
    result = []
    for day, code in history.moves(date(period.year, 1, 1), period.as_of):
        old = history.path(code, day - timedelta(days=1))
        new = history.path(code, day)
        node = tree.get(code)
        parents = [
            parent.name
            for parent_code in (*old[1:2], *new[1:2])
            if (parent := tree.get(parent_code))
        ]
        if node is None or len(parents) != 2:
            continue
        show_internal_move = code == unit or node.kind == "branch"
        if unit in (set(old) | set(new) if show_internal_move else set(old) ^ set(new)):
            move = schemas.AnnualReportMove(
                unit=code,
                name=node.name,
                moved_on=day,
                old_parent=parents[0],
                new_parent=parents[1],
            )
            result.append(move)
    return result


def coverage(reader: GoalReader, unit: str) -> schemas.AnnualReportCoverage:
    branches = [node.code for node in _open_units(reader.tree, unit) if node.kind == "branch"]
    reporting = {}
    for key, measure in REPORTED_MEASURES.items():
        sums = year_sums(reader.session, branches, [measure], reader.period.year)
        reporting[key] = {code for code, count in sums.items() if count}
    return schemas.AnnualReportCoverage(
        branches=len(branches),
        anything=len(set().union(*reporting.values())),
        **{key: len(codes) for key, codes in reporting.items()},
    )


def commitments(reader: GoalReader, unit: str) -> list[schemas.AnnualReportCommitment]:
    """For each commitment (a duty that the programme gives units), count who has fulfilled it.

    A unit is left out if it has no members and has fulfilled no commitment.
    """
    kinds = {node.code: node.kind for node in _open_units(reader.tree, unit) if node.kind in LEVELS}
    pairs = fulfilled_on_day(reader.session, kinds, reader.period.as_of)
    members = reader.members(list(kinds))
    active = {code for code, _ in pairs}
    units = Counter(kind for code, kind in kinds.items() if members[code] or code in active)
    fulfilled = Counter((key, kinds[code]) for code, key in pairs)
    return [
        schemas.AnnualReportCommitment(
            key=key,
            undertaking=kind.undertaking,
            levels=[
                schemas.CommitmentLevel(level=level, units=count, fulfilled=fulfilled[key, level])
                for level, count in units.items()
                if level in kind.levels
            ],
        )
        for key, kind in CATALOGUE.items()
        if units.keys() & kind.levels
    ]


def parts_exceed_target(reader: GoalReader, unit: str, goal: Goal) -> bool:
    """Return whether the child units' targets add up to more than the unit's own target."""
    if not goal.is_divisible:
        return False
    below = reader.tree.children(unit)
    remainder = reader.targets([unit, *below], goal).remainder(goal, unit, below)
    return remainder is not None and remainder < 0


def _open_units(tree: Tree, unit: str) -> list[Node]:
    return [node for node in map(tree.check_known, tree.subtree(unit)) if node.open]

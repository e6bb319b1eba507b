"""The annual report's facts about sub-units: which reported work, moved or fulfilled duties."""

from collections import Counter
from dataclasses import replace
from datetime import date, timedelta

from infra.domain.organisation.commitments import CATALOGUE, LEVELS
from infra.programme.tree import Node, Tree
from services.metrics.counting.commitments import fulfilled_on_day
from services.metrics.counting.queries import year_sums
from services.metrics.counting.unit_history import UnitHistory
from services.metrics.goals.first_year import REPORTED_MEASURES
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import Goal
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.reports import schemas


def tree_on(tree: Tree, history: UnitHistory, day: date) -> Tree:
    """Return the unit tree, undoing changes of parent and closures of units made after `day`."""
    nodes = []
    for node in tree:
        parent = _parent_on(history, node.code, day) or node.parent
        # A closed unit's `valid_from` is the day on which it closed.
        was_open = node.open or node.valid_from > day
        nodes.append(replace(node, parent=parent, open=was_open))
    return Tree(nodes)


def _parent_on(history: UnitHistory, unit: str, day: date) -> str | None:
    ancestors = history.path(unit, day)[1:]
    return ancestors[0] if ancestors else None


def moves(
    tree: Tree, history: UnitHistory, unit: str, period: Period
) -> list[schemas.AnnualReportMove]:
    """Return the year's changes of parent that the report of `unit` lists."""
    result = []
    for day, code in history.moves(date(period.year, 1, 1), period.as_of):
        day_before = day - timedelta(days=1)
        old_code = _parent_on(history, code, day_before)
        new_code = _parent_on(history, code, day)
        moved = tree.get(code)
        old_parent = tree.get(old_code) if old_code else None
        new_parent = tree.get(new_code) if new_code else None
        if moved is None or old_parent is None or new_parent is None:
            continue
        was_inside = unit in history.path(code, day_before)
        is_inside = unit in history.path(code, day)
        if _is_listed(moved, unit, was_inside=was_inside, is_inside=is_inside):
            move = schemas.AnnualReportMove(
                unit=code,
                name=moved.name,
                moved_on=day,
                old_parent=old_parent.name,
                new_parent=new_parent.name,
            )
            result.append(move)
    return result


def _is_listed(moved: Node, unit: str, *, was_inside: bool, is_inside: bool) -> bool:
    """Return whether the report of `unit` lists a move.

    It lists every move into or out of the unit. Of the moves within it, it lists only its own and
    those of branches. So the party's report has a branch that changed district, but not a club.
    """
    if was_inside and is_inside:
        return moved.code == unit or moved.kind == "branch"
    return was_inside or is_inside


def coverage(reader: GoalReader, unit: str) -> schemas.AnnualReportCoverage:
    """Count the open branches that reported each kind of work in the year, and any kind."""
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
    level_of = {
        node.code: node.kind for node in _open_units(reader.tree, unit) if node.kind in LEVELS
    }
    fulfilments = fulfilled_on_day(reader.session, level_of, reader.period.as_of)
    members = reader.members(list(level_of))
    units_with_fulfilment = {code for code, _ in fulfilments}
    included = [code for code in level_of if members[code] or code in units_with_fulfilment]
    units_per_level = Counter(level_of[code] for code in included)
    fulfilled = Counter((key, level_of[code]) for code, key in fulfilments)
    result = []
    for key, commitment in CATALOGUE.items():
        levels = [
            schemas.CommitmentLevel(level=level, units=count, fulfilled=fulfilled[key, level])
            for level, count in units_per_level.items()
            if level in commitment.levels
        ]
        if levels:
            result.append(
                schemas.AnnualReportCommitment(
                    key=key, undertaking=commitment.undertaking, levels=levels
                )
            )
    return result


def parts_exceed_target(reader: GoalReader, unit: str, goal: Goal) -> bool:
    """Return whether the child units' targets add up to more than the unit's own target."""
    if not goal.is_divisible:
        return False
    below = reader.tree.children(unit)
    remainder = reader.targets([unit, *below], goal).remainder(goal, unit, below)
    return remainder is not None and remainder < 0


def _open_units(tree: Tree, unit: str) -> list[Node]:
    return [node for node in map(tree.check_known, tree.subtree(unit)) if node.open]

"""Finds the units that are furthest behind their target, or behind peers of the same size."""

from dataclasses import dataclass
from statistics import median

from infra.domain.programme.counters import Kind
from infra.domain.tree import Node
from services.metrics.goals.board import GoalReader
from services.metrics.goals.pace import as_number, is_too_early
from services.metrics.goals.programme import SUMS, Goal
from services.metrics.goals.schemas import GoalResponse
from services.metrics.trends import schemas
from services.metrics.trends.series import check_counted

SIZE_CLASSES = 4


@dataclass(frozen=True)
class UnitNumbers:
    """A unit's numbers for comparison with similar units.

    For goals that are summed over the year, `rate` is the value per 1,000 members. For other goals,
    `rate` equals `value`.
    """

    members: int
    value: float | None
    rate: float | None


PeerGroup = dict[str, UnitNumbers]


def peer_groups(reader: GoalReader, goal: Goal, node: Node) -> list[PeerGroup]:
    """Group by size the open units that are of the same kind as `node` and have members."""
    codes = [n.code for n in reader.tree if n.kind == node.kind and n.open]
    units: PeerGroup = {}
    for code, measures in reader.measures(codes).items():
        members = measures.get("members", 0)
        if members <= 0:
            continue
        rate = value = goal.value(measures)
        if value is not None and goal.kind in SUMS:
            rate = round(value / members * 1000, 4)
        units[code] = UnitNumbers(members, value, rate)
    return split_by_size(units)


def split_by_size(units: PeerGroup) -> list[PeerGroup]:
    """Split the units into SIZE_CLASSES near-equal groups by member count, smallest first."""
    ordered = sorted(units, key=lambda code: (units[code].members, code))
    groups: list[PeerGroup] = [{} for _ in range(SIZE_CLASSES)]
    for index, code in enumerate(ordered):
        groups[index * SIZE_CLASSES // len(ordered)][code] = units[code]
    return groups


def median_rate(peers: PeerGroup) -> float | None:
    rates = [peer.rate for peer in peers.values() if peer.rate is not None]
    return round(median(rates), 4) if rates else None


def units_behind_target(
    reader: GoalReader, goal: Goal, query: schemas.WeakUnitsQuery, *, with_peers: bool = True
) -> schemas.WeakUnitsResponse:
    """Return the units that are behind on a goal, furthest behind first.

    Units without members are left out. If `with_peers` is set, units without a target are compared
    with units of similar size, but only on yearly sums and after the year's first four weeks.
    """
    check_counted(goal)
    nodes = [node for node in reader.units_below(query.unit, query.level) if node.open]
    members = reader.members([node.code for node in nodes])
    nodes = [node for node in nodes if members[node.code]]
    goals = {
        unit: result for unit, (result,) in reader.goals([n.code for n in nodes], goal).items()
    }
    without_target = [node for node in nodes if goals[node.code].target is None]
    with_peers = with_peers and not is_too_early(goal, reader.period.year, reader.period.day)
    expected = _expected_by_peers(reader, goal, without_target) if with_peers else {}
    compared = [_compare(goal, node, goals[node.code], expected.get(node.code)) for node in nodes]
    behind = [unit for unit in compared if unit is not None]
    behind.sort(key=lambda unit: (-unit.behind_by, unit.unit))
    return schemas.WeakUnitsResponse(
        goal=goal.key,
        unit=query.unit,
        year=reader.period.year,
        total=len(behind),
        units=behind[: query.limit],
    )


def _expected_by_peers(reader: GoalReader, goal: Goal, nodes: list[Node]) -> dict[str, float]:
    """Return each unit's expected value, based on the median of similar-sized units."""
    expected: dict[str, float] = {}
    if goal.kind in SUMS:
        for node in {node.kind: node for node in nodes}.values():
            for peers in peer_groups(reader, goal, node):
                rate = median_rate(peers)
                if rate is not None:
                    for code, peer in peers.items():
                        expected[code] = as_number(round(rate * peer.members / 1000, 2))
    return expected


def _compare(
    goal: Goal, node: Node, unit_goal: GoalResponse, expected_by_peers: float | None
) -> schemas.WeakUnitResponse | None:
    value, has_target = unit_goal.value, unit_goal.target is not None
    expected = unit_goal.expected if has_target else expected_by_peers
    if value is None or expected is None:
        return None
    lapsed = unit_goal.lapsed if goal.kind is Kind.CEILING else -unit_goal.lapsed
    behind_by = _behind_by(goal, value + lapsed if has_target else value, expected)
    is_behind = unit_goal.status in ("behind", "missed") if has_target else behind_by > 0
    if not is_behind:
        return None
    return schemas.WeakUnitResponse(
        unit=node.code,
        name=node.name,
        value=value,
        target=unit_goal.target,
        compared_with="target" if has_target else "like",
        expected=expected,
        share_of_expected=round(value / expected, 4) if expected else None,
        behind_by=behind_by,
        status=unit_goal.status,
    )


def _behind_by(goal: Goal, value: float, expected: float) -> float:
    """Return the shortfall as a fraction of `expected`.

    If the goal's target is an upper limit, return the excess instead.
    """
    if expected <= 0:
        return float(goal.kind is Kind.CEILING and value > 0)
    missing = (expected - value) / expected
    return round(-missing if goal.kind is Kind.CEILING else missing, 4)

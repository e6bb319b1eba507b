"""Compares a unit with peers of the same kind and size."""

from dataclasses import dataclass
from statistics import median

from infra import clock
from infra.organisation.tree import Node
from services.metrics.goals.reader import GoalReader
from services.metrics.programme.goals import SUMS, Goal, Kind
from services.metrics.trends.schemas import ComparisonResponse, LastYearResponse, SizeClassResponse
from services.metrics.trends.series import check_counted, value_up_to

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
    """Return all open units of the same kind as the given unit, grouped by size.

    The given unit is included even if it is closed.
    """
    codes = [n.code for n in reader.tree if n.kind == node.kind and (n.open or n == node)]
    units: PeerGroup = {}
    for code, measures in reader.measures(codes).items():
        members = measures.get("members", 0)
        rate = value = goal.value(measures)
        if value is not None and goal.kind in SUMS:
            rate = round(value / members * 1000, 4) if members > 0 else None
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


def compare_with_peers(reader: GoalReader, goal: Goal, unit: str) -> ComparisonResponse:
    """Compare the unit with units of similar size, and with its own previous year.

    Rank 1 is the best: the highest rate, or the lowest if the target is an upper limit.
    """
    node = reader.tree.check_known(unit)
    check_counted(goal)
    groups = peer_groups(reader, goal, node)
    number, peers = next((n, group) for n, group in enumerate(groups, 1) if unit in group)
    sizes = [peer.members for peer in peers.values()]
    own = peers[unit]
    is_sum = goal.kind in SUMS
    year, as_of = reader.period.year, reader.period.as_of
    last_year = None
    if as_of.year == year:
        day = clock.add_months(as_of, -12)
        value = value_up_to(reader.session, goal, unit, day)
        last_year = LastYearResponse(as_of=day, value=value)
    return ComparisonResponse(
        key=goal.key,
        unit=unit,
        name=node.name,
        year=year,
        as_of=as_of,
        value=own.value,
        members=own.members,
        per_1000_members=own.rate if is_sum else None,
        size_class=SizeClassResponse(
            kind=node.kind,
            number=number,
            units=len(peers),
            fewest_members=min(sizes),
            most_members=max(sizes),
        ),
        compared_by="per_1000_members" if is_sum else "value",
        median=median_rate(peers),
        rank=_rank(goal, own, peers),
        last_year=last_year,
    )


def _rank(goal: Goal, own: UnitNumbers, peers: PeerGroup) -> int | None:
    if own.rate is None:
        return None
    rates = [peer.rate for peer in peers.values() if peer.rate is not None]
    if goal.kind is Kind.CEILING:
        return 1 + sum(rate < own.rate for rate in rates)
    return 1 + sum(rate > own.rate for rate in rates)

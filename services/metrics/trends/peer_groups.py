"""Compares a unit with peers of the same kind and size."""

from dataclasses import dataclass
from statistics import median

from infra.organisation.tree import Node
from services.metrics.goals.reader import GoalReader
from services.metrics.programme.goals import SUMS, Goal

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
    """Return the open units with members of the same kind as the given unit, grouped by size."""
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

"""Counts the planned and held activities of a yearly plan (wheel), by unit."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.wheel.models import WheelAdaptation, WheelEntry
from services.campaign.wheel.queries import active_entries
from services.campaign.wheel.schemas import AdoptionResponse, UnitAdoption


class ActivityCount(NamedTuple):
    """The number of activities for one unit, entry and status."""

    unit: str
    entry_id: UUID
    status: str
    activities: int


def wheel_progress(session: Session, tree: Tree, wheel_id: UUID, unit: str) -> AdoptionResponse:
    entries = active_entries(session, wheel_id)
    entry_ids = [entry.id for entry in entries]
    children = [code for code in tree.children(unit) if tree.check_known(code).open]
    child_of = {code: child for child in children for code in tree.subtree(child)}
    activities: defaultdict[str, list[ActivityCount]] = defaultdict(list)
    for row in count_activities(session, tree, entry_ids, unit):
        activities[unit].append(row)
        if row.unit in child_of:
            activities[child_of[row.unit]].append(row)
    dropped: Counter[str] = Counter()
    for code in _units_that_dropped(session, tree, entry_ids, unit):
        dropped[unit] += 1
        if code in child_of:
            dropped[child_of[code]] += 1
    entries_by_target = _entries_by_target(entries)
    own, *below = [
        _unit_adoption(tree, code, entries_by_target, activities[code], dropped[code])
        for code in (unit, *children)
    ]
    return from_attributes(AdoptionResponse, own, wheel_id=wheel_id, children=below)


def count_activities(
    session: Session, tree: Tree, entry_ids: Collection[UUID], unit: str
) -> list[ActivityCount]:
    """Count the planned and held activities for these plan entries in a unit's subtree."""
    query = (
        select(Activity.unit, Activity.entry_id, Activity.status, func.count())
        .where(
            Activity.entry_id.in_(entry_ids),
            Activity.status.in_(("planned", "held")),
            is_within(Activity.unit, tree, unit),
        )
        .group_by(Activity.unit, Activity.entry_id, Activity.status)
    )
    return [
        ActivityCount(unit, entry_id, status, activities)
        for unit, entry_id, status, activities in session.execute(query)
        if entry_id is not None
    ]


def _units_that_dropped(
    session: Session, tree: Tree, entry_ids: Collection[UUID], unit: str
) -> Sequence[str]:
    """Return the unit code of each opt-out from these plan entries in a unit's subtree.

    A unit appears several times if it opted out of several entries.
    """
    query = select(WheelAdaptation.unit).where(
        WheelAdaptation.entry_id.in_(entry_ids),
        WheelAdaptation.dropped,
        is_within(WheelAdaptation.unit, tree, unit),
    )
    return session.scalars(query).all()


EntriesByTarget = Mapping[tuple[str, str | None], set[UUID]]
"""Maps (unit code, unit kind) to the ids of the plan entries that target it."""


def _entries_by_target(entries: Iterable[WheelEntry]) -> EntriesByTarget:
    entry_ids: defaultdict[tuple[str, str | None], set[UUID]] = defaultdict(set)
    for entry in entries:
        for code in entry.units:
            entry_ids[code, entry.unit_kind].add(entry.id)
    return entry_ids


def _unit_adoption(
    tree: Tree,
    unit: str,
    entries_by_target: EntriesByTarget,
    activities: Sequence[ActivityCount],
    dropped: int,
) -> UnitAdoption:
    entry_ids: set[UUID] = set()
    for code in tree.subtree(unit):
        node = tree.get(code)
        if node is not None and node.open:
            for ancestor in tree.path(code):
                entry_ids |= entries_by_target.get((ancestor, None), set())
                entry_ids |= entries_by_target.get((ancestor, node.kind), set())
    planned = [row for row in activities if row.status == "planned"]
    held = [row for row in activities if row.status == "held"]
    return UnitAdoption(
        unit=unit,
        name=tree.check_known(unit).name,
        entries=len(entry_ids),
        planned=len({row.entry_id for row in activities}),
        held=len({row.entry_id for row in held}),
        activities_planned=sum(row.activities for row in planned),
        activities_held=sum(row.activities for row in held),
        dropped=dropped,
    )

"""Measures how far units have carried out an annual plan. This is their *adoption* of it.

An entry is addressed to the `units` that it lists and to the units below them, optionally only to
one `unit_kind`, such as branches. A unit carries the entry out by planning and holding an activity
that refers to it, or opts out by *dropping* it.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.annual_plans.models import AnnualPlanAdaptation, AnnualPlanEntry
from services.campaign.annual_plans.queries import active_entries
from services.campaign.annual_plans.schemas import AdoptionResponse, UnitAdoption

EntriesByAddressee = Mapping[tuple[str, str | None], set[UUID]]
"""The ids of entries, by a unit that they list and by their `unit_kind`."""

ANY_KIND = None
"""The `unit_kind` of an entry that applies to units of every kind."""


class ActivityCount(NamedTuple):
    """How many activities a unit has for an annual plan entry, with a `status` such as `held`."""

    unit: str
    entry_id: UUID
    status: str
    activities: int


def annual_plan_adoption(
    session: Session, tree: Tree, plan_id: UUID, unit: str
) -> AdoptionResponse:
    """Return the adoption of a plan by a unit, and by each of its open children.

    Each total includes the units below. For example, an activity in Malmö counts for the party, and
    also for the party's child Skåne.
    """
    entries = active_entries(session, plan_id)
    entry_ids = [entry.id for entry in entries]
    entries_by_addressee = _entries_by_addressee(entries)
    activities = count_activities(session, tree, entry_ids, unit)
    dropping_units = _units_that_dropped(session, tree, entry_ids, unit)
    total = _unit_adoption(tree, unit, entries_by_addressee, activities, len(dropping_units))
    children = []
    for child in tree.children(unit):
        if not tree.check_known(child).open:
            continue
        subtree = set(tree.subtree(child))
        child_activities = [row for row in activities if row.unit in subtree]
        dropped = sum(1 for code in dropping_units if code in subtree)
        children.append(
            _unit_adoption(tree, child, entries_by_addressee, child_activities, dropped)
        )
    return from_attributes(AdoptionResponse, total, plan_id=plan_id, children=children)


def count_activities(
    session: Session, tree: Tree, entry_ids: Collection[UUID], unit: str
) -> list[ActivityCount]:
    """Count the planned and held activities for these plan entries in a unit's subtree."""
    query = (
        select(Activity.unit, Activity.entry_id, Activity.status, func.count())
        .where(
            Activity.entry_id.in_(entry_ids),
            Activity.status.in_(("planned", "held")),
            subtree_condition(Activity.unit, tree, unit),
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
    """Return the codes of the units, in or below `unit`, that opted out of these plan entries.

    A unit appears several times if it opted out of several entries.
    """
    query = select(AnnualPlanAdaptation.unit).where(
        AnnualPlanAdaptation.entry_id.in_(entry_ids),
        AnnualPlanAdaptation.dropped,
        subtree_condition(AnnualPlanAdaptation.unit, tree, unit),
    )
    return session.scalars(query).all()


def _entries_by_addressee(entries: Iterable[AnnualPlanEntry]) -> EntriesByAddressee:
    entry_ids: defaultdict[tuple[str, str | None], set[UUID]] = defaultdict(set)
    for entry in entries:
        for code in entry.units:
            entry_ids[code, entry.unit_kind].add(entry.id)
    return entry_ids


def _applicable_entries(
    tree: Tree, unit: str, entries_by_addressee: EntriesByAddressee
) -> set[UUID]:
    """Return the ids of the entries that apply to the unit, or to any open unit below it.

    This is the rule of `AnnualPlanEntry.applies_to`, without testing every entry for every unit.
    """
    entry_ids: set[UUID] = set()
    for code in tree.subtree(unit):
        node = tree.get(code)
        if node is None or not node.open:
            continue
        # The path has the unit itself and its ancestors. An entry may list any of them.
        for listed_unit in tree.path(code):
            entry_ids |= entries_by_addressee.get((listed_unit, ANY_KIND), set())
            entry_ids |= entries_by_addressee.get((listed_unit, node.kind), set())
    return entry_ids


def _unit_adoption(
    tree: Tree,
    unit: str,
    entries_by_addressee: EntriesByAddressee,
    activities: Sequence[ActivityCount],
    dropped: int,
) -> UnitAdoption:
    upcoming = [row for row in activities if row.status == "planned"]
    held = [row for row in activities if row.status == "held"]
    # An entry still counts as planned after its activity has been held.
    planned_entries = {row.entry_id for row in activities}
    held_entries = {row.entry_id for row in held}
    return UnitAdoption(
        unit=unit,
        name=tree.check_known(unit).name,
        entries=len(_applicable_entries(tree, unit, entries_by_addressee)),
        planned=len(planned_entries),
        held=len(held_entries),
        activities_planned=sum(row.activities for row in upcoming),
        activities_held=sum(row.activities for row in held),
        dropped=dropped,
    )

"""Finds annual plans and their entries, and counts their activities by unit."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import func, or_, select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound, invalid
from infra.database.paging import Page, page
from infra.database.queries import related_unit_condition, subtree_condition
from infra.programme.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanAdaptation, AnnualPlanEntry
from services.campaign.annual_plans.schemas import AdoptionResponse, UnitAdoption

EntriesByTarget = Mapping[tuple[str, str | None], set[UUID]]
"""The ids of annual plan entries, by whom they apply to: (unit code, kind of unit or None)."""


def list_annual_plans(
    session: Session, tree: Tree, query: UnitPageQuery, drafts_of: Sequence[str] | None
) -> Page[AnnualPlan]:
    """Return the annual plans of a unit, its ancestors and descendants, latest first.

    `drafts_of` lists the units whose draft plans are included. Pass None to include all drafts.
    """
    statement = select(AnnualPlan).where(related_unit_condition(AnnualPlan.unit, tree, query.unit))
    if drafts_of is not None:
        statement = statement.where(
            or_(AnnualPlan.published_at.is_not(None), AnnualPlan.unit.in_(drafts_of))
        )
    return page(session, statement, (AnnualPlan.starts_on, AnnualPlan.id), query)


def get_entry(
    session: Session, plan_id: UUID, entry_id: UUID, *, lock: bool = False
) -> AnnualPlanEntry:
    query = select(AnnualPlanEntry).where(
        AnnualPlanEntry.id == entry_id, AnnualPlanEntry.plan_id == plan_id
    )
    entry = session.scalars(query.with_for_update() if lock else query).one_or_none()
    if entry is None:
        raise NotFound("The annual plan has no such entry.")
    return entry


def entries_of_annual_plan(session: Session, plan_id: UUID) -> Sequence[AnnualPlanEntry]:
    """Return all entries, including withdrawn ones, ordered by start date."""
    query = select(AnnualPlanEntry).where(AnnualPlanEntry.plan_id == plan_id)
    return session.scalars(query.order_by(AnnualPlanEntry.from_on, AnnualPlanEntry.id)).all()


def active_entries(session: Session, plan_id: UUID) -> list[AnnualPlanEntry]:
    entries = entries_of_annual_plan(session, plan_id)
    return [entry for entry in entries if entry.withdrawn_at is None]


def check_entry(session: Session, tree: Tree, entry_id: UUID | None, unit: str) -> None:
    """Raise Invalid unless `entry_id` is None, or an entry for this unit or one above or below."""
    if entry_id is None:
        return
    entry = session.get(AnnualPlanEntry, entry_id)
    if entry is None or not entry.reaches(tree, unit):
        raise invalid(
            "entry_id", "The unit's annual plans have no such entry. Check the id, or leave it out."
        )


class ActivityCount(NamedTuple):
    """How many activities a unit has for an annual plan entry, with a `status` such as `held`."""

    unit: str
    entry_id: UUID
    status: str
    activities: int


def annual_plan_progress(
    session: Session, tree: Tree, plan_id: UUID, unit: str
) -> AdoptionResponse:
    entries = active_entries(session, plan_id)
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
    return from_attributes(AdoptionResponse, own, plan_id=plan_id, children=below)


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


def _entries_by_target(entries: Iterable[AnnualPlanEntry]) -> EntriesByTarget:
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

"""Lets a unit override the entries of an annual plan, and shows the plan with the overrides.

A unit's overrides of one entry are its *adaptation*, in which None means "as in the entry". Only
the nearest adaptation applies. For example, if Skåne changes an entry's title and then Malmö its
dates, Malmö's adaptation starts as a copy of Skåne's. Skåne's next change reaches Lund, not Malmö.
If Malmö changes its dates back, its adaptation is deleted, and it follows Skåne again.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict
from datetime import date
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes, provided_fields
from services.campaign.annual_plans.adoption import count_activities
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanAdaptation, AnnualPlanEntry
from services.campaign.annual_plans.queries import entries_of_annual_plan, get_entry
from services.campaign.annual_plans.schemas import AdaptationRequest, EntryPlanned, EntryWhole
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.templates.schemas import LinkToMaterial
from services.campaign.annual_plans.templates.use_cases import get_version

Adaptations = Mapping[UUID, list[AnnualPlanAdaptation]]
"""Maps the id of each annual plan entry to the overrides that apply to one unit.

Each list starts with the unit's own overrides, followed by its parent's, and so on. Only the first
item is applied.
"""

NO_OVERRIDES: dict[str, Any] = {
    "title": None,
    "material": None,
    "links": None,
    "from_on": None,
    "to_on": None,
    "dropped": False,
}


def adapt_entry(
    session: Session,
    tree: Tree,
    plan: AnnualPlan,
    entry_id: UUID,
    unit: str,
    request: AdaptationRequest,
) -> AnnualPlanAdaptation:
    """Create or change a unit's own version of an entry in an annual plan."""
    entry = get_entry(session, plan.id, entry_id, lock=True)
    if plan.published_at is None:
        raise Conflict(
            "annual_plan_unpublished", "The annual plan is not published yet. Adapt it when it is."
        )
    if entry.withdrawn_at is not None:
        raise Conflict("annual_plan_entry_withdrawn", "The entry was withdrawn.")
    tree.check_active_on(unit, clock.today())
    if not entry.applies_to(tree, unit):
        raise invalid("unit", "The entry does not apply to the unit.")
    adaptations = adaptations_for_unit(session, tree, [entry], unit)[entry.id]
    content = _overrides_of(adaptations) | _requested_overrides(session, entry, request)
    plan.check_days(content["from_on"] or entry.from_on, content["to_on"] or entry.to_on)
    adaptation = session.get(AnnualPlanAdaptation, (entry_id, unit))
    inherited = _overrides_of([other for other in adaptations if other is not adaptation])
    unsaved = AnnualPlanAdaptation(
        entry_id=entry_id, unit=unit, **content, version=1, changed_at=clock.now()
    )
    if content == inherited:
        if adaptation is not None:
            # Calendars add up these two numbers, and ignore an update unless their sum rises.
            entry.change_count += adaptation.version + 1
            session.delete(adaptation)
        return unsaved
    if adaptation is None:
        session.add(unsaved)
        return unsaved
    if content != _overrides_of([adaptation]):
        for name, value in content.items():
            setattr(adaptation, name, value)
        adaptation.version += 1
        adaptation.changed_at = clock.now()
    return adaptation


def _overrides_of(adaptations: Sequence[AnnualPlanAdaptation]) -> dict[str, Any]:
    """Return the content of the first adaptation, which is the one that applies."""
    if not adaptations:
        return NO_OVERRIDES
    return {name: getattr(adaptations[0], name) for name in NO_OVERRIDES}


def _requested_overrides(
    session: Session, entry: AnnualPlanEntry, request: AdaptationRequest
) -> dict[str, Any]:
    """Return the request's values, with None for each value that is the plan's own."""
    values = dict(provided_fields(request))
    if request.links:
        values["links"] = [asdict(link) for link in request.links]
    template = get_version(session, entry.template_id, entry.template_version)
    in_plan = {name: getattr(entry, name) for name in ("title", "from_on", "to_on")}
    in_plan |= {"material": template.material, "links": template.links}
    return {name: None if value == in_plan.get(name) else value for name, value in values.items()}


def adaptations_for_unit(
    session: Session, tree: Tree, entries: Iterable[AnnualPlanEntry], unit: str
) -> Adaptations:
    """Return a unit's and its ancestors' overrides of annual plan entries, by entry id."""
    path = tree.path(unit)
    by_entry: dict[UUID, list[AnnualPlanAdaptation]] = {entry.id: [] for entry in entries}
    query = select(AnnualPlanAdaptation).where(
        AnnualPlanAdaptation.entry_id.in_(by_entry), AnnualPlanAdaptation.unit.in_(path)
    )
    nearest_first = sorted(session.scalars(query), key=lambda stored: path.index(stored.unit))
    for adaptation in nearest_first:
        by_entry[adaptation.entry_id].append(adaptation)
    return by_entry


class AdaptedEntry(NamedTuple):
    """The values of an annual plan entry for one unit, after local overrides.

    `adapted_by` is the unit that made the overrides, if any.
    """

    title: str
    from_on: date
    to_on: date
    dropped: bool
    adapted_by: str | None


def apply_adaptations(
    entry: AnnualPlanEntry, adaptations: Sequence[AnnualPlanAdaptation]
) -> AdaptedEntry:
    """Return an annual plan entry's values, with the first item of `adaptations` applied.

    `adaptations` must start with the unit's own overrides, followed by its parent's, and so on.
    """
    if not adaptations:
        return AdaptedEntry(entry.title, entry.from_on, entry.to_on, dropped=False, adapted_by=None)
    nearest = adaptations[0]
    from_on = nearest.from_on or entry.from_on
    return AdaptedEntry(
        title=entry.title if nearest.title is None else nearest.title,
        from_on=from_on,
        # If the unit overrode only one of the two dates, a later change to the entry can put them
        # out of order.
        to_on=max(from_on, nearest.to_on or entry.to_on),
        dropped=nearest.dropped,
        adapted_by=nearest.unit,
    )


def plan_for_unit(
    session: Session, tree: Tree, plan: AnnualPlan, unit: str | None
) -> list[EntryPlanned]:
    """Return the plan entries that apply to a unit, with the unit's overrides applied.

    If `unit` is None, all entries are returned unchanged.
    """
    entries = entries_of_annual_plan(session, plan.id)
    if unit is None:
        return _with_counts(session, tree, plan.unit, entries, {})
    entries = [entry for entry in entries if entry.applies_to(tree, unit)]
    adaptations = adaptations_for_unit(session, tree, entries, unit)
    return _with_counts(session, tree, unit, entries, adaptations)


def entry_for_unit(
    session: Session, tree: Tree, plan: AnnualPlan, entry: AnnualPlanEntry, unit: str | None
) -> EntryWhole:
    """Return one annual plan entry, with its material and links, as `unit` has adapted it."""
    if unit is not None and not entry.applies_to(tree, unit):
        raise NotFound("The entry does not apply to the unit.")
    adaptations = {} if unit is None else adaptations_for_unit(session, tree, [entry], unit)
    (planned,) = _with_counts(session, tree, unit or plan.unit, [entry], adaptations)
    template = get_version(session, entry.template_id, entry.template_version)
    material = template.material
    links = template.links
    if adaptations.get(entry.id):
        nearest = adaptations[entry.id][0]
        material = material if nearest.material is None else nearest.material
        links = links if nearest.links is None else nearest.links
    described = [LinkToMaterial(**link) for link in links]
    return from_attributes(EntryWhole, planned, material=material, links=described)


def _with_counts(
    session: Session,
    tree: Tree,
    unit: str,
    entries: Sequence[AnnualPlanEntry],
    adaptations: Adaptations,
) -> list[EntryPlanned]:
    """Apply overrides to the entries, and add counts of planned and held activities.

    The counts cover the unit and the units below it.
    """
    counts: Counter[tuple[UUID, str]] = Counter()
    for row in count_activities(session, tree, [entry.id for entry in entries], unit):
        counts[row.entry_id, row.status] += row.activities
    template_ids = {entry.template_id for entry in entries}
    kinds = select(Template.id, Template.kind).where(Template.id.in_(template_ids))
    kind_of = dict(session.execute(kinds).all())
    return [
        from_attributes(
            EntryPlanned,
            entry,
            **apply_adaptations(entry, adaptations.get(entry.id, []))._asdict(),
            kind=kind_of[entry.template_id],
            planned=counts[entry.id, "planned"],
            held=counts[entry.id, "held"],
        )
        for entry in entries
    ]

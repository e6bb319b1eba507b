"""Resolves a yearly plan (wheel) for one unit, applying that unit's overrides."""

from collections import Counter
from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.errors import NotFound
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.templates.models import Template
from services.campaign.templates.queries import get_version
from services.campaign.wheel.adaptations import Adaptations, adaptations_for_unit, apply_adaptations
from services.campaign.wheel.models import Wheel, WheelEntry
from services.campaign.wheel.progress import count_activities
from services.campaign.wheel.queries import entries_of_wheel
from services.campaign.wheel.schemas import EntryPlanned, EntryWhole


def plan_for_unit(
    session: Session, tree: Tree, wheel: Wheel, unit: str | None
) -> list[EntryPlanned]:
    """Return the plan entries that apply to a unit, with the unit's overrides applied.

    If `unit` is None, all entries are returned unchanged.
    """
    entries = entries_of_wheel(session, wheel.id)
    if unit is None:
        return _with_counts(session, tree, wheel.unit, entries, {})
    entries = [entry for entry in entries if entry.applies_to(tree, unit)]
    adaptations = adaptations_for_unit(session, tree, entries, unit)
    return _with_counts(session, tree, unit, entries, adaptations)


def entry_for_unit(
    session: Session, tree: Tree, wheel: Wheel, entry: WheelEntry, unit: str | None
) -> EntryWhole:
    """Like `plan_for_unit`, but return a single entry with its material."""
    if unit is not None and not entry.applies_to(tree, unit):
        raise NotFound("The entry does not apply to the unit.")
    adaptations = {} if unit is None else adaptations_for_unit(session, tree, [entry], unit)
    (planned,) = _with_counts(session, tree, unit or wheel.unit, [entry], adaptations)
    template = get_version(session, entry.template_id, entry.version)
    material, links = template.material, template.links
    for nearest in adaptations.get(entry.id, [])[:1]:
        material = material if nearest.material is None else nearest.material
        links = links if nearest.links is None else nearest.links
    return from_attributes(EntryWhole, planned, material=material, links=links)


def _with_counts(
    session: Session, tree: Tree, unit: str, entries: Sequence[WheelEntry], adaptations: Adaptations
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

"""Copies an annual plan to a later period, as a draft."""

from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.ids import new_id
from infra.database import Created, insert_ignore
from infra.database.idempotent_create import digest
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanEntry
from services.campaign.annual_plans.queries import active_entries
from services.campaign.annual_plans.schemas import NextAnnualPlanRequest
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.use_cases import check_and_insert_plan


def copy_annual_plan(
    session: Session, tree: Tree, plan: AnnualPlan, request: NextAnnualPlanRequest
) -> Created[AnnualPlan]:
    """Copy an annual plan and its entries, moving all dates forward by `request.years`.

    The copy is a draft without the withdrawn entries, and uses the latest template versions. If a
    template is no longer shared with the plan's unit, the entry keeps its version.
    """
    copy = AnnualPlan(
        id=request.id,
        unit=plan.unit,
        title=request.title,
        starts_on=_later(plan.starts_on, request.years),
        ends_on=_later(plan.ends_on, request.years),
        phases=[_later_phase(phase, request.years) for phase in plan.phases],
        conference_id=request.conference_id,
        previous_id=plan.id,
        created_at=clock.now(),
        # Do not hash the original plan's fields. They can change between a request and its retry.
        digest=digest(request, plan.id),
    )
    created = check_and_insert_plan(session, tree, copy)
    if created.is_new:
        _copy_entries(session, tree, plan, request)
    return created


def _copy_entries(
    session: Session, tree: Tree, plan: AnnualPlan, request: NextAnnualPlanRequest
) -> None:
    entries = active_entries(session, plan.id)
    template_ids = {entry.template_id for entry in entries}
    query = select(Template).where(Template.id.in_(template_ids))
    templates = session.scalars(query.with_for_update(read=True))  # An undo may delete a version.
    latest_versions = {
        template.id: template.version
        for template in templates
        if template.is_visible_to(tree, plan.unit)
    }
    now = clock.now()
    copies = [
        AnnualPlanEntry(
            id=new_id(),
            plan_id=request.id,
            template_id=entry.template_id,
            template_version=latest_versions.get(entry.template_id, entry.template_version),
            title=entry.title,
            phase=entry.phase,
            from_on=_later(entry.from_on, request.years),
            to_on=_later(entry.to_on, request.years),
            units=entry.units,
            unit_kind=entry.unit_kind,
            created_at=now,
        )
        for entry in entries
    ]
    insert_ignore(session, AnnualPlanEntry, copies)


def _later_phase(phase: dict[str, str], years: int) -> dict[str, str]:
    return {
        "name": phase["name"],
        "from_on": str(_later(date.fromisoformat(phase["from_on"]), years)),
        "to_on": str(_later(date.fromisoformat(phase["to_on"]), years)),
    }


def _later(day: date, years: int) -> date:
    return clock.add_months(day, 12 * years)

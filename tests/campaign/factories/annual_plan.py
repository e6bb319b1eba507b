"""Sample data and helpers for the tests of the annual plan."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.programme.tree import Tree
from services.campaign.activities.models import Activity
from services.campaign.activities.use_cases import plan_activity
from services.campaign.annual_plans.entries import add_entry, change_entry
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanEntry
from services.campaign.annual_plans.schemas import (
    AdaptationRequest,
    AnnualPlanPhase,
    AnnualPlanRequest,
    EntryChange,
    EntryRequest,
    NextAnnualPlanRequest,
)
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.templates.schemas import (
    LinkToMaterial,
    TemplateRequest,
    VersionChange,
)
from services.campaign.annual_plans.templates.use_cases import add_template
from services.campaign.annual_plans.use_cases import plan_annual_plan, publish_annual_plan
from tests.campaign.factories.activities import activity_request

PHASES = [
    AnnualPlanPhase(name="Lyssna", from_on=date(2027, 1, 1), to_on=date(2027, 12, 31)),
    AnnualPlanPhase(name="Valrörelse", from_on=date(2030, 1, 1), to_on=date(2030, 9, 8)),
]


def unit_tree_of(session: Session) -> Tree:
    """Return the tree of sample units."""
    return units.load_tree(session)


def template_request(**changes: Any) -> TemplateRequest:
    """Build a template request."""
    request = TemplateRequest(
        id=uuid4(),
        unit="SE",
        kind="theme_meeting",
        title="Öppet möte om skolan",
        material="# Så gör ni\nBjud in grannarna.",
        links=[LinkToMaterial(title="Affisch", url="https://example.se/affisch")],
    )
    return replace(request, **changes)


def version_request(**changes: Any) -> VersionChange:
    """Build a request for a new template version."""
    return replace(VersionChange(title="Bättre", material="Text", links=[]), **changes)


def make_template(session: Session, **changes: Any) -> Template:
    """Create a template and return the stored row."""
    template = add_template(session, unit_tree_of(session), template_request(**changes)).value
    return session.get_one(Template, template.id)


def annual_plan_request(**changes: Any) -> AnnualPlanRequest:
    """Build a request for an annual plan that covers a four-year term."""
    request = AnnualPlanRequest(
        id=uuid4(),
        unit="SE",
        title="Årshjul 2027 till 2030",
        starts_on=date(2027, 1, 1),
        ends_on=date(2030, 12, 31),
        phases=PHASES,
        conference_id=None,
    )
    return replace(request, **changes)


def make_annual_plan(session: Session, **changes: Any) -> AnnualPlan:
    """Create a draft annual plan and return the stored row."""
    plan = plan_annual_plan(session, unit_tree_of(session), annual_plan_request(**changes)).value
    return session.get_one(AnnualPlan, plan.id)


def entry_request(template_id: UUID, **changes: Any) -> EntryRequest:
    """Build a request to add an entry to an annual plan."""
    request = EntryRequest(
        id=uuid4(),
        template_id=template_id,
        template_version=None,
        title="Temamöte i mars",
        phase="Lyssna",
        from_on=date(2027, 3, 1),
        to_on=date(2027, 3, 31),
        units=["SE"],
        unit_kind=None,
    )
    return replace(request, **changes)


def make_entry(session: Session, plan_id: UUID, **changes: Any) -> AnnualPlanEntry:
    """Add an entry to an annual plan. Creates a template unless `template_id` is given."""
    template_id = changes.pop("template_id", None) or make_template(session).id
    request = entry_request(template_id, **changes)
    entry = add_entry(
        session, unit_tree_of(session), get_row(session, AnnualPlan, plan_id, lock=True), request
    ).value
    return session.get_one(AnnualPlanEntry, entry.id)


def withdraw_entry(session: Session, plan_id: UUID, entry_id: UUID) -> AnnualPlanEntry:
    annual_plan = session.get_one(AnnualPlan, plan_id)
    return change_entry(session, annual_plan, entry_id, EntryChange(withdrawn=True))


def publish(session: Session, plan_id: UUID) -> AnnualPlan:
    """Publish the annual plan and return it."""
    result = publish_annual_plan(session, get_row(session, AnnualPlan, plan_id, lock=True))
    session.flush()
    return result


def adaptation_request(**changes: Any) -> AdaptationRequest:
    """Build a request for a unit's local changes to an annual plan entry."""
    return AdaptationRequest(**changes)


def next_annual_plan_request(**changes: Any) -> NextAnnualPlanRequest:
    """Build a request to copy an annual plan to the next four-year term."""
    request = NextAnnualPlanRequest(id=uuid4(), title="Nästa", years=4, conference_id=None)
    return replace(request, **changes)


def make_annual_plan_activity(
    session: Session, status: str = "planned", **changes: Any
) -> Activity:
    """Create an activity with the given status."""
    starts_at = changes.get("starts_at", datetime(2027, 3, 15, 17, tzinfo=UTC))
    request = activity_request(
        title="Skolan på torget", starts_at=starts_at, ends_at=starts_at + timedelta(hours=2)
    )
    result = plan_activity(session, unit_tree_of(session), replace(request, **changes)).value
    stored = session.get_one(Activity, result.id)
    stored.status = status
    session.flush()
    return stored

"""Finds annual plans and their entries."""

from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound, invalid
from infra.database.paging import Page, page
from infra.database.queries import related_unit_condition
from infra.programme.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanEntry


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

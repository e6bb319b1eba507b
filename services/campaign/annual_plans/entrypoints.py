"""The routes for annual plans and the yearly conference.

The party or a district drafts an annual plan, adds entries that are based on templates, and
publishes the plan. The units below can then adapt each entry, which means overriding its texts or
dates for themselves.

A `plan` parameter is normally accessible only to callers in or above the plan's unit. Plans are
also meant for other units, so some routes add marks to the parameter's type:

- `check_annual_plan_visible` replaces the normal access check.
- `UNLOCKED` loads the row without a lock, in a route that writes only to other rows.

An `entry_id` needs no access check of its own, because it is looked up only within the plan.
"""

from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.programme.tree import ROOT, Tree
from infra.security.caller import Caller
from infra.service import Service, http
from infra.transport.api.arguments import UNLOCKED
from infra.validation.query_strings import UnitPageQuery, UnitQuery
from infra.validation.schema import EmptyRequest, from_attributes
from services.campaign.annual_plans import conferences, queries, schemas, use_cases
from services.campaign.annual_plans.adaptations import adapt_entry, entry_for_unit, plan_for_unit
from services.campaign.annual_plans.adoption import annual_plan_adoption
from services.campaign.annual_plans.conferences import (
    ConferenceAttendanceResponse,
    ConferenceRequest,
    ConferenceResponse,
)
from services.campaign.annual_plans.copying import copy_annual_plan
from services.campaign.annual_plans.entries import add_entry, change_entry, delete_entry
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanAdaptation, AnnualPlanEntry


def check_annual_plan_visible(caller: Caller, tree: Tree, plan: AnnualPlan) -> None:
    """Raise Forbidden if the plan is an unpublished draft that the caller may not see.

    A draft is visible to callers in the plan's unit, in a unit above it, or directly below it.
    """
    is_draft = plan.published_at is None
    if not is_draft:
        return
    is_directly_below = plan.unit == _parent_of(tree, caller.unit)
    if not is_directly_below:
        caller.require_access(tree, plan.unit)


def _units_with_visible_drafts(caller: Caller, tree: Tree) -> list[str] | None:
    """Return the units whose drafts the caller sees in a list, or None for all units."""
    if caller.unit == ROOT:
        return None
    units = list(tree.subtree(caller.unit))
    # Child units take part in planning, so they can see their parent's drafts.
    parent = _parent_of(tree, caller.unit)
    if parent is not None:
        units.append(parent)
    return units


def _parent_of(tree: Tree, unit: str) -> str | None:
    unit_and_ancestors = tree.path(unit)
    return unit_and_ancestors[1] if len(unit_and_ancestors) > 1 else None


class AnnualPlanEntrypoints(Service):
    @http(
        "POST",
        "/annual-plans",
        "campaign:write",
        response=schemas.AnnualPlanResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def plan_annual_plan(
        self, session: Session, tree: Tree, body: schemas.AnnualPlanRequest
    ) -> Created[AnnualPlan]:
        """Create a draft annual plan."""
        return use_cases.plan_annual_plan(session, tree, body)

    @http("GET", "/annual-plans", "campaign:read", response=schemas.AnnualPlanResponse)
    def list_annual_plans(
        self, session: Session, tree: Tree, query: UnitPageQuery
    ) -> Page[AnnualPlan]:
        """List the annual plans of a unit, its ancestors and descendants, latest first."""
        drafts_of = _units_with_visible_drafts(self.caller, tree)
        return queries.list_annual_plans(session, tree, query, drafts_of)

    @http("GET", "/annual-plans/<uuid:plan_id>", "campaign:read")
    def get_annual_plan(
        self,
        session: Session,
        tree: Tree,
        plan: Annotated[AnnualPlan, check_annual_plan_visible],
        query: schemas.AnnualPlanQuery,
    ) -> schemas.AnnualPlanWhole:
        """Show an annual plan and its entries, including any changes that apply only to `unit`."""
        unit = self._viewing_unit(tree, plan, query.unit)
        entries = plan_for_unit(session, tree, plan, unit)
        phases = [
            schemas.AnnualPlanPhase(
                name=phase["name"],
                from_on=date.fromisoformat(phase["from_on"]),
                to_on=date.fromisoformat(phase["to_on"]),
            )
            for phase in plan.phases
        ]
        return from_attributes(schemas.AnnualPlanWhole, plan, phases=phases, entries=entries)

    @http(
        "POST",
        "/annual-plans/<uuid:plan_id>/publish",
        "campaign:write",
        response=schemas.AnnualPlanResponse,
        needs_recent_passkey=False,
    )
    def publish_annual_plan(
        self, session: Session, plan: AnnualPlan, body: schemas.PublicationRequest
    ) -> AnnualPlan:
        """Publish an annual plan, making it visible to the units that it covers."""
        return use_cases.publish_annual_plan(session, plan, body.published_at)

    @http(
        "POST",
        "/annual-plans/<uuid:plan_id>/unpublish",
        "campaign:write",
        response=schemas.AnnualPlanResponse,
        needs_recent_passkey=False,
    )
    def unpublish_annual_plan(
        self, session: Session, plan: AnnualPlan, body: EmptyRequest
    ) -> AnnualPlan:
        """Make an annual plan a draft again. Units keep their activities and local changes."""
        plan.published_at = None
        return plan

    @http(
        "POST",
        "/annual-plans/<uuid:plan_id>/next",
        "campaign:write",
        response=schemas.AnnualPlanResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def plan_next_annual_plan(
        self, session: Session, tree: Tree, plan: AnnualPlan, body: schemas.NextAnnualPlanRequest
    ) -> Created[AnnualPlan]:
        """Copy an annual plan and its entries to a later period."""
        return copy_annual_plan(session, tree, plan, body)

    @http(
        "POST",
        "/annual-plans/<uuid:plan_id>/entries",
        "campaign:write",
        response=schemas.EntryResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def add_annual_plan_entry(
        self, session: Session, tree: Tree, plan: AnnualPlan, body: schemas.EntryRequest
    ) -> Created[AnnualPlanEntry]:
        """Add an entry to an annual plan, which can be a draft or published."""
        return add_entry(session, tree, plan, body)

    @http(
        "GET",
        "/annual-plans/<uuid:plan_id>/entries/<uuid:entry_id>",
        "campaign:read",
        handler_authorises=("entry_id",),
    )
    def get_annual_plan_entry(
        self,
        session: Session,
        tree: Tree,
        plan: Annotated[AnnualPlan, check_annual_plan_visible],
        entry_id: UUID,
        query: schemas.AnnualPlanQuery,
    ) -> schemas.EntryWhole:
        """Show an annual plan entry and its material, with `unit`'s local changes applied."""
        unit = self._viewing_unit(tree, plan, query.unit)
        entry = queries.get_entry(session, plan.id, entry_id)
        return entry_for_unit(session, tree, plan, entry, unit)

    @http(
        "PATCH",
        "/annual-plans/<uuid:plan_id>/entries/<uuid:entry_id>",
        "campaign:write",
        response=schemas.EntryResponse,
        handler_authorises=("entry_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_annual_plan_entry(
        self, session: Session, plan: AnnualPlan, entry_id: UUID, body: schemas.EntryChange
    ) -> AnnualPlanEntry:
        """Change, withdraw or restore a plan entry. Units keep their activities and overrides."""
        return change_entry(session, plan, entry_id, body)

    @http(
        "DELETE",
        "/annual-plans/<uuid:plan_id>/entries/<uuid:entry_id>",
        "campaign:write",
        response=schemas.EntryResponse,
        handler_authorises=("entry_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def delete_annual_plan_entry(
        self, session: Session, plan: AnnualPlan, entry_id: UUID
    ) -> AnnualPlanEntry:
        """Delete a plan entry that no unit has adapted, or planned an activity for."""
        return delete_entry(session, plan, entry_id)

    @http(
        "PATCH",
        "/annual-plans/<uuid:plan_id>/entries/<uuid:entry_id>/adaptations/<unit>",
        "campaign:write",
        response=schemas.AdaptationResponse,
        handler_authorises=("entry_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def adapt_annual_plan_entry(
        self,
        session: Session,
        tree: Tree,
        plan: Annotated[AnnualPlan, check_annual_plan_visible, UNLOCKED],
        entry_id: UUID,
        unit: str,
        body: schemas.AdaptationRequest,
    ) -> AnnualPlanAdaptation:
        """Create or change a unit's own version of an entry in an annual plan."""
        return adapt_entry(session, tree, plan, entry_id, unit, body)

    @http("GET", "/annual-plans/<uuid:plan_id>/adoption", "campaign:read")
    def get_annual_plan_adoption(
        self,
        session: Session,
        tree: Tree,
        plan: Annotated[AnnualPlan, check_annual_plan_visible],
        query: schemas.AnnualPlanQuery,
    ) -> schemas.AdoptionResponse:
        """Show how far a unit and its child units have carried out an annual plan."""
        unit = self._viewing_unit(tree, plan, query.unit)
        return annual_plan_adoption(session, tree, plan.id, unit or plan.unit)

    @http(
        "POST",
        "/conferences/<uuid:activity_id>/attendance",
        "campaign:write",
        handler_authorises=("activity_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def attend_conference(
        self, session: Session, tree: Tree, activity_id: UUID, body: ConferenceRequest
    ) -> ConferenceAttendanceResponse:
        """Record which branches and districts attended the party's yearly conference."""
        for unit in body.units:
            self.caller.require_access(tree, unit)
        activity = conferences.attend_conference(
            session, tree, activity_id, body.units, by_party=self.caller.unit == ROOT
        )
        return ConferenceAttendanceResponse(
            units=body.units, activity_id=activity.id, held_on=activity.held_on
        )

    @http("GET", "/conferences/<int:year>", "campaign:read")
    def get_conference(
        self, session: Session, tree: Tree, year: int, query: UnitQuery
    ) -> ConferenceResponse:
        """Show the party's yearly conference, with attendance for a unit and the units below."""
        return conferences.conference_of_year(session, tree, year, query.unit)

    def _viewing_unit(self, tree: Tree, plan: AnnualPlan, unit: str | None) -> str | None:
        """Return the unit whose version of an annual plan to show, or None to show the original.

        If the request names no unit, callers in or above the plan's unit see the original, and
        callers below it see their own unit's version.
        """
        if unit is None and not self.caller.can_access(tree, plan.unit):
            unit = self.caller.unit
        if unit is not None:
            plan.check_includes(tree, unit, "unit")
        return unit

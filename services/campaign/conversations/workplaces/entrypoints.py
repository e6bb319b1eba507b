"""The routes for the party's list of workplaces.

`check_related` lets callers above and below the workplace's unit read it.
"""

from typing import Annotated

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.service import Service, http
from infra.transport.api.arguments import check_related
from infra.validation.query_strings import UnitPageQuery
from services.campaign.conversations.workplaces import use_cases
from services.campaign.conversations.workplaces.schemas import (
    ReachedQuery,
    ReachedResponse,
    WorkplaceChange,
    WorkplaceRequest,
    WorkplaceResponse,
)
from services.campaign.conversations.workplaces.use_cases import Workplace, workplaces_reached


class WorkplaceEntrypoints(Service):
    @http("GET", "/workplaces/reached", "campaign:read")
    def count_reached_workplaces(
        self, session: Session, tree: Tree, query: ReachedQuery
    ) -> ReachedResponse:
        """Count the workplaces where a unit and its sub-units had conversations in a year."""
        year = query.year or clock.today().year
        return workplaces_reached(session, tree, query.unit, year)

    @http(
        "POST",
        "/workplaces",
        "campaign:write",
        response=WorkplaceRequest,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def add_workplace(
        self, session: Session, tree: Tree, body: WorkplaceRequest
    ) -> Created[Workplace]:
        """Add a workplace to the party's list."""
        return use_cases.add_workplace(session, tree, body)

    @http("GET", "/workplaces", "campaign:read", response=WorkplaceRequest, in_stable_api=True)
    def list_workplaces(
        self, session: Session, tree: Tree, query: UnitPageQuery
    ) -> Page[Workplace]:
        """List the workplaces of a unit and the units above and below it, by name."""
        return use_cases.list_workplaces(session, tree, query)

    @http("GET", "/workplaces/<uuid:workplace_id>", "campaign:read")
    def get_workplace(
        self, session: Session, tree: Tree, workplace: Annotated[Workplace, check_related]
    ) -> WorkplaceResponse:
        """Show a workplace, and the activities there that the caller has access to."""
        return use_cases.describe_workplace(session, tree, workplace, self.caller.unit)

    @http(
        "PATCH",
        "/workplaces/<uuid:workplace_id>",
        "campaign:write",
        response=WorkplaceRequest,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def rename_workplace(
        self, session: Session, tree: Tree, workplace: Workplace, body: WorkplaceChange
    ) -> Workplace:
        """Rename a workplace, and update the conversation reports and activities that name it."""
        use_cases.rename_workplace(session, tree, workplace, body.name)
        return workplace

    @http(
        "DELETE",
        "/workplaces/<uuid:workplace_id>",
        "campaign:write",
        response=WorkplaceRequest,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def delete_workplace(self, session: Session, workplace: Workplace) -> Workplace:
        """Delete a workplace that has no reports of conversations."""
        use_cases.delete_workplace(session, workplace)
        return workplace

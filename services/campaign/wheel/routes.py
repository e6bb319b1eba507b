from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.database.queries import get_row
from infra.errors import invalid
from infra.http import Created, route
from infra.organisation.tree import ROOT, Tree
from infra.service import Service
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.campaign.wheel import queries, schemas, use_cases
from services.campaign.wheel.adaptations import adapt_entry
from services.campaign.wheel.copies import copy_wheel
from services.campaign.wheel.entries import add_entry, change_entry
from services.campaign.wheel.models import Wheel, WheelAdaptation, WheelEntry
from services.campaign.wheel.progress import wheel_progress
from services.campaign.wheel.resolved_plans import entry_for_unit, plan_for_unit


class WheelRoutes(Service):
    @route("POST", "/wheels", "campaign:write", response=schemas.WheelResponse)
    def plan_wheel(self, body: schemas.WheelRequest) -> Created[Wheel]:
        """Create a draft yearly plan (wheel)."""
        return self.create(use_cases.plan_wheel, body)

    @route("GET", "/wheels", "campaign:read", response=schemas.WheelResponse)
    def list_wheels(self, query: UnitPageQuery) -> Page[Wheel]:
        """List the yearly plans of a unit, its ancestors and descendants, latest first."""
        with self.read_only_in(query.unit) as (session, tree):
            own = self.caller.unit
            # Child units take part in planning, so they can see their parent's drafts.
            drafts_of = None if own == ROOT else [*tree.subtree(own), *tree.path(own)[1:2]]
            return queries.list_wheels(session, tree, query, drafts_of)

    @route("GET", "/wheels/<uuid:wheel_id>", "campaign:read")
    def get_wheel(self, wheel_id: UUID, query: schemas.WheelQuery) -> schemas.WheelWhole:
        """Show a yearly plan and its entries, with the overrides of `unit` if it is given."""
        with self.database.read_only() as session:
            tree, wheel, unit = self._read_wheel(session, wheel_id, query.unit)
            entries = plan_for_unit(session, tree, wheel, unit)
        return from_attributes(schemas.WheelWhole, wheel, entries=entries)

    @route(
        "POST", "/wheels/<uuid:wheel_id>/publish", "campaign:write", response=schemas.WheelResponse
    )
    def publish_wheel(self, wheel_id: UUID, body: schemas.PublishRequest) -> Wheel:
        """Publish a yearly plan, making it visible to the units that it covers."""
        with self.database.transaction() as session:
            self._lock_wheel(session, wheel_id)
            return use_cases.publish_wheel(session, wheel_id)

    @route("POST", "/wheels/<uuid:wheel_id>/next", "campaign:write", response=schemas.WheelResponse)
    def plan_next_wheel(self, wheel_id: UUID, body: schemas.NextWheelRequest) -> Created[Wheel]:
        """Copy a yearly plan and its entries to a later period."""
        with self.database.transaction() as session:
            tree, _ = self._lock_wheel(session, wheel_id)
            return Created(*copy_wheel(session, tree, wheel_id, body))

    @route(
        "POST", "/wheels/<uuid:wheel_id>/entries", "campaign:write", response=schemas.EntryResponse
    )
    def add_wheel_entry(self, wheel_id: UUID, body: schemas.EntryRequest) -> Created[WheelEntry]:
        """Add an entry to a yearly plan, which can be a draft or published."""
        with self.database.transaction() as session:
            tree, _ = self._lock_wheel(session, wheel_id)
            return Created(*add_entry(session, tree, wheel_id, body))

    @route("GET", "/wheels/<uuid:wheel_id>/entries/<uuid:entry_id>", "campaign:read")
    def get_wheel_entry(
        self, wheel_id: UUID, entry_id: UUID, query: schemas.WheelQuery
    ) -> schemas.EntryWhole:
        """Show a plan entry and its material, with the overrides of `unit` if it is given."""
        with self.database.read_only() as session:
            tree, wheel, unit = self._read_wheel(session, wheel_id, query.unit)
            entry = queries.get_entry(session, wheel_id, entry_id)
            return entry_for_unit(session, tree, wheel, entry, unit)

    @route(
        "PATCH",
        "/wheels/<uuid:wheel_id>/entries/<uuid:entry_id>",
        "campaign:write",
        response=schemas.EntryResponse,
    )
    def change_wheel_entry(
        self, wheel_id: UUID, entry_id: UUID, body: schemas.EntryChange
    ) -> WheelEntry:
        """Change, withdraw or restore an entry. It keeps its activities and adaptations."""
        with self.database.transaction() as session:
            _, wheel = self._lock_wheel(session, wheel_id)
            return change_entry(session, wheel, entry_id, body)

    @route(
        "PUT",
        "/wheels/<uuid:wheel_id>/entries/<uuid:entry_id>/adaptations/<unit>",
        "campaign:write",
        response=schemas.AdaptationResponse,
    )
    def adapt_wheel_entry(
        self, wheel_id: UUID, entry_id: UUID, unit: str, body: schemas.AdaptationRequest
    ) -> WheelAdaptation:
        """Create or replace a unit's own version of an entry in a yearly plan."""
        with self.transaction_in(unit) as (session, tree):
            wheel = get_row(session, Wheel, wheel_id)
            return adapt_entry(session, tree, wheel, entry_id, unit, body)

    @route("GET", "/wheels/<uuid:wheel_id>/adoption", "campaign:read")
    def get_wheel_adoption(
        self, wheel_id: UUID, query: schemas.WheelQuery
    ) -> schemas.AdoptionResponse:
        """Show how far a unit and its child units have carried out a yearly plan."""
        with self.database.read_only() as session:
            tree, wheel, unit = self._read_wheel(session, wheel_id, query.unit)
            return wheel_progress(session, tree, wheel_id, unit or wheel.unit)

    def _lock_wheel(self, session: Session, wheel_id: UUID) -> tuple[Tree, Wheel]:
        wheel = get_row(session, Wheel, wheel_id, lock=True)
        return self.authorise_unit(session, wheel.unit), wheel

    def _read_wheel(
        self, session: Session, wheel_id: UUID, unit: str | None
    ) -> tuple[Tree, Wheel, str | None]:
        """Load a yearly plan and check that the caller may read it.

        Returns the unit tree, the plan, and the code of the unit whose overrides to apply. The code
        is None if the plan is to be shown without overrides.

        A draft can be read by callers with access to the unit that owns the plan, and by that
        unit's direct children.
        """
        tree, wheel = self.units.tree(session), get_row(session, Wheel, wheel_id)
        own = self.caller.unit
        if wheel.published_at is None and tree.path(own)[1:2] != (wheel.unit,):
            self.caller.must_reach(tree, wheel.unit)
        if unit is None and not self.caller.reaches(tree, wheel.unit):
            unit = own
        if unit is not None:
            self.authorise_unit(session, unit)
            if not tree.within(unit, wheel.unit):
                raise invalid(
                    "unit",
                    "The wheel does not include the unit. Use its own unit, or one below it.",
                )
        return tree, wheel, unit

from infra.database import Database
from infra.database.paging import Page
from infra.events import outbox
from infra.http import MAX_BODY, Created, route
from infra.organisation.tree import ROOT
from infra.organisation.units import Unit
from services.membership.dependencies import MembershipRoutesBase
from services.membership.units import schemas, use_cases
from services.membership.units.organisation_file import reference_units


class UnitRoutes(MembershipRoutesBase):
    @classmethod
    def prepare(cls, database: Database) -> None:
        """Load the bundled national organisation file if the database has no units."""
        with database.transaction() as session:
            if len(use_cases.lock_tree(session)) == 0:
                use_cases.load_edition(session, reference_units(), national=True)
                # Add the events to the feed now, because the other services must read them to
                # become ready.
                outbox.sequence(session)

    @route("GET", "/units", "membership:read", response=schemas.UnitResponse)
    def list_units(self, query: schemas.UnitsQuery) -> Page[Unit]:
        """List units in code order, optionally filtered by kind or parent."""
        with self.database.read_only() as session:
            return use_cases.list_units(session, query)

    @route("GET", "/units/<code>", "membership:read", response=schemas.UnitResponse)
    def get_unit(self, code: str) -> Unit:
        """Read a unit."""
        with self.database.read_only() as session:
            return use_cases.get_unit(session, code)

    @route("POST", "/units", "membership:appoint", response=schemas.UnitResponse)
    def register_unit(self, body: schemas.UnitRequest) -> Created[Unit]:
        """Add a unit to the organisation."""
        with self.database.transaction() as session:
            tree = use_cases.lock_tree(session)
            self.caller.must_reach(tree, body.parent)
            return Created(*use_cases.register_unit(session, tree, body))

    @route("PATCH", "/units/<code>", "membership:appoint", response=schemas.UnitResponse)
    def change_unit(self, code: str, body: schemas.UnitPatch) -> Unit:
        """Rename, move or close a unit, effective from a given day."""
        with self.database.transaction() as session:
            tree = use_cases.lock_tree(session)
            self.caller.must_reach(tree, use_cases.get_unit(session, code).code)
            if body.parent is not None:
                self.caller.must_reach(tree, body.parent)
            unit, _ = use_cases.change_unit(session, tree, code, body)
        return unit

    @route("POST", "/units/editions", "membership:appoint", max_body=MAX_BODY)
    def load_unit_edition(self, body: schemas.EditionRequest) -> schemas.EditionResponse:
        """Replace the whole organisation with a new list of units.

        If the list is invalid, nothing is changed.
        """
        with self.database.transaction() as session:
            self.caller.must_reach(self.units.tree(session), ROOT)
            return use_cases.load_edition(session, body.units, body.national)

from infra import clock
from infra.database.paging import Page
from infra.http import route
from services.membership.commitments import schemas, use_cases
from services.membership.commitments.models import Commitment
from services.membership.dependencies import MembershipRoutesBase
from services.membership.units.use_cases import get_unit


class CommitmentRoutes(MembershipRoutesBase):
    @route("GET", "/commitments", "membership:read")
    def list_commitments(self, query: schemas.CommitmentsQuery) -> Page[schemas.CommitmentResponse]:
        """List the commitments of a unit and its child units, with their progress."""
        year = query.year or clock.today().year
        with self.read_only_in(query.unit) as (session, tree):
            return Page(use_cases.list_commitments(session, tree, query, year), None)

    @route(
        "POST",
        "/units/<code>/commitments/<commitment>",
        "membership:organise",
        response=schemas.FulfilmentResponse,
    )
    def fulfil_commitment(
        self, code: str, commitment: str, body: schemas.FulfilmentRequest
    ) -> Commitment:
        """Record that a unit has fulfilled a commitment."""
        with self.database.transaction() as session:
            tree = self.tree.get(session, lock=True)
            unit = get_unit(session, code).code
            self.caller.must_reach(tree, unit)
            return use_cases.fulfil_commitment(session, tree, unit, commitment, body.fulfilled_on)

    @route("POST", "/units/<code>/commitments/<commitment>/void", "membership:organise")
    def void_fulfilment(
        self, code: str, commitment: str, body: schemas.FulfilmentRequest
    ) -> schemas.FulfilmentResponse:
        """Undo a fulfilment that a unit recorded by mistake, as if it had never been recorded."""
        with self.database.transaction() as session:
            self.authorise_unit(session, get_unit(session, code).code)
            use_cases.void_fulfilment(session, code, commitment, body.fulfilled_on)
        return schemas.FulfilmentResponse(unit=code, key=commitment, fulfilled_on=body.fulfilled_on)

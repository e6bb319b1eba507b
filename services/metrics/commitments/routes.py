from infra.http import route
from infra.organisation.commitments import CATALOGUE
from infra.service import Service
from infra.validation.schema import from_attributes
from services.metrics.commitments.schemas import OpenCommitment, OpenCommitmentsResponse
from services.metrics.counting.commitments import open_commitments
from services.metrics.goals.schemas import BoardQuery
from services.metrics.programme.period import requested_period


class CommitmentRoutes(Service):
    @route("GET", "/commitments/open", "metrics:read")
    def list_open_commitments(self, query: BoardQuery) -> OpenCommitmentsResponse:
        """List a unit's own unfulfilled commitments."""
        period = requested_period(query.year, query.as_of)
        with self.database.read_only() as session:
            node = self.units.tree(session).check_known(query.unit)
            keys = open_commitments(session, node.code, node.kind, period.as_of)
        return OpenCommitmentsResponse(
            unit=node.code,
            year=period.year,
            commitments=[from_attributes(OpenCommitment, CATALOGUE[key]) for key in keys],
        )

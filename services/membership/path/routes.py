from infra import clock
from infra.http import route
from infra.service import Service
from services.membership.path.queries import describe_path
from services.membership.path.schemas import PathQuery, PathResponse


class PathRoutes(Service):
    @route("GET", "/path", "membership:read")
    def get_path(self, query: PathQuery) -> PathResponse:
        """Count a year's path from curious to active, in a unit and the units below it.

        The response also says how many new members of the two years before are still members.
        """
        with self.read_only_in(query.unit) as (session, tree):
            return describe_path(session, tree, query.unit, query.year or clock.today().year)

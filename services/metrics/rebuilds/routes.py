"""Routes for rebuilding the counters."""

from infra.errors import Forbidden
from infra.events.rebuild.model import Rebuild
from infra.http import Created, route
from infra.organisation.tree import ROOT
from infra.service import RebuildProvider, Service
from services.metrics.rebuilds.schemas import RebuildRequest, RebuildResponse
from services.metrics.rebuilds.tables import REBUILT_TABLES


class RebuildRoutes(Service):
    # Replay the membership service's events first. They build the unit tree, so later counts do not
    # have to be moved between ancestors.
    rebuilds = RebuildProvider(REBUILT_TABLES, first="membership")

    @route("POST", "/rebuild", "ops", response=RebuildResponse)
    def begin_rebuild(self, body: RebuildRequest) -> Created[Rebuild]:
        """Rebuild the counters from the event feeds. Fails if another rebuild is running."""
        self._check_party_token()
        return Created(*self.rebuilds.begin(body.id))

    @route("GET", "/rebuild", "ops", response=RebuildResponse)
    def get_rebuild(self) -> Rebuild:
        """The progress or result of the last rebuild."""
        self._check_party_token()
        latest: Rebuild = self.rebuilds.status()
        return latest

    def _check_party_token(self) -> None:
        if self.caller.unit != ROOT:
            raise Forbidden("A rebuild needs a token for the whole party.")

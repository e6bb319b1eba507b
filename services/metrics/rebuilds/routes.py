"""Routes for rebuilding the counters."""

from infra.errors import Forbidden
from infra.http import Created, route
from infra.organisation.tree import ROOT
from infra.service import Service
from services.metrics.dependencies import RebuildProvider
from services.metrics.rebuilds.models import Rebuild
from services.metrics.rebuilds.schemas import RebuildRequest, RebuildResponse


class RebuildRoutes(Service):
    rebuilds = RebuildProvider()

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

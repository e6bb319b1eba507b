from infra.database import Created
from infra.service import Service, http, timer
from services.metrics.dependencies import RebuildProvider
from services.metrics.rebuilds.models import Rebuild, RebuildRequest, RebuildResponse


class RebuildEntrypoints(Service):
    rebuilds = RebuildProvider()

    @http("POST", "/rebuild", "ops", response=RebuildResponse)
    def begin_rebuild(self, body: RebuildRequest) -> Created[Rebuild]:
        """Rebuild the counters from the event feeds. Fails if another rebuild is running."""
        return self.rebuilds.begin(body.id)

    @http("GET", "/rebuild", "ops", response=RebuildResponse)
    def get_rebuild(self) -> Rebuild:
        """The progress or result of the last rebuild."""
        return self.rebuilds.status()

    @timer(interval=2, eager=True, runs_after_leap=True)
    def rebuild_after_loss(self) -> bool:
        """Rebuild the counters if they include events that a failover or a restore has lost."""
        self.rebuilds.begin_after_loss()
        return False

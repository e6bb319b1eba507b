"""Routes for goal snapshots."""

from infra.database import repeatable_read
from infra.http import Created, route
from infra.service import Service
from services.metrics.goals.reader import GoalReader
from services.metrics.programme.period import requested_period
from services.metrics.snapshots import use_cases
from services.metrics.snapshots.schemas import SnapshotQuery, SnapshotRequest, SnapshotResponse


class SnapshotRoutes(Service):
    @route("POST", "/snapshots", "metrics:targets")
    def take_snapshot(self, body: SnapshotRequest) -> Created[SnapshotResponse]:
        """Take a snapshot of the goals of a unit and its districts and branches."""
        period = requested_period(body.year, body.as_of)
        with self.database.read_only() as session:
            repeatable_read(session)
            tree = self.units.tree(session)
            self.caller.must_reach(tree, body.unit)
            stored = use_cases.find_snapshot(session, body)
            if stored is not None:
                return Created(use_cases.redact_snapshot(stored, self.caller, tree), new=False)
            content = use_cases.freeze_goals(GoalReader(session, tree, period), body.unit)
        with self.database.transaction() as session:
            stored, new = use_cases.store_snapshot(session, body, content, self.caller.logged_as)
            return Created(use_cases.redact_snapshot(stored, self.caller, tree), new)

    @route("GET", "/snapshots/<name>", "metrics:read")
    def get_snapshot(self, name: str, query: SnapshotQuery) -> SnapshotResponse:
        """A unit's snapshot by name. Goals that the caller may not read are omitted."""
        with self.database.read_only() as session:
            stored = use_cases.get_snapshot(session, query.unit, name)
            return use_cases.redact_snapshot(stored, self.caller, self.units.tree(session))

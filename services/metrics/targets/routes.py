"""Routes for targets and baselines."""

from datetime import date

from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Forbidden, invalid
from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.metrics.goals.reader import GoalReader
from services.metrics.goals.schemas import FIRST_YEAR, LAST_YEAR, GoalsQuery
from services.metrics.programme.goals import get_goal
from services.metrics.programme.period import Period, requested_period
from services.metrics.targets import breakdown, schemas, use_cases

TARGET_URL = "/targets/<key>/<int:year>/<unit>"


class TargetRoutes(Service):
    """Routes for targets and baselines.

    A unit's target and baseline are set by its parent. A unit can also set an additional, local
    target for itself.
    """

    @route("GET", "/targets", "metrics:read")
    def list_targets(self, query: GoalsQuery) -> schemas.TargetsResponse:
        """Every goal's targets and baseline, for a unit and year."""
        period = requested_period(query.year)
        with self.database.read_only() as session:
            reader = GoalReader(session, self.units.tree(session), period)
            reader.tree.check_known(query.unit)
            targets = breakdown.list_targets(reader, query.unit)
        return schemas.TargetsResponse(unit=query.unit, year=period.year, items=targets, next=None)

    @route("PUT", TARGET_URL, "metrics:targets")
    def set_target(
        self, key: str, year: int, unit: str, body: schemas.TargetRequest
    ) -> schemas.TargetResponse:
        """Assign a target to a unit.

        With `local`, set the target that the unit chooses for itself instead.
        """
        goal, by = get_goal(key), self.caller.logged_as
        with self.database.transaction() as session:
            reader = self._reader(session, year, unit, from_above=not body.local)
            reader.tree.check_active_on(unit, date(year, 1, 1))
            if not goal.is_followed_in(reader.tree.check_known(unit).kind):
                raise invalid(
                    "unit",
                    "This kind of unit does not have this goal. `GET /goals` lists its goals.",
                )
            if body.local:
                return use_cases.set_target(
                    session, goal, year, unit, body.target, local=True, by=by
                )
            return breakdown.give_target(reader, goal, unit, body.target, force=body.force, by=by)

    @route("DELETE", TARGET_URL, "metrics:targets")
    def withdraw_target(
        self, key: str, year: int, unit: str, query: schemas.WithdrawalQuery
    ) -> schemas.TargetResponse:
        """Withdraw a target. The programme's default target, if any, then applies."""
        goal, local, by = get_goal(key), query.local, self.caller.logged_as
        with self.database.transaction() as session:
            reader = self._reader(session, year, unit, from_above=not local)
            return breakdown.withdraw_target(reader, goal, unit, local=local, by=by)

    @route("POST", f"{TARGET_URL}/break-down", "metrics:targets")
    def break_target_down(
        self, key: str, year: int, unit: str, body: schemas.BreakDownRequest
    ) -> schemas.BreakDownResponse:
        """Divide a unit's target among its child units, replacing their targets."""
        goal, by = get_goal(key), self.caller.logged_as
        with self.database.transaction() as session:
            reader = self._reader(session, year, unit)
            return breakdown.break_target_down(reader, goal, unit, body, by=by)

    @route("GET", f"{TARGET_URL}/history", "metrics:read")
    def get_target_history(
        self, key: str, year: int, unit: str, query: Paging
    ) -> schemas.HistoryResponse:
        """The change history of a unit's baseline and of its targets for one year."""
        goal = get_goal(key)
        with self.database.read_only() as session:
            self._reader(session, year, unit)
            page = use_cases.list_changes(session, goal.key, year, unit, query)
        changes = [from_attributes(schemas.ChangeResponse, change) for change in page.items]
        return schemas.HistoryResponse(items=changes, next=page.next)

    @route("PUT", "/baselines/<key>", "metrics:targets")
    def set_baseline(self, key: str, body: schemas.BaselineRequest) -> schemas.BaselineResponse:
        """Set a goal's baseline (its value before the programme) and the baseline's source."""
        goal = get_goal(key)
        with self.database.transaction() as session:
            self._reader(session, clock.today().year, body.unit, from_above=True)
            return use_cases.set_baseline(session, goal, body, by=self.caller.logged_as)

    def _reader(
        self, session: Session, year: int, unit: str, *, from_above: bool = False
    ) -> GoalReader:
        """Check the caller's access to the unit and return a GoalReader for the year.

        If `from_above` is set, the caller also needs access to the parent unit.
        """
        if not FIRST_YEAR <= year <= LAST_YEAR:
            raise invalid("year", f"Must be from {FIRST_YEAR} to {LAST_YEAR}.")
        tree = self.units.tree(session)
        self.caller.must_reach(tree, unit)
        above = tree.check_known(unit).parent or ROOT
        if from_above and not self.caller.reaches(tree, above):
            raise Forbidden(
                "Only the unit above can set this. Send `local` to set the unit's own target."
            )
        return GoalReader(session, tree, Period(year, clock.today()))

"""Routes for targets and baselines."""

from datetime import date

from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Forbidden, invalid
from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from services.metrics.goals.reader import GoalReader
from services.metrics.goals.schemas import FIRST_YEAR, LAST_YEAR, GoalsQuery
from services.metrics.programme.goals import get_goal
from services.metrics.programme.period import Period, requested_period
from services.metrics.targets import breakdown, queries, schemas, use_cases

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
            children = map(reader.tree.check_known, reader.tree.children(query.unit))
            return schemas.TargetsResponse(
                unit=query.unit,
                year=period.year,
                register=queries.describe_register(reader, query.unit),
                child_units=sum(child.open for child in children),
                items=queries.list_targets(reader, query.unit),
                next=None,
            )

    @route("PUT", TARGET_URL, "metrics:targets")
    def set_target(
        self, key: str, year: int, unit: str, body: schemas.TargetRequest
    ) -> schemas.TargetResponse:
        """Assign a target to a unit.

        With `local`, set the target that the unit chooses for itself instead.
        """
        goal, by = get_goal(key), self._author()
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
        goal, local, by = get_goal(key), query.local, self._author()
        with self.database.transaction() as session:
            reader = self._reader(session, year, unit, from_above=not local)
            return breakdown.withdraw_target(reader, goal, unit, local=local, by=by)

    @route("GET", f"{TARGET_URL}/break-down", "metrics:read")
    def get_target_parts(self, key: str, year: int, unit: str) -> schemas.BreakDownResponse:
        """The parts of a unit's target that its child units have, and the remainder."""
        goal = get_goal(key)
        with self.database.read_only() as session:
            return breakdown.get_breakdown(self._reader(session, year, unit), goal, unit)

    @route("POST", f"{TARGET_URL}/break-down", "metrics:targets")
    def break_target_down(
        self, key: str, year: int, unit: str, body: schemas.BreakDownRequest
    ) -> schemas.BreakDownResponse:
        """Divide a unit's target among its child units, replacing their targets."""
        goal, by = get_goal(key), self._author()
        with self.database.transaction() as session:
            reader = self._reader(session, year, unit)
            return breakdown.break_target_down(reader, goal, unit, body, by=by)

    @route("PUT", f"{TARGET_URL}/break-down", "metrics:targets")
    def set_target_parts(
        self, key: str, year: int, unit: str, body: schemas.PartsRequest
    ) -> schemas.BreakDownResponse:
        """Replace the targets of all child units at once, such as with an edited preview."""
        goal, by = get_goal(key), self._author()
        with self.database.transaction() as session:
            return breakdown.set_parts(self._reader(session, year, unit), goal, unit, body, by=by)

    @route("GET", "/target-changes", "metrics:read")
    def list_target_changes(self, query: schemas.ChangesQuery) -> schemas.HistoryResponse:
        """The changes of a unit's baselines and of its targets for one year, newest first."""
        year = requested_period(query.year).year
        with self.database.read_only() as session:
            return queries.list_changes(self._reader(session, year, query.unit), query)

    @route("PUT", "/baselines/<key>", "metrics:targets")
    def set_baseline(self, key: str, body: schemas.BaselineRequest) -> schemas.BaselineResponse:
        """Set a goal's baseline (its value before the programme) and the baseline's source."""
        goal = get_goal(key)
        with self.database.transaction() as session:
            self._reader(session, clock.today().year, body.unit, from_above=True)
            return use_cases.set_baseline(session, goal, body, by=self._author())

    @route("DELETE", "/baselines/<key>/<unit>", "metrics:targets")
    def withdraw_baseline(self, key: str, unit: str) -> schemas.BaselineResponse:
        """Withdraw a baseline. The programme's or the first panel wave's, if any, then applies."""
        goal = get_goal(key)
        with self.database.transaction() as session:
            reader = self._reader(session, clock.today().year, unit, from_above=True)
            use_cases.withdraw_baseline(session, goal, unit, by=self._author())
            session.flush()
            targets = reader.targets([unit], goal)
        value, source = targets.baseline(goal, unit), targets.source(goal, unit)
        return schemas.BaselineResponse(key=goal.key, unit=unit, value=value, source=source)

    def _author(self) -> str:
        """Return who makes a change. A person is their post, so the history names no member."""
        caller = self.caller
        return f"chair:{caller.unit}:{caller.logged_as}" if caller.person else caller.logged_as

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

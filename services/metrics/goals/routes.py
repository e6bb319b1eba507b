"""Routes of the goal board."""

from typing import Any

from infra.database.paging import Page
from infra.errors import invalid
from infra.http import Raw, exports, route
from infra.service import Provider
from infra.validation.schema import from_attributes
from services.metrics.dependencies import WithLag
from services.metrics.goals import leavers, schemas
from services.metrics.goals.board_cache import FAST_CHANGING, SLOW_CHANGING, BoardCache
from services.metrics.goals.reader import GoalReader, SlowInputs
from services.metrics.programme.goals import get_goal
from services.metrics.programme.period import Period, requested_period
from services.metrics.trends.forecasts import forecast_goal

EXPORTED_GOAL = ("key", "value", "target", "local_target", "status", "expected", "baseline")
EXPORTED_COLUMNS = ("unit", "name", "kind", "parent", "year", *EXPORTED_GOAL)
UNITS_PER_TRANSACTION = 20


class BoardCacheProvider(Provider):
    def setup(self) -> None:
        self._cache = BoardCache(self.resources.database)

    def get_dependency(self, worker_ctx: Any) -> BoardCache:
        return self._cache


class GoalRoutes(WithLag):
    boards = BoardCacheProvider()

    def invalidate_caches(self) -> None:
        self.boards.invalidate()

    @route("GET", "/goals", "metrics:read")
    def get_goals(self, query: schemas.BoardQuery) -> schemas.BoardResponse:
        """All goals of a unit in a year, or as of a past day."""
        return self._board(query.unit, requested_period(query.year, query.as_of))

    @route("GET", "/goals/<key>", "metrics:read")
    def get_goal(self, key: str, query: schemas.BoardQuery) -> schemas.OneGoalResponse:
        """One goal of a unit, with a year-end forecast.

        The forecast uses the seasonal pattern of earlier years, if available.
        """
        goal, period = get_goal(key), requested_period(query.year, query.as_of)
        with self.database.read_only() as session:
            path = self.units.tree(session).path(query.unit)
        leavers.check_read(self.caller, key, path)
        board = self._board(query.unit, period)
        board_goal = next((each for each in board.goals if each.key == key), None)
        if board_goal is None:
            raise invalid(
                "unit",
                "This kind of unit does not have this goal. `GET /goals` lists its goals.",
            )
        with self.database.read_only() as session:
            forecast = forecast_goal(session, goal, query.unit, period)
        return from_attributes(
            schemas.OneGoalResponse,
            board_goal,
            unit=board.unit,
            name=board.name,
            year=board.year,
            as_of=board.as_of,
            current=board.current,
            behind_seconds=board.behind_seconds,
            forecast=forecast.value,
            forecast_line=board_goal.forecast,
            forecast_by=forecast.by,
            forecast_low=forecast.low,
            forecast_high=forecast.high,
        )

    @route("GET", "/goals/<key>/breakdown", "metrics:read")
    def get_goal_breakdown(
        self, key: str, query: schemas.BreakdownQuery
    ) -> schemas.BreakdownResponse:
        """A goal's results per child unit, or per descendant unit at the given level."""
        goal, period = get_goal(key), requested_period(query.year, query.as_of)
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            leavers.check_read(self.caller, key, tree.path(query.unit))
            return GoalReader(session, tree, period).breakdown(goal, query.unit, query.level)

    @route("GET", "/goals.csv", "metrics:read")
    def export_goals(self, query: schemas.GoalsQuery) -> Raw:
        """The goals of a unit and of all units below it, as CSV.

        A unit's values include the units below it. Filter by `kind` or `parent` before you sum.
        """
        return exports.as_csv(EXPORTED_COLUMNS, self._exported_goals(query))

    @route("GET", "/goals.xlsx", "metrics:read")
    def export_goal_workbook(self, query: schemas.GoalsQuery) -> Raw:
        """The goals of a unit and of all units below it, as an Excel file."""
        return exports.as_workbook(EXPORTED_COLUMNS, self._exported_goals(query))

    def _board(self, unit: str, period: Period) -> schemas.BoardResponse:
        def read_inputs() -> SlowInputs:
            with self.database.read_only() as session:
                return GoalReader(session, self.units.tree(session), period).slow_inputs(unit)

        def read_board() -> schemas.Board:
            inputs = self.boards.get(("inputs", unit, period), read_inputs, SLOW_CHANGING)
            with self.database.read_only() as session:
                return GoalReader(session, self.units.tree(session), period).board(unit, inputs)

        board = self.boards.get(("board", unit, period), read_board, FAST_CHANGING)
        lag, path = self.lag_watch.lag, [unit, *(above.unit for above in board.above)]
        return from_attributes(
            schemas.BoardResponse,
            board,
            goals=[g for g in board.goals if leavers.may_read(self.caller, g.key, path)],
            current=lag.current,
            behind_seconds=lag.behind_seconds,
        )

    def _exported_goals(self, query: schemas.GoalsQuery) -> exports.Read:
        period, caller = requested_period(query.year), self.caller
        with self.database.read_only() as session:
            tree = self.units.tree(session)
        tree.check_known(query.unit)
        units = tree.subtree(query.unit)

        def read(cursor: str | None) -> Page[list[Any]]:
            first = int(cursor or 0)
            last = first + UNITS_PER_TRANSACTION
            with self.database.read_only() as session:
                goals = GoalReader(session, tree, period).goals(units[first:last])
            nodes = {unit: tree.check_known(unit) for unit in goals}
            rows = [
                [unit, nodes[unit].name, nodes[unit].kind, nodes[unit].parent, period.year]
                + [getattr(goal, name) for name in EXPORTED_GOAL]
                for unit, goals_of_unit in goals.items()
                for goal in goals_of_unit
                if leavers.may_read(caller, goal.key, tree.path(unit))
            ]
            return Page(rows, str(last) if last < len(units) else None)

        return read

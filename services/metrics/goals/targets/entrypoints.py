"""The routes that read, set and divide targets.

A unit can have two targets for a goal. The *assigned* target is set by the unit above it, whereas
the *local* target is one that the unit chooses for itself.

A caller with `metrics:read` may list the targets of any unit, which is why that route switches off
the usual check of the unit with ANY_UNIT.
"""

from dataclasses import replace

from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, invalid, recheck_after_pending_events
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.service import Service, http
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import UNSET
from services.metrics.goals.departures import ANY_UNIT
from services.metrics.goals.pace import Period, as_number, requested_period
from services.metrics.goals.programme import get_goal
from services.metrics.goals.schemas import (
    FIRST_YEAR,
    LAST_YEAR,
    GoalsQuery,
)
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets import assigning, breakdown, queries, undoing
from services.metrics.goals.targets.schemas import (
    BreakDownRequest,
    BreakDownResponse,
    ChangedGoals,
    ChangesQuery,
    HistoryResponse,
    NewerSetting,
    PartsRequest,
    TargetRequest,
    TargetResponse,
    TargetsChange,
    TargetsResponse,
    TargetsStatus,
    TargetUndoRequest,
    TargetUndoResponse,
    WithdrawalQuery,
)

TARGET_URL = "/targets/<key>/<int:year>/<unit>"


class TargetEntrypoints(Service):
    @http("GET", "/targets", "metrics:read", handler_authorises=ANY_UNIT, in_stable_api=True)
    def list_targets(self, session: Session, tree: Tree, query: GoalsQuery) -> TargetsResponse:
        """Every goal's targets and baseline, for a unit and year."""
        reader = GoalReader(session, tree, requested_period(query.year))
        return queries.describe_targets(reader, query.unit)

    @http("GET", "/targets/status", "metrics:read")
    def get_targets_status(self, session: Session, query: UnitQuery) -> TargetsStatus:
        """Whether a unit has been given a target for any goal and year."""
        return TargetsStatus(has_targets=queries.has_targets(session, query.unit))

    @http("PATCH", "/targets/<int:year>/<unit>", "metrics:targets", needs_recent_passkey=False)
    def change_targets(
        self, session: Session, tree: Tree, year: int, unit: str, body: TargetsChange
    ) -> ChangedGoals:
        """Change several targets and baselines of a unit. If one is refused, none is stored.

        A baseline is a goal's value before the programme began, so it applies to every year.
        """
        reader = _year_reader(session, tree, year)
        changes_more_than_local_targets = any(
            change.target is not UNSET or change.baseline is not UNSET for change in body.goals
        )
        if changes_more_than_local_targets:
            self._check_access_to_parent(tree, unit)
        with undoing.remember_replaced(session, undoing.Save(body.id, unit, year), [unit]):
            assigning.change_targets(reader, unit, body, author=self._author())
        return ChangedGoals(keys=[change.key for change in body.goals])

    @http("POST", "/targets/<int:year>/<unit>/undo", "metrics:targets", needs_recent_passkey=False)
    def undo_target_change(
        self, session: Session, tree: Tree, year: int, unit: str, body: TargetUndoRequest
    ) -> TargetUndoResponse:
        """Undo a change of a unit's targets and baselines, or of its child units' parts."""
        save = undoing.Save(body.id, unit, _year_reader(session, tree, year).period.year)
        for replaced in undoing.find_replaced(session, save):
            if replaced.what != "local_target":
                self._check_access_to_parent(tree, replaced.unit)
        kept = undoing.undo_save(session, save, author=self._author())
        return TargetUndoResponse(
            kept=[
                NewerSetting(goal=key.goal, unit=key.unit, name=tree.check_known(key.unit).name)
                for key in kept
            ]
        )

    @http("PUT", TARGET_URL, "metrics:targets", in_stable_api=True, needs_recent_passkey=False)
    def set_target(
        self, session: Session, tree: Tree, key: str, year: int, unit: str, body: TargetRequest
    ) -> TargetResponse:
        """Assign a target to a unit. The caller needs access to the unit's parent.

        The target carries over to later years, until another one is set. With `local`, set the
        separate target that the unit chooses for itself instead.
        """
        goal = get_goal(key)
        reader = _year_reader(session, tree, year)
        if not body.local:
            self._check_access_to_parent(tree, unit)
        with assigning.guard_revision(reader, goal, unit, body.revision, local=body.local):
            assigning.give_target(reader, goal, unit, body, author=self._author())
        described = assigning.describe_target(reader, goal, unit, local=body.local)
        return replace(described, target=as_number(body.target))

    @http("DELETE", TARGET_URL, "metrics:targets", in_stable_api=True, needs_recent_passkey=False)
    def withdraw_target(
        self, session: Session, tree: Tree, key: str, year: int, unit: str, query: WithdrawalQuery
    ) -> TargetResponse:
        """Withdraw a unit's assigned target, so that the goal's default target, if any, applies.

        This also ends a target that carried over from an earlier year. With `local`, withdraw the
        target that the unit chose for itself instead.
        """
        goal = get_goal(key)
        local = query.local
        reader = _year_reader(session, tree, year)
        if not local:
            self._check_access_to_parent(tree, unit)
        with assigning.guard_revision(reader, goal, unit, query.revision, local=local):
            return assigning.withdraw_target(reader, goal, unit, local=local, author=self._author())

    @http("GET", f"{TARGET_URL}/break-down", "metrics:read")
    def get_target_parts(
        self, session: Session, tree: Tree, key: str, year: int, unit: str
    ) -> BreakDownResponse:
        """Show how a unit's target is divided among its child units, and the remainder."""
        goal = get_goal(key)
        return breakdown.get_breakdown(_year_reader(session, tree, year), goal, unit)

    @http("POST", f"{TARGET_URL}/break-down", "metrics:targets", needs_recent_passkey=False)
    def break_target_down(
        self, session: Session, tree: Tree, key: str, year: int, unit: str, body: BreakDownRequest
    ) -> BreakDownResponse:
        """Divide a unit's target among its child units, replacing their targets."""
        goal = get_goal(key)
        reader = _year_reader(session, tree, year)
        return breakdown.break_target_down(reader, goal, unit, body, author=self._author())

    @http("PATCH", f"{TARGET_URL}/break-down", "metrics:targets", needs_recent_passkey=False)
    def set_target_parts(
        self, session: Session, tree: Tree, key: str, year: int, unit: str, body: PartsRequest
    ) -> BreakDownResponse:
        """Change the targets of some of a unit's child units. If one is refused, none is stored."""
        goal = get_goal(key)
        reader = _year_reader(session, tree, year)
        save = undoing.Save(body.id, unit, year)
        with undoing.remember_replaced(session, save, tree.children(unit)):
            return breakdown.set_parts(reader, goal, unit, body, author=self._author())

    @http("GET", "/target-changes", "metrics:read")
    def list_target_changes(
        self, session: Session, tree: Tree, query: ChangesQuery
    ) -> HistoryResponse:
        """The changes of a unit's baselines and of its targets for one year, newest first."""
        year = requested_period(query.year).year
        return queries.list_changes(_year_reader(session, tree, year), query)

    def _author(self) -> str:
        """Return who is changing a target: an officer's unit and session, or a system's name."""
        caller = self.caller
        is_officer = bool(caller.person)
        return f"officer:{caller.unit}:{caller.logged_as}" if is_officer else caller.logged_as

    def _check_access_to_parent(self, tree: Tree, unit: str) -> None:
        """Raise Forbidden unless the caller has access to the unit's parent, or to the party."""
        if not self.caller.can_access(tree, tree.check_known(unit).parent or ROOT):
            raise recheck_after_pending_events(
                Forbidden(
                    "Only the unit above can set this. Send `local` to set the unit's own target."
                )
            )


def _year_reader(session: Session, tree: Tree, year: int) -> GoalReader:
    if not FIRST_YEAR <= year <= LAST_YEAR:
        raise invalid("year", f"Must be from {FIRST_YEAR} to {LAST_YEAR}.")
    return GoalReader(session, tree, Period(year, clock.today()))

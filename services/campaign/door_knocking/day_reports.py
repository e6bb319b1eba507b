"""Says which reports make up a day's results. The results' rows and their voids both ask here.

A report belongs to the day on which its door was knocked on or its conversation was held, whenever
it arrived. The results have all conversations at doors, and the phones' conversations elsewhere.
A door belongs to the canvass in which its area was handed out.
"""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from typing import Any

from sqlalchemy import ColumnElement, SQLColumnExpression, and_, exists, true

from infra.database.queries import subtree_condition
from infra.database.text_ids import IdInText
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import UNSET
from services.campaign.areas.models import AreaAssignment, Visit
from services.campaign.conversations.models import Conversation
from services.campaign.door_knocking.tallies import Tally
from services.campaign.known_members import MemberUnit

ONE_DAY = timedelta(days=1)


def in_results_condition(tree: Tree, unit: str) -> ColumnElement[bool]:
    """Return the condition for the conversations that the results of some day have.

    This service has no list of phones, so every named reporter who is not a member counts as one.
    """
    member_condition = exists().where(MemberUnit.member_id == IdInText(Conversation.logged_by))
    phone_condition = Conversation.logged_by.is_not(None) & ~member_condition
    return and_(
        subtree_condition(Conversation.unit, tree, unit),
        (Conversation.arena == "door") | phone_condition,
    )


@dataclass(frozen=True)
class DayReports:
    """Selects the reports of some days, in and below a unit, including the voided ones.

    `reporters` and `arrived_by` narrow the selection, unless they are None. So does
    `canvass_started_at` if it is set, and None selects the reports without a canvass. A query for
    visits or tallies must name no other AreaAssignment than theirs, which their conditions join.
    """

    tree: Tree
    unit: str
    first_day: date
    last_day: date
    reporters: Collection[str] | None = None
    arrived_by: datetime | None = None
    canvass_started_at: datetime | None = UNSET

    def conversations_condition(self) -> ColumnElement[bool]:
        return and_(
            in_results_condition(self.tree, self.unit),
            Conversation.held_on.between(self.first_day, self.last_day),
            self._narrowing_condition(Conversation.logged_by, Conversation.logged_at),
            self._canvass_condition(Conversation),
        )

    def doors_condition(self, model: type[Visit | Tally]) -> ColumnElement[bool]:
        days_condition: ColumnElement[bool] = Tally.on.between(self.first_day, self.last_day)
        if model is Visit:
            start = clock.local_midnight(self.first_day)
            end = clock.local_midnight(self.last_day + ONE_DAY)
            days_condition = (Visit.visited_at >= start) & (Visit.visited_at < end)
        return and_(
            AreaAssignment.id == model.assignment_id,
            subtree_condition(model.unit, self.tree, self.unit),
            days_condition,
            self._narrowing_condition(AreaAssignment.assignee, model.logged_at),
            self._canvass_condition(AreaAssignment),
        )

    def _canvass_condition(self, model: type[Conversation | AreaAssignment]) -> ColumnElement[bool]:
        start = self.canvass_started_at
        if start is UNSET:
            return true()
        if start is None:
            return model.canvass_started_at.is_(None)
        return model.canvass_started_at == start.astimezone(UTC)

    def _narrowing_condition(
        self, reporter: SQLColumnExpression[Any], logged_at: SQLColumnExpression[Any]
    ) -> ColumnElement[bool]:
        return and_(
            true() if self.reporters is None else reporter.in_(self.reporters),
            true() if self.arrived_by is None else logged_at <= self.arrived_by.astimezone(UTC),
        )

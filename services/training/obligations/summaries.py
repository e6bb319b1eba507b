"""Counts the obligations to offer training in a unit and the units below it.

They are counted by their stored status, and by these stages of the officers' work:

    late             The member has had no offer, and the deadline has passed.
    due_this_year    The member has had no offer, and the deadline is between today and New Year.
    offered          A current member has had an offer, but has not completed the course.
    took_part        The member has completed the course.
"""

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.database.queries import equality_filters, subtree_condition
from infra.programme.tree import Tree
from services.training.courses.models import OBLIGATION_KINDS
from services.training.obligations.events import STATUSES
from services.training.obligations.models import Obligation
from services.training.obligations.queries import ERASED_CONDITION, conditions_by_stage
from services.training.obligations.schemas import (
    SummaryQuery,
    SummaryResponse,
)


class StatusCount(NamedTuple):
    """How many of a unit's obligations have a status, and how many of those are at each stage."""

    unit: str
    status: str
    total: int
    late: int
    due_this_year: int
    offered: int
    took_part: int


def summarise(session: Session, tree: Tree, query: SummaryQuery) -> SummaryResponse:
    return _summary(query.unit, _count_by_status(session, tree, query))


def summarise_children(session: Session, tree: Tree, query: SummaryQuery) -> list[SummaryResponse]:
    """Return one summary of training obligations for each direct child of `query.unit`.

    Obligations that belong directly to `query.unit` get an extra summary at the end of the list.
    """
    children = tree.children(query.unit)
    parts: dict[str, list[StatusCount]] = {child: [] for child in children}
    for row in _count_by_status(session, tree, query):
        containing = [child for child in children if tree.within(row.unit, child)]
        part = containing[0] if containing else query.unit
        parts.setdefault(part, []).append(row)
    return [_summary(part, rows) for part, rows in parts.items()]


def _count_by_status(session: Session, tree: Tree, query: SummaryQuery) -> Sequence[StatusCount]:
    conditions = conditions_by_stage()
    # An erased member can no longer be offered anything, but offers already made still count.
    owed_to_erased_condition = conditions["owed"] & ERASED_CONDITION
    counts = (
        select(
            Obligation.unit,
            Obligation.status,
            func.count().label("total"),
            func.count().filter(conditions["late"]).label("late"),
            func.count().filter(conditions["due_this_year"]).label("due_this_year"),
            func.count().filter(conditions["offered"]).label("offered"),
            func.count(Obligation.completed_on).label("took_part"),
        )
        .where(
            subtree_condition(Obligation.unit, tree, query.unit),
            *equality_filters(Obligation, query, "kind"),
        )
        .where(Obligation.kind.in_(OBLIGATION_KINDS), ~owed_to_erased_condition)
        .group_by(Obligation.unit, Obligation.status)
    )
    return [StatusCount(*row) for row in session.execute(counts)]


def _summary(unit: str, rows: Sequence[StatusCount]) -> SummaryResponse:
    by_status = dict.fromkeys(STATUSES, 0)
    for row in rows:
        by_status[row.status] += row.total
    # An obligation is decided once it is known whether the offer came on time.
    decided = by_status["met"] + by_status["met_late"] + by_status["overdue"]
    share = by_status["met"] / decided if decided else None
    return SummaryResponse(
        unit=unit,
        late=sum(row.late for row in rows),
        due_this_year=sum(row.due_this_year for row in rows),
        offered=sum(row.offered for row in rows),
        took_part=sum(row.took_part for row in rows),
        on_time_share=share,
        **by_status,
    )

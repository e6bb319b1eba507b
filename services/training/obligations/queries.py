"""Lists the obligations to offer training in a unit and the units below it.

An obligation can be selected by its stored status, or by a *stage* of the officers' work:

    owed             The member has had no offer yet.
    late             It is owed, and the deadline has passed.
    due_this_year    It is owed, and the deadline is between today and 31 December.
    offered          A current member has had an offer, but has not completed the course.
"""

from collections.abc import Callable, Iterable, Sequence
from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, and_, exists, select
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, recheck_after_pending_events
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.training.courses.models import OBLIGATION_KINDS, Course, CourseSession
from services.training.known_members import (
    KnownMember,
    MemberDeparture,
)
from services.training.obligations.deadlines import LEADERS
from services.training.obligations.models import OPEN_STATUSES, Obligation
from services.training.obligations.records import Completion
from services.training.obligations.schemas import (
    ObligationResponse,
    ObligationsQuery,
)

DUE_ORDER = (Obligation.due_order, Obligation.id)
EXPORT_COLUMNS = (
    "id",
    "member_id",
    "unit",
    "kind",
    "opened_on",
    "due_on",
    "offered_on",
    "on_time",
    "status",
)

# The member's latest departure is later than the one after which they last rejoined.
_FORMER_MEMBER_CONDITION = MemberDeparture.left_on > MemberDeparture.rejoined_after

# Anna leaves and rejoins on 1 March. Her obligations from January belong to an earlier membership,
# but those that opened on 1 March do not. Leader education belongs to no single membership.
_EARLIER_MEMBERSHIP_CONDITION = and_(
    Obligation.kind != LEADERS, MemberDeparture.left_on > Obligation.opened_on
)

DEPARTED_CONDITION = exists().where(
    MemberDeparture.member_id == Obligation.member_id,
    MemberDeparture.left_on >= Obligation.opened_on,
    _FORMER_MEMBER_CONDITION | _EARLIER_MEMBERSHIP_CONDITION,
)
"""SQL condition: the obligation needs no more work, because the member has left since it opened.

They are either still a former member, or have rejoined and got new obligations.
"""

ERASED_CONDITION = exists().where(
    KnownMember.member_id == Obligation.member_id, KnownMember.is_erased
)
"""SQL condition: the training obligation is for a member whose personal data has been erased.

Lists leave these obligations out, because they would reveal the erased member's unit.
"""

NEVER_OWED_CONDITION = and_(
    Obligation.kind == LEADERS, Obligation.status == "cancelled", Obligation.due_on.is_(None)
)
"""SQL condition: the elected office that opened the obligation was not the member's after all.

Lists keep the row for other systems' copies, but it says nothing about the member.
"""


UnitAccessCheck = Callable[[str], bool]
"""A function that returns whether the caller has access to a unit."""


def require_any_unit(can_access: UnitAccessCheck, obligations: Iterable[Obligation]) -> None:
    """Raise Forbidden unless the caller can access at least one obligation's unit."""
    if not any(can_access(obligation.unit) for obligation in obligations):
        raise recheck_after_pending_events(
            Forbidden("The token does not reach the member's unit. Use one that does.")
        )


def conditions_by_stage() -> dict[str, ColumnElement[bool]]:
    today = clock.today()
    owed_condition = Obligation.status.in_(OPEN_STATUSES)
    this_year_condition = Obligation.due_on.between(today, date(today.year, 12, 31))
    return {
        "owed": owed_condition,
        # This compares dates, and so agrees with the goal board from midnight on. The status
        # `overdue` is only set when a job next runs.
        "late": owed_condition & (Obligation.due_on < today),
        "due_this_year": owed_condition & this_year_condition,
        "offered": and_(
            Obligation.offered_on.is_not(None),
            Obligation.completed_on.is_(None),
            ~(DEPARTED_CONDITION | ERASED_CONDITION),
        ),
    }


def _status_condition(tree: Tree, unit: str, status: str) -> ColumnElement[bool]:
    nodes = filter(None, map(tree.get, tree.path(unit)))
    is_in_branch = any(node.kind == "branch" for node in nodes)
    if is_in_branch:
        # Newer SQLite versions would read the whole party's obligations through the index of
        # statuses. Appending "" rules that index out, so that the index of units is used.
        return (Obligation.status + "") == status
    return Obligation.status == status


def list_obligations(
    session: Session, tree: Tree, query: ObligationsQuery, *conditions: ColumnElement[bool]
) -> Page[Obligation]:
    obligations = select(Obligation).where(
        *conditions,
        subtree_condition(Obligation.unit, tree, query.unit),
        # Skip kinds that the programme no longer requires, whose obligations are still stored.
        Obligation.kind.in_(OBLIGATION_KINDS),
        ~ERASED_CONDITION,
        *equality_filters(Obligation, query, "kind"),
    )
    if query.status is not None:
        obligations = obligations.where(_status_condition(tree, query.unit, query.status))
    if query.stage is not None:
        obligations = obligations.where(conditions_by_stage()[query.stage])
    return page(session, obligations, DUE_ORDER, query, ascending=True)


def export_rows(session: Session, tree: Tree, query: ObligationsQuery) -> Page[list[Any]]:
    """Like `list_obligations`, but returns rows with the values of `EXPORT_COLUMNS`.

    Cancelled obligations count nowhere, so they are left out unless the query asks for them.
    """
    conditions = [] if query.status else [Obligation.status != "cancelled"]
    obligations = list_obligations(session, tree, query, *conditions)
    rows = [
        [getattr(obligation, name) for name in EXPORT_COLUMNS] for obligation in obligations.items
    ]
    return Page(rows, obligations.next)


def describe_obligations(
    session: Session, obligations: Sequence[Obligation]
) -> list[ObligationResponse]:
    """Build the API responses for these obligations.

    If an obligation was met by completing a course, the response's `completed_in` field names the
    unit that held the course.
    """
    met_by_completion_condition = and_(
        Completion.member_id == Obligation.member_id,
        Completion.completed_on == Obligation.offered_on,
        Completion.voided_at.is_(None),
    )
    query = (
        select(Obligation.id, CourseSession.unit)
        .join(Completion, met_by_completion_condition)
        .join(Course, (Course.id == Completion.course_id) & (Course.kind == Obligation.kind))
        .join(CourseSession, CourseSession.id == Completion.session_id)
        .where(Obligation.id.in_([obligation.id for obligation in obligations]))
    )
    units = dict(session.execute(query).all())
    return [
        from_attributes(
            ObligationResponse,
            obligation,
            obligation_id=obligation.id,
            completed_in=units.get(obligation.id),
        )
        for obligation in obligations
    ]

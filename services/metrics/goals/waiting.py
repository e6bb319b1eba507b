"""Counts the members whose call or course offer can still be made in time.

They are left out of the share that was made on time, until their deadline has passed.
"""

from collections import Counter
from collections.abc import Sequence
from datetime import date, timedelta

from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import WELCOME_CALL
from services.metrics.counting.obligations import LEADER_EDUCATION
from services.metrics.counting.queries import changes_after

WITH_DEADLINE = [kind for kind in PROGRAMME.obligations if kind != LEADER_EDUCATION]


def last_settled_day(kind: str) -> date:
    """Return the latest counter date for which this kind of obligation is past its deadline.

    A welcome call is counted on the member's joining day, and a course offer on its deadline.
    """
    obligation = PROGRAMME.obligations.get(kind)
    days = obligation.within_days if obligation and kind == WELCOME_CALL else None
    return clock.today() - timedelta(days=(days or 0) + 1)


def count_waiting(
    session: Session, kind: str, units: Sequence[str], first: date, last: date
) -> Counter[str]:
    """Count by unit the period's members for whom the obligation is pending but not overdue."""
    waiting = Counter[str]()
    due = f"{kind}.due"
    met = f"{kind}.met"
    before = max(first - timedelta(days=1), last_settled_day(kind))
    if before < last:
        for unit, measure, count in changes_after(session, units, (due, met), before, last):
            waiting[unit] += count if measure == due else -count
    # Drop negative counts, which occur if a call's event is consumed before `member_joined`.
    return +waiting

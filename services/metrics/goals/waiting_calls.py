"""Counts welcome calls not yet made or overdue, to leave them out of the share made on time."""

from collections import Counter
from collections.abc import Sequence
from datetime import date, timedelta

from sqlalchemy.orm import Session

from infra import clock
from infra.domain.programme.current import PROGRAMME
from infra.domain.programme.vocabulary import WELCOME_CALL
from services.metrics.counting.queries import changes_after

DUE, ON_TIME, WAITING = (f"{WELCOME_CALL}.{name}" for name in ("due", "on_time", "waiting"))


def count_waiting(session: Session, units: Sequence[str], first: date, last: date) -> Counter[str]:
    """Count by unit the period's new members whose welcome call is pending but not overdue."""
    waiting = Counter[str]()
    obligation = PROGRAMME.obligations.get(WELCOME_CALL)
    if obligation is None or obligation.within_days is None:
        return waiting
    first = max(first, clock.today() - timedelta(days=obligation.within_days))
    if first <= min(last, clock.today()):
        before = first - timedelta(days=1)
        for unit, measure, count in changes_after(session, units, (DUE, ON_TIME), before, last):
            waiting[unit] += count if measure == DUE else -count
    # Drop negative counts, which occur if a call's event is consumed before `member_joined`.
    return +waiting

"""Sets units' targets and baselines (starting values) for goals, and records every change."""

from collections.abc import Mapping, Sequence
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import AdvisoryLock, advisory_lock
from infra.localisation import clock
from infra.programme.counters import SHARES
from infra.programme.goal_checks import MAX_TARGET
from services.metrics.counting.scoreboard_versions import ALL_UNITS, note_changed
from services.metrics.counting.unit_merges import MergedUnit
from services.metrics.goals.programme import Goal
from services.metrics.goals.targets.carry_over import latest_targets
from services.metrics.goals.targets.models import Baseline, Target, TargetChange
from services.metrics.goals.targets.schemas import BaselineRequest


def lock_targets(session: Session) -> None:
    advisory_lock(session, AdvisoryLock.TARGETS)


def set_target(
    session: Session, goal: Goal, year: int, unit: str, value: float, *, local: bool, author: str
) -> None:
    check_value(goal, value, "target")
    set_targets(session, goal, year, {unit: value}, local=local, how="set", author=author)


def set_targets(
    session: Session,
    goal: Goal,
    year: int,
    values: Mapping[str, float | None],
    *,
    local: bool,
    how: str,
    author: str,
) -> None:
    """Set a goal's targets from `values`, which maps units to a number, or to None to withdraw.

    A unit can have two targets for a goal: one that it is assigned from above, and a `local` one
    that it chooses itself. This sets one of the two. The caller must have called `check_value`.
    `how` ("set", "broken_down" or "withdrawn") and `author` are recorded in the history.

    A target carries over to later years, so withdrawing it has two cases:

        an earlier year's target    this year's row
        400                         is stored with the value None, which stops the 400
        none                        is deleted
    """
    lock_targets(session)
    now = clock.now()
    query = select(Target).where(
        Target.goal == goal.key, Target.year == year, Target.local == local, Target.unit.in_(values)
    )
    rows_by_unit = {target.unit: target for target in session.scalars(query)}
    earlier_years = latest_targets(session, [goal], values, year, only_earlier=True)
    carried_values = {key: target.value for key, target in earlier_years.items()}
    merges = session.scalars(select(MergedUnit).where(MergedUnit.successor.in_(values))).all()
    for unit, value in values.items():
        row = rows_by_unit.get(unit)
        carried_value = carried_values.get((goal.key, unit, local))
        is_withdrawal = value is None
        replaced_value = _replaced_value(row, carried_value, is_withdrawal=is_withdrawal)
        if is_withdrawal and carried_value is None:
            if row is not None:
                session.delete(row)
        elif row is None or row.value != value or _is_from_before_merge(row, merges):
            row = row or Target(goal=goal.key, year=year, unit=unit, local=local)
            _store_target(session, row, value, author, now)
        if value == replaced_value:
            continue
        change = TargetChange(
            goal=goal.key,
            unit=unit,
            year=year,
            what="local_target" if local else "target",
            how=how,
            previous=replaced_value,
            value=value,
            changed_by=author,
            changed_at=now,
        )
        session.add(change)
    _invalidate_scoreboards_if_changed(session)


def _is_from_before_merge(target: Target, merges: Sequence[MergedUnit]) -> bool:
    """Whether setting the same number again is a change: it then covers the merged units too."""
    return any(
        merge.successor == target.unit and target.set_at <= merge.merged_at for merge in merges
    )


def _store_target(
    session: Session, target: Target, value: float | None, author: str, now: datetime
) -> None:
    target.value = value
    target.set_by = author
    target.set_at = now
    session.add(target)


def _invalidate_scoreboards_if_changed(session: Session) -> None:
    """Invalidate all scoreboards, since a merged unit's target is part of its successor's."""
    # The loop in `set_targets` runs no query, so nothing has flushed its changes yet.
    has_changes = session.new or session.dirty or session.deleted
    if has_changes:
        note_changed(session, ALL_UNITS)


def _replaced_value(
    row: Target | None, carried_value: float | None, *, is_withdrawal: bool
) -> float | None:
    """Return the value that the history shows as replaced.

    Suppose that 400 has carried over from last year. Withdrawing it is recorded as "400 to none".
    Setting 400 again is recorded as "none to 400", so that the history shows who confirmed it.
    """
    if row is not None:
        return row.value
    return carried_value if is_withdrawal else None


def set_baseline(
    session: Session, goal: Goal, unit: str, request: BaselineRequest | None, *, author: str
) -> None:
    """Set a unit's baseline (starting value) for a goal. None restores the default baseline."""
    lock_targets(session)
    now = clock.now()
    stored = session.get(Baseline, (goal.key, unit))
    previous = stored.value if stored else None
    previous_source = stored.source if stored else None
    value = request.value if request else None
    source = request.source if request else None
    if (value, source) == (previous, previous_source):
        return
    note_changed(session, unit)
    if request is None:
        session.delete(stored)
    else:
        session.merge(
            Baseline(goal=goal.key, unit=unit, set_by=author, set_at=now, **vars(request))
        )
    change = TargetChange(
        goal=goal.key,
        unit=unit,
        what="baseline",
        how="set" if request else "withdrawn",
        previous=previous,
        value=value,
        source=source,
        changed_by=author,
        changed_at=now,
    )
    session.add(change)


def check_value(goal: Goal, value: float, field: str) -> None:
    """Raise Invalid for `field` if `value` is not a valid value for the goal."""
    if goal.kind in SHARES:
        if not 0 <= value <= 1:
            raise invalid(field, "Must be a share, from 0 to 1.")
    elif not (0 <= value <= MAX_TARGET and float(value).is_integer()):
        raise invalid(field, f"Must be a whole number from 0 to {MAX_TARGET}.")

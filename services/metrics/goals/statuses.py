"""Publishes an event when the status of a goal changes.

A job calls `find_changes` without locks, to compare each current status with the stored one.
`publish_changes` then locks the stored statuses, updates them and publishes the events.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated, NamedTuple

from marshmallow import validate
from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore, update_all
from infra.events import outbox
from infra.events.versions import next_version
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, StrictInt, Text, UnitCode, Version
from infra.validation.schema import not_none
from services.metrics.events import MetricsEvent
from services.metrics.goals.pace import STATUSES, Period
from services.metrics.goals.schemas import GoalResponse
from services.metrics.goals.scoreboard import GoalReader


class GoalStatus(Base):
    """A goal's last published status. Each change raises `version`."""

    __tablename__ = "goal_status"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    status: Mapped[str] = mapped_column(String(20))
    version: Mapped[int]


GoalKey = Annotated[str, Text(1, 60, metadata={"examples": ["members_recruited", "conversations"]})]
Year = Annotated[int, StrictInt(2000, 2100)]
Status = Annotated[str, ChoiceField(*STATUSES)]
Target = Annotated[float, validate.Range(0)]

# The value can be negative if a correction is counted before the event that it corrects.
Value = Annotated[float, validate.Range(-(2**53))]


@dataclass(frozen=True, kw_only=True)
class GoalStatusChanged(MetricsEvent, subject="goal/{goal}/{unit}/{year}"):
    """The status of a goal changed for the party, a district or a branch.

    Each change is published once, within about a minute. A status can also change just because time
    passes. Use `version` to order events for the same goal, unit and year. `carried_from` is the
    earlier year for which the target was set, if it has carried over.
    """

    goal: GoalKey
    unit: UnitCode
    year: Year
    status: Status
    previous: Status
    version: Version
    value: Value | None = None
    target: Target | None = None
    carried_from: Year | None = None


WATCHED_KINDS = ("party", "district", "branch")


class StatusChange(NamedTuple):
    """A goal whose current status differs from the stored status.

    The `previous` field is the stored status, or None if no status is stored. The `version` field
    is the stored version, or 0 if no status is stored.
    """

    unit: str
    year: int
    goal: GoalResponse
    previous: str | None
    version: int


@dataclass
class LastCheck:
    """The inputs of the last complete check: that day's date, and the time of the latest write.

    A status depends only on the data and the date, so it cannot change while both stay the same.
    """

    inputs: tuple[date, float] | None = None


def watched_units(tree: Tree) -> list[str]:
    return sorted(node.code for node in tree if node.kind in WATCHED_KINDS and node.open)


def find_changes(
    session: Session, tree: Tree, units: Sequence[str], today: date
) -> list[StatusChange]:
    # Last year's statuses can change too, at New Year and through late reports.
    years = (today.year - 1, today.year)
    query = select(
        GoalStatus.unit, GoalStatus.year, GoalStatus.goal, GoalStatus.status, GoalStatus.version
    ).where(GoalStatus.unit.in_(units), GoalStatus.year.in_(years))
    stored = {(row.unit, row.year, row.goal): row for row in session.execute(query)}
    changes: list[StatusChange] = []
    for year in years:
        goals_of_units = GoalReader(session, tree, Period(year, today)).goals(units)
        for unit, goals in goals_of_units.items():
            for goal in goals:
                row = stored.get((unit, year, goal.key))
                if row is None:
                    changes.append(StatusChange(unit, year, goal, previous=None, version=0))
                elif goal.status != row.status:
                    changes.append(StatusChange(unit, year, goal, row.status, row.version))
    return changes


def publish_changes(session: Session, changes: Sequence[StatusChange]) -> int:
    """Store and publish the status changes, and return the number published.

    A goal's first status is stored without an event.
    """
    _store_first_statuses(session, [change for change in changes if change.previous is None])
    updates = {
        (change.unit, change.year, change.goal.key): change
        for change in changes
        if change.previous is not None
    }
    if not updates:
        return 0
    query = (
        select(GoalStatus)
        .where(
            GoalStatus.unit.in_({change.unit for change in updates.values()}),
            GoalStatus.year.in_({change.year for change in updates.values()}),
        )
        .order_by(GoalStatus.unit, GoalStatus.year, GoalStatus.goal)
    )
    events = []
    for stored in session.scalars(query.with_for_update()):
        change = updates.get((stored.unit, stored.year, stored.goal))
        # If the version has risen since `find_changes`, another replica has published the change.
        if change is not None and stored.version == change.version:
            events.append(_event(change, next_version(session, change.version)))
    # An event has all the columns of its `GoalStatus`, so it serves as the new row.
    update_all(session, GoalStatus, [vars(event) for event in events], "status", "version")
    outbox.append(session, *events)
    return len(events)


def _store_first_statuses(session: Session, changes: Sequence[StatusChange]) -> None:
    rows = [
        GoalStatus(
            unit=change.unit,
            year=change.year,
            goal=change.goal.key,
            status=change.goal.status,
            version=1,
        )
        for change in changes
    ]
    insert_ignore(session, GoalStatus, rows, returning="unit")


def _event(change: StatusChange, version: int) -> GoalStatusChanged:
    goal = change.goal
    return GoalStatusChanged(
        goal=goal.key,
        unit=change.unit,
        year=change.year,
        status=goal.status,
        previous=not_none(change.previous),
        version=version,
        value=None if goal.value is None else float(goal.value),
        target=None if goal.target is None else float(goal.target),
        carried_from=goal.carried_from,
    )

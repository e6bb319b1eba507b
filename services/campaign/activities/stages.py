"""Sorts activities into the stages that an officer works through, and counts each stage."""

from dataclasses import dataclass

from sqlalchemy import ColumnElement, extract, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from services.campaign.activities.models import Activity
from services.campaign.activities.schemas import OrganiserQuery


@dataclass(frozen=True, kw_only=True)
class StageCounts:
    """The number of activities in each stage in one year."""

    year: int
    upcoming: int
    unreported: int
    held: int
    cancelled: int


def stage_conditions() -> dict[str, ColumnElement[bool]]:
    is_planned, now = Activity.status == "planned", clock.now()
    return {
        "upcoming": is_planned & (Activity.ends_at > now),
        "unreported": is_planned & (Activity.ends_at <= now),
        "held": Activity.status == "held",
        "cancelled": (Activity.status == "cancelled") & (Activity.cancel_reason != "mistake"),
    }


def is_organised_by(tree: Tree, query: OrganiserQuery) -> ColumnElement[bool]:
    return Activity.unit == query.unit if query.own else is_within(Activity.unit, tree, query.unit)


def count_stages(session: Session, tree: Tree, query: OrganiserQuery) -> list[StageCounts]:
    """Return the counts of each year that has activities, latest first."""
    year = extract("year", Activity.held_on)
    counts = {name: func.count().filter(each) for name, each in stage_conditions().items()}
    statement = select(year, *counts.values()).where(is_organised_by(tree, query))
    return [
        StageCounts(year=int(row[0]), **dict(zip(counts, row[1:], strict=True)))
        for row in session.execute(statement.group_by(year).order_by(year.desc()))
    ]

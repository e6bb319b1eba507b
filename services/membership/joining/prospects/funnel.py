"""The recruitment funnel: how many prospects were asked, joined or declined."""

import statistics
from collections import Counter, defaultdict
from collections.abc import Iterable
from datetime import date, timedelta
from typing import Any

from sqlalchemy import ColumnElement, and_, extract, func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.database.queries import is_within
from infra.organisation.tree import Tree
from services.membership.joining.prospects import schemas
from services.membership.joining.prospects.asks import RecruitmentContact
from services.membership.joining.prospects.models import WITHDRAWN, Prospect
from services.membership.joining.prospects.queries import count_not_yet_asked

STEPS = ("prospects", "asked", "joined", "declined")


def recruitment_funnel(
    session: Session, tree: Tree, unit: str, first: date | None = None, last: date | None = None
) -> schemas.FunnelResponse:
    """Return the funnel for a unit's subtree, grouped by source and by child unit.

    The `first` and `last` arguments are inclusive limits on the registration date. Prospects with
    the status DELETED are counted. Prospects with the status WITHDRAWN are not.
    """
    in_period = Prospect.registered_on.between(first or date.min, last or date.max)
    registered = in_period & (Prospect.status != WITHDRAWN)
    selected = and_(is_within(Prospect.unit, tree, unit), registered)
    query = select(
        Prospect.source,
        Prospect.unit,
        func.count().label("prospects"),
        func.count(Prospect.asked_on).label("asked"),
        func.count(Prospect.joined_on).label("joined"),
        func.count(Prospect.declined_on).label("declined"),
    )
    grouped = query.where(selected).group_by(Prospect.source, Prospect.unit)
    rows: list[Any] = list(session.execute(grouped))
    by_child = _count_by_child(session, tree, unit, rows, registered)
    children = []
    for code in tree.children(unit):
        node = tree.check_known(code)
        children.append(schemas.FunnelChild(unit=code, name=node.name, **by_child[code]))
    return schemas.FunnelResponse(
        unit=unit,
        sources=_by_source(session, selected, rows),
        children=children,
        remainder=schemas.FunnelRemainder(**by_child[None]),
    )


def _by_source(
    session: Session, selected: ColumnElement[bool], rows: Iterable[Any]
) -> list[schemas.FunnelSource]:
    counts: dict[str, Counter[str]] = defaultdict(Counter)
    for row in rows:
        counts[row.source].update({step: getattr(row, step) for step in STEPS})
    days_to_ask = _median_days(session, selected, Prospect.registered_on, Prospect.asked_on)
    days_to_join = _median_days(session, selected, Prospect.asked_on, Prospect.joined_on)
    return [
        schemas.FunnelSource(
            source=source,
            **steps,
            days_to_ask=days_to_ask.get(source),
            days_to_join=days_to_join.get(source),
        )
        for source, steps in sorted(counts.items())
    ]


def _median_days(
    session: Session,
    selected: ColumnElement[bool],
    first: InstrumentedAttribute[Any],
    second: InstrumentedAttribute[Any],
) -> dict[str, float]:
    """Return the median number of days between two date columns, per source."""
    # SQLite cannot subtract dates, but both databases can convert them to seconds.
    seconds = (extract("epoch", second) - extract("epoch", first)).label("seconds")
    rows = session.execute(
        select(Prospect.source, seconds, func.count())
        .where(selected, first.is_not(None), second.is_not(None))
        .group_by(Prospect.source, seconds)
    )
    days_by_source: dict[str, Counter[int]] = defaultdict(Counter)
    for source, between, count in rows:
        # A prospect who joined before being asked counts as zero days.
        days_by_source[source][max(0, timedelta(seconds=int(between)).days)] += count
    return {source: statistics.median(each.elements()) for source, each in days_by_source.items()}


def _count_by_child(
    session: Session,
    tree: Tree,
    unit: str,
    rows: Iterable[Any],
    registered: ColumnElement[bool],
) -> dict[str | None, dict[str, int]]:
    """Return the funnel counts per child unit.

    The key None holds the prospects that belong to no child unit.
    """
    child_of = {code: child for child in tree.children(unit) for code in tree.subtree(child)}
    names = (*STEPS, "not_yet_asked", "askers")
    counts: dict[str | None, dict[str, int]] = defaultdict(lambda: dict.fromkeys(names, 0))
    for row in rows:
        for step in STEPS:
            counts[child_of.get(row.unit)][step] += getattr(row, step)
    for code, count in count_not_yet_asked(session, tree, unit, registered).items():
        counts[child_of.get(code)]["not_yet_asked"] += count
    query = select(RecruitmentContact.unit, RecruitmentContact.by).where(
        is_within(RecruitmentContact.unit, tree, unit),
        ~RecruitmentContact.voided,
        RecruitmentContact.prospect_id.in_(select(Prospect.id).where(registered)),
    )
    # Count each recruiter once per child, even if they were active in several of its units.
    askers = {(child_of.get(code), by) for code, by in session.execute(query.distinct())}
    for child, _ in askers:
        counts[child]["askers"] += 1
    return counts

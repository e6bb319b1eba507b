"""Goal results from the member survey, per wave, with confidence intervals."""

from sqlalchemy import and_, func, select
from sqlalchemy.orm import Session, aliased

from infra.core.errors import invalid
from infra.programme.counters import Kind
from infra.programme.tree import ROOT, Tree
from services.metrics.counting.panel_answers import PanelCount
from services.metrics.goals.programme import Goal
from services.metrics.goals.share_intervals import (
    ShareInterval,
    is_significant_change,
    share_interval,
)
from services.metrics.trends.schemas import WaveResponse, WavesResponse


def panel_waves(session: Session, tree: Tree, goal: Goal, unit: str) -> WavesResponse:
    """Return a survey goal's result per wave, with the change from the previous wave."""
    node = tree.check_known(unit)
    if goal.kind is not Kind.PANEL:
        raise invalid(
            "key", "The panel is not asked about this goal. Use `GET /goals/{key}/series`."
        )
    if not goal.is_followed_in(node.kind):
        raise invalid("unit", "Use the party or a district.")
    own = aliased(PanelCount)
    published_condition = and_(
        own.wave_id == PanelCount.wave_id, own.goal == goal.part, own.unit == unit, own.shown
    )
    query = (
        select(PanelCount.wave_id, PanelCount.closed_on, own.answers, own.good)
        .outerjoin(own, published_condition)
        # List the waves from the party's rows for all goals, because a wave has no row for a
        # question whose answers were suppressed.
        .where(PanelCount.unit == ROOT)
        .group_by(PanelCount.wave_id, PanelCount.closed_on, own.answers, own.good)
        .order_by(PanelCount.closed_on, func.max(PanelCount.last_position), PanelCount.wave_id)
    )
    waves = []
    before: ShareInterval | None = None
    for wave_id, closed_on, answers, good in session.execute(query):
        now = share_interval(good, answers) if answers else None
        wave = WaveResponse(
            wave_id=wave_id,
            closed_on=closed_on,
            hidden=now is None,
            answers=answers,
            share=now and now.share,
            low=now and round(now.low, 6),
            high=now and round(now.high, 6),
            change=round(now.share - before.share, 6) if now and before else None,
            more_than_noise=is_significant_change(before, now) if now and before else None,
        )
        waves.append(wave)
        before = now
    return WavesResponse(key=goal.key, unit=unit, name=node.name, waves=waves)

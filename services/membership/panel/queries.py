from collections.abc import Sequence
from datetime import datetime, time

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.correspondence.recipients import Question
from infra.database.paging import Page, page
from infra.organisation.tree import ROOT
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.membership.panel.models import Tally, Wave
from services.membership.panel.schemas import WaveResponse


def list_waves(session: Session, query: Paging) -> Page[Wave]:
    """Return a page of survey rounds, latest opening date first."""
    return page(session, select(Wave), (Wave.opens_on, Wave.id), query)


def waves_with_counts(session: Session, waves: Sequence[Wave]) -> list[WaveResponse]:
    """Return the survey rounds with their invitation and answer counts."""
    sums = (
        select(Tally.wave_id, func.sum(Tally.invited), func.sum(Tally.answered))
        .where(Tally.wave_id.in_([wave.id for wave in waves]))
        .group_by(Tally.wave_id)
    )
    counts = {row[0]: (row[1], row[2]) for row in session.execute(sums)}
    responses = []
    for wave in waves:
        invited, answered = counts.get(wave.id, (0, 0))
        responses.append(from_attributes(WaveResponse, wave, invited=invited, answered=answered))
    return responses


def question_of(wave: Wave) -> Question:
    return Question(
        title=wave.name,
        unit=ROOT,
        units=[ROOT],
        opens_at=datetime.combine(wave.opens_on, time.min, clock.STOCKHOLM),
        closes_at=datetime.combine(wave.closes_on, time.max, clock.STOCKHOLM),
        is_over=wave.is_over(clock.today()),
    )

"""Plans, lists and closes the waves of the member panel, which is an anonymous survey.

A wave is one run of the survey. While it is open, the answers are collected in one `Tally` for each
unit. Closing the wave publishes them as events, and removes them from the tallies.
"""

import secrets
from collections.abc import Mapping, Sequence
from datetime import date, datetime, time
from uuid import UUID

from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session

from infra.contracts.recipients import Question
from infra.core.errors import invalid
from infra.database import Created
from infra.database.idempotent_create import create_one, matches_request
from infra.database.job_records import take_first
from infra.database.paging import Page, page
from infra.domain.date_checks import check_not_before
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.membership.panel.models import SampledMember, Tally, UsedToken, Wave
from services.membership.panel.publication import answers_to_publish
from services.membership.panel.schemas import WaveRequest, WaveResponse


def plan_wave(session: Session, request: WaveRequest) -> Created[Wave]:
    def check() -> None:
        if request.closes_on < clock.today():
            raise invalid("closes_on", "The day is in the past. Use today's date or a later one.")
        check_not_before("closes_on", request.closes_on, request.opens_on, "the wave opens")

    return create_one(
        session,
        Wave(**vars(request)),
        check=check,
        is_replay=lambda wave: matches_request(wave, request),
    )


def close_wave(session: Session, wave: Wave) -> Wave:
    """Close a survey wave and publish its answers. This function is idempotent.

    The wave must be locked.
    """
    if wave.closed_on is None:
        _close(session, wave)
    return wave


def close_finished_wave(session: Session, today: date) -> bool:
    """Close one open survey wave whose last day has passed. Return False if there is none.

    Several processes can run this at once without blocking each other.
    """
    finished = select(Wave).where(Wave.closed_on.is_(None), Wave.closes_on < today)
    # Of two waves with the same last day, the one that opened later is closed last, and so counts
    # as the latest.
    finished = finished.order_by(Wave.closes_on, Wave.opens_on, Wave.id)
    wave = take_first(session, finished.with_for_update(skip_locked=True), id_column=Wave.id)
    if wave is not None:
        _close(session, wave)
    return wave is not None


def export_panel(session: Session, _vault: object, member_id: UUID) -> list[Mapping[str, object]]:
    """Return the survey waves that the member was invited to.

    Answers are anonymous, so they cannot be exported.
    """
    query = (
        select(Wave)
        .join(SampledMember)
        .where(SampledMember.member_id == member_id)
        .order_by(Wave.opens_on)
    )
    return [
        {"panel_wave": wave.name, "opens_on": wave.opens_on.isoformat()}
        for wave in session.scalars(query)
    ]


def erase_panel(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(SampledMember).where(SampledMember.member_id.in_(member_ids)))


def _close(session: Session, wave: Wave) -> None:
    # The job may run days later, and the result must count for the year in which it was measured.
    closed_on = min(clock.today(), wave.closes_on)
    wave.closed_on = closed_on
    query = select(Tally).where(Tally.wave_id == wave.id).order_by(Tally.unit)
    tallies = session.scalars(query.with_for_update()).all()
    session.execute(delete(UsedToken).where(UsedToken.wave_id == wave.id))
    events = answers_to_publish(
        wave.id, closed_on, {tally.unit: tally.answers for tally in tallies}
    )
    # Keep no answers by unit, and publish them in random order, so that they cannot be traced.
    for tally in tallies:
        tally.answers = []
    secrets.SystemRandom().shuffle(events)
    outbox.append(session, *events)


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
    counts = {wave_id: (invited, answered) for wave_id, invited, answered in session.execute(sums)}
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
        opens_at=datetime.combine(wave.opens_on, time.min, clock.TIME_ZONE),
        closes_at=datetime.combine(wave.closes_on, time.max, clock.TIME_ZONE),
        is_over=wave.is_over(clock.today()),
    )

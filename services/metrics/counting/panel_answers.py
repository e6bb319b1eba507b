"""Counts the answers to the recurring member survey, separately for each wave (round) of it."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import date
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import BigInteger, Select, String, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock, increment_all, update_all
from infra.domain.cell_suppression import MIN_PANEL_ANSWERS, Numbers, parts_to_show
from infra.events.event import Event
from infra.programme.tree import ROOT
from services.metrics.counting.measures import MeasureFamily
from services.metrics.counting.schemas import PanelData
from services.metrics.counting.scoreboard_versions import ALL_UNITS, note_changed

MIN_GOOD_GRADE = 4  # on a scale of 1 to 5
# These are suffixes: `ANSWERS.of("voice_matters")` is `voice_matters.answers`.
ANSWERS = MeasureFamily(".answers")
GOOD = MeasureFamily(".good")


class PanelCount(Base):
    """The number of answers, and of positive ones, for a unit and goal in one survey round.

    `shown` is false if the count is hidden because so few answers could identify a member.

    `last_position` is the feed position of the wave's last answer. A wave's answers are published
    when it closes, so this tells which of two waves with the same `closed_on` closed last. It is 0
    for a wave that was counted in format 2 or earlier.
    """

    __tablename__ = "panel_count"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    wave_id: Mapped[UUID] = mapped_column(primary_key=True)
    closed_on: Mapped[date]
    answers: Mapped[int]
    good: Mapped[int]
    shown: Mapped[bool]
    last_position: Mapped[int] = mapped_column(BigInteger, server_default="0")


CLOSING_ORDER = (PanelCount.closed_on, PanelCount.last_position, PanelCount.wave_id)


def apply_answers(session: Session, events: Sequence[Event[PanelData]]) -> None:
    """Add survey answers to the counts of the respondent's unit and of the whole party.

    The answers are dated on the day that their round of the survey (the wave) closed.
    """
    answers: dict[tuple[str, str, UUID, date], list[bool]] = defaultdict(list)
    for event in events:
        for goal, is_good in _grades(event.data):
            for unit in {event.data.unit, ROOT}:
                answers[unit, goal, event.data.wave_id, event.data.closed_on].append(is_good)
    rows = [
        {
            "unit": unit,
            "goal": goal,
            "wave_id": wave_id,
            "closed_on": closed_on,
            "answers": len(grades),
            "good": sum(grades),
            "shown": False,
            "last_position": 0,
        }
        for (unit, goal, wave_id, closed_on), grades in answers.items()
    ]
    advisory_lock(session, AdvisoryLock.PANEL_COUNTS)
    increment_all(session, PanelCount, rows, "answers", "good")
    _store_last_positions(session, events)
    _suppress_small_counts(session, {event.data.wave_id for event in events})
    note_changed(session, ALL_UNITS)


def latest_answers(
    session: Session, units: Collection[str], day: date
) -> dict[str, dict[str, int]]:
    """Return each unit's counts from the latest wave that closed by `day`, in that day's year."""
    last_wave = (
        select(PanelCount.wave_id)
        .where(PanelCount.unit == ROOT, PanelCount.closed_on.between(date(day.year, 1, 1), day))
        .order_by(*(column.desc() for column in CLOSING_ORDER))
        .limit(1)
    )
    counts = _published_counts(units).where(PanelCount.wave_id == last_wave.scalar_subquery())
    measures: dict[str, dict[str, int]] = defaultdict(dict)
    for unit, goal, answers, good in session.execute(counts):
        measures[unit] |= {ANSWERS.of(goal): answers, GOOD.of(goal): good}
    return measures


def last_wave_day(session: Session, until: date) -> date | None:
    """Return the day on which the latest wave closed, among those that closed by `until`."""
    query = select(func.max(PanelCount.closed_on)).where(PanelCount.unit == ROOT)
    return session.scalar(query.where(PanelCount.closed_on <= until))


def first_answers(
    session: Session, units: Collection[str], until: date
) -> dict[tuple[str, str], tuple[int, int]]:
    """Return (positive answers, all answers) in the survey's first round, by unit and goal.

    Later rounds (waves) are compared with these numbers. A unit and goal are included only if
    they have at least two published rounds.
    """
    first: dict[tuple[str, str], tuple[int, int]] = {}
    with_second_wave = set()
    counts = _published_counts(units).where(PanelCount.closed_on <= until)
    for unit, goal, answers, good in session.execute(counts.order_by(*CLOSING_ORDER)):
        if (unit, goal) in first:
            with_second_wave.add((unit, goal))
        else:
            first[unit, goal] = good, answers
    return {key: first[key] for key in with_second_wave}


def _published_counts(units: Collection[str]) -> Select[str, str, int, int]:
    columns = (PanelCount.unit, PanelCount.goal, PanelCount.answers, PanelCount.good)
    return select(*columns).where(PanelCount.unit.in_(units), PanelCount.shown)


class _Grade(NamedTuple):
    goal: str
    is_good: bool


def _grades(data: PanelData) -> Iterator[_Grade]:
    yield _Grade("local_participation", is_good=data.participated)
    # Only members who participated in an activity get this question.
    if data.rewarding is not None:
        yield _Grade("rewarding_conversation", is_good=data.rewarding >= MIN_GOOD_GRADE)
    yield _Grade("voice_matters", is_good=data.voice_matters >= MIN_GOOD_GRADE)
    yield _Grade("influence_local", is_good=data.influence_local >= MIN_GOOD_GRADE)
    yield _Grade("influence_regional", is_good=data.influence_regional >= MIN_GOOD_GRADE)
    yield _Grade("influence_national", is_good=data.influence_national >= MIN_GOOD_GRADE)


def _store_last_positions(session: Session, events: Sequence[Event[PanelData]]) -> None:
    """Give all rows of a wave the same position, in whatever order its answers arrive."""
    positions: dict[UUID, list[int]] = defaultdict(list)
    for event in events:
        positions[event.data.wave_id].append(event.position)
    for wave_id, new_positions in positions.items():
        wave_condition = PanelCount.wave_id == wave_id
        stored = session.scalar(select(func.max(PanelCount.last_position)).where(wave_condition))
        last_position = max(stored or 0, *new_positions)
        session.execute(
            update(PanelCount).where(wave_condition).values(last_position=last_position)
        )


def _suppress_small_counts(session: Session, waves: Collection[UUID]) -> None:
    """Hide counts with too few answers, and counts that would reveal them by subtraction.

    Answers arrive as separate events, so a count can be too small until all of them have arrived.
    """
    query = select(PanelCount.wave_id, PanelCount.goal, PanelCount.unit, PanelCount.answers)
    cells: dict[tuple[UUID, str], dict[str, Numbers]] = defaultdict(dict)
    for wave_id, goal, unit, answers in session.execute(query.where(PanelCount.wave_id.in_(waves))):
        cells[wave_id, goal][unit] = (answers,)
    rows = []
    for (wave_id, goal), answers_of_unit in cells.items():
        party = answers_of_unit.pop(ROOT)
        published_units = []
        if _is_enough(party):
            published_units = [ROOT, *parts_to_show(party, answers_of_unit, _is_enough)]
        rows += [
            {"unit": unit, "goal": goal, "wave_id": wave_id, "shown": unit in published_units}
            for unit in (ROOT, *answers_of_unit)
        ]
    update_all(session, PanelCount, rows, "shown")


def _is_enough(numbers: Numbers) -> bool:
    return sum(numbers) >= MIN_PANEL_ANSWERS

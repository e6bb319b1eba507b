"""Stores the steps that a unit has skipped in its two checklists.

The *first day* is the checklist for getting started with Samtal, and the *yearly steps* are the
checklist for January to April. A yearly step is skipped for one year, and a step of the first day
for good.
"""

from dataclasses import dataclass
from typing import Annotated

from marshmallow.validate import Length
from sqlalchemy import ColumnElement, Text, and_, delete, or_, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.localisation import clock
from infra.validation.fields import ChoiceField, UnitCode

YEARLY_STEPS = (
    "report_activities", "record_completions", "end_lapses", "print_report", "set_targets",
    "hold_meeting", "enter_board",
)  # fmt: skip
FIRST_DAY_STEPS = (
    "name", "register", "fee", "contact", "privacy", "chairs", "branch_chairs", "invitations",
    "targets", "members", "officers", "activity", "course", "mentor", "task", "first_day",
)  # fmt: skip
Step = Annotated[str, ChoiceField(*YEARLY_STEPS, *FIRST_DAY_STEPS)]


class SkippedStep(Base):
    __tablename__ = "skipped_step"

    unit: Mapped[str] = mapped_column(Text, primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    step: Mapped[str] = mapped_column(Text, primary_key=True)


@dataclass(frozen=True, kw_only=True)
class StepChoice:
    unit: UnitCode
    steps: Annotated[list[Step], Length(1, len(YEARLY_STEPS) + len(FIRST_DAY_STEPS))]
    """`first_day` stands for that whole checklist, which the overview then no longer shows."""
    is_skipped: bool


def _in_force_condition(unit: str) -> ColumnElement[bool]:
    is_this_year = SkippedStep.year == clock.today().year
    return and_(SkippedStep.unit == unit, or_(is_this_year, SkippedStep.step.in_(FIRST_DAY_STEPS)))


def save_step_choice(session: Session, choice: StepChoice) -> None:
    if choice.is_skipped:
        year = clock.today().year
        rows = [SkippedStep(unit=choice.unit, year=year, step=step) for step in choice.steps]
        insert_ignore(session, SkippedStep, rows, returning="step")
    else:
        skips = delete(SkippedStep).where(_in_force_condition(choice.unit))
        session.execute(skips.where(SkippedStep.step.in_(choice.steps)))


def list_skipped(session: Session, unit: str) -> list[str]:
    query = select(SkippedStep.step).where(_in_force_condition(unit)).distinct()
    return sorted(session.scalars(query))

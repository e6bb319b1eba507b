"""Stores the steps that a unit has skipped in its two checklists.

The *first day* is the checklist for getting started with Samtal, and the *yearly steps* are the
checklist for January to April.
"""

from dataclasses import dataclass
from typing import Annotated

from sqlalchemy import Text, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.localisation import clock
from infra.validation.fields import ChoiceField, UnitCode

STEPS = (
    "report_activities", "record_completions", "end_lapses", "print_report", "set_targets",
    "hold_meeting", "enter_board", "name", "register", "fee", "contact", "privacy", "chairs",
    "branch_chairs", "invitations", "targets", "members", "officers", "activity", "course",
    "mentor", "task",
)  # fmt: skip


class SkippedStep(Base):
    __tablename__ = "skipped_step"

    unit: Mapped[str] = mapped_column(Text, primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    step: Mapped[str] = mapped_column(Text, primary_key=True)


@dataclass(frozen=True, kw_only=True)
class StepChoice:
    unit: UnitCode
    step: Annotated[str, ChoiceField(*STEPS)]
    is_skipped: bool


def save_step_choice(session: Session, choice: StepChoice) -> None:
    key = {"unit": choice.unit, "year": clock.today().year, "step": choice.step}
    if choice.is_skipped:
        insert_ignore(session, SkippedStep, [SkippedStep(**key)], returning="step")
    else:
        session.execute(delete(SkippedStep).filter_by(**key))


def list_skipped(session: Session, unit: str) -> list[str]:
    query = select(SkippedStep.step).filter_by(unit=unit, year=clock.today().year)
    return sorted(session.scalars(query))

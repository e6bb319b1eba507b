"""Counts how many people took each step from prospect to active member. See `docs/goals.md`."""

from dataclasses import dataclass
from datetime import date
from itertools import compress
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    String,
    Subquery,
    exists,
    extract,
    func,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Mapped, Session, aliased, mapped_column

from infra.database import Base, increment_all
from infra.database.queries import subtree_condition
from infra.domain.organisation.units import load_tree
from infra.programme.tree import ROOT, Tree
from infra.validation.fields import QueryInt, UnitCode
from infra.validation.query_strings import UnitQuery
from services.membership.joining.prospects.models import WITHDRAWN, Prospect
from services.membership.member_details.member import Member, PastMembership
from services.membership.roles.models import HeldRole
from services.membership.welcome.calls import TALKED_ANSWERS, MemberCall
from services.membership.welcome.onboarding import CompletedTraining

YEAR_IN_DIGITS = 10_000
"""Adding this number to a date in the integer form YYYYMMDD adds one year."""


@dataclass(frozen=True, kw_only=True)
class PathQuery(UnitQuery):
    year: Annotated[int | None, QueryInt(2000, 2100)] = None


@dataclass(frozen=True, kw_only=True)
class PathSteps:
    """How many of one year's new people took each step from prospect to active member.

    `prospects` also counts new members who were never registered as prospects. The steps after
    `joined` count only if taken within a year of joining.
    """

    prospects: int
    joined: int
    welcomed: int
    educated: int
    attended: int
    took_task: int


@dataclass(frozen=True, kw_only=True)
class PathResponse:
    """A year's counts of the steps from prospect to active member.

    Imported new members are counted in `imported`, and left out of `steps`.
    """

    unit: UnitCode
    year: int
    steps: PathSteps
    imported: int


class ErasedStep(Base):
    """How many of a unit's new members of one year had taken a step when they were erased."""

    __tablename__ = "erased_step"

    year: Mapped[int] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    step: Mapped[str] = mapped_column(String(20), primary_key=True)
    count: Mapped[int]


def keep_step_counts(session: Session, member_id: UUID) -> None:
    """Count the steps of a member who is about to be erased, so that the totals stay the same."""
    days = union_all(
        select(Member.joined_on).filter_by(id=member_id),
        select(PastMembership.joined_on).filter_by(member_id=member_id),
    )
    tree = load_tree(session)
    for year in {day.year for day in session.scalars(days)}:
        memberships = _new_memberships(tree, ROOT, year)
        steps = _step_conditions(memberships)
        query = select(memberships.c.unit, *steps.values())
        for unit, *taken in session.execute(
            query.where(memberships.c.id == member_id, ~memberships.c.imported)
        ).all():
            rows = [
                {"year": year, "unit": unit, "step": step, "count": 1}
                for step in compress(steps, taken)
            ]
            increment_all(session, ErasedStep, rows, "count")


def describe_path(session: Session, tree: Tree, unit: str, year: int) -> PathResponse:
    memberships = _new_memberships(tree, unit, year)
    counts = [
        func.count().filter(step_condition).label(name)
        for name, step_condition in _step_conditions(memberships).items()
    ]
    query = select(func.count().label("joined"), *counts).where(~memberships.c.imported)
    steps = session.execute(query).one()._asdict()
    erased = select(ErasedStep).where(
        ErasedStep.year == year, subtree_condition(ErasedStep.unit, tree, unit)
    )
    for erased_step in session.scalars(erased):
        steps[erased_step.step] += erased_step.count
    prospects = steps["joined"] + _count_other_prospects(session, tree, unit, year)
    return PathResponse(
        unit=unit,
        year=year,
        steps=PathSteps(prospects=prospects, **steps),
        imported=session.execute(select(func.count()).where(memberships.c.imported)).scalar_one(),
    )


def _new_memberships(tree: Tree, unit: str, year: int) -> Subquery:
    """Select the memberships that began in the unit that year, at most one for each person.

    As in the recruitment goal, somebody who left and rejoined in the same year is not new.
    """
    first = date(year, 1, 1)
    last = date(year, 12, 31)
    counted_condition = (Member.status != "merged") & ~Member.has_code_name
    latest = select(
        Member.id, Member.joined_unit.label("unit"), Member.joined_on, _imported_condition(Member)
    ).where(
        counted_condition,
        subtree_condition(Member.joined_unit, tree, unit),
        Member.joined_on.between(first, last),
        or_(Member.previous_left_on.is_(None), Member.previous_left_on < first),
    )
    past = PastMembership
    earlier = aliased(PastMembership)
    left_condition = exists().where(
        earlier.member_id == past.member_id, earlier.number < past.number, earlier.left_on >= first
    )
    ended = (
        select(past.member_id, past.unit, past.joined_on, _imported_condition(past))
        .join(Member, Member.id == past.member_id)
        .where(counted_condition, subtree_condition(past.unit, tree, unit))
        .where(past.joined_on.between(first, last), ~left_condition)
    )
    return union_all(latest, ended).subquery()


def _imported_condition(membership: type[Member | PastMembership]) -> ColumnElement[bool]:
    """SQL condition: the membership was imported, so Samtal never saw the member being welcomed."""
    from_file_condition = Member.imported_on.is_not(None) & (
        membership.joined_on <= Member.imported_on
    )
    inexact_condition = membership.joined_precision != "day"
    return or_(membership.source == "import", from_file_condition, inexact_condition).label(
        "imported"
    )


def _step_conditions(memberships: Subquery) -> dict[str, ColumnElement[bool]]:
    def in_first_year_condition(
        member_id: Any, day: Any, *conditions: ColumnElement[bool]
    ) -> ColumnElement[bool]:
        in_time_condition = _digits(day) < _digits(memberships.c.joined_on) + YEAR_IN_DIGITS
        return exists().where(
            member_id == memberships.c.id,
            day >= memberships.c.joined_on,
            in_time_condition,
            *conditions,
        )

    call = MemberCall
    done = CompletedTraining
    task = HeldRole
    completion = (done.member_id, done.completed_on, done.count > 0)
    return {
        "welcomed": in_first_year_condition(
            call.member_id, call.called_on, ~call.voided, call.answer.in_(TALKED_ANSWERS)
        ),
        "educated": in_first_year_condition(*completion, done.kind == "member_education"),
        "attended": in_first_year_condition(*completion, done.kind == "activity"),
        "took_task": in_first_year_condition(task.member_id, task.started_on, ~task.voided),
    }


def _count_other_prospects(session: Session, tree: Tree, unit: str, year: int) -> int:
    """Count the year's prospects who did not join in that year."""
    first = date(year, 1, 1)
    last = date(year, 12, 31)
    query = select(func.count()).where(
        subtree_condition(Prospect.unit, tree, unit),
        Prospect.status != WITHDRAWN,
        Prospect.registered_on.between(first, last),
        or_(Prospect.joined_on.is_(None), Prospect.joined_on > last),
    )
    return session.execute(query).scalar_one()


def _digits(day: Any) -> ColumnElement[int]:
    """SQL for a date as the integer YYYYMMDD, to which a year can be added in any database."""
    return extract("year", day) * YEAR_IN_DIGITS + extract("month", day) * 100 + extract("day", day)

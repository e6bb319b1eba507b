"""Counts how many people took each step from prospect to active member. See `docs/goals.md`.

For example, 40 people joined Malmö in 2026. Within a year of joining, somebody talked to 30 of them
in a call, 12 took member education, 8 came to an activity, and 3 got a task or any other role.

The numbers are computed from the register on each request. Erasing a member deletes the records of
their steps, so those steps are first added to the anonymous counts in `ErasedStep`.
"""

from dataclasses import dataclass
from datetime import date
from functools import cache
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    Select,
    String,
    Subquery,
    bindparam,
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
from infra.programme.tree import Tree
from infra.validation.fields import QueryInt, UnitCode
from infra.validation.query_strings import UnitQuery
from services.membership.joining.prospects.models import WITHDRAWN, Prospect
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import PastMembership
from services.membership.roles.models import HeldRole
from services.membership.welcome.calls import TALKED_ANSWERS, MemberCall
from services.membership.welcome.onboarding import ACTIVITY, CompletedTraining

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


def keep_step_counts(session: Session, *member_ids: UUID) -> None:
    """Count the steps of members who are about to be erased, so that the totals stay the same.

    Joining needs no such count, because an erased member's row keeps its unit and join date.
    """
    days = union_all(
        select(Member.joined_on).where(Member.id.in_(member_ids)),
        select(PastMembership.joined_on).where(PastMembership.member_id.in_(member_ids)),
    )
    for year in {day.year for day in session.scalars(days)}:
        memberships = session.execute(_select_steps(year), {"member_ids": member_ids})
        for membership in memberships.all():
            steps = membership._asdict()
            unit = steps.pop("unit")
            rows = [
                {"year": year, "unit": unit, "step": step, "count": 1}
                for step, is_taken in steps.items()
                if is_taken
            ]
            increment_all(session, ErasedStep, rows, "count")


# Cached, because building the statement takes longer than running it.
@cache
def _select_steps(year: int) -> Select[*tuple[Any, ...]]:
    """Select the `unit` that each of `member_ids` joined that year, and the steps they took."""
    memberships = _new_memberships(year)
    steps = [condition.label(step) for step, condition in _step_conditions(memberships).items()]
    return select(memberships.c.unit, *steps).where(
        memberships.c.id.in_(bindparam("member_ids", expanding=True)), ~memberships.c.imported
    )


def describe_path(session: Session, tree: Tree, unit: str, year: int) -> PathResponse:
    memberships = _new_memberships(year)
    in_unit_condition = subtree_condition(memberships.c.unit, tree, unit)
    counts = [
        func.count().filter(step_condition).label(name)
        for name, step_condition in _step_conditions(memberships).items()
    ]
    query = select(func.count().label("joined"), *counts).where(~memberships.c.imported)
    steps = session.execute(query.where(in_unit_condition)).one()._asdict()
    imported = select(func.count()).where(memberships.c.imported, in_unit_condition)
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
        imported=session.execute(imported).scalar_one(),
    )


def _new_memberships(year: int) -> Subquery:
    """Select (id, unit, joined_on, imported) of the memberships that began that year.

    As in the recruitment goal, a membership is not new if the person's previous one ended in the
    same year. For example, Bo joins in February, leaves in May and rejoins in October. Only the
    membership from February counts, so each person is selected at most once.

    A person's latest membership is in `Member`, and the earlier ones are in `PastMembership`, so
    the rule is applied to each of these tables.
    """
    first = date(year, 1, 1)
    last = date(year, 12, 31)
    counted_condition = (Member.status != "merged") & ~Member.has_code_name
    latest_memberships = select(
        Member.id, Member.joined_unit.label("unit"), Member.joined_on, _imported_condition(Member)
    ).where(
        counted_condition,
        Member.joined_on.between(first, last),
        or_(Member.previous_left_on.is_(None), Member.previous_left_on < first),
    )
    past = PastMembership
    previous = aliased(PastMembership)
    # `number` puts one person's memberships in order.
    left_same_year_condition = exists().where(
        previous.member_id == past.member_id,
        previous.number < past.number,
        previous.left_on >= first,
    )
    past_memberships = (
        select(past.member_id, past.unit, past.joined_on, _imported_condition(past))
        .join(Member, Member.id == past.member_id)
        .where(counted_condition, past.joined_on.between(first, last), ~left_same_year_condition)
    )
    return union_all(latest_memberships, past_memberships).subquery()


def _imported_condition(membership: type[Member | PastMembership]) -> ColumnElement[bool]:
    """SQL condition: the membership was imported, so Samtal never saw the member being welcomed.

    A membership without an exact join date is treated as imported, since its first year is unknown.
    """
    began_before_import_condition = Member.imported_on.is_not(None) & (
        membership.joined_on <= Member.imported_on
    )
    inexact_condition = membership.joined_precision != "day"
    imported_condition = or_(
        membership.source == "import", began_before_import_condition, inexact_condition
    )
    return imported_condition.label("imported")


def _step_conditions(memberships: Subquery) -> dict[str, ColumnElement[bool]]:
    """Map each step after joining to the SQL condition that the new member took it in time."""
    call_conditions = _first_year_conditions(
        memberships, MemberCall.member_id, MemberCall.called_on
    )
    role_conditions = _first_year_conditions(memberships, HeldRole.member_id, HeldRole.started_on)
    return {
        "welcomed": exists().where(
            *call_conditions, ~MemberCall.voided, MemberCall.answer.in_(TALKED_ANSWERS)
        ),
        "educated": _completed_condition(memberships, "member_education"),
        "attended": _completed_condition(memberships, ACTIVITY),
        "took_task": exists().where(*role_conditions, ~HeldRole.voided),
    }


def _completed_condition(memberships: Subquery, kind: str) -> ColumnElement[bool]:
    """SQL condition: the new member took a course of this kind, or came to an ACTIVITY, in time."""
    first_year_conditions = _first_year_conditions(
        memberships, CompletedTraining.member_id, CompletedTraining.completed_on
    )
    # A voided completion leaves a row with the count zero.
    return exists().where(
        *first_year_conditions, CompletedTraining.count > 0, CompletedTraining.kind == kind
    )


def _first_year_conditions(
    memberships: Subquery, member_id_column: Any, day_column: Any
) -> list[ColumnElement[bool]]:
    """SQL conditions: a row is about the new member, and is dated within a year of joining."""
    joined_on = memberships.c.joined_on
    return [
        member_id_column == memberships.c.id,
        day_column >= joined_on,
        _digits(day_column) < _digits(joined_on) + YEAR_IN_DIGITS,
    ]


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

"""Describes a unit's elected members: how many they are, and which segments they are in."""

from sqlalchemy import distinct, func, select
from sqlalchemy.orm import Session

from infra.domain.cell_suppression import Numbers
from infra.programme.tree import Tree
from services.membership.register.segments.published_numbers import (
    HOLDERS,
    Cell,
    Publication,
    PublishedNumbers,
)
from services.membership.roles.models import HeldRole
from services.membership.roles.nominations import Holders, select_elected


def office_holders(session: Session, tree: Tree, unit: str) -> Holders:
    """Count the members who hold elected offices in a unit and its sub-units.

    The result also gives the fractions of them who are young, union members and women. These come
    from the published statistics, which count an official in the unit where they are a member, even
    if their office is in another unit.
    """
    query = select_elected(tree, unit).with_only_columns(func.count(distinct(HeldRole.member_id)))
    return Holders(
        members=session.scalar(query) or 0,
        young=_share_in_segment(session, unit, "young"),
        union=_share_in_segment(session, unit, "union_active"),
        women=_share_in_segment(session, unit, "women"),
        age_unknown=_count_in_segment(session, unit, "age_unknown"),
        gender_unknown=_count_in_segment(session, unit, "gender_unknown"),
    )


def _share_in_segment(session: Session, unit: str, segment: str) -> float | None:
    """Return the fraction who are in a segment, to one decimal, or None if it is not published."""
    numbers = _published_numbers(session, unit, segment)
    return round(numbers[0] / sum(numbers), 1) if numbers else None


def _count_in_segment(session: Session, unit: str, segment: str) -> int | None:
    numbers = _published_numbers(session, unit, segment)
    return numbers[0] if numbers else None


def _published_numbers(session: Session, unit: str, segment: str) -> Numbers:
    query = select(PublishedNumbers).where(
        PublishedNumbers.population == HOLDERS, PublishedNumbers.segment == segment
    )
    return Publication(session.scalars(query)).sums(unit, Cell(HOLDERS, segment))

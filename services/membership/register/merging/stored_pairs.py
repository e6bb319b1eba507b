"""Stores what is known about pairs of members: that they are alike, or are different people.

`duplicates.py` lists each `LikelyMatch` as a possible duplicate, and omits `DifferentMembers`.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import ColumnElement, String, delete, or_, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import invalid
from infra.database import Base, insert_ignore
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import RequireUnit

EXPELLED = "exclusion"
"""The `Member.departure_reason` of an expelled member."""


class LikelyMatch(Base):
    """Two members with similar names, of whom one joined through the public form.

    Blind indexes find only equal names, so these pairs are found and stored at the joining. `first`
    is the smaller id, and `reason` is one of `duplicates.REASONS`.
    """

    __tablename__ = "likely_match"

    first: Mapped[UUID] = mapped_column(primary_key=True)
    second: Mapped[UUID] = mapped_column(primary_key=True, index=True)
    reason: Mapped[str] = mapped_column(String(20), primary_key=True)


class DifferentMembers(Base):
    """Two members who are known to be different people; `first` is the smaller id."""

    __tablename__ = "different_members"

    first: Mapped[UUID] = mapped_column(primary_key=True)
    second: Mapped[UUID] = mapped_column(primary_key=True)


@dataclass(frozen=True, kw_only=True)
class DifferentRequest:
    first: UUID
    second: UUID


def store_matches(session: Session, member_id: UUID, likely: Mapping[UUID, Iterable[str]]) -> None:
    """List a member as a possible duplicate of each member in `likely`, for the given reasons."""
    rows = [
        {"first": min(member_id, other), "second": max(member_id, other), "reason": reason}
        for other, reasons in likely.items()
        for reason in reasons
    ]
    insert_ignore(session, LikelyMatch, rows, returning="first")


def copy_matches(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Give a merge's target the duplicate's likely matches. The originals are kept for an undo."""
    for match in session.scalars(
        select(LikelyMatch).where(_in_pair_condition(LikelyMatch, from_id))
    ).all():
        others = {match.first, match.second} - {from_id, into_id}
        store_matches(session, into_id, {other: [match.reason] for other in others})


def likely_ids(session: Session, member_id: UUID) -> list[UUID]:
    query = select(LikelyMatch).where(_in_pair_condition(LikelyMatch, member_id))
    ids = {other for match in session.scalars(query) for other in (match.first, match.second)}
    return sorted(ids - {member_id})


def delete_copied_matches(
    session: Session, from_id: UUID, into_id: UUID, own_ids: Iterable[UUID]
) -> None:
    """Undo `copy_matches`. `own_ids` are the members whom the target resembled before."""
    for other in set(likely_ids(session, from_id)) - {into_id, *own_ids}:
        first, second = sorted((into_id, other))
        session.execute(delete(LikelyMatch).filter_by(first=first, second=second))


def erase_pairs(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(LikelyMatch).where(_in_pair_condition(LikelyMatch, *member_ids)))
    # Erasure keeps an expelled member's blind index of name and date of birth, so that a return is
    # noticed. Their pairs are therefore still found, and the dismissed ones must stay dismissed.
    members = (session.get_one(Member, member_id) for member_id in member_ids)
    not_expelled = [member.id for member in members if member.departure_reason != EXPELLED]
    dismissed_condition = _in_pair_condition(DifferentMembers, *not_expelled)
    session.execute(delete(DifferentMembers).where(dismissed_condition))


def _in_pair_condition(
    model: type[LikelyMatch | DifferentMembers], *member_ids: UUID
) -> ColumnElement[bool]:
    return or_(model.first.in_(member_ids), model.second.in_(member_ids))


def dismiss_duplicate(
    session: Session, request: DifferentRequest, require_access: RequireUnit
) -> None:
    """Record that two members are different people."""
    _check_pair(session, request, require_access)
    mark_different(session, request.first, request.second)


def mark_different(session: Session, *ids: UUID) -> None:
    insert_ignore(
        session,
        DifferentMembers,
        [DifferentMembers(first=min(ids), second=max(ids))],
        returning="first",
    )


def void_dismissal(
    session: Session, request: DifferentRequest, require_access: RequireUnit
) -> None:
    _check_pair(session, request, require_access)
    first, second = sorted((request.first, request.second))
    session.execute(delete(DifferentMembers).filter_by(first=first, second=second))


def _check_pair(session: Session, request: DifferentRequest, require_access: RequireUnit) -> None:
    if request.first == request.second:
        raise invalid("second", "Use the id of another member than `first`.")
    for field, member_id in vars(request).items():
        member = session.get(Member, member_id)
        if member is None:
            raise invalid(field, "There is no such member.")
        require_access(member.unit)

"""Marks members who joined through the public form as verified, unless they may be duplicates.

The person who joined is never told of a likely duplicate, since that would reveal another member.
"""

from collections.abc import Collection
from typing import Literal
from uuid import UUID

from sqlalchemy import JSON, ColumnElement, delete, exists, or_, select
from sqlalchemy.orm import Mapped, Session, aliased, mapped_column

from infra import clock, context
from infra.database import Base
from infra.domain.texts import TEXTS
from infra.errors import Conflict
from infra.events import outbox
from infra.ids import new_id
from services.membership.member_details.access_log import WITHHELD, log_access
from services.membership.member_details.events import MemberConfirmed
from services.membership.member_details.member import Member

Reason = Literal["name_and_birth_date", "name_and_address", "name_and_branch", "phone"]

MATCHING = TEXTS["purposes"]["match"]


class LikelyMatch(Base):
    """A possible duplicate: a member who joined through the public form, and an older record.

    `holds_confirmation` is true if the member would have been marked as verified by the party, but
    must wait until a registrar has decided whether the two are the same person.
    """

    __tablename__ = "likely_match"

    id: Mapped[UUID] = mapped_column(primary_key=True, default=new_id)
    member_id: Mapped[UUID] = mapped_column(index=True)
    earlier_id: Mapped[UUID] = mapped_column(index=True)
    reasons: Mapped[list[Reason]] = mapped_column(JSON)
    is_dismissed: Mapped[bool] = mapped_column(default=False)
    holds_confirmation: Mapped[bool] = mapped_column(default=False)

    @classmethod
    def is_undecided(cls) -> ColumnElement[bool]:
        """SQL condition: the possible duplicate has been neither dismissed nor merged."""
        earlier = aliased(Member)
        remains = exists().where(earlier.id == cls.earlier_id, earlier.status != "merged")
        return ~cls.is_dismissed & remains


class UndecidedMatch(Conflict):
    """A member may duplicate `member_ids`. This reveals them, so write to their access logs."""

    def __init__(self, member_ids: Collection[UUID]) -> None:
        super().__init__(
            "undecided_match",
            "A registrar must first decide whether this person is already in the register. "
            "If your unit's applications do not list them, ask a registrar higher up.",
        )
        self.member_ids = member_ids


def undecided_matches(session: Session, member: Member) -> list[LikelyMatch]:
    if member.confirmed_at is not None:
        return []
    query = select(LikelyMatch).filter_by(member_id=member.id)
    return list(session.scalars(query.where(LikelyMatch.is_undecided())))


def check_matches_decided(session: Session, member: Member) -> None:
    if matches := undecided_matches(session, member):
        raise UndecidedMatch([each.earlier_id for each in matches])


def confirm_member(session: Session, member: Member) -> bool:
    """Mark a locked member as verified by the party. Return whether that changed anything.

    If the member may be a duplicate, the confirmation is postponed until a registrar has decided.
    """
    if member.confirmed_at is not None or member.status != "member":
        return False
    if matches := undecided_matches(session, member):
        # The caller can see that the member stays unconfirmed, and infer the match.
        revealed = [each.earlier_id for each in matches if not each.holds_confirmation]
        who = context.current().caller or "service:membership"
        log_comparison(session, who=who, members=revealed, purpose=MATCHING, what="duplicate")
        for each in matches:
            each.holds_confirmation = True
        return False
    member.confirmed_at = clock.now()
    outbox.append(session, MemberConfirmed(member_id=member.id, confirmed_at=member.confirmed_at))
    return True


def release_confirmation(session: Session, member: Member) -> bool:
    """Mark a member as verified, if that was postponed and no possible duplicate remains."""
    held = exists().where(LikelyMatch.member_id == member.id, LikelyMatch.holds_confirmation)
    return bool(session.scalar(select(held))) and confirm_member(session, member)


def log_comparison(
    session: Session, *, who: str, members: Collection[UUID], purpose: str, what: str
) -> None:
    """Record in these members' access logs that they were compared as possible duplicates.

    A member whom the party has not yet verified is not shown the entry, because it would reveal
    that a similar person is in the register.
    """
    query = select(Member.id).where(Member.id.in_(members), Member.confirmed_at.is_(None))
    unconfirmed = set(session.scalars(query))
    log_access(session, who=who, members=unconfirmed, purpose=purpose, what=WITHHELD)
    log_access(session, who=who, members=set(members) - unconfirmed, purpose=purpose, what=what)


def copy_matches(session: Session, from_id: UUID, into_id: UUID) -> None:
    """When two members are merged, copy the possible duplicates of `from_id` to `into_id`.

    The originals are kept, in case the merge is undone.
    """
    is_confirmed = session.get_one(Member, into_id).confirmed_at is not None
    of_target = session.scalars(select(LikelyMatch).where(_concerns(into_id)))
    known = {into_id, *(one for each in of_target for one in (each.member_id, each.earlier_id))}
    matches = select(LikelyMatch).where(_concerns(from_id), LikelyMatch.is_undecided())
    for each in session.scalars(matches).all():
        if each.earlier_id == from_id and each.member_id not in known:
            pair = {"member_id": each.member_id, "earlier_id": into_id}
        elif each.member_id == from_id and each.earlier_id not in known and not is_confirmed:
            pair = {"member_id": into_id, "earlier_id": each.earlier_id}
        else:
            continue
        session.add(LikelyMatch(**pair, reasons=each.reasons))


def erase_matches(session: Session, member_id: UUID) -> None:
    """Delete a member's possible-duplicate pairs, and verify members whom only those held up."""
    held = select(LikelyMatch.member_id).filter_by(earlier_id=member_id, holds_confirmation=True)
    waiting = select(Member).where(Member.id.in_(held)).order_by(Member.id)
    members = session.scalars(waiting.with_for_update()).all()
    session.execute(delete(LikelyMatch).where(_concerns(member_id)))
    for member in members:
        confirm_member(session, member)


def _concerns(member_id: UUID) -> ColumnElement[bool]:
    return or_(LikelyMatch.member_id == member_id, LikelyMatch.earlier_id == member_id)

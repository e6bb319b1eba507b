"""Marks members who joined through the public form as verified by the party."""

from sqlalchemy.orm import Session

from infra.events import outbox
from infra.localisation import clock
from services.membership.member_details.events import MemberConfirmed
from services.membership.member_details.member import Member


def confirm_member(session: Session, member: Member) -> bool:
    """Mark a locked member as verified by the party. Return whether that changed anything."""
    if member.confirmed_at is not None or member.status != "member":
        return False
    member.confirmed_at = clock.now()
    outbox.append(session, MemberConfirmed(member_id=member.id, confirmed_at=member.confirmed_at))
    return True

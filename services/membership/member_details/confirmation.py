"""Marks members who joined through the public form as verified by the party, and takes that back.

A *ground* is something that confirms a member and can turn out to be a mistake: a payment, a call
or a role. `Member.confirmed_for` lists the grounds. For example, Ida is confirmed by a payment, and
then answers a call. If the payment is removed, she stays confirmed for the call. If the call is
voided too, she is unconfirmed again. A confirmation without a ground, such as an officer's
decision, is final, and the list is then None.
"""

from datetime import datetime, timedelta

from sqlalchemy.orm import Session

from infra.events import outbox
from infra.localisation import clock
from services.membership.member_details.events import ConfirmationVoided, MemberConfirmed
from services.membership.member_details.member import Member


def confirm_member(session: Session, member: Member, ground: str | None = None) -> bool:
    """Mark a locked member as verified by the party. Return whether they were unconfirmed."""
    if member.status != "member":
        return False
    if member.confirmed_at is None:
        member.confirmed_for = [ground] if ground else None
        _confirm(session, member, clock.now())
        return True
    if member.confirmed_for is not None:
        member.confirmed_for = [*member.confirmed_for, ground] if ground else None
    return False


def withdraw_ground(session: Session, member: Member, ground: str) -> None:
    """Make a locked member unconfirmed again, if nothing but this ground has confirmed them."""
    if member.confirmed_for and ground in member.confirmed_for:
        member.confirmed_for = [other for other in member.confirmed_for if other != ground]
        if not member.confirmed_for:
            void_confirmation(session, member)


def void_confirmation(session: Session, member: Member) -> None:
    """Make a locked member unconfirmed again, in every service."""
    if member.confirmed_at is not None:
        event = ConfirmationVoided(member_id=member.id, confirmed_at=member.confirmed_at)
        outbox.append(session, event)
    member.confirmed_at = None
    member.confirmed_for = None


def backdate_confirmation(session: Session, member: Member, voided_time: datetime) -> None:
    """Give a member who is confirmed anew the time of their voided confirmation.

    That lets them answer the consultations that have opened since. Subscribers know a confirmation
    by its time, so this one is a microsecond later than the one that they must ignore.
    """
    grounds = member.confirmed_for
    void_confirmation(session, member)
    member.confirmed_for = grounds
    _confirm(session, member, voided_time + timedelta(microseconds=1))


def _confirm(session: Session, member: Member, at: datetime) -> None:
    member.confirmed_at = at
    outbox.append(session, MemberConfirmed(member_id=member.id, confirmed_at=at))

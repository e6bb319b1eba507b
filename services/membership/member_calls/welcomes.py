"""Publishes which joins were followed by a call within a week."""

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.events import outbox
from services.membership.member_calls.events import MemberWelcomed, WelcomeVoided
from services.membership.member_calls.models import WELCOME_WITHIN, MemberCall
from services.membership.members.models import Member, PastMembership


@contextmanager
def publish_welcomes(session: Session, *members: Member) -> Iterator[None]:
    """Publish the welcomes that the `with` block adds, and void those that it removes.

    Use it around every change to a member's calls or joins, except erasure, which keeps the counts.
    The caller must hold the row locks on the members.
    """
    before = Counter(each for member in members for each in _welcomes(session, member))
    yield
    session.flush()
    after = Counter(each for member in members for each in _welcomes(session, member))
    voided = [WelcomeVoided(**vars(each)) for each in (before - after).elements()]
    outbox.append(session, *voided, *(after - before).elements())


def _welcomes(session: Session, member: Member) -> list[MemberWelcomed]:
    calls = select(MemberCall.called_on).where(MemberCall.member_id == member.id)
    days = session.scalars(calls.where(~MemberCall.voided)).all()
    if not days:
        return []
    query = select(PastMembership).where(PastMembership.member_id == member.id)
    joins = [
        (member.joined_unit, member.joined_on, member.source, member.left_on),
        *(
            (each.unit, each.joined_on, each.source, each.left_on)
            for each in session.scalars(query)
        ),
    ]
    return [
        MemberWelcomed(member_id=member.id, unit=unit, joined_on=joined_on)
        for unit, joined_on, source, left_on in joins
        if source != "import"
        and member.is_published(left_on)
        and any(joined_on <= day <= joined_on + WELCOME_WITHIN for day in days)
    ]

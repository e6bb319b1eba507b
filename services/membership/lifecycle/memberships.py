"""Publishes the events of a member's membership history, and voids mistaken ones."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import TypeVar

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.events import outbox
from infra.events.event import Fact
from infra.validation.schema import from_attributes
from services.membership.member_calls.welcomes import publish_welcomes
from services.membership.members.events import (
    MemberJoined,
    MemberLeft,
    MemberMerged,
    MembershipVoided,
    MemberTransferred,
    UndoneTransfer,
)
from services.membership.members.models import Member, PastMembership, Transfer
from services.membership.prospects.models import Prospect

Undoing = TypeVar("Undoing", MemberMerged, MembershipVoided)


@contextmanager
def corrected(session: Session, member: Member) -> Iterator[None]:
    """Publish the events for a correction made to a member's history in the `with` block.

    MembershipVoided events are published before the block. The corrected membership events are
    published after the block.

    The caller must hold the row lock on the member.
    """
    member.revision = (member.revision or 0) + 1
    published = _present_memberships(session, member)
    outbox.append(session, *published)
    with publish_welcomes(session, member):
        yield
        session.flush()
        publish_memberships(session, _present_memberships(session, member))


def publish_memberships(session: Session, memberships: list[MembershipVoided]) -> None:
    """Publish the events for each of a member's membership periods, oldest first."""
    for each in memberships:
        has_rejoined = each is not memberships[-1]
        outbox.append(session, *_facts(each, has_rejoined=has_rejoined))


def published_memberships(
    session: Session, member: Member, event_cls: type[Undoing], **values: object
) -> list[Undoing]:
    """Build one `event_cls` event for each of the member's memberships, oldest first.

    Each event tells subscribers to undo that membership. Memberships whose events were never
    published are skipped.
    """
    query = select(Transfer).where(Transfer.member_id == member.id).order_by(Transfer.id)
    transfers = list(session.scalars(query))
    previous_left_on = None
    events = []
    for membership in _memberships(session, member):
        left_on = membership.left_on
        undone = []
        while transfers and (left_on is None or transfers[0].on <= left_on):
            undone.append(from_attributes(UndoneTransfer, transfers.pop(0)))
        if member.is_published(left_on):
            event = from_attributes(
                event_cls,
                membership,
                member_id=member.id,
                transfers=undone,
                previous_left_on=previous_left_on,
                revision=member.revision,
                **values,
            )
            events.append(event)
        previous_left_on = left_on
    return events


def _present_memberships(session: Session, member: Member) -> list[MembershipVoided]:
    memberships = published_memberships(session, member, MembershipVoided, was_prospect=None)
    query = select(Prospect.joined_on).where(Prospect.id == member.prospect_id)
    prospect_joined_on = session.scalar(query)
    return [
        replace(each, was_prospect=True)
        if each.previous_left_on is None and each.joined_on == prospect_joined_on
        else each
        for each in memberships
    ]


def _memberships(session: Session, member: Member) -> list[PastMembership]:
    """Return all of the member's memberships, oldest first. The last may still be open."""
    query = select(PastMembership).where(PastMembership.member_id == member.id)
    latest = PastMembership(
        unit=member.joined_unit,
        joined_on=member.joined_on,
        source=member.source,
        left_unit=None if member.left_on is None else member.unit,
        left_on=member.left_on,
        reason=member.leave_reason,
    )
    return [*session.scalars(query.order_by(PastMembership.number)), latest]


def _facts(membership: MembershipVoided, *, has_rejoined: bool) -> Iterator[Fact]:
    """Yield the MemberJoined, MemberTransferred and MemberLeft events of a membership."""
    member_id, revision = membership.member_id, membership.revision
    yield from_attributes(
        MemberJoined,
        membership,
        rejoined=membership.previous_left_on is not None,
        prospect_id=None,
        imported=None,
    )
    for each in membership.transfers:
        yield MemberTransferred(
            member_id=member_id,
            from_unit=each.from_unit,
            to_unit=each.to_unit,
            on=each.on,
            revision=revision,
        )
    if membership.left_on and membership.left_unit and membership.reason:
        yield MemberLeft(
            member_id=member_id,
            unit=membership.left_unit,
            left_on=membership.left_on,
            reason=membership.reason,
            revision=revision,
            rejoined=has_rejoined or None,
        )

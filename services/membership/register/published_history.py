"""Publishes a member's history of memberships again, after a correction.

No event describes a correction. Subscribers are told to void each of the member's memberships, and
then get its corrected joining, transfer and leaving events, with a higher `revision`.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.events import outbox
from infra.events.event import DomainEvent
from infra.events.versions import may_be_outdated, next_version
from infra.validation.partial_dates import first_day
from infra.validation.schema import from_attributes
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.events import (
    MemberJoined,
    MemberLeft,
    MembershipVoided,
    MemberTransferred,
    UndoneTransfer,
)
from services.membership.member_details.member import Member, PastMembership, Transfer
from services.membership.member_details.transfers import OLDEST_FIRST, find_unit_on
from services.membership.register.fee_system.changes import note_membership
from services.membership.register.notices import with_notice
from services.membership.welcome.calls import publish_welcomes


@contextmanager
def republishing_history(session: Session, member: Member) -> Iterator[None]:
    """Void all of a locked member's memberships, and publish them again after the `with` block."""
    member.revision = next_version(session, member.revision)
    outbox.append(session, *_memberships_with_origin(session, member))
    with (
        publish_welcomes(session, member),
        note_membership(session, member),
        with_notice(session, member),
    ):
        yield
        session.flush()
        publish_memberships(session, member, _memberships_with_origin(session, member))


def republish_if_outdated(session: Session, member: Member) -> None:
    """Publish a locked member's history again, if the database may have lost a correction of it.

    Call this before a change whose event carries the member's current `revision`. Subscribers that
    received the lost correction would otherwise ignore that event.
    """
    if may_be_outdated(session, member.revision):
        member.revision = next_version(session, member.revision)
        memberships = _memberships_with_origin(session, member)
        outbox.append(session, *memberships)
        publish_memberships(session, member, memberships)


def publish_memberships(
    session: Session, member: Member, memberships: list[MembershipVoided]
) -> None:
    """Publish the joining, transfer and leaving events of each of a member's memberships."""
    for membership in memberships:
        has_rejoined = membership is not memberships[-1]
        outbox.append(session, *_membership_events(member, membership, has_rejoined=has_rejoined))


def published_memberships(session: Session, member: Member) -> list[MembershipVoided]:
    """Build one event for each of the member's memberships, oldest first.

    Each event tells subscribers to undo that membership. Memberships whose events were never
    published are skipped, and so are transfers after the last departure.
    """
    query = select(Transfer).where(Transfer.member_id == member.id).order_by(*OLDEST_FIRST)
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
                MembershipVoided,
                membership,
                member_id=member.id,
                joined_on=membership.joined,
                imported_on=member.imported_since(membership.joined),
                transfers=undone,
                previous_left_on=previous_left_on,
                revision=member.revision or 0,
                was_prospect=None,
            )
            events.append(event)
        previous_left_on = left_on
    return events


def _memberships_with_origin(session: Session, member: Member) -> list[MembershipVoided]:
    """Return the `published_memberships`, with `was_prospect` set if a prospect began the first."""
    memberships = published_memberships(session, member)
    query = select(Prospect.joined_on).where(Prospect.id == member.prospect_id)
    prospect_joined_on = session.scalar(query)
    return [
        replace(membership, was_prospect=True)
        if membership.previous_left_on is None
        and first_day(membership.joined_on) == prospect_joined_on
        else membership
        for membership in memberships
    ]


def past_memberships(session: Session, member: Member) -> Sequence[PastMembership]:
    """Return the memberships before the member's latest one, oldest first."""
    query = select(PastMembership).where(PastMembership.member_id == member.id)
    return session.scalars(query.order_by(PastMembership.number)).all()


def _memberships(session: Session, member: Member) -> list[PastMembership]:
    """Return all of the member's memberships, oldest first. The last may still be open."""
    latest = PastMembership(
        unit=member.joined_unit,
        joined=member.joined,
        source=member.source,
        left_unit=None if member.left_on is None else find_unit_on(session, member, member.left_on),
        left_on=member.left_on,
        reason=member.departure_reason,
    )
    return [*past_memberships(session, member), latest]


def _membership_events(
    member: Member, membership: MembershipVoided, *, has_rejoined: bool
) -> Iterator[DomainEvent]:
    """Yield the MemberJoined, MemberTransferred and MemberLeft events of a membership."""
    member_id = membership.member_id
    revision = membership.revision
    yield from_attributes(
        MemberJoined,
        membership,
        rejoined=membership.previous_left_on is not None,
        prospect_id=None,
        has_code_name=member.has_code_name or None,
        imported=None,
        confirmed_at=member.confirmed_at,
    )
    for transfer in membership.transfers:
        yield from_attributes(MemberTransferred, transfer, member_id=member_id, revision=revision)
    if membership.left_on and membership.left_unit and membership.reason:
        yield MemberLeft(
            member_id=member_id,
            unit=membership.left_unit,
            left_on=membership.left_on,
            reason=membership.reason,
            revision=revision,
            rejoined=has_rejoined or None,
        )

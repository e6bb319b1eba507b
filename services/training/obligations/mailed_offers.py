"""Records each mailed course invitation as an offer of training, which the party owes members."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import update
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.events.event import Event
from infra.localisation import clock
from services.training.courses.models import OBLIGATION_KINDS
from services.training.known_members import (
    create_and_lock_members,
    erased_members,
    resolve_merged_ids,
)
from services.training.obligations.offers import (
    OfferedSessions,
    erase_offer_details,
    lock_offered_sessions,
)
from services.training.obligations.records import Offer, remember_offer_owners
from services.training.obligations.use_cases import recompute_members


@dataclass(frozen=True, kw_only=True)
class MailedOfferData:
    offer_id: UUID
    member_id: UUID
    session_id: UUID
    offered_on: date


def store_mailed_offers(
    session: Session, events: Sequence[Event[MailedOfferData]], *, bounced: bool = False
) -> None:
    """Record that members were offered a course by mail, or undo that if the mail `bounced`.

    The party must offer new members certain courses. An offer is stored even if the member is not
    yet known to be owed one, because the `member_joined` event may arrive later.
    """
    members = {event.data.member_id for event in events}
    # One statement keeps the id order. Handlers take turns, so no merge can commit in between.
    current_ids = resolve_merged_ids(session, members)
    create_and_lock_members(session, {*members, *current_ids.values()})
    offered = lock_offered_sessions(session, {event.data.session_id for event in events})
    offers = [_offer(event.data, offered) for event in events if event.data.session_id in offered]
    insert_ignore(session, Offer, [offer for offer in offers if offer.kind in OBLIGATION_KINDS])
    if bounced:
        ids = {event.data.offer_id for event in events}
        standing = update(Offer).where(Offer.id.in_(ids), Offer.withdrawn_at.is_(None))
        session.execute(standing.values(withdrawn_at=clock.now()))
    erased = erased_members(session, {*members, *current_ids.values()})
    if merged := {old: new for old, new in current_ids.items() if old != new}:
        remember_offer_owners(session, {old: merged[old] for old in merged.keys() - erased})
        for old, new in merged.items():
            session.execute(update(Offer).where(Offer.member_id == old).values(member_id=new))
    if erased:
        erase_offer_details(session, erased)
    recompute_members(session, {current_ids[event.data.member_id]: event for event in events})


def _offer(data: MailedOfferData, offered: OfferedSessions) -> Offer:
    course_session, kind = offered[data.session_id]
    return Offer(
        id=data.offer_id,
        member_id=data.member_id,
        session_id=data.session_id,
        kind=kind,
        offered_on=data.offered_on,
        via="mail",
        recorded_at=clock.now(),
        # The session may have been cancelled or moved since the mail was sent.
        withdrawn_at=clock.now() if data.offered_on > course_session.last_offer_day else None,
    )

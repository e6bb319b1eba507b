"""Withdraws offers of training: those recorded by mistake, and those of a cancelled course session.

An offer fulfils the party's obligation to offer the member that kind of training. A withdrawn offer
is kept, but no longer counts, so the obligation is recomputed and may become open again.

To avoid deadlocks, members and course sessions are locked first, then obligations, and then offers.
"""

from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, and_, select, update
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import NotFound, recheck_after_pending_events
from infra.database import Updated
from infra.database.change_log import record_each_change
from infra.database.queries import get_row
from infra.localisation import clock
from services.training.courses.models import CourseSession
from services.training.known_members import lock_and_follow_merges
from services.training.obligations.member_state import member_states
from services.training.obligations.models import Obligation
from services.training.obligations.offers import (
    OFFERS_PER_CHUNK,
    lock_obligations_unless_erased,
    obligations_of_offer,
    record_offers,
)
from services.training.obligations.queries import UnitAccessCheck, require_any_unit
from services.training.obligations.records import Offer
from services.training.obligations.schemas import ConversationOffers
from services.training.obligations.use_cases import (
    lock_obligations,
    recompute_members,
    recompute_obligations,
)


def withdraw_offer(session: Session, can_access: UnitAccessCheck, offer_id: UUID) -> Updated[Offer]:
    """Withdraw a training offer, unless it is already withdrawn."""
    offer = get_row(session, Offer, offer_id)
    member_id = lock_and_follow_merges(session, [offer.member_id])[offer.member_id]
    obligations_by_member = lock_obligations(session, [member_id])
    obligations = obligations_of_offer(offer, obligations_by_member[member_id])
    require_any_unit(can_access, obligations)
    # Another request may have withdrawn the offer while this one waited for the lock.
    session.refresh(offer)
    if offer.withdrawn_at is not None:
        return Updated(offer, has_changed=False)
    offer.withdrawn_at = clock.now()
    session.flush()
    recompute_obligations(session, obligations, member_states(session, [member_id]))
    return Updated(offer, has_changed=True)


def replace_offers(
    session: Session, can_access: UnitAccessCheck, request: ConversationOffers
) -> None:
    """Record the offers and withdraw those that they replace, or raise the first refusal."""
    replaced = [get_row(session, Offer, offer_id) for offer_id in request.replaces]
    member_ids = {offer.member_id for offer in request.offers}
    lock_and_follow_merges(session, member_ids | {offer.member_id for offer in replaced})
    for outcome in record_offers(session, can_access, request.offers):
        recorded = outcome.result()
        if recorded.is_new:
            record_each_change(session, {recorded.value.id: None})
    for offer in replaced:
        _withdraw_and_log(session, can_access, offer.id)


def withdraw_offers(
    session: Session, can_access: UnitAccessCheck, offer_ids: Sequence[UUID]
) -> None:
    """Withdraw several training offers, or none if the caller may not withdraw them all."""
    offers = [get_row(session, Offer, offer_id) for offer_id in offer_ids]
    current_ids = lock_and_follow_merges(session, {offer.member_id for offer in offers})
    lock_obligations(session, set(current_ids.values()))  # All at once, to keep the lock order.
    for chunk in in_chunks(offer_ids, OFFERS_PER_CHUNK):
        for offer_id in chunk:
            _withdraw_and_log(session, can_access, offer_id)


def _withdraw_and_log(session: Session, can_access: UnitAccessCheck, offer_id: UUID) -> None:
    if withdraw_offer(session, can_access, offer_id).has_changed:
        record_each_change(session, {offer_id: None})


def withdraw_offers_of_kind(
    session: Session, can_access: UnitAccessCheck, member_id: UUID, kind: str
) -> Obligation:
    """Find a member's latest training obligation of `kind`, withdraw its offers and return it."""
    member_id = lock_and_follow_merges(session, [member_id])[member_id]
    obligations = lock_obligations_unless_erased(session, {member_id})[member_id]

    of_kind = [obligation for obligation in obligations if obligation.kind == kind]
    can_access_member = any(can_access(obligation.unit) for obligation in obligations)
    if not of_kind or not can_access_member:
        # Both cases get the same error, so that other units learn nothing about the member.
        raise recheck_after_pending_events(
            NotFound("This kind of training is not owed in the token's units.")
        )
    latest = of_kind[-1]
    # The caller may have access only through an earlier membership, so check the latest one too.
    require_any_unit(can_access, [latest])

    query = select(Offer).where(
        Offer.member_id == member_id, Offer.kind == kind, Offer.withdrawn_at.is_(None)
    )
    for offer in session.scalars(query).all():
        if latest in obligations_of_offer(offer, of_kind):
            offer.withdrawn_at = clock.now()
    session.flush()
    recompute_obligations(session, of_kind, member_states(session, [member_id]))
    return latest


def unusable_offer_condition(course_session: CourseSession) -> ColumnElement[bool]:
    """SQL condition: an offer of this course session cannot be used, but is not yet withdrawn.

    That is an offer dated after the session's last day, or any offer of a cancelled session, whose
    `last_offer_day` is `date.min`.
    """
    return and_(
        Offer.session_id == course_session.id,
        Offer.offered_on > course_session.last_offer_day,
        Offer.withdrawn_at.is_(None),
    )


def withdraw_offers_of_session(session: Session, course_session: CourseSession) -> None:
    """Withdraw the offers of a cancelled course session. The caller must have locked it."""
    unusable_condition = unusable_offer_condition(course_session)
    member_ids = set(session.scalars(select(Offer.member_id).where(unusable_condition)))
    if not member_ids:
        return
    # To avoid deadlocks, the obligations are locked before the update locks the offers.
    lock_obligations(session, member_ids)
    # A merge may have moved an offer to another member while this transaction waited for the lock,
    # so the members to recompute are taken from the updated rows.
    withdrawal = update(Offer).where(unusable_condition).values(withdrawn_at=clock.now())
    affected_member_ids = session.scalars(withdrawal.returning(Offer.member_id))
    causes = dict.fromkeys(affected_member_ids, None)  # No event caused these changes.
    recompute_members(session, causes)

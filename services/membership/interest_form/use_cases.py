"""Registers and withdraws requests from the public form.

All requests from one person belong to the same prospect record. Each request has its own withdrawal
key.
"""

from uuid import UUID, uuid5

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import advisory_lock
from infra.database.queries import get_row
from infra.errors import Conflict
from infra.events import outbox
from infra.ids import new_id
from infra.organisation.tree import Tree
from infra.security.url_keys import digest
from infra.validation.schema import from_attributes
from services.membership.interest_form.events import (
    ProspectSignedUp,
    ProspectSignupWithdrawn,
    ProspectWithdrawn,
)
from services.membership.interest_form.limits import (
    check_unit_limit,
    prospect_to_reuse,
    without_full_number,
)
from services.membership.interest_form.queries import requests_of
from services.membership.interest_form.schemas import InterestRequest
from services.membership.personal_data.normalisation import fold_name
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import (
    OPEN_STATUSES,
    WISHES,
    WITHDRAWN,
    InterestKey,
    Prospect,
)
from services.membership.prospects.retention import withdraw_prospect
from services.membership.prospects.same_person import REGISTRATIONS_LOCK
from services.membership.prospects.schemas import ProspectRequest
from services.membership.prospects.use_cases import register_prospect


def register_interest(session: Session, tree: Tree, request: InterestRequest, vault: Vault) -> None:
    """Register the person as a prospect of the unit. The call is idempotent.

    An existing prospect is matched only if name, phone and e-mail are all the same. A looser match
    would let a caller change another person's details.
    """
    details = (request.unit, fold_name(request.name), request.phone, request.email)
    person_mark = vault.index("interest", "/".join(detail or "" for detail in details))
    # Serialise registrations, because concurrent requests would not see each other's new prospect.
    advisory_lock(session, REGISTRATIONS_LOCK)
    if _is_replay(session, request, person_mark):
        return
    # Check before looking up the person, so that known and unknown people get the same errors.
    tree.check_active_on(request.unit, clock.today())
    check_unit_limit(session, request.unit)
    prospect = _same_person(session, person_mark) or prospect_to_reuse(session, vault, request)
    if prospect is None:
        new = _prospect(without_full_number(session, vault, request))
        prospect, _ = register_prospect(session, tree, new, vault, request.wish)
    earlier = requests_of(session, [prospect.id])
    stored = InterestKey(
        digest=digest(request.key),
        prospect_id=prospect.id,
        person_mark=person_mark,
        sent_at=clock.now(),
        wish=request.wish,
        conversation_id=request.conversation_id,
        activity_id=request.activity_id,
    )
    _sign_up(session, stored, earlier)
    session.add(stored)
    _summarise(prospect, [*earlier, stored])


def _is_replay(session: Session, request: InterestRequest, person_mark: bytes) -> bool:
    stored = session.get(InterestKey, digest(request.key))
    if stored is None:
        return session.get(Prospect, _prospect_id(request)) is not None
    sent = (person_mark, request.wish, request.activity_id)
    if (stored.person_mark, stored.wish, stored.activity_id) != sent:
        message = "The key belongs to another request. Send a new key."
        raise Conflict(message, {"key": [message]})
    return True


def _same_person(session: Session, person_mark: bytes) -> Prospect | None:
    sent_before = select(InterestKey.prospect_id).where(InterestKey.person_mark == person_mark)
    query = select(Prospect).where(Prospect.id.in_(sent_before), Prospect.status.in_(OPEN_STATUSES))
    return session.scalars(query.order_by(Prospect.id).with_for_update()).first()


def _sign_up(session: Session, request: InterestKey, earlier: list[InterestKey]) -> None:
    if request.activity_id is None:
        return
    signup_id = {each.activity_id: each.signup_id for each in earlier}.get(request.activity_id)
    request.signup_id = signup_id or new_id()
    outbox.append(session, from_attributes(ProspectSignedUp, request))


def _summarise(prospect: Prospect, requests: list[InterestKey]) -> None:
    """Update the prospect's fields from their requests, which must be sorted oldest first."""
    prospect.wish = max((each.wish for each in requests), key=WISHES.index, default=None)
    prospect.conversation_id = next(filter(None, (each.conversation_id for each in requests)), None)
    prospect.activity_id = next(filter(None, (each.activity_id for each in requests)), None)
    if not requests:
        return
    consent_at = requests[-1].sent_at
    # An officer may have recorded a more recent consent.
    if prospect.confirmed and prospect.consent_at is not None:
        consent_at = max(consent_at, prospect.consent_at)
    prospect.consent_at = consent_at
    prospect.heard_on = max(filter(None, (clock.day_of(consent_at), prospect.last_asked_on)))


def _prospect_id(request: InterestRequest) -> UUID:
    """Derive the prospect's id by hashing, so that the caller cannot choose the id.

    Otherwise an attacker could give a new prospect the id of a member. Withdrawing the form request
    would then erase that member.
    """
    return uuid5(request.id, request.key)


def _prospect(request: InterestRequest) -> ProspectRequest:
    source = "conversation" if request.conversation_id else "digital"
    return ProspectRequest(
        id=_prospect_id(request),
        unit=request.unit,
        consent_at=clock.now(),
        source="activity" if request.activity_id else source,
        interests=[],
        conversation_id=request.conversation_id,
        activity_id=request.activity_id,
        name=request.name,
        email=request.email,
        phone=request.phone,
        union=None,
        birth_year=None,
    )


def withdraw_interest(session: Session, key: str) -> None:
    """Delete the form request with this key, if it still exists.

    The request is already gone if the person has joined the party.
    """
    request = session.get(InterestKey, digest(key))
    if request is not None:
        prospect = get_row(session, Prospect, request.prospect_id, lock=True)
        # Read again, because another transaction may have deleted the request before we got the
        # lock.
        requests = requests_of(session, [prospect.id])
        if request in requests:
            _delete_requests(session, prospect, requests, [request])


def discard_requests(session: Session, prospect: Prospect) -> None:
    """Withdraw all of a prospect's form requests. The caller must have locked the prospect."""
    if prospect.status == WITHDRAWN:
        return
    requests = requests_of(session, [prospect.id])
    if requests:
        _delete_requests(session, prospect, requests, requests)
    elif not (prospect.confirmed and prospect.status in OPEN_STATUSES):
        raise Conflict("The prospect has no request from the public page. Decline them instead.")


def _delete_requests(
    session: Session, prospect: Prospect, requests: list[InterestKey], deleted: list[InterestKey]
) -> None:
    remaining = [each for each in requests if each not in deleted]
    if not remaining and not prospect.confirmed:
        event = from_attributes(ProspectWithdrawn, prospect, prospect_id=prospect.id)
        outbox.append(session, event)
        withdraw_prospect(session, prospect.id)
        return
    kept_signups = {None, *(each.signup_id for each in remaining)}
    for signup_id, request in {each.signup_id: each for each in deleted}.items():
        if signup_id not in kept_signups:
            outbox.append(session, from_attributes(ProspectSignupWithdrawn, request))
    for request in deleted:
        session.delete(request)
    _summarise(prospect, remaining)

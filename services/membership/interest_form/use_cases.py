from uuid import UUID, uuid5

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import advisory_lock, insert_ignore
from infra.events import outbox
from infra.organisation.tree import Tree
from infra.security.url_keys import digest
from services.membership.interest_form.events import ProspectSignedUp, ProspectWithdrawn
from services.membership.interest_form.models import InterestKey
from services.membership.interest_form.schemas import InterestRequest
from services.membership.personal_data.normalisation import fold_name
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import OPEN_STATUSES, Prospect
from services.membership.prospects.retention import delete_prospect
from services.membership.prospects.same_person import REGISTRATIONS_LOCK
from services.membership.prospects.schemas import ProspectRequest
from services.membership.prospects.use_cases import register_prospect


def register_interest(session: Session, tree: Tree, request: InterestRequest, vault: Vault) -> None:
    """Make the person a prospect of the unit. The same request again changes nothing.

    A person stays one prospect only with the same name, number and address. With less, a caller
    could change the details of others.
    """
    known_key = session.get(InterestKey, digest(request.key))
    if known_key is not None or session.get(Prospect, _prospect_id(request)) is not None:
        return
    details = (request.unit, fold_name(request.name), request.phone, request.email)
    person_mark = vault.index("interest", "/".join(detail or "" for detail in details))
    # Two requests at once would not see each other's prospect.
    advisory_lock(session, REGISTRATIONS_LOCK)
    query = select(Prospect).join(InterestKey, InterestKey.prospect_id == Prospect.id)
    same_person = (InterestKey.person_mark == person_mark) & Prospect.status.in_(OPEN_STATUSES)
    prospect = session.scalars(query.where(same_person).limit(1)).first()
    if prospect is None:
        prospect, _ = register_prospect(session, tree, _prospect(request), vault, request.wish)
    prospect.wish = request.wish
    prospect.consent_at = clock.now()
    prospect.heard_on = clock.today()
    if request.activity_id is not None:
        prospect.activity_id = request.activity_id
        outbox.append(session, ProspectSignedUp(prospect.id, request.activity_id))
    row = {"prospect_id": prospect.id, "person_mark": person_mark}
    insert_ignore(session, InterestKey, [{"digest": digest(request.key), **row}], "digest")


def _prospect_id(request: InterestRequest) -> UUID:
    """Nobody can choose it: with the id of a member, a withdrawal would erase that member."""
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
    """Delete the prospect with this key, unless they have become a member."""
    interest_key = session.get(InterestKey, digest(key))
    if interest_key is not None:
        prospect_id = interest_key.prospect_id
        if delete_prospect(session, prospect_id):
            outbox.append(session, ProspectWithdrawn(prospect_id))

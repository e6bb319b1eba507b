"""Decides which prospect a public interest form belongs to, and registers a new one if needed.

A form with a proof of its e-mail address belongs to any prospect of the unit who is the same person
(`same_person.py`), such as somebody who has just signed a petition. Without a proof, it is matched
only with prospects who have sent the form before, and without an e-mail address, all details must
be the same. `proven_forms.py` joins its prospect to a member or another prospect later.

Anybody can type anybody's details into the form, so a form never changes a prospect's name or
contact details. It can add a missing phone number, which goes if that form is withdrawn. Once
somebody has vouched for the prospect, that takes a proof too.

A prospect is *undecided* until they have joined or declined (OPEN_STATUSES).
"""

from collections.abc import Sequence
from typing import Literal
from uuid import UUID, uuid5

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.tree import Tree
from services.membership.joining.interest_schemas import InterestRequest
from services.membership.joining.personal_links import find_recruiter
from services.membership.joining.proofs import is_valid_proof
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    VOUCHED_CONDITION,
    InterestSubmission,
    Prospect,
)
from services.membership.joining.prospects.schemas import ProspectRequest
from services.membership.joining.prospects.use_cases import (
    decrypt_personal,
    register_prospect,
    set_personal,
)
from services.membership.member_details.name_words import fold_name
from services.membership.member_details.same_person import is_same_sender
from services.membership.member_details.vault import Vault

MAX_PROSPECTS_PER_CONTACT = 5
"""The maximum number of prospects in one unit with the same phone number or e-mail address.

Several are allowed because a family can share a phone.
"""

FROM_FORM_CONDITION = Prospect.from_public_form.expression


def find_or_register_prospect(
    session: Session,
    tree: Tree,
    vault: Vault,
    request: InterestRequest,
    person_index: bytes,
    notice_version: int | None,
) -> Prospect:
    """Return the form's prospect. `person_index` is a hash of its unit, name, phone and e-mail."""
    return (
        _lock_owner_of_proof(session, vault, request)
        or _lock_earlier_sender(session, person_index)
        or _lock_by_email_and_first_name(session, vault, request, FROM_FORM_CONDITION)
        or _lock_substitute_if_over_limit(session, vault, request)
        or _register_new_prospect(session, tree, vault, request, notice_version)
    )


def _lock_owner_of_proof(
    session: Session, vault: Vault, request: InterestRequest
) -> Prospect | None:
    """Lock and return the prospect who was registered in another way, if the form is proven."""
    if not is_valid_proof(vault, request.proof, request.email):
        return None
    prospect = _lock_by_email_and_first_name(session, vault, request, VOUCHED_CONDITION)
    if prospect:
        prospect.confirmed = True  # Withdrawing the form must keep the prospect.
    return prospect


def _lock_earlier_sender(session: Session, person_index: bytes) -> Prospect | None:
    """Lock and return the undecided prospect who has sent a form with exactly these details."""
    sent_before = select(InterestSubmission.prospect_id).filter_by(person_index=person_index)
    query = select(Prospect).where(Prospect.id.in_(sent_before), Prospect.status.in_(OPEN_STATUSES))
    return session.scalars(query.order_by(Prospect.id).with_for_update()).first()


def _lock_by_email_and_first_name(
    session: Session, vault: Vault, request: InterestRequest, among: ColumnElement[bool]
) -> Prospect | None:
    if request.email is None:
        return None
    for prospect in _lock_prospects_sharing(session, vault, request, "email", among):
        if is_same_sender(vars(request), decrypt_personal(vault, prospect)):
            return prospect
    return None


def has_same_name(vault: Vault, prospect: Prospect, request: InterestRequest) -> bool:
    return fold_name(decrypt_personal(vault, prospect).get("name") or "") == fold_name(request.name)


def add_missing_phone(
    session: Session,
    vault: Vault,
    prospect: Prospect,
    request: InterestRequest,
    earlier: Sequence[InterestSubmission],
) -> bool:
    """Give the form's phone number to its sender's prospect if that has none. True if it did."""
    is_vouched_for = prospect.confirmed or any(form.is_proven for form in earlier)
    if is_vouched_for and not is_valid_proof(vault, request.proof, request.email):
        return False
    personal = decrypt_personal(vault, prospect)
    if personal.get("phone") or not is_same_sender(vars(request), personal):
        return False
    phone = _usable_phone(session, vault, request)
    if phone:
        set_personal(vault, prospect, personal | {"phone": phone})
    return phone is not None


def _lock_substitute_if_over_limit(
    session: Session, vault: Vault, request: InterestRequest
) -> Prospect | None:
    """Lock and return an existing prospect to add the form to, or None to allow a new prospect.

    For example, five prospects with different first names have eva@example.org, and a form comes
    with a sixth. Refusing it would reveal that the e-mail address is registered, so the form is
    added to one of the five, and the sixth name is dropped.
    """
    field: Literal["phone", "email"] = "phone" if request.email is None else "email"
    sharing = _lock_prospects_sharing(session, vault, request, field)
    if len(sharing) < MAX_PROSPECTS_PER_CONTACT:
        return None
    if request.email:
        return sharing[0]
    # The form has only a phone number, so mail about it must not go to somebody's e-mail address.
    without_email = (prospect for prospect in sharing if prospect.email_index is None)
    return next(without_email, None)


def _usable_phone(session: Session, vault: Vault, request: InterestRequest) -> str | None:
    """Return the form's phone number, or None if too many prospects have it and e-mail will do."""
    if request.phone is None or request.email is None:
        return request.phone
    sharing = _lock_prospects_sharing(session, vault, request, "phone")
    return request.phone if len(sharing) < MAX_PROSPECTS_PER_CONTACT else None


def _lock_prospects_sharing(
    session: Session,
    vault: Vault,
    request: InterestRequest,
    field: Literal["phone", "email"],
    among: ColumnElement[bool] = FROM_FORM_CONDITION,
) -> Sequence[Prospect]:
    """Return the unit's undecided prospects with the same `field`, by default the form's own."""
    column = Prospect.phone_index if field == "phone" else Prospect.email_index
    query = select(Prospect).where(
        column == vault.index(field, getattr(request, field).casefold()),
        Prospect.unit == request.unit,
        Prospect.status.in_(OPEN_STATUSES),
        among,
    )
    return session.scalars(query.order_by(Prospect.id).with_for_update()).all()


def _register_new_prospect(
    session: Session, tree: Tree, vault: Vault, request: InterestRequest, notice_version: int | None
) -> Prospect:
    # Only a new prospect gets a recruiter. Otherwise a member could take the credit for an existing
    # prospect, by sending a form with that person's details from their own personal link.
    recruiter = find_recruiter(session, vault, request.via)
    new = ProspectRequest(
        id=derive_prospect_id(request),
        unit=request.unit,
        consent_at=clock.now(),
        source=_source(request, recruiter),
        conversation_id=request.conversation_id,
        activity_id=request.activity_id,
        name=request.name,
        email=request.email,
        phone=_usable_phone(session, vault, request),
    )
    created = register_prospect(
        session,
        tree,
        new,
        vault,
        public_form_wish=request.wish,
        recruiter=recruiter,
        notice_version=notice_version,
        language=request.language,
    )
    return session.get_one(Prospect, created.value.id)  # The created object is not in the session.


def _source(request: InterestRequest, recruiter: str | None) -> str:
    if recruiter:
        return "recruiter"
    if request.conversation_id:
        return "conversation"
    return "activity" if request.activity_id else "digital"


def derive_prospect_id(request: InterestRequest) -> UUID:
    """Derive the prospect's id by hashing, so that the caller cannot choose the id.

    Otherwise an attacker could give a new prospect the id of a member. Withdrawing the form would
    then erase that member.
    """
    return uuid5(request.id, request.token)

"""Registers prospects.

A prospect is registered in one of three ways: by an officer or another system, by signing a
petition and agreeing to be contacted, or by the public interest form. In the first two, a second
registration of the same person in the unit updates the existing prospect. Anybody can type another
person's details into the interest form, so it has its own rules, in `interest_senders.py`.
"""

from datetime import UTC, date
from typing import cast

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, Created, advisory_lock
from infra.database.idempotent_create import create_one, sent_values
from infra.domain.date_checks import check_not_future
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.joining.prospects.events import ProspectRegistered
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    UNENCRYPTED_FIELDS,
    BirthYearData,
    InterestSubmission,
    Prospect,
    ProspectData,
)
from services.membership.joining.prospects.schemas import ProspectRequest
from services.membership.member_details.attempts import mailbox_of
from services.membership.member_details.name_index import replace_prospect_name
from services.membership.member_details.name_words import first_name_of, typed_words
from services.membership.member_details.request_details import union_data
from services.membership.member_details.same_person import same_person_condition
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import check_words


def register_prospect(
    session: Session,
    tree: Tree,
    request: ProspectRequest,
    vault: Vault,
    *,
    public_form_wish: str | None = None,
    may_reuse: bool = True,
    recruiter: str | None = None,
    notice_version: int | None = None,
    language: str | None = None,
) -> Created[Prospect]:
    """Register a prospect, or with `may_reuse` renew the unit's prospect for the same person.

    Only the interest form passes `public_form_wish`, which is what the person asked for, such as
    "join". `recruiter` is the member whose personal link the person followed. `notice_version` and
    `language` are those of the public page that they used, and are None if an officer registers.
    """
    is_from_public_form = public_form_wish is not None
    requested = _new_prospect(request, vault, language)
    requested.wish = public_form_wish
    requested.invited_by = recruiter
    requested.has_unverified_email = is_from_public_form
    requested.notice_version = notice_version
    if may_reuse and not is_from_public_form:
        renewed = _renew_same_person(session, tree, vault, request, requested)
        if renewed is not None:
            return Created(renewed, is_new=False)
    created = create_one(
        session,
        requested,
        check=lambda: _check_registration(session, tree, request),
        is_replay=lambda stored: stored.digest == requested.digest,
    )
    if created.is_new:
        prospect = created.value
        if request.name is not None:
            replace_prospect_name(session, vault, prospect.id, request.name)
        event = from_attributes(ProspectRegistered, prospect, prospect_id=prospect.id)
        outbox.append(session, event)
    return created


def _renew_same_person(
    session: Session, tree: Tree, vault: Vault, request: ProspectRequest, requested: Prospect
) -> Prospect | None:
    """Update and return the unit's existing prospect for this person, if there is one."""
    if session.get(Prospect, request.id) is not None:
        # The id is taken, so `create_one` decides whether this is a replay or a conflict.
        return None
    same_person = _lock_same_person(session, requested)
    if same_person is None:
        return None
    _check_registration(session, tree, request)
    _merge_registration(vault, same_person, requested)
    if request.phone is not None:
        release_phone_from_forms(session, same_person)
    if name := decrypt_personal(vault, same_person).get("name"):
        replace_prospect_name(session, vault, same_person.id, name)
    return same_person


def _check_registration(session: Session, tree: Tree, request: ProspectRequest) -> None:
    check_words(session, request)
    registered_on = clock.day_of(request.consent_at)
    check_not_future("consent_at", registered_on)
    if request.union is not None:
        check_not_future("union.consent_at", clock.day_of(request.union.consent_at))
    if request.birth_year is not None:
        check_not_future("birth_year.consent_at", clock.day_of(request.birth_year.consent_at))
        check_not_future("birth_year.year", date(request.birth_year.year, 1, 1))
    tree.check_active_on(request.unit, registered_on)


def _new_prospect(request: ProspectRequest, vault: Vault, language: str | None) -> Prospect:
    registered_on = clock.day_of(request.consent_at)
    unencrypted = {name: getattr(request, name) for name in UNENCRYPTED_FIELDS}
    personal = _personal_part(request)
    if language:
        personal["language"] = language
    filled_in = {name: value for name, value in personal.items() if value}
    prospect = Prospect(
        id=request.id,
        **unencrypted,
        status="registered",
        registered_on=registered_on,
        heard_on=registered_on,
        consent_at=request.consent_at.astimezone(UTC),
        asks=0,
        # A hash of the whole request, by which a replay is recognised.
        digest=vault.digest("prospect", sent_values(request) | filled_in),
    )
    set_personal(vault, prospect, personal)
    return prospect


def set_personal(vault: Vault, prospect: Prospect, personal: ProspectData) -> None:
    email = personal.get("email")
    phone = personal.get("phone")
    first_name = first_name_of(personal.get("name"))
    prospect.personal = vault.encrypt(personal)
    prospect.first_name_index = vault.index("first_name", first_name) if first_name else None
    prospect.email_index = vault.index("email", email.casefold()) if email else None
    prospect.phone_index = vault.index("phone", phone) if phone else None
    prospect.mailbox_index = blind_index_of_mailbox(vault, email)


def release_phone_from_forms(session: Session, prospect: Prospect) -> None:
    """Note that an officer has given the phone number, so that withdrawing a form leaves it."""
    forms = update(InterestSubmission).filter_by(prospect_id=prospect.id, added_phone=True)
    session.execute(forms.values(added_phone=False))


def blind_index_of_mailbox(vault: Vault, email: str | None) -> bytes | None:
    return vault.index("mailbox", mailbox_of(email)) if email else None


def _personal_part(request: ProspectRequest) -> ProspectData:
    """Return the request fields that are stored encrypted, as a JSON-serialisable dict."""
    birth_year = None
    if request.birth_year:
        consent_at = clock.rfc3339(request.birth_year.consent_at)
        birth_year = BirthYearData(year=request.birth_year.year, consent_at=consent_at)
    return {
        "name": request.name,
        "email": request.email,
        "phone": request.phone,
        "union": union_data(request.union) if request.union else None,
        "birth_year": birth_year,
    }


def _lock_same_person(session: Session, requested: Prospect) -> Prospect | None:
    """Lock and return the unit's undecided prospect who is the same person, if any."""
    if requested.email_index is None and requested.phone_index is None:
        return None
    # Serialise registrations, because concurrent requests would not see each other's new prospect.
    advisory_lock(session, AdvisoryLock.PROSPECT_REGISTRATIONS)
    query = select(Prospect).where(
        Prospect.unit == requested.unit,
        Prospect.status.in_(OPEN_STATUSES),
        same_person_condition(Prospect, requested),
    )
    return session.scalars(query.order_by(Prospect.id).with_for_update()).first()


def _merge_registration(vault: Vault, prospect: Prospect, requested: Prospect) -> None:
    """Merge a repeat registration into the existing prospect. New details replace old ones.

    A name without a new word does not, such as "Berg, Karin" or "Karin" for Karin Berg.
    """
    new = {
        name: value
        for name, value in decrypt_personal(vault, requested).items()
        if value is not None
    }
    stored = decrypt_personal(vault, prospect)
    if typed_words(str(new.get("name", ""))) <= typed_words(stored.get("name") or ""):
        new.pop("name", None)
    prospect.personal = vault.encrypt(stored | cast("ProspectData", new))
    if prospect.from_public_form:
        # The interest form is no longer the only source, so withdrawing it will keep the prospect.
        prospect.confirmed = True
    if requested.email_index is not None:
        # The e-mail address now comes from an officer or a confirmed signature, and not the form.
        prospect.has_unverified_email = False
    prospect.email_index = requested.email_index or prospect.email_index
    prospect.phone_index = requested.phone_index or prospect.phone_index
    prospect.mailbox_index = requested.mailbox_index or prospect.mailbox_index
    prospect.first_name_index = requested.first_name_index or prospect.first_name_index
    prospect.invited_by = prospect.invited_by or requested.invited_by
    prospect.interests = list(dict.fromkeys([*prospect.interests, *requested.interests]))
    prospect.consent_at = max(filter(None, (prospect.consent_at, requested.consent_at)))
    is_request_latest_consent = prospect.consent_at == requested.consent_at
    if is_request_latest_consent:
        prospect.notice_version = requested.notice_version
    prospect.heard_on = max(prospect.heard_on, requested.heard_on)


def decrypt_personal(vault: Vault, prospect: Prospect) -> ProspectData:
    return vault.decrypt_as(ProspectData, prospect.personal or b"")

"""Registers prospects, and corrects their details.

A prospect is registered in one of three ways: by an officer or another system, by signing a
petition and agreeing to be contacted, or by the public interest form. In the first two, a second
registration of the same person in the unit updates the existing prospect. The interest form never
does that, because anybody can type another person's e-mail address or phone number into it.
"""

from datetime import UTC, date
from hashlib import sha256
from typing import cast

import orjson
from sqlalchemy import or_, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import AdvisoryLock, Created, advisory_lock
from infra.database.idempotent_create import create_one, sent_values
from infra.domain.date_checks import check_not_future
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.events import MailRequested
from services.membership.joining.prospects.events import ProspectRegistered
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    UNENCRYPTED_FIELDS,
    InterestToken,
    Prospect,
    ProspectData,
)
from services.membership.joining.prospects.schemas import ProspectPatch, ProspectRequest
from services.membership.member_details.attempts import mailbox_of
from services.membership.member_details.formats import fold_name
from services.membership.member_details.identities import replace_prospect_name
from services.membership.member_details.schemas import changed_fields, union_data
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
    "join". `language` is that of the page that the person used, and becomes that of their mail.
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
    same_person = find_same_person(session, vault, requested)
    if same_person is None:
        return None
    _check_registration(session, tree, request)
    renew_registration(vault, same_person, requested)
    if request.name is not None:
        replace_prospect_name(session, vault, same_person.id, request.name)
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
    _set_personal(vault, prospect, personal)
    return prospect


def _set_personal(vault: Vault, prospect: Prospect, personal: ProspectData) -> None:
    email = personal.get("email")
    phone = personal.get("phone")
    prospect.personal = vault.encrypt(personal)
    prospect.email_index = vault.index("email", email.casefold()) if email else None
    prospect.phone_index = vault.index("phone", phone) if phone else None
    prospect.mailbox_index = blind_index_of_mailbox(vault, email)


def blind_index_of_mailbox(vault: Vault, email: str | None) -> bytes | None:
    return vault.index("mailbox", mailbox_of(email)) if email else None


def _personal_part(request: ProspectRequest) -> ProspectData:
    """Return the request fields that are stored encrypted, as a JSON-serialisable dict."""
    birth_year = request.birth_year
    return {
        "name": request.name,
        "email": request.email,
        "phone": request.phone,
        "union": union_data(request.union) if request.union else None,
        "birth_year": {"year": birth_year.year, "consent_at": clock.rfc3339(birth_year.consent_at)}
        if birth_year
        else None,
    }


def find_same_person(session: Session, vault: Vault, requested: Prospect) -> Prospect | None:
    """Lock and return the unit's undecided prospect with the same e-mail or phone, if any.

    Relatives can share contact details, so a prospect with a different first name is not a match.
    """
    contact_conditions = []
    if requested.email_index is not None:
        contact_conditions.append(Prospect.email_index == requested.email_index)
    if requested.phone_index is not None:
        contact_conditions.append(Prospect.phone_index == requested.phone_index)
    if not contact_conditions:
        return None
    # Serialise registrations, because concurrent requests would not see each other's new prospect.
    advisory_lock(session, AdvisoryLock.PROSPECT_REGISTRATIONS)
    query = select(Prospect).where(
        Prospect.unit == requested.unit,
        Prospect.status.in_(OPEN_STATUSES),
        or_(*contact_conditions),
    )
    first_name = _first_name(vault, requested)
    for prospect in session.scalars(query.order_by(Prospect.id).with_for_update()):
        # If either has no name, the contact details alone decide.
        if first_name is None or _first_name(vault, prospect) in (first_name, None):
            return prospect
    return None


def renew_registration(vault: Vault, prospect: Prospect, requested: Prospect) -> None:
    """Merge a repeat registration into the existing prospect. New details replace old ones."""
    new = {name: value for name, value in _personal(vault, requested).items() if value is not None}
    prospect.personal = vault.encrypt(_personal(vault, prospect) | cast("ProspectData", new))
    if prospect.from_public_form:
        # The interest form is no longer the only source, so withdrawing it will keep the prospect.
        prospect.confirmed = True
    if requested.email_index is not None:
        # The e-mail address now comes from an officer or a confirmed signature, and not the form.
        prospect.has_unverified_email = False
    prospect.email_index = requested.email_index or prospect.email_index
    prospect.phone_index = requested.phone_index or prospect.phone_index
    prospect.mailbox_index = requested.mailbox_index or prospect.mailbox_index
    prospect.invited_by = prospect.invited_by or requested.invited_by
    prospect.interests = list(dict.fromkeys([*prospect.interests, *requested.interests]))
    prospect.consent_at = max(filter(None, (prospect.consent_at, requested.consent_at)))
    is_request_latest_consent = prospect.consent_at == requested.consent_at
    if is_request_latest_consent:
        prospect.notice_version = requested.notice_version
    prospect.heard_on = max(prospect.heard_on, requested.heard_on)


def _personal(vault: Vault, prospect: Prospect) -> ProspectData:
    return vault.decrypt_as(ProspectData, prospect.personal or b"")


def _first_name(vault: Vault, prospect: Prospect) -> str | None:
    name = _personal(vault, prospect).get("name")
    return fold_name(name).split()[0] if name else None


def prospect_revision(prospect: Prospect) -> str:
    """Return a hash of the prospect's editable fields, used to detect concurrent changes."""
    return sha256((prospect.personal or b"") + orjson.dumps(prospect.interests)).hexdigest()[:16]


def change_prospect(
    session: Session, vault: Vault, prospect: Prospect, changes: ProspectPatch
) -> None:
    """Apply the changes to a prospect, whose row must be locked.

    A correction does not count as new consent, so it does not extend the retention period.
    """
    if prospect.status == "joined":
        raise Conflict("already_joined", "The prospect has joined. Change the member instead.")
    if changes.revision not in (None, prospect_revision(prospect)):
        raise Conflict(
            "stale_revision",
            "Somebody changed the prospect after you read it, so nothing was saved. "
            "Read the prospect again, and repeat your change.",
        )
    check_words(session, changes, prospect)
    provided = changed_fields(changes)
    prospect.interests = provided.pop("interests", prospect.interests)
    stored = _personal(vault, prospect)
    personal = stored | cast("ProspectData", provided)
    if personal == stored:
        return
    former_email_index = prospect.email_index
    _set_personal(vault, prospect, personal)
    if prospect.email_index != former_email_index:
        _ask_to_confirm_again(session, prospect)
    replace_prospect_name(session, vault, prospect.id, personal.get("name") or "")


def _ask_to_confirm_again(session: Session, prospect: Prospect) -> None:
    """Reset the consent to mailings, which only the owner of the old e-mail address gave.

    A prospect whose mailings depend on that consent is mailed a new link for confirming it.
    """
    wanting_mail = update(InterestToken).filter_by(prospect_id=prospect.id, wants_mail=True)
    reset = wanting_mail.values(confirmed_at=None, confirmed_notice_version=None)
    reset_submissions = session.scalars(reset.returning(InterestToken.digest)).all()
    if reset_submissions and prospect.has_unverified_email:
        outbox.append(session, MailRequested(kind="subscription", to_ids=[prospect.id]))

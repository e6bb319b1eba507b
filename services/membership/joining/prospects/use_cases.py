"""Registers and corrects prospects, and links them to the members they become."""

from collections.abc import Collection
from datetime import UTC, date
from hashlib import sha256
from typing import cast
from uuid import UUID

import orjson
from sqlalchemy import delete, exists, or_, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import AdvisoryLock, Created, advisory_lock
from infra.database.idempotent_create import create_one, sent_values
from infra.domain.date_checks import check_not_future
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.events import MailRequested
from services.membership.joining.prospects.events import ProspectLinked, ProspectRegistered
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    PUBLIC_FIELDS,
    WITHDRAWN,
    InterestToken,
    Prospect,
    ProspectData,
)
from services.membership.joining.prospects.schemas import ProspectPatch, ProspectRequest
from services.membership.member_details.attempts import mailbox_of
from services.membership.member_details.contact_flags import copy_bounces
from services.membership.member_details.formats import fold_name
from services.membership.member_details.identities import ProspectNameWord, replace_prospect_name
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.schemas import changed_fields, union_data
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import check_words

ClaimedProspects = dict[UUID, UUID | None]
"""Maps each prospect id to its member id, or None if the prospect has not joined."""

CLEARED_ON_JOINING = dict.fromkeys(
    ("declined_on", "personal", "email_index", "phone_index", "mailbox_index", "invited_by")
)


def register_prospect(
    session: Session,
    tree: Tree,
    request: ProspectRequest,
    vault: Vault,
    wish: str | None = None,
    *,
    may_reuse: bool = True,
    recruiter: str | None = None,
    notice_version: int | None = None,
    language: str | None = None,
) -> Created[Prospect]:
    """Register a prospect (somebody interested in joining).

    With `may_reuse`, the record is reused if the unit is already following up the same person.

    `wish` is what the person asked for on the public form, and is otherwise None. Requests from
    that form never reuse a prospect, because anyone can enter another person's phone number in it.
    `language` is that of the page that the person used, and becomes the language of their mail.
    """
    requested = _new_prospect(request, vault, language)
    requested.wish = wish
    requested.invited_by = recruiter
    requested.has_unverified_email = requested.from_public_form
    requested.notice_version = notice_version
    if may_reuse and not requested.from_public_form and session.get(Prospect, request.id) is None:
        same_person = find_same_person(session, vault, requested)
        if same_person is not None:
            _check_registration(session, tree, request)
            renew_registration(vault, same_person, requested)
            if request.name is not None:
                replace_prospect_name(session, vault, same_person.id, request.name)
            return Created(same_person, is_new=False)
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
    public = {name: getattr(request, name) for name in PUBLIC_FIELDS}
    personal = _personal_part(request)
    if language:
        personal["language"] = language
    prospect = Prospect(
        id=request.id,
        **public,
        status="registered",
        registered_on=registered_on,
        heard_on=registered_on,
        consent_at=request.consent_at.astimezone(UTC),
        asks=0,
        digest=vault.digest(
            "prospect",
            sent_values(request) | {name: value for name, value in personal.items() if value},
        ),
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
    blind_indexes = {"email_index": requested.email_index, "phone_index": requested.phone_index}
    same = [
        getattr(Prospect, name) == blind_index
        for name, blind_index in blind_indexes.items()
        if blind_index is not None
    ]
    if not same:
        return None
    # Serialise registrations, because concurrent requests would not see each other's new prospect.
    advisory_lock(session, AdvisoryLock.PROSPECT_REGISTRATIONS)
    query = select(Prospect).where(
        Prospect.unit == requested.unit, Prospect.status.in_(OPEN_STATUSES), or_(*same)
    )
    first_name = _first_name(vault, requested)
    for prospect in session.scalars(query.order_by(Prospect.id).with_for_update()):
        if first_name is None or _first_name(vault, prospect) in (first_name, None):
            return prospect
    return None


def renew_registration(vault: Vault, prospect: Prospect, requested: Prospect) -> None:
    """Merge a repeat registration into the existing prospect. New details replace old ones."""
    new = {name: value for name, value in _personal(vault, requested).items() if value is not None}
    prospect.personal = vault.encrypt(_personal(vault, prospect) | cast("ProspectData", new))
    prospect.confirmed |= prospect.from_public_form
    # A match by phone number says nothing about the e-mail address that the public form gave.
    prospect.has_unverified_email &= requested.email_index is None
    prospect.email_index = requested.email_index or prospect.email_index
    prospect.phone_index = requested.phone_index or prospect.phone_index
    prospect.mailbox_index = requested.mailbox_index or prospect.mailbox_index
    prospect.invited_by = prospect.invited_by or requested.invited_by
    prospect.interests = list(dict.fromkeys([*prospect.interests, *requested.interests]))
    prospect.consent_at = max(filter(None, (prospect.consent_at, requested.consent_at)))
    if prospect.consent_at == requested.consent_at:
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
    if (personal := stored | cast("ProspectData", provided)) == stored:
        return
    former_email_index = prospect.email_index
    _set_personal(vault, prospect, personal)
    if prospect.email_index != former_email_index:
        _ask_to_confirm_again(session, prospect)
    replace_prospect_name(session, vault, prospect.id, personal.get("name") or "")


def _ask_to_confirm_again(session: Session, prospect: Prospect) -> None:
    """Reset the confirmations of a replaced e-mail address, and request a new one if needed."""
    requests = update(InterestToken).filter_by(prospect_id=prospect.id, wants_mail=True)
    reset = requests.values(confirmed_at=None, confirmed_notice_version=None)
    wants_mail = session.scalars(reset.returning(InterestToken.digest)).all()
    if wants_mail and prospect.has_unverified_email:
        outbox.append(session, MailRequested(kind="subscription", to_ids=[prospect.id]))


def lock_prospects(
    session: Session, ids: set[UUID | None], can_access: UnitAccessCheck
) -> ClaimedProspects:
    """Lock the prospects with these ids, and return those that the caller may access."""
    # Lock in id order, to avoid a deadlock between two batches.
    query = select(Prospect.id, Prospect.unit, Prospect.member_id, Prospect.joined_on)
    ordered = query.where(Prospect.id.in_(ids - {None})).order_by(Prospect.id)
    # Skip a prospect who was given a member's id, or joining would take that member's choices.
    claimable_condition = Prospect.joined_on.is_not(None) | ~exists().where(
        Member.id == Prospect.id
    )
    rows = session.execute(
        ordered.where(Prospect.status != WITHDRAWN, claimable_condition).with_for_update()
    )
    # If the prospect became a member who was later erased, the member id is gone. Use the
    # prospect's id as a placeholder, so that no other member can claim the prospect.
    return {
        row.id: row.member_id or (row.id if row.joined_on else None)
        for row in rows
        if can_access(row.unit)
    }


def claim_prospect(claimed: ClaimedProspects, prospect_id: UUID, member_id: UUID) -> None:
    """Reserve the prospect for this member by updating the `claimed` dict.

    Raises Invalid if the prospect is unknown or is already linked to a different member.
    """
    if prospect_id not in claimed:
        raise invalid("prospect_id", "There is no such prospect.")
    if claimed[prospect_id] not in (None, member_id):
        raise invalid("prospect_id", "The prospect has become another member.")
    claimed[prospect_id] = member_id


def inherit_recruiters(session: Session, members: Collection[Member]) -> None:
    """Copy each new member's recruiter from their prospect record, if they have none yet."""
    by_prospect = {
        new_member.prospect_id: new_member for new_member in members if new_member.prospect_id
    }
    query = select(Prospect.id, Prospect.invited_by).where(Prospect.id.in_(by_prospect))
    for prospect_id, recruiter in session.execute(query):
        member = by_prospect[prospect_id]
        member.invited_by = member.invited_by or recruiter


def mark_joined(session: Session, members: Collection[UUID]) -> None:
    """Mark the prospect records of these new members as joined, and erase their personal data.

    This also applies to a prospect who had earlier declined to join, or had been deleted.
    """
    joins = session.execute(select(Member.prospect_id, Member.id).where(Member.id.in_(members)))
    _hand_over_to_members(session, {old: new for old, new in joins if old is not None})
    session.execute(
        update(Prospect)
        .where(Member.id.in_(members), Member.prospect_id == Prospect.id)
        .values(status="joined", member_id=Member.id, joined_on=Member.joined_on)
        .values(CLEARED_ON_JOINING)
        .execution_options(synchronize_session=False)
    )


def link_prospects(session: Session, prospects: Collection[Prospect], member: Member) -> None:
    """Mark as joined a new member's prospect records beyond the first. The caller locks them."""
    _hand_over_to_members(session, {prospect.id: member.id for prospect in prospects})
    for prospect in prospects:
        prospect.status = "joined"
        prospect.member_id = member.id
        prospect.joined_on = member.joined_on
        for name, value in CLEARED_ON_JOINING.items():
            setattr(prospect, name, value)
        outbox.append(session, ProspectLinked(prospect_id=prospect.id, member_id=member.id))


def _hand_over_to_members(session: Session, member_of_prospect: dict[UUID, UUID]) -> None:
    copy_bounces(session, member_of_prospect)
    for model in (InterestToken, ProspectNameWord):
        session.execute(delete(model).where(model.prospect_id.in_(member_of_prospect)))


def reassign_prospect(session: Session, from_id: UUID, into_id: UUID) -> None:
    session.execute(update(Prospect).where(Prospect.member_id == from_id).values(member_id=into_id))

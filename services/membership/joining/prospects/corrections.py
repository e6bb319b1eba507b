"""Lets an officer correct a prospect's details, such as a misspelt e-mail address."""

from typing import cast

from sqlalchemy import update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.domain.revisions import guard_revision_of, hash_revision
from infra.events import outbox
from services.membership.events import MailRequested
from services.membership.joining.prospects.models import InterestSubmission, Prospect, ProspectData
from services.membership.joining.prospects.schemas import ProspectPatch
from services.membership.joining.prospects.use_cases import (
    decrypt_personal,
    release_phone_from_forms,
    set_personal,
)
from services.membership.member_details.name_index import replace_prospect_name
from services.membership.member_details.schemas import changed_fields
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import check_words


def prospect_revision(prospect: Prospect) -> str:
    """Return a hash of the prospect's editable fields, used to detect concurrent changes."""
    return hash_revision(prospect.interests, prospect.personal or b"")


def change_prospect(
    session: Session, vault: Vault, prospect: Prospect, changes: ProspectPatch
) -> None:
    """Apply the changes to a prospect, whose row must be locked.

    A correction does not count as new consent, so it does not extend the retention period.
    """
    if prospect.status == "joined":
        raise Conflict("already_joined", "The prospect has joined. Change the member instead.")
    with guard_revision_of(lambda: prospect_revision(prospect), changes.revision):
        _apply_changes(session, vault, prospect, changes)


def _apply_changes(
    session: Session, vault: Vault, prospect: Prospect, changes: ProspectPatch
) -> None:
    check_words(session, changes, prospect)
    provided = changed_fields(changes)
    prospect.interests = provided.pop("interests", prospect.interests)
    stored = decrypt_personal(vault, prospect)
    personal = stored | cast("ProspectData", provided)
    if personal == stored:
        return
    former_email_index = prospect.email_index
    set_personal(vault, prospect, personal)
    if personal.get("phone") != stored.get("phone"):
        release_phone_from_forms(session, prospect)
    if prospect.email_index != former_email_index:
        _ask_to_confirm_again(session, prospect)
    replace_prospect_name(session, vault, prospect.id, personal.get("name") or "")


def _ask_to_confirm_again(session: Session, prospect: Prospect) -> None:
    """Reset the forms' proofs and consents, which only the owner of the old e-mail address gave.

    A prospect whose mailings depend on that consent is mailed a new link for confirming it.
    """
    forms = update(InterestSubmission).filter_by(prospect_id=prospect.id)
    reset = forms.values(is_proven=False, confirmed_at=None, confirmed_notice_version=None)
    wishes_for_mail = session.scalars(reset.returning(InterestSubmission.wants_mail)).all()
    if any(wishes_for_mail) and prospect.has_unverified_email:
        outbox.append(session, MailRequested(kind="subscription", to_ids=[prospect.id]))

"""Gives the mail service the recipient of a notice about a changed e-mail address or membership.

Such a notice may have to go to a former address, so it is looked up by its own id.
"""

from collections.abc import Callable
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.languages import known_language
from infra.contracts.mail_requests import RecordMail
from infra.contracts.recipients import Recipient
from infra.core.errors import NotFound
from infra.localisation import clock
from services.membership.joining.applications.settings import get_fee
from services.membership.member_details.access_log import log_access
from services.membership.member_details.member import Member
from services.membership.member_details.name_words import written_first_name
from services.membership.member_details.vault import Vault
from services.membership.register.address_models import (
    FormerAddressData,
    MembershipNotice,
    SignInChange,
)

ADDRESS_CHANGE_PURPOSE = "Reporting a change of address"
NOTICE_PURPOSE = "Sending mail: membership_changed"


def get_former_address(session: Session, vault: Vault, change_id: UUID, who: str) -> Recipient:
    """Return the e-mail address that a member had before a change, or raise NotFound.

    The result has the change's id instead of the member's, so that the notice to the old address is
    still sent if the member is merged or erased.
    """
    change = session.get(SignInChange, change_id)
    if change is None or change.former is None:
        raise NotFound("There is no such former address.")
    former = vault.decrypt_as(FormerAddressData, change.former)
    members = [change.member_id] if change.member_id else []
    log_access(session, who=who, members=members, purpose=ADDRESS_CHANGE_PURPOSE, what="mail")
    return Recipient(
        person_id=change.id,
        unit=former["unit"],
        first_name=None,
        email=former["email"],
        address_id=change.id,
        language=known_language(former["language"]),
        is_visitor=_is_unconfirmed_members_own(session, change),
    )


def _is_unconfirmed_members_own(session: Session, change: SignInChange) -> bool:
    """Whether an unconfirmed member changed their own e-mail address, as they can do at will.

    If somebody else changed it, the account may have been taken over, so the notice is urgent.
    """
    if change.member_id is None or change.who != str(change.member_id):
        return False
    return session.get_one(Member, change.member_id).confirmed_at is None


def read_notice(
    session: Session, vault: Vault, notice_id: UUID, contacts_of: Callable[[str], str], who: str
) -> RecordMail | None:
    """Return the mail about a changed membership, or None if it has expired or has no recipient.

    As in `get_former_address`, the recipient has the notice's id instead of the member's.
    """
    query = select(MembershipNotice, Member.personal, Member.paid_until)
    query = query.join(Member, Member.id == MembershipNotice.member_id)
    row = session.execute(query.where(MembershipNotice.id == notice_id)).first()
    if row is None:
        return None
    notice, current_details, paid_until = row
    # The notice has its own `address` if the member's e-mail address has changed since. That has
    # the same keys `email` and `language` as a member's details, but no name.
    personal = vault.decrypt(notice.address or current_details)
    if not (email := personal.get("email")):
        return None
    log_access(session, who=who, members=[notice.member_id], purpose=NOTICE_PURPOSE, what="mail")
    recipient = Recipient(
        person_id=notice.id,
        unit=notice.unit,
        first_name=written_first_name(personal.get("name", "")),
        email=email,
        address_id=notice.id,
        fee=get_fee(session),
        language=known_language(personal.get("language")),
    )
    change = notice.change
    if change == "lapsed" and paid_until and paid_until >= clock.today():
        change = "ended"  # The mail about a lapse asks for a fee, which this member has paid.
    return RecordMail(
        recipient=recipient,
        change=None if change == "corrected" else change,
        is_corrected=change == "corrected",
        changed_at=notice.at,
        left_on=notice.left_on,
        contacts=contacts_of(notice.from_unit),
    )

"""Finds the address that a change replaced."""

from uuid import UUID

from sqlalchemy.orm import Session

from infra.correspondence.languages import DEFAULT_LANGUAGE
from infra.correspondence.recipients import FormerAddress, Recipient
from infra.errors import NotFound
from services.membership.addresses.models import AddressChange
from services.membership.addresses.use_cases import address_of
from services.membership.correspondence.recipients import address_id, first_name
from services.membership.members.models import Member
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.vault import Vault

REPORTING = "Reporting a change of address"


def get_former_address(session: Session, vault: Vault, change_id: UUID, who: str) -> FormerAddress:
    """Raises NotFound if there was no address, or if it is no longer kept.

    Ending the membership after the change does not hide the change from the member.
    """
    change = session.get(AddressChange, change_id)
    if change is None or change.former is None:
        raise NotFound("There is no such former address.")
    former = vault.decrypt(change.former)
    mark = vault.index("email", address_of(former))
    member = session.get_one(Member, change.member_id)
    log_access(session, who=who, members=[member.id], purpose=REPORTING, what="mail")
    recipient = Recipient(
        person_id=member.id,
        unit=member.unit,
        protected=member.protected,
        first_name=first_name(former["name"]),
        email=former["email"],
        address_id=address_id(member.id, mark),
        language=vault.decrypt(member.personal).get("language") or DEFAULT_LANGUAGE,
    )
    return FormerAddress(recipient=recipient, changed_at=change.at)

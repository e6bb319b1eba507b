from collections.abc import Mapping
from datetime import timedelta
from typing import Literal
from uuid import UUID

from sqlalchemy import ColumnElement, delete, select, update
from sqlalchemy.orm import Session

from infra import clock, context
from infra.events import outbox
from infra.ids import new_id
from services.membership.addresses.events import AddressChanged
from services.membership.addresses.models import AddressChange, AddressRequest
from services.membership.personal_data.vault import PersonalData, Vault

Way = Literal["edit", "import", "merge"]

RETENTION = timedelta(days=14)
"""How long a replaced address is kept. Mail gives up on a message after seven days."""

REQUEST_RETENTION = timedelta(days=1)


def address_of(personal: PersonalData) -> str:
    """Return the address in the form that is compared, or an empty string."""
    return (personal.get("email") or "").casefold()


def record_change(
    session: Session,
    vault: Vault,
    member_id: UUID,
    before: PersonalData,
    after: PersonalData,
    way: Way,
) -> bool:
    """Store and publish the change, and return True, if the two details differ in the address."""
    if address_of(before) == address_of(after):
        return False
    email = before.get("email")
    change = AddressChange(
        id=new_id(),
        member_id=member_id,
        at=clock.now(),
        who=context.current().caller,
        way=way,
        former=vault.encrypt({"name": before["name"], "email": email}) if email else None,
    )
    session.add(change)
    event = AddressChanged(change_id=change.id, member_id=member_id, had_address=bool(email))
    outbox.append(session, event)
    return True


def delete_old_addresses(session: Session) -> None:
    _delete_former(session, AddressChange.at < clock.now() - RETENTION)
    is_old = AddressRequest.at < clock.now() - REQUEST_RETENTION
    session.execute(delete(AddressRequest).where(is_old))


def delete_merged_addresses(session: Session, member_id: UUID) -> None:
    """Remove the addresses that merges replaced. After a wrong merge, they are somebody else's."""
    _delete_former(session, AddressChange.member_id == member_id, AddressChange.way == "merge")


def export_address_changes(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(AddressChange).where(AddressChange.member_id == member_id)
    return [
        {
            "at": each.at,
            "who": each.who,
            "way": each.way,
            "former": vault.decrypt(each.former) if each.former else None,
        }
        for each in session.scalars(query.order_by(AddressChange.at, AddressChange.id))
    ]


def export_address_requests(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(AddressRequest).where(AddressRequest.member_id == member_id)
    return [
        {"at": each.at, "email": vault.decrypt(each.wanted or b"").get("email")}
        for each in session.scalars(query.order_by(AddressRequest.at, AddressRequest.id))
    ]


def erase_address_changes(session: Session, member_id: UUID) -> None:
    session.execute(delete(AddressRequest).where(AddressRequest.member_id == member_id))
    session.execute(delete(AddressChange).where(AddressChange.member_id == member_id))


def _delete_former(session: Session, *conditions: ColumnElement[bool]) -> None:
    changes = update(AddressChange).where(AddressChange.former.is_not(None), *conditions)
    session.execute(changes.values(former=None))

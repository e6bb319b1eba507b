"""Reads a member's current and former e-mail addresses, and the events about them."""

from uuid import UUID

from services.membership.member_details.member import Member
from services.membership.register.address_check import AddressResponse, read_address
from services.membership.register.correspondence.notice_recipients import get_former_address
from tests.membership.factories.changes import Changes
from tests.membership.factories.members import Row, published_events


def published_address_changes(do: Changes) -> list[Row]:
    return [data for name, data in published_events(do.database) if name == "address_changed"]


def former_address(do: Changes, event: Row) -> str:
    with do.database.transaction() as session:
        change_id = UUID(event["change_id"])
        return get_former_address(session, do.vault, change_id, "service:mail").email


def address(do: Changes, member_id: UUID) -> AddressResponse:
    with do.database.transaction() as session:
        return read_address(session, do.vault, session.get_one(Member, member_id), "a chair")

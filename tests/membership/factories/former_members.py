"""Creates members who have left."""

from datetime import date
from uuid import UUID

from infra.database import Database
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberRequest
from services.membership.member_details.vault import Vault
from services.membership.register.departures import DepartureRequest, end_membership
from tests.membership.concurrency import locked
from tests.membership.factories.members import join_request, register_member

LEFT = DepartureRequest(left_on=date(2024, 9, 1), reason="own_request")


def create_former_member(
    database: Database, vault: Vault, request: MemberRequest | None = None
) -> UUID:
    """Create a former member and return its id."""
    member_id = register_member(database, vault, request or join_request()).value.id
    with database.transaction() as session:
        end_membership(session, locked(session, Member, member_id), LEFT)
    return member_id

"""The member behind a request to a member's own routes."""

from typing import NamedTuple
from uuid import UUID

from sqlalchemy.orm import Session

from infra.errors import Conflict, Forbidden
from infra.security.caller import Caller
from services.campaign.members.former_members import has_left, resolve_member_ids
from services.campaign.members.known_members import units_of_members


class SignedInMember(NamedTuple):
    """`unit` is None in the seconds before campaign learns of a new member."""

    id: UUID
    unit: str | None

    def require_unit(self) -> str:
        if self.unit is None:
            raise Conflict("Your membership is not known here yet. Try again in a few seconds.")
        return self.unit


def signed_in_member(session: Session, caller: Caller) -> SignedInMember:
    """Return the caller, after merges. Raises Forbidden unless the caller is a current member."""
    member_id = caller.require_person().member_id
    current_id = resolve_member_ids(session, [member_id])[member_id]
    if current_id is None or has_left(session, current_id):
        raise Forbidden("You have left the party. Join again to use these pages.")
    return SignedInMember(current_id, units_of_members(session, [current_id]).get(current_id))

from uuid import UUID

from infra.correspondence.recipients import FormerAddress, FormerAddressRequest
from infra.http import route
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from services.membership.addresses.queries import read_address
from services.membership.addresses.schemas import AddressResponse
from services.membership.correspondence.former_addresses import get_former_address
from services.membership.dependencies import MembershipRoutesBase
from services.membership.members.models import Member


class AddressRoutes(MembershipRoutesBase):
    @route("GET", "/members/<uuid:member_id>/address", "membership:appoint")
    def get_member_address(self, member_id: UUID) -> AddressResponse:
        """Show where the invitation to a post would go, and who set that address.

        The request is recorded in the member's access log.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            member = self.get_reachable(session, Member, member_id)
            return read_address(session, vault, member, self.caller.subject)

    @internal("membership:mail")
    def internal_get_former_address(self, body: FormerAddressRequest) -> FormerAddress:
        """Read the address that a change replaced, so that mail can report the change to it."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return get_former_address(session, vault, body.change_id, self.caller.subject)

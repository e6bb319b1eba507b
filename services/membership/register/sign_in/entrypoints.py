"""Answers the access service's questions about who is signing in.

`self.authorise_unit(session, ROOT)` refuses a caller who lacks access to the whole party.
"""

from sqlalchemy.orm import Session

from infra.contracts.sign_in import (
    FIND_ADDRESS_OWNERS,
    FIND_SINGLE_SIGN_ON_MEMBER,
    GET_IDENTITIES,
    AddressOwners,
    AddressRequest,
    Identities,
    IdentitiesRequest,
    SingleSignOnMember,
    SingleSignOnMemberRequest,
)
from infra.programme.tree import ROOT
from infra.service import http, internal_rpc
from services.membership.dependencies import EntrypointsBase
from services.membership.register.sign_in.lookups import find_owners, get_identities
from services.membership.register.single_sign_on import (
    SingleSignOnMatching,
    describe_matching,
    find_single_sign_on_member,
)


class SignInEntrypoints(EntrypointsBase):
    @internal_rpc(FIND_ADDRESS_OWNERS, "membership:identify")
    def internal_find_address_owners(self, body: AddressRequest) -> AddressOwners:
        """Find the members whose e-mail address is the given one. This decrypts nothing."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return find_owners(session, vault, body.email)

    @internal_rpc(GET_IDENTITIES, "membership:identify")
    def internal_get_identities(self, body: IdentitiesRequest) -> Identities:
        """Return which of the ids belong to current members, with their names if requested."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return get_identities(session, vault, body)

    @internal_rpc(FIND_SINGLE_SIGN_ON_MEMBER, "membership:identify")
    def internal_find_single_sign_on_member(
        self, body: SingleSignOnMemberRequest
    ) -> SingleSignOnMember:
        """Find the member who owns a single sign-on account. This decrypts nothing."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return find_single_sign_on_member(session, vault, body.claim)

    @http("GET", "/single-sign-on-matching", "ops")
    def get_single_sign_on_matching(self, session: Session) -> SingleSignOnMatching:
        """Show which member field single sign-on uses, and how many members lack a unique value."""
        self.authorise_unit(session, ROOT)
        return describe_matching(session, self.settings.single_sign_on_field)

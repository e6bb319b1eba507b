"""The routes that list and search members' fees, and record a payment or an exemption.

The search is a POST, so that no personal number is in the URL. It changes no member, and therefore
has `writes=False` and needs neither a recent passkey nor an entry in the change log. Its `session`
can still write the access log, as in every request that states a purpose.
"""

from typing import Annotated

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.programme.tree import Tree
from infra.service import http
from infra.validation.query_strings import UnitQuery
from services.membership.dependencies import EntrypointsBase
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import (
    check_remaining_record,
    remaining_record,
)
from services.membership.member_details.permissions import PERSONAL_SCOPE, RequiredPurpose
from services.membership.member_details.vault import Vault
from services.membership.register.fees import fee_lists, payments
from services.membership.register.fees.fee_lists import FEES_SCOPE
from services.membership.register.lists import search
from services.membership.register.lists.search import SearchRequest


class FeeEntrypoints(EntrypointsBase):
    @http("GET", "/fees", FEES_SCOPE)
    def list_fees(
        self, tree: Tree, vault: Vault, query: fee_lists.FeesQuery, headers: RequiredPurpose
    ) -> Page[fee_lists.ListedFee]:
        """List members and the last day that each has paid for. The access log records each."""
        with self.database.read_only() as session:
            page = fee_lists.list_fees(session, tree, vault, query)
        self.log_listed((member.id for member in page.items), headers.purpose, "list")
        return page

    @http(
        "POST",
        "/fees/search",
        FEES_SCOPE,
        writes=False,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def search_fees(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        body: fee_lists.FeeSearchRequest,
        headers: RequiredPurpose,
    ) -> Page[fee_lists.FoundFee]:
        """Find a member's id, status and fee by a number. The member's access log records it."""
        is_officer = self.caller.person is not None  # Otherwise the caller is another system.
        if is_officer:
            # A treasurer could otherwise look up the id's name, and learn whose number it is.
            self.caller.require(PERSONAL_SCOPE)
        unit = body.unit or self.caller.unit
        hits = search.search_members(session, tree, vault, unit, SearchRequest(**vars(body)))
        view = self.member_view(session, headers.purpose, FEES_SCOPE)
        view.log([member.id for member in hits], "search")
        return Page([fee_lists.describe_fee(member) for member in hits], None)

    @http("GET", "/fees/counts", FEES_SCOPE)
    def get_fee_counts(self, session: Session, tree: Tree, query: UnitQuery) -> fee_lists.FeeCounts:
        """Count the members by whether they have paid their fee. This reads no personal data."""
        return fee_lists.count_fees(session, tree, query.unit, self.caller.scopes)

    @http(
        "PUT",
        "/members/<uuid:member_id>/fee",
        FEES_SCOPE,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def set_fee(
        self,
        session: Session,
        vault: Vault,
        member: Annotated[Member, check_remaining_record],
        body: payments.FeeRequest,
        headers: RequiredPurpose,
    ) -> payments.RecordedFee:
        """Record a member's payment, which also marks them as verified. The change is logged.

        The response has the stored fee, which an earlier day lowers only if you send `revision`.
        A payment for a merged duplicate goes to the remaining record, whose id the response has.
        """
        # `payments.set_fee` updates the payer, who is `member` unless that is a merged duplicate.
        payer = remaining_record(session, member)
        old_paid_until = payer.paid_until
        fee = payments.set_fee(session, vault, member, body)
        if payer.paid_until != old_paid_until:
            self.member_view(session, headers.purpose, FEES_SCOPE).log([payer.id], "patch")
        return fee

    @http("PUT", "/members/<uuid:member_id>/fee-exemption", FEES_SCOPE)
    def set_fee_exemption(
        self, session: Session, member: Member, body: payments.Exemption
    ) -> payments.Exemption:
        """Set whether a member owes no fee, such as an honorary or life member."""
        payments.set_exemption(session, member, body)
        return body

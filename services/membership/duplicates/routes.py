from functools import partial
from uuid import UUID

from infra.http import route
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.assignments.schemas import VoidRequest
from services.membership.duplicates import merge, queries
from services.membership.duplicates.models import REASONS
from services.membership.duplicates.schemas import (
    DifferentRequest,
    MergeRequest,
    PairResponse,
    PairsResponse,
)
from services.membership.duplicates.void import void_merge
from services.membership.members.member_view import PersonalDataRoutesBase, describe_member
from services.membership.members.schemas import MemberResponse
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.scopes import PERSONAL_SCOPE

COMPARING = "Looking for duplicates"


class DuplicateRoutes(PersonalDataRoutesBase):
    @route("GET", "/duplicates", PERSONAL_SCOPE)
    def list_duplicates(self, query: UnitPageQuery, headers: OptionalPurpose) -> PairsResponse:
        """List possible duplicate members in a unit and its descendants.

        The response reveals which details each pair shares, so the request is recorded in the
        members' access logs.
        """
        vault = self.open_vault()
        # The search reads every member of the unit, so it must not hold up those who write.
        with self.read_only_in(query.unit) as (session, tree):
            page = queries.list_duplicates(session, tree, query)
            total = None if query.cursor else len(page.items)
            if total and page.next:
                total = queries.count_duplicates(session, tree, query.unit)
            members = {member_id for row in page.items for member_id in (row.first, row.second)}
            names = queries.names_of(session, vault, members) if headers.purpose else None
        with self.database.transaction() as session:
            who, purpose = self.caller.subject, headers.purpose or COMPARING
            # Names count towards the daily limit for reading, as those in any list do.
            what = "list" if names else "duplicate"
            log_access(session, who=who, members=members, purpose=purpose, what=what)
        pairs = [
            PairResponse(
                first=row.first,
                second=row.second,
                reasons=[reason for reason in REASONS if getattr(row, reason)],
                names=[names[row.first], names[row.second]] if names else UNSET,
            )
            for row in page.items
        ]
        return PairsResponse(items=pairs, next=page.next, total=total)

    @route("POST", "/duplicates/dismiss", "membership:write")
    def dismiss_duplicate(self, body: DifferentRequest) -> DifferentRequest:
        """Record that two members are different people, so they are not listed as duplicates."""
        with self.database.transaction() as session:
            must_reach = partial(self.caller.must_reach, self.tree.get(session))
            merge.dismiss_duplicate(session, body, must_reach)
        return body

    @route("POST", "/duplicates/dismiss/void", "membership:write")
    def void_dismissal(self, body: DifferentRequest) -> DifferentRequest:
        """Take back that two members are different people, so they can be listed again."""
        with self.database.transaction() as session:
            must_reach = partial(self.caller.must_reach, self.tree.get(session))
            merge.void_dismissal(session, body, must_reach)
        return body

    @route("POST", "/members/<uuid:member_id>/merge", "membership:write")
    def merge_member(self, member_id: UUID, body: MergeRequest) -> MemberResponse:
        """Merge a duplicate into a target member, and return the duplicate's record.

        If the caller has the scope `membership:personal`, the target's missing personal data is
        filled in from the duplicate.
        """
        add_personal = PERSONAL_SCOPE in self.caller.scopes
        vault = self.open_vault()
        with self.log_refusal("Merging members"), self.database.transaction() as session:
            must_reach = partial(self.caller.must_reach, self.tree.get(session))
            member, _ = merge.merge_members(
                session,
                vault,
                member_id,
                body.into,
                must_reach,
                add_personal=add_personal,
                revisions=(body.revision, body.into_revision),
            )
        return describe_member(MemberResponse, member)

    @route("POST", "/members/<uuid:member_id>/merge/void", "membership:write")
    def void_merge(self, member_id: UUID, body: VoidRequest) -> MemberResponse:
        """Void a mistaken merge within 30 days, and return the restored member."""
        vault = self.open_vault()
        with self.log_refusal("Voiding a merge"), self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            must_reach = partial(self.caller.must_reach, tree)
            member, _ = void_merge(session, tree, vault, member_id, must_reach)
        return describe_member(MemberResponse, member)

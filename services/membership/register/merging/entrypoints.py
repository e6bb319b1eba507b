"""The routes that list possible duplicates, dismiss or merge a pair, and undo either decision.

`needs_recent_passkey=False` means only that the route itself does not ask an officer to confirm
their identity. A merge and its undoing still do, because they affect who can sign in.

A merge is refused with `Duplicate` if the result would match a third member. That reveals the third
member, so `EntrypointsBase` writes it to their access log, with `self.refusal_purpose`.
"""

from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from infra.service import http, timer
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import (
    PERSONAL_SCOPE,
    OptionalPurpose,
    RequiredPurpose,
)
from services.membership.member_details.schemas import MemberResponse, describe_member
from services.membership.member_details.vault import Vault
from services.membership.register.merging import (
    comparison_log,
    duplicates,
    merge_undo,
    merges,
    previews,
    stored_pairs,
)
from services.membership.register.merging.duplicates import PairsQuery, PairsResponse
from services.membership.register.merging.merges import MergeRequest
from services.membership.register.merging.snapshots import delete_old_details
from services.membership.register.merging.stored_pairs import DifferentRequest
from services.membership.register.not_restored import RestoredMemberResponse, describe_restored

COMPARISON_PURPOSE = "Looking for duplicates"


class MergingEntrypoints(EntrypointsBase):
    @http("GET", "/duplicates", PERSONAL_SCOPE)
    def list_duplicates(
        self, tree: Tree, vault: Vault, query: PairsQuery, headers: OptionalPurpose
    ) -> PairsResponse:
        """List possible duplicate members in a unit and its descendants.

        The response reveals which details each pair shares, so the request is recorded in the
        members' access logs.
        """
        # The search reads the whole unit, so it runs read-only in order not to block writers.
        with self.database.read_only() as session:
            page = duplicates.list_duplicates(session, tree, query)
            remaining = page.items[0].remaining if page.items else 0
            total = None if query.cursor else remaining  # Only the first page has the total.
            vault_for_names = vault if headers.purpose else None
            pairs = duplicates.describe_pairs(session, vault_for_names, page.items)
        with self.database.transaction() as session:
            # This writes the access logs, but hides an entry that would reveal the other record.
            comparison_log.log_comparison(
                session,
                who=self.caller.subject,
                members={member_id for pair in pairs for member_id in (pair.first, pair.second)},
                pairs=pairs,
                unit=query.unit,
                purpose=headers.purpose or COMPARISON_PURPOSE,
                # Names count towards the daily limit for reading, as those in any list do.
                what="list" if headers.purpose else "duplicate",
            )
        return PairsResponse(items=pairs, next=page.next, total=total)

    @http("GET", "/duplicates/preview", PERSONAL_SCOPE)
    def preview_merges(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        query: previews.PreviewQuery,
        headers: RequiredPurpose,
    ) -> previews.MergePreviews:
        """Show two records, and what would remain after merging either into the other.

        Nothing is stored, except the entries in the two members' access logs.
        """
        ids = (query.first, query.second)
        if query.unit is None:
            first, second = (self.get_reachable(session, Member, member_id) for member_id in ids)
            self.member_view(session, headers.purpose).log(set(ids), "read")
            return previews.preview_merges(vault, first, second)
        # The pair is Samtal's suggestion, so its log entries must not reveal the other record.
        listed = PairsQuery(unit=query.unit, first=query.first, second=query.second)
        rows = duplicates.list_duplicates(session, tree, listed).items
        if not rows:
            return previews.MergePreviews(members=[], merges=[])
        [pair] = duplicates.describe_pairs(session, None, rows)
        comparison_log.log_preview(
            session, who=self.caller.subject, pair=pair, unit=query.unit, purpose=headers.purpose
        )
        first, second = (session.get_one(Member, member_id) for member_id in ids)
        return previews.preview_merges(vault, first, second)

    @http(
        "POST",
        "/duplicates/dismiss",
        "membership:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def dismiss_duplicate(self, session: Session, body: DifferentRequest) -> DifferentRequest:
        """Record that two members are different people, so they are not listed as duplicates."""
        require_access = partial(self.caller.require_access, self.unit_tree(session))
        stored_pairs.dismiss_duplicate(session, body, require_access)
        return body

    @http(
        "POST",
        "/duplicates/dismiss/void",
        "membership:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_dismissal(self, session: Session, body: DifferentRequest) -> DifferentRequest:
        """Undo the decision that two members are different, so they are listed as duplicates."""
        require_access = partial(self.caller.require_access, self.unit_tree(session))
        stored_pairs.void_dismissal(session, body, require_access)
        return body

    @http(
        "POST",
        "/members/<uuid:member_id>/merge",
        "membership:write",
        handler_authorises=("member_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def merge_member(
        self, session: Session, vault: Vault, member_id: UUID, body: MergeRequest
    ) -> MemberResponse:
        """Merge the duplicate `member_id` into the member `into`, and return the duplicate.

        Personal data that `into` lacks is copied from the duplicate. The caller needs the scope
        `membership:personal`, and an officer must confirm with their passkey. The merge is recorded
        in the audit log, and the member is notified by e-mail.
        """
        self.caller.require(PERSONAL_SCOPE)
        self.refusal_purpose = "Merging members"
        tree = self.unit_tree(session, lock=body.rejoins)
        require_access = partial(self.caller.require_access, tree)
        if body.rejoins:
            # `into` is a former member who has come back under a new record, and now rejoins.
            member = merges.merge_as_rejoin(session, tree, vault, member_id, body, require_access)
        else:
            revisions = (body.revision, body.into_revision)
            member = merges.merge_members(
                session, vault, member_id, body.into, require_access, revisions=revisions
            ).value
        return describe_member(member)

    @http(
        "POST",
        "/members/<uuid:member_id>/merge/void",
        "membership:write",
        handler_authorises=("member_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_merge(
        self,
        session: Session,
        tree: LockedTree,
        vault: Vault,
        member_id: UUID,
        body: merge_undo.VoidMergeRequest,
    ) -> RestoredMemberResponse:
        """Undo a mistaken merge within 30 days. This needs the same permissions as a merge.

        If the remaining record has taken part in several merges, undo the latest first. The refusal
        has the `member_id` whose merge that is.
        """
        self.caller.require(PERSONAL_SCOPE)
        self.refusal_purpose = "Voiding a merge"
        require_access = partial(self.caller.require_access, tree)
        undone = merge_undo.void_merge(
            session, tree, vault, member_id, require_access, are_different=body.are_different
        )
        return describe_restored(session, undone.member, undone.refusals)

    @timer(interval=3600, eager=True)
    def delete_merge_details(self) -> bool:
        """Delete the data that is kept for undoing member merges, once it is 30 days old."""
        with self.database.transaction() as session:
            delete_old_details(session)
        return False

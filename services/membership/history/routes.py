from operator import attrgetter
from uuid import UUID

from infra.http import route
from infra.organisation.tree import Tree
from infra.privacy.schemas import History, HistoryEntry, PersonRequest
from services.membership.dependencies import CallingBase
from services.membership.duplicates.queries import merged_ids_of
from services.membership.history import queries
from services.membership.history.schemas import HistoryResponse
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.models import Member
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.prospects.person_ids import prospect_ids_of, without_members
from services.membership.prospects.queries import get_prospect

WITH_HISTORY = ("mail", "campaign", "training")


class HistoryRoutes(PersonalDataRoutesBase, CallingBase):
    @route("GET", "/members/<uuid:member_id>/history", "history:read")
    def get_member_history(self, member_id: UUID, headers: RequiredPurpose) -> HistoryResponse:
        """Read what has happened to a member, in all services. The reading is logged.

        Calls are shown only with `membership:contacts`. An erased or merged member has no history.
        """
        vault = self.open_vault()
        with self.open_view(headers.purpose, "history:read") as view:
            session = view.session
            member = self.get_reachable(session, Member, member_id)
            member.check_visible()
            if member.status in ("erased", "merged"):
                return HistoryResponse(entries=[], missing=[])
            view.log([member_id], "history")
            tree = self.unit_tree(session)
            ids = merged_ids_of(session, member_id)
            prospect_ids = prospect_ids_of(session, ids)
            entries = [
                *queries.prospect_history(session, prospect_ids),
                *queries.membership_history(session, tree, member),
                *queries.task_history(session, ids),
            ]
            if "membership:contacts" in self.caller.scopes:
                entries += queries.call_history(session, vault, ids)
            ids += without_members(session, prospect_ids)
        return self._complete_history(tree, entries, ids)

    @route("GET", "/prospects/<uuid:prospect_id>/history", "history:read")
    def get_prospect_history(self, prospect_id: UUID, headers: RequiredPurpose) -> HistoryResponse:
        """Read what has happened to a prospect, in all services. The reading is logged."""
        with self.open_view(headers.purpose, "history:read") as view:
            prospect = get_prospect(view.session, prospect_id)
            tree = self.authorise_unit(view.session, prospect.unit)
            view.log([prospect_id], "history")
            entries = [*queries.prospect_history(view.session, [prospect_id])]
            # The rest is now a member's history, and that member may be protected.
            has_joined = prospect.status == "joined"
            ids = [] if has_joined else without_members(view.session, [prospect_id])
        return self._complete_history(tree, entries, ids)

    def _complete_history(
        self, tree: Tree, entries: list[HistoryEntry], ids: list[UUID]
    ) -> HistoryResponse:
        replies = self.ask_services(WITH_HISTORY, "get_history", PersonRequest(ids=ids), History)
        entries = [*entries, *(each for reply in replies.values() for each in reply.entries)]
        shown = [each for each in entries if not each.unit or self.caller.reaches(tree, each.unit)]
        return HistoryResponse(
            entries=sorted(shown, key=attrgetter("on"))[::-1],
            missing=[name for name in WITH_HISTORY if name not in replies],
        )

from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.recipients import GET_AUTHORS, Authors, AuthorsRequest
from infra.database import Created
from infra.database.paging import Page
from infra.programme.tree import ROOT, Tree
from infra.service import Service, http, internal_rpc, timer
from infra.transport.api.arguments import UNLOCKED
from infra.validation.query_strings import Paging, UnitQuery
from services.campaign.activities.models import Activity
from services.campaign.activities.permissions import check_organiser
from services.campaign.hosting.led_activities.use_cases import get_accepted
from services.campaign.known_members import signed_in_member
from services.campaign.member_merges import lock_merges
from services.campaign.proposals import outcomes, queries, retention, schemas, submissions, upkeep
from services.campaign.proposals.authors import find_authors
from services.campaign.proposals.models import Proposal
from services.campaign.proposals.schemas import ProposalCount, ProposalReceipt, ProposalRequest


class ProposalEntrypoints(Service):
    """Routes that an author calls are `untraced`, so that no log or trace shows who called."""

    @http("POST", "/me/proposals", "me", response=ProposalReceipt, untraced=True)
    def submit_own_proposal(
        self, session: Session, tree: Tree, body: ProposalRequest
    ) -> Created[Proposal]:
        """Propose something to the caller's branch. Officers do not see who proposed it.

        A confirmed member can send ten proposals a week.
        """
        lock_merges(session)
        member = signed_in_member(session, self.caller)
        cipher = self.data_cipher()
        return submissions.receive_from_member(session, tree, cipher, member, body)

    @http("GET", "/me/proposals", "me", untraced=True)
    def list_own_proposals(
        self, session: Session, tree: Tree, query: Paging
    ) -> Page[schemas.ProposalResponse]:
        """List the caller's proposals with their outcomes, the newest week first."""
        member = signed_in_member(session, self.caller)
        return queries.list_own(session, tree, self.data_cipher(), member.id, query)

    @http(
        "DELETE",
        "/me/proposals/<uuid:proposal_id>",
        "me",
        handler_authorises=("proposal_id",),
        untraced=True,
    )
    def delete_own_proposal(self, session: Session, proposal_id: UUID) -> ProposalReceipt:
        """Delete one of the caller's proposals, unless it is in a consultation."""
        member = signed_in_member(session, self.caller)
        submissions.delete_own(session, self.data_cipher(), member.id, proposal_id)
        return ProposalReceipt(id=proposal_id)

    @http("POST", "/door-proposals", "campaign:report", response=ProposalReceipt, untraced=True)
    def submit_door_proposal(
        self, session: Session, tree: Tree, body: schemas.DoorProposalRequest
    ) -> Created[Proposal]:
        """Pass on what voters said at the doors. Only the unit and the week are stored with it."""
        return submissions.receive_from_doors(session, tree, body)

    @http(
        "POST",
        "/activities/<uuid:activity_id>/proposals",
        "campaign:activities",
        response=ProposalReceipt,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def submit_meeting_proposal(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[Activity, check_organiser, UNLOCKED],
        body: ProposalRequest,
    ) -> Created[Proposal]:
        """Record a proposal from a meeting that has begun, for the unit that held it."""
        return submissions.receive_from_meeting(session, tree, activity, body)

    @http(
        "POST",
        "/me/led-activities/<uuid:activity_id>/proposals",
        "me",
        response=ProposalReceipt,
        handler_authorises=("activity_id",),
    )
    def submit_led_meeting_proposal(
        self, session: Session, tree: Tree, activity_id: UUID, body: ProposalRequest
    ) -> Created[Proposal]:
        """Record a proposal from a meeting that the caller leads."""
        activity = get_accepted(session, signed_in_member(session, self.caller).id, activity_id)
        return submissions.receive_from_meeting(session, tree, activity, body)

    @http("GET", "/proposals", "campaign:read")
    def list_proposals(
        self, session: Session, tree: Tree, query: schemas.ProposalsQuery
    ) -> Page[schemas.ProposalResponse]:
        """List the proposals that wait for a unit, or those that it has handled."""
        return queries.list_proposals(session, tree, query)

    @http("GET", "/proposals/waiting", "campaign:read")
    def count_waiting_proposals(self, session: Session, query: UnitQuery) -> ProposalCount:
        """Count the proposals that wait for a unit. Joined duplicates count as one."""
        waiting = queries.summarise_inboxes(session, [query.unit]).get(query.unit)
        return ProposalCount(count=waiting.count if waiting else 0)

    @http(
        "POST",
        "/proposals/answer",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def answer_proposals(
        self, session: Session, tree: Tree, body: schemas.ProposalAnswerRequest
    ) -> ProposalCount:
        """Answer proposals, or decline them with a reason. This is final."""
        return ProposalCount(count=outcomes.answer_proposals(session, tree, self.caller, body))

    @http(
        "POST",
        "/proposals/pass",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def pass_proposals(
        self, session: Session, tree: Tree, body: schemas.ProposalPassRequest
    ) -> ProposalCount:
        """Pass proposals to a unit above, which then gives the outcome."""
        return ProposalCount(count=outcomes.pass_proposals(session, tree, self.caller, body))

    @http(
        "POST",
        "/proposals/include",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def include_proposals(
        self, session: Session, tree: Tree, body: schemas.ProposalInclusionRequest
    ) -> ProposalCount:
        """Make proposals statements in a draft consultation.

        A proposal waits again if its statement is removed, or the consultation is withdrawn.
        """
        return ProposalCount(count=outcomes.include_proposals(session, tree, self.caller, body))

    @http("POST", "/proposals/draft", "campaign:write", needs_recent_passkey=False)
    def draft_from_proposals(
        self, session: Session, tree: Tree, body: schemas.ProposalDraftRequest
    ) -> ProposalCount:
        """Start a draft consultation with proposals as its statements."""
        return ProposalCount(count=outcomes.draft_from_proposals(session, tree, self.caller, body))

    @http(
        "POST",
        "/proposals/join",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def join_proposals(
        self, session: Session, tree: Tree, body: schemas.ProposalJoinRequest
    ) -> ProposalCount:
        """Join duplicates to a waiting proposal, so that they get its outcome, or separate them."""
        return ProposalCount(count=outcomes.join_proposals(session, tree, self.caller, body))

    @http(
        "POST",
        "/proposals/classify",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def classify_proposals(
        self, session: Session, tree: Tree, body: schemas.ProposalTopicRequest
    ) -> ProposalCount:
        """Set the topic of proposals. Those from the doors can arrive without one."""
        return ProposalCount(count=outcomes.classify_proposals(session, tree, self.caller, body))

    @http("POST", "/proposals/delete", "campaign:write", needs_recent_passkey=False)
    def delete_proposals(
        self, session: Session, tree: Tree, body: schemas.ProposalSelection
    ) -> ProposalCount:
        """Delete proposals before they expire, for example because they name a person."""
        return ProposalCount(count=outcomes.delete_proposals(session, tree, self.caller, body.ids))

    @internal_rpc(GET_AUTHORS, "campaign:mail")
    def internal_get_authors(self, body: AuthorsRequest) -> Authors:
        """Get the members who wrote proposals, in order to mail them about the outcome."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return Authors(member_ids=find_authors(session, self.data_cipher(), body.proposal_ids))

    @timer(interval=5, eager=True)
    def announce_included_proposals(self) -> bool:
        with self.database.read_only() as session:
            is_due = bool(outcomes.find_newly_opened(session))
        if is_due:
            with self.database.transaction() as session:
                outcomes.announce_opened(session)
        return False

    @timer(interval=3600)
    def pass_up_from_closed_units(self) -> bool:
        with self.database.transaction() as session:
            upkeep.pass_up_from_closed_units(session, self.units.tree(session))
        return False

    @timer(interval=3600, eager=True)
    def delete_expired_proposals(self) -> bool:
        with self.database.transaction() as session:
            # Abandoned draft consultations go first, one in each call.
            if upkeep.delete_abandoned_draft(session):
                return True
            return retention.delete_expired(session)

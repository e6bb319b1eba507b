from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.domain.tree import Tree
from infra.http import Created, route
from infra.security.caller import Caller
from infra.service import Service
from infra.service.job import job
from infra.validation.query_strings import Paging
from services.campaign.conversations.permissions import lock_phone
from services.campaign.known_members import lock_merges, signed_in_member
from services.campaign.proposals import debate, policy_inputs
from services.campaign.proposals.debate import (
    AudienceRequest,
    ConsentRequest,
    PublishedProposal,
    SupportRequest,
)
from services.campaign.proposals.policy_inputs import (
    OwnInputRequest,
    PassRequest,
    PolicyAnswerRequest,
    PolicyInput,
    PolicyInputRequest,
    PolicyInputResponse,
    PolicyInputsQuery,
    TakeUpRequest,
    describe_input,
)


def check_addressed(caller: Caller, tree: Tree, policy_input: PolicyInput) -> None:
    caller.must_reach(tree, policy_input.to_unit)


def check_involved(caller: Caller, tree: Tree, policy_input: PolicyInput) -> None:
    if not caller.reaches(tree, policy_input.to_unit):
        caller.must_reach(tree, policy_input.unit)


class ProposalEntrypoints(Service):
    @route("POST", "/policy-inputs", "campaign:write")
    def submit_policy_input(
        self, session: Session, tree: Tree, body: PolicyInputRequest
    ) -> Created[PolicyInputResponse]:
        """Record a policy proposal on behalf of a unit, such as one raised at a meeting."""
        stored, is_new = policy_inputs.receive_input(session, tree, body)
        return Created(describe_input(tree, stored), is_new)

    @route("POST", "/policy-inputs/<uuid:input_id>/pass", "campaign:write")
    def pass_policy_input(
        self,
        session: Session,
        tree: Tree,
        policy_input: Annotated[PolicyInput, check_involved],
        body: PassRequest,
    ) -> PolicyInputResponse:
        """Pass a proposal to another unit, which becomes responsible for answering it.

        A unit can take back a proposal that it passed upwards, until the other unit starts to
        consider it.
        """
        policy_inputs.pass_input(tree, self.caller, policy_input, body.to_unit)
        return describe_input(tree, policy_input)

    @route("POST", "/policy-inputs/<uuid:input_id>/take-up", "campaign:write")
    def take_up_policy_input(
        self,
        session: Session,
        tree: Tree,
        policy_input: Annotated[PolicyInput, check_addressed],
        body: TakeUpRequest,
    ) -> PolicyInputResponse:
        """Mark a proposal as under consideration. Needs access to the unit that must answer it."""
        policy_input.take_up()
        return describe_input(tree, policy_input)

    @route("POST", "/policy-inputs/<uuid:input_id>/answer", "campaign:write")
    def answer_policy_input(
        self,
        session: Session,
        tree: Tree,
        policy_input: Annotated[PolicyInput, check_addressed],
        body: PolicyAnswerRequest,
    ) -> PolicyInputResponse:
        """Answer a proposal. The caller needs access to the unit that must answer (`to_unit`)."""
        policy_inputs.answer_input(session, policy_input, body.text, body.answered_on)
        return describe_input(tree, policy_input)

    @route("PUT", "/policy-inputs/<uuid:input_id>/audience", "campaign:write")
    def show_policy_input(
        self,
        session: Session,
        tree: Tree,
        policy_input: Annotated[PolicyInput, check_involved],
        body: AudienceRequest,
    ) -> PolicyInputResponse:
        """Show a proposal and its answer to the confirmed members of `unit`. Null hides it.

        If a member wrote the proposal, that member must have consented. The caller needs access to
        `unit`, and to any unit whose members already see the proposal.
        """
        debate.set_audience(tree, self.caller, policy_input, body.unit)
        return describe_input(tree, policy_input)

    @route("DELETE", "/policy-inputs/<uuid:input_id>", "campaign:write")
    def delete_policy_input(
        self, session: Session, tree: Tree, policy_input: Annotated[PolicyInput, check_addressed]
    ) -> PolicyInputResponse:
        """Delete a proposal with its answer, for example because it names a person, and return it.

        The caller needs access to the unit that must answer (`to_unit`).
        """
        response = describe_input(tree, policy_input)
        debate.delete_proposals(session, [policy_input.id])
        return response

    @job(3600)
    def delete_expired_proposals(self) -> bool:
        with self.database.transaction() as session:
            return debate.delete_expired_proposals(session)

    @route("GET", "/policy-inputs", "campaign:read")
    def list_policy_inputs(
        self, session: Session, tree: Tree, query: PolicyInputsQuery
    ) -> Page[PolicyInputResponse]:
        """List the proposals of a unit and the units below it, newest first."""
        page = policy_inputs.list_inputs(session, tree, query)
        return Page([describe_input(tree, each) for each in page.items], page.next)

    @route("POST", "/me/policy-inputs", "me")
    def submit_own_policy_input(
        self, session: Session, tree: Tree, body: OwnInputRequest
    ) -> Created[PolicyInputResponse]:
        """Propose something to the caller's branch. Officers do not see who proposed it.

        A member can send ten proposals in 24 hours.
        """
        lock_phone(session, str(self.caller.require_person().member_id))
        lock_merges(session)
        member = signed_in_member(session, self.caller)
        stored, is_new = policy_inputs.receive_own_input(
            session, tree, body, member.id, member.require_confirmed_unit()
        )
        return Created(describe_input(tree, stored), is_new)

    @route("GET", "/me/policy-inputs", "me")
    def list_own_policy_inputs(
        self, session: Session, tree: Tree, query: Paging
    ) -> Page[PolicyInputResponse]:
        """List the caller's proposals with their answers, newest first."""
        page = policy_inputs.list_own_inputs(
            session, signed_in_member(session, self.caller).id, query
        )
        return Page([describe_input(tree, each) for each in page.items], page.next)

    @route("PUT", "/me/policy-inputs/<uuid:input_id>/consent", "me", checks_itself=("input_id",))
    def set_own_input_consent(
        self, session: Session, tree: Tree, input_id: UUID, body: ConsentRequest
    ) -> PolicyInputResponse:
        """Let officers show the caller's proposal to members, or withdraw that consent.

        Withdrawing consent hides the proposal, and deletes other members' votes of support.
        """
        lock_merges(session)
        member = signed_in_member(session, self.caller)
        proposal = debate.set_consent(session, member.id, input_id, **vars(body))
        return describe_input(tree, proposal)

    @route("GET", "/me/published-proposals", "me")
    def list_published_proposals(
        self, session: Session, tree: Tree, query: Paging
    ) -> Page[PublishedProposal]:
        """List the proposals that officers have made visible to the caller, latest first."""
        return debate.list_published(session, tree, signed_in_member(session, self.caller), query)

    @route(
        "PUT", "/me/published-proposals/<uuid:input_id>/support", "me", checks_itself=("input_id",)
    )
    def set_own_support(
        self, session: Session, tree: Tree, input_id: UUID, body: SupportRequest
    ) -> PublishedProposal:
        """Give or withdraw the caller's support for a proposal. Others see only the total."""
        lock_merges(session)
        member = signed_in_member(session, self.caller)
        return debate.set_support(session, tree, member, input_id, is_supported=body.is_supported)

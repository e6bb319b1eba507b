from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import Created, route
from infra.organisation.tree import Tree
from infra.service import Service
from infra.validation.query_strings import Paging
from services.campaign.conversations.permissions import lock_phone
from services.campaign.known_members import lock_merges, signed_in_member
from services.campaign.proposals import policy_inputs
from services.campaign.proposals.policy_inputs import (
    PolicyInput,
    PolicyInputResponse,
    describe_input,
)


class ProposalEntrypoints(Service):
    @route("POST", "/policy-inputs", "campaign:write")
    def submit_policy_input(
        self, body: policy_inputs.PolicyInputRequest
    ) -> Created[PolicyInputResponse]:
        """Store a proposal or an opinion from a unit."""
        with self.transaction_in(body.unit) as (session, tree):
            stored, is_new = policy_inputs.receive_input(session, tree, body)
            return Created(describe_input(tree, stored), is_new)

    @route("POST", "/policy-inputs/<uuid:input_id>/pass", "campaign:write")
    def pass_policy_input(
        self, input_id: UUID, body: policy_inputs.PassRequest
    ) -> PolicyInputResponse:
        """Let another unit answer a policy input.

        A unit can take back what it passed upwards, until the other unit has taken it up.
        """
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            policy_input = get_row(session, PolicyInput, input_id, lock=True)
            policy_inputs.pass_input(tree, self.caller, policy_input, body.to_unit)
            return describe_input(tree, policy_input)

    @route("POST", "/policy-inputs/<uuid:input_id>/take-up", "campaign:write")
    def take_up_policy_input(
        self, input_id: UUID, body: policy_inputs.TakeUpRequest
    ) -> PolicyInputResponse:
        """Mark a policy input as under consideration. The token must reach its `to_unit`."""
        with self.database.transaction() as session:
            tree = self._authorise_addressee(session, input_id)
            return describe_input(tree, policy_inputs.take_up_input(session, input_id))

    @route("POST", "/policy-inputs/<uuid:input_id>/answer", "campaign:write")
    def answer_policy_input(
        self, input_id: UUID, body: policy_inputs.PolicyAnswerRequest
    ) -> PolicyInputResponse:
        """Answer a policy input. The token must reach its `to_unit`."""
        with self.database.transaction() as session:
            tree = self._authorise_addressee(session, input_id)
            answered = policy_inputs.answer_input(session, input_id, body.text, body.answered_on)
            return describe_input(tree, answered)

    @route("GET", "/policy-inputs", "campaign:read")
    def list_policy_inputs(
        self, query: policy_inputs.PolicyInputsQuery
    ) -> Page[PolicyInputResponse]:
        """List the policy inputs of a unit and the units below it, newest first."""
        with self.read_only_in(query.unit) as (session, tree):
            page = policy_inputs.list_inputs(session, tree, query)
            return Page([describe_input(tree, each) for each in page.items], page.next)

    @route("POST", "/me/policy-inputs", "me")
    def submit_own_policy_input(
        self, body: policy_inputs.OwnInputRequest
    ) -> Created[PolicyInputResponse]:
        """Propose something to the caller's branch. Officers do not see who proposed it.

        A member can send ten proposals in 24 hours.
        """
        with self.database.transaction() as session:
            lock_phone(session, str(self.caller.require_person().member_id))
            lock_merges(session)
            member, tree = signed_in_member(session, self.caller), self.units.tree(session)
            stored, is_new = policy_inputs.receive_own_input(
                session, tree, body, member.id, member.require_unit()
            )
            return Created(describe_input(tree, stored), is_new)

    @route("GET", "/me/policy-inputs", "me")
    def list_own_policy_inputs(self, query: Paging) -> Page[PolicyInputResponse]:
        """List the caller's proposals with their answers, newest first."""
        with self.database.read_only() as session:
            page = policy_inputs.list_own_inputs(
                session, signed_in_member(session, self.caller).id, query
            )
            tree = self.units.tree(session)
            return Page([describe_input(tree, each) for each in page.items], page.next)

    def _authorise_addressee(self, session: Session, input_id: UUID) -> Tree:
        policy_input = get_row(session, PolicyInput, input_id, lock=True)
        return self.authorise_unit(session, policy_input.to_unit)

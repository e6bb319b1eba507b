from uuid import UUID

from infra.database.paging import Page
from infra.http import Created, route
from infra.service import Service
from services.campaign.policy_inputs import schemas, use_cases
from services.campaign.policy_inputs.models import PolicyInput


class PolicyInputRoutes(Service):
    @route("POST", "/policy-inputs", "campaign:write", response=schemas.PolicyInputResponse)
    def submit_policy_input(self, body: schemas.PolicyInputRequest) -> Created[PolicyInput]:
        """Store a proposal or an opinion from a unit."""
        return self.create(use_cases.receive_input, body)

    @route(
        "POST",
        "/policy-inputs/<uuid:input_id>/take-up",
        "campaign:write",
        response=schemas.PolicyInputResponse,
    )
    def take_up_policy_input(self, input_id: UUID, body: schemas.TakeUpRequest) -> PolicyInput:
        """Mark a policy proposal or opinion as under consideration."""
        with self.database.transaction() as session:
            self.get_reachable(session, PolicyInput, input_id)
            return use_cases.take_up_input(session, input_id)

    @route(
        "POST",
        "/policy-inputs/<uuid:input_id>/answer",
        "campaign:write",
        response=schemas.PolicyInputResponse,
    )
    def answer_policy_input(self, input_id: UUID, body: schemas.PolicyAnswerRequest) -> PolicyInput:
        """Answer a policy proposal or opinion."""
        with self.database.transaction() as session:
            self.get_reachable(session, PolicyInput, input_id)
            return use_cases.answer_input(session, input_id, body.text, body.answered_on)

    @route("GET", "/policy-inputs", "campaign:read", response=schemas.PolicyInputResponse)
    def list_policy_inputs(self, query: schemas.PolicyInputsQuery) -> Page[PolicyInput]:
        """List the policy inputs of a unit and the units below it, newest first."""
        return self.list_page(use_cases.list_inputs, query)

from infra.errors import Forbidden
from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from services.access.consultation_links import schemas, use_cases
from services.access.roles import RESPONDENT, require_scopes
from services.access.tokens import TOKEN_SECONDS, check_can_sign


class ConsultationLinkRoutes(Service):
    @route("POST", "/consultation-links", "access:invite")
    def create_consultation_links(
        self, body: schemas.ConsultationLinksRequest
    ) -> schemas.ConsultationLinksResponse:
        """Create a personal consultation link for each listed member.

        Anyone with a link can answer on that member's behalf. The caller therefore also needs a
        party-wide token with `campaign:answer`, which only the operator has.

        The keys are returned only in this response. Repeating the request creates new links.
        """
        require_scopes(self.caller, RESPONDENT)
        if self.caller.unit != ROOT:
            raise Forbidden("Only the operator creates these links: `samtal consultation-links`.")
        with self.database.transaction() as session:
            links = use_cases.create_links(session, body)
        return schemas.ConsultationLinksResponse(links=links)

    @route("POST", "/consultation-links/token", None)
    def issue_answer_token(self, body: schemas.KeyRequest) -> schemas.AnswerTokenResponse:
        """Exchange a consultation link's key for a token that lets the member answer.

        The link stays valid, and no cookie is set.
        """
        check_can_sign(self.settings.secrets)
        with self.database.read_only() as session:
            link, member_id = use_cases.find_link(session, body.key)
            consultation_id = link.consultation_id
        token = self.tokens.sign(
            str(member_id),
            RESPONDENT,
            ROOT,
            TOKEN_SECONDS,
            sources=["campaign"],
            resource=str(consultation_id),
        )
        return schemas.AnswerTokenResponse(consultation_id=consultation_id, token=token)

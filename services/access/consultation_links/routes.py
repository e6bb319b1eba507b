from infra.correspondence.recipients import AnswerLinks, AnswerLinksRequest
from infra.http import route
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from infra.service import Service
from services.access.consultation_links import schemas, use_cases
from services.access.roles import RESPONDENT
from services.access.tokens import TOKEN_SECONDS, check_can_sign


class ConsultationLinkRoutes(Service):
    @internal("access:mail")
    def internal_create_answer_links(self, body: AnswerLinksRequest) -> AnswerLinks:
        """Create a link for each member, with which anyone can answer on that member's behalf."""
        with self.transaction_in(ROOT) as (session, _):
            return use_cases.create_links(session, body)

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

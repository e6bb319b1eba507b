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
        """Create a link for each member who is asked. Its holder can answer for the member.

        The token also needs `campaign:answer` for the whole party, which only the operator has.
        Only this response has the keys. A repeated request creates other links.
        """
        require_scopes(self.caller, RESPONDENT)
        if self.caller.unit != ROOT:
            raise Forbidden("Only the operator creates these links: `samtal consultation-links`.")
        with self.database.transaction() as session:
            links = use_cases.create_links(session, body)
        return schemas.ConsultationLinksResponse(links=links)

    @route("POST", "/consultation-links/token", None)
    def issue_answer_token(self, body: schemas.KeyRequest) -> schemas.AnswerTokenResponse:
        """Sign a token for the member of a link. This does not use the link, and sets no cookie."""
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

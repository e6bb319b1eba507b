from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.database.queries import get_row
from infra.domain.correspondence.recipients import Question, QuestionRequest
from infra.domain.tree import ROOT, Tree
from infra.errors import Forbidden, based_on_copy
from infra.http import Created, Raw, exports, route
from infra.rpc.internal import internal
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from infra.service import Service
from infra.service.job import job
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.campaign.consultations import schemas, use_cases
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.results import (
    list_consultations,
    list_own_questions,
    results_table,
    show_question,
    show_results,
)
from services.campaign.consultations.schedule import close_early, open_or_close_one
from services.campaign.known_members import signed_in_member


def check_concerned(caller: Caller, tree: Tree, consultation: Consultation) -> None:
    if not consultation.concerns(tree, caller.unit):
        raise based_on_copy(
            Forbidden("The consultation does not include the token's unit or any below it.")
        )


class ConsultationEntrypoints(Service):
    @route("POST", "/consultations", "campaign:write", response=schemas.ConsultationResponse)
    def plan_consultation(
        self, session: Session, tree: Tree, body: schemas.ConsultationRequest
    ) -> Created[Consultation]:
        """Plan a consultation."""
        return Created(*use_cases.plan_consultation(session, tree, body))

    @route("GET", "/consultations", "campaign:read", response=schemas.ConsultationResponse)
    def list_consultations(
        self, session: Session, tree: Tree, query: schemas.ConsultationsQuery
    ) -> Page[Consultation]:
        """List the consultations addressed to a unit's members, latest opening time first."""
        return list_consultations(session, tree, query)

    @route(
        "GET",
        "/consultations/<uuid:consultation_id>",
        "campaign:read",
        response=schemas.ConsultationResponse,
    )
    def get_consultation(
        self, consultation: Annotated[Consultation, check_concerned]
    ) -> Consultation:
        """Show a consultation."""
        return consultation

    @route(
        "POST",
        "/consultations/<uuid:consultation_id>/withdraw",
        "campaign:write",
        response=schemas.ConsultationResponse,
    )
    def withdraw_consultation(
        self,
        session: Session,
        consultation: Consultation,
        body: schemas.WithdrawConsultationRequest,
    ) -> Consultation:
        """Withdraw a consultation before it closes. Its answers are deleted."""
        use_cases.withdraw_consultation(session, consultation, body.reason)
        return consultation

    @route(
        "POST",
        "/consultations/<uuid:consultation_id>/close",
        "campaign:write",
        response=schemas.ConsultationResponse,
    )
    def close_consultation(
        self,
        session: Session,
        tree: Tree,
        consultation: Consultation,
        body: schemas.CloseConsultationRequest,
    ) -> Consultation:
        """Close a consultation early, and publish its results."""
        close_early(session, tree, self._cipher(), consultation)
        return consultation

    @route("GET", "/consultations/<uuid:consultation_id>/question", "campaign:answer")
    def get_consultation_question(
        self, session: Session, tree: Tree, consultation: Annotated[Consultation, check_concerned]
    ) -> schemas.QuestionResponse:
        """Show a member a consultation's question, and its results once they are published.

        Requires the token from the member's personal link.
        """
        member_id = self._member_with_link()
        current_id = use_cases.resolve_respondent(session, member_id)
        return show_question(session, tree, consultation, current_id)

    @route(
        "POST",
        "/consultations/<uuid:consultation_id>/answers",
        "campaign:answer",
        checks_itself=("consultation_id",),
        anonymous=True,
    )
    def answer_consultation(
        self, consultation_id: UUID, body: schemas.ConsultationAnswerRequest
    ) -> Created[schemas.ConsultationAnswerResponse]:
        """Answer an open consultation, using the token from the member's personal link.

        An answer is final. A second answer gets status 409.
        """
        return self._answer(consultation_id, body, self._member_with_link())

    @route("GET", "/me/consultations", "me")
    def list_own_consultations(
        self, session: Session, tree: Tree
    ) -> Page[schemas.OwnQuestionResponse]:
        """List the caller's open consultations, and those that closed in the last 30 days."""
        member = signed_in_member(session, self.caller)
        return Page(list_own_questions(session, tree, member), None)

    @route("POST", "/me/consultation-answers", "me", anonymous=True)
    def answer_own_consultation(
        self, body: schemas.OwnAnswerRequest
    ) -> Created[schemas.ConsultationAnswerResponse]:
        """Answer an open consultation as the signed-in member. Each member can answer only once."""
        return self._answer(body.consultation_id, body, self.caller.require_person().member_id)

    @route("GET", "/consultations/<uuid:consultation_id>/results", "campaign:read")
    def get_consultation_results(
        self,
        session: Session,
        tree: Tree,
        consultation: Annotated[Consultation, check_concerned],
        query: UnitQuery,
    ) -> schemas.ResultsResponse:
        """Show a consultation's results for a unit and its direct children.

        Results are hidden for units with too few answers.
        """
        return show_results(session, tree, consultation, query.unit)

    @route("GET", "/consultations/<uuid:consultation_id>/results.xlsx", "campaign:read")
    def export_consultation_workbook(
        self,
        session: Session,
        tree: Tree,
        consultation: Annotated[Consultation, check_concerned],
        query: UnitQuery,
    ) -> Raw:
        """Export a consultation's results as an Excel file."""
        return exports.table_as_workbook(
            results_table(show_results(session, tree, consultation, query.unit))
        )

    @internal("campaign:mail")
    def internal_get_question(self, body: QuestionRequest) -> Question:
        """Get the details of a consultation that are needed to mail its invitation."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            row = get_row(session, Consultation, body.id)
        is_over = row.status in ("closed", "withdrawn")
        return from_attributes(
            Question, row, title=row.question, opens_at=row.opening, is_over=is_over
        )

    @job(5)
    def open_and_close(self) -> bool:
        with self.database.transaction() as session:
            return open_or_close_one(session, self.units.tree(session), self._cipher())

    def _answer(
        self, consultation_id: UUID, body: schemas.ConsultationAnswerRequest, member_id: UUID
    ) -> Created[schemas.ConsultationAnswerResponse]:
        # An answer cannot be taken back, so it must not overtake the event of a changed address.
        self.event_wait.require_current("membership")
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            use_cases.answer_consultation(
                session, tree, self._cipher(), consultation_id, body.option, member_id
            )
        return Created(schemas.ConsultationAnswerResponse(), new=True)

    def _cipher(self) -> Cipher:
        return Cipher(self.settings.secrets.data_keys)

    def _member_with_link(self) -> UUID:
        if self.caller.resource is None:
            raise Forbidden("Members answer for themselves. Use the token of the member's link.")
        return UUID(self.caller.subject)

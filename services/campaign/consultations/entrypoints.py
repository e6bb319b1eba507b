"""The routes with which officers run a consultation, and members answer it.

A member answers either on their own pages (`/me/…`), or through a mailed link, whose token is valid
for that one consultation. Those routes are `untraced`, so that no log or trace shows who answered
when.
"""

from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.recipients import GET_QUESTION, Question, QuestionRequest
from infra.core.errors import Forbidden, NotFound, recheck_after_pending_events
from infra.database import UNCHANGED, Created
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.domain.takedowns import CHAIR_SCOPE, TakedownRequest, is_removed
from infra.programme.tree import ROOT, Tree
from infra.security.caller import Caller
from infra.service import Service, http, internal_rpc, timer
from infra.transport.http import RawResponse, exports
from infra.validation.schema import EmptyRequest, from_attributes
from services.campaign.consultations import (
    answering,
    board_answers,
    drafts,
    lists,
    schemas,
    use_cases,
)
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.results import (
    describe_consultation,
    results_table,
    show_question,
    show_results,
)
from services.campaign.consultations.schedule import close_early, open_or_close_one
from services.campaign.known_members import signed_in_member
from services.campaign.proposals import takedown
from services.campaign.proposals.upkeep import release_proposals


def check_consultation_visible(caller: Caller, tree: Tree, consultation: Consultation) -> None:
    """Let the units that ask or are asked read a consultation, and those above and below them."""
    if not consultation.concerns(tree, caller.unit):
        raise recheck_after_pending_events(
            Forbidden("The consultation does not include the token's unit or any below it.")
        )


class ConsultationEntrypoints(Service):
    @http("POST", "/consultations", "campaign:write", needs_recent_passkey=False)
    def plan_consultation(
        self, session: Session, tree: Tree, body: schemas.ConsultationRequest
    ) -> Created[schemas.ConsultationResponse]:
        """Plan a consultation, or start a draft."""
        created = use_cases.plan_consultation(session, tree, body)
        return Created(describe_consultation(tree, created.value), is_new=created.is_new)

    @http("GET", "/consultations", "campaign:read")
    def list_consultations(
        self, session: Session, tree: Tree, query: schemas.ConsultationsQuery
    ) -> Page[schemas.ConsultationResponse]:
        """List the consultations addressed to a unit's members, latest opening time first."""
        found = lists.list_consultations(session, tree, query)
        return Page(
            [describe_consultation(tree, consultation) for consultation in found.items], found.next
        )

    @http("GET", "/consultations/<uuid:consultation_id>", "campaign:read")
    def get_consultation(
        self,
        session: Session,
        tree: Tree,
        consultation: Annotated[Consultation, check_consultation_visible],
    ) -> schemas.ConsultationResponse:
        """Show a consultation."""
        return describe_consultation(tree, consultation)

    @http(
        "PATCH",
        "/consultations/<uuid:consultation_id>",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_draft(
        self, session: Session, tree: Tree, consultation: Consultation, body: schemas.DraftChange
    ) -> schemas.ConsultationResponse:
        """Change a draft's question."""
        consultation.require_draft()
        consultation.mark_edited()
        consultation.question = body.question
        return describe_consultation(tree, consultation)

    @http(
        "POST",
        "/consultations/<uuid:consultation_id>/statements",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def add_statement(
        self,
        session: Session,
        tree: Tree,
        consultation: Consultation,
        body: schemas.StatementRequest,
    ) -> schemas.ConsultationResponse:
        """Add one of the board's own statements to a draft."""
        drafts.add_statement(
            session, consultation, body.text, statement_id=body.id, index=body.index
        )
        return describe_consultation(tree, consultation)

    @http(
        "PATCH",
        "/consultations/<uuid:consultation_id>/statements/<uuid:statement_id>",
        "campaign:write",
        handler_authorises=("statement_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def reword_statement(
        self,
        session: Session,
        tree: Tree,
        consultation: Consultation,
        statement_id: UUID,
        body: schemas.StatementChange,
    ) -> schemas.ConsultationResponse:
        """Change the wording of a statement in a draft."""
        # `statement_id` needs no access check, since it is looked up only in this consultation.
        drafts.reword_statement(consultation, statement_id, body.text)
        return describe_consultation(tree, consultation)

    @http(
        "DELETE",
        "/consultations/<uuid:consultation_id>/statements/<uuid:statement_id>",
        "campaign:write",
        handler_authorises=("statement_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def remove_statement(
        self, session: Session, tree: Tree, consultation: Consultation, statement_id: UUID
    ) -> schemas.ConsultationResponse:
        """Remove a statement from a draft."""
        drafts.remove_statement(consultation, statement_id)
        return describe_consultation(tree, consultation)

    @http(
        "POST",
        "/consultations/<uuid:consultation_id>/open",
        "campaign:write",
        needs_recent_passkey=False,
    )
    def open_consultation(
        self,
        session: Session,
        tree: Tree,
        consultation: Consultation,
        body: schemas.OpenConsultationRequest,
    ) -> schemas.ConsultationResponse:
        """Open a draft, now or later. Its statements can no longer be changed."""
        use_cases.open_draft(session, tree, consultation, body)
        return describe_consultation(tree, consultation)

    @http(
        "POST",
        "/consultations/<uuid:consultation_id>/withdraw",
        "campaign:write",
        needs_recent_passkey=False,
    )
    def withdraw_consultation(
        self,
        session: Session,
        tree: Tree,
        consultation: Consultation,
        body: schemas.WithdrawConsultationRequest,
    ) -> schemas.ConsultationResponse:
        """Withdraw a consultation before it closes. Its answers are deleted."""
        use_cases.withdraw_consultation(session, consultation, body.reason)
        release_proposals(session, consultation)  # Its proposals return to the inbox.
        return describe_consultation(tree, consultation)

    @http(
        "POST",
        "/consultations/<uuid:consultation_id>/extend",
        "campaign:write",
        needs_recent_passkey=False,
    )
    def extend_consultation(
        self,
        session: Session,
        tree: Tree,
        consultation: Consultation,
        body: schemas.ExtendConsultationRequest,
    ) -> schemas.ConsultationResponse:
        """Postpone an open consultation's close, once and by at most 30 days."""
        consultation.extend(body.closes_at)
        return describe_consultation(tree, consultation)

    @http(
        "POST",
        "/consultations/<uuid:consultation_id>/close",
        "campaign:write",
        needs_recent_passkey=False,
    )
    def close_consultation(
        self,
        session: Session,
        tree: Tree,
        consultation: Consultation,
        body: EmptyRequest,
    ) -> schemas.ConsultationResponse:
        """Close a consultation early, and publish its results."""
        close_early(session, tree, self.data_cipher(), consultation)
        return describe_consultation(tree, consultation)

    @http(
        "POST",
        "/consultations/<uuid:consultation_id>/board-answer",
        "campaign:write",
        needs_recent_passkey=False,
    )
    def publish_board_answer(
        self,
        session: Session,
        tree: Tree,
        consultation: Consultation,
        body: schemas.BoardAnswerRequest,
    ) -> schemas.ConsultationResponse:
        """Publish the board's final answer to a result, and mail it to everybody who was asked."""
        board_answers.publish_board_answer(session, consultation, body.text)
        return describe_consultation(tree, consultation)

    @http("POST", "/consultations/<uuid:consultation_id>/take-down", CHAIR_SCOPE)
    def take_down_consultation(
        self, session: Session, tree: Tree, consultation: Consultation, body: TakedownRequest
    ) -> schemas.ConsultationResponse:
        """Replace a consultation's texts with "Removed", for good. Ballots and results are kept.

        `part` is `question`, `board_answer`, a statement's id, or `all`, which also ends it.
        """
        takedown.take_down_consultation(session, tree, self.data_cipher(), consultation, body.part)
        return describe_consultation(tree, consultation)

    @http("GET", "/board-answers/latest", "campaign:report")
    def get_latest_board_answer(
        self, session: Session, tree: Tree
    ) -> schemas.LatestBoardAnswerResponse:
        """Show a volunteer the latest answer that a board gave the members of the token's unit."""
        tree.check_known(self.caller.unit)
        latest = board_answers.latest_board_answer(session, tree, self.caller.unit)
        return schemas.LatestBoardAnswerResponse(latest=latest)

    @http("GET", "/consultations/<uuid:consultation_id>/question", "campaign:answer")
    def get_consultation_question(
        self,
        session: Session,
        tree: Tree,
        consultation: Annotated[Consultation, check_consultation_visible],
    ) -> schemas.QuestionResponse:
        """Show a member a consultation's question, and its results once they are published.

        Requires the token from the member's personal link.
        """
        member_id = self._member_with_link()
        current_id = answering.resolve_respondent(session, member_id).id
        return show_question(session, tree, consultation, current_id)

    @http(
        "POST",
        "/consultations/<uuid:consultation_id>/answers",
        "campaign:answer",
        handler_authorises=("consultation_id",),
        untraced=True,
    )
    def answer_consultation(
        self, consultation_id: UUID, body: schemas.ConsultationAnswerRequest
    ) -> Created[schemas.ConsultationAnswerResponse]:
        """Answer an open consultation, using the token from the member's personal link.

        An answer is final. A second answer gets status 409 and is not counted, so a client that
        has lost the response can safely send the answer again.
        """
        return self._answer(consultation_id, body, self._member_with_link())

    @http("GET", "/me/consultations", "me")
    def list_own_consultations(
        self, session: Session, tree: Tree
    ) -> Page[schemas.OwnQuestionResponse]:
        """List the caller's open consultations, and recent results with the board's answers."""
        member = signed_in_member(session, self.caller)
        return Page(lists.list_own_questions(session, tree, member), None)

    @http("POST", "/me/consultation-answers", "me", untraced=True)
    def answer_own_consultation(
        self, body: schemas.OwnAnswerRequest
    ) -> Created[schemas.ConsultationAnswerResponse]:
        """Answer an open consultation as the signed-in member. Each member can answer only once."""
        return self._answer(body.consultation_id, body, self.caller.require_person().member_id)

    @http("GET", "/consultations/<uuid:consultation_id>/results", "campaign:read")
    def get_consultation_results(
        self,
        session: Session,
        tree: Tree,
        consultation: Annotated[Consultation, check_consultation_visible],
    ) -> schemas.ResultsResponse:
        """Show a consultation's result, which covers everybody who was asked."""
        return show_results(session, tree, consultation)

    @http("GET", "/consultations/<uuid:consultation_id>/results.xlsx", "campaign:read")
    def export_consultation_workbook(
        self,
        session: Session,
        tree: Tree,
        consultation: Annotated[Consultation, check_consultation_visible],
    ) -> RawResponse:
        """Export a consultation's results as an Excel file."""
        return exports.table_as_workbook(results_table(show_results(session, tree, consultation)))

    @internal_rpc(GET_QUESTION["campaign"], "campaign:mail")
    def internal_get_question(self, body: QuestionRequest) -> Question:
        """Get the details of a consultation that are needed to mail about it."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            row = get_row(session, Consultation, body.id)
        if row.is_draft:
            raise NotFound("The consultation is a draft. Open it first.")
        is_over = row.status in ("closed", "withdrawn") or is_removed(row.question)
        return from_attributes(
            Question,
            row,
            title=row.question,
            opens_at=row.opening,
            is_over=is_over,
            board_answer=None if is_removed(row.answer_text) else row.answer_text,
        )

    @timer(interval=5, eager=True)
    def open_and_close(self) -> bool:
        # Each call opens or closes one consultation whose time has come.
        with self.database.transaction() as session:
            was_due = open_or_close_one(session, self.units.tree(session), self.data_cipher())
            # A transaction that found no work must not keep an idle service's jobs polling often.
            session.info[UNCHANGED] = not was_due
        return was_due

    def _answer(
        self, consultation_id: UUID, body: schemas.ConsultationAnswerRequest, member_id: UUID
    ) -> Created[schemas.ConsultationAnswerResponse]:
        # An answer is refused if somebody else has changed the member's e-mail address, since that
        # person could be the one who answers. Campaign learns of the change from an event, and an
        # answer cannot be taken back. So first wait until membership's earlier events have been
        # handled. This raises Unavailable if they are late.
        self.event_wait.require_current("membership")
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            answering.answer_consultation(
                session, tree, self.data_cipher(), consultation_id, body, member_id
            )
        return Created(schemas.ConsultationAnswerResponse(), is_new=True)

    def _member_with_link(self) -> UUID:
        """Return the id of the member to whom the caller's link was mailed.

        A link's token has the consultation's id as its `resource`. Before any route runs,
        `Caller.check_resource` refuses such a token unless that id is in the URL.
        """
        if self.caller.resource is None:
            raise Forbidden("Members answer for themselves. Use the token of the member's link.")
        return UUID(self.caller.subject)

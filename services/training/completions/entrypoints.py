"""Routes for recording and reading course completions, and for the digital introduction."""

from dataclasses import dataclass
from functools import partial
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.idempotent_create import CreateResult
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.programme.tree import ROOT, Tree
from infra.service import Service, http, timer
from infra.transport.http import batch
from infra.transport.http.batch import Batch, BatchItems, LoadedItems
from infra.validation.batch_results import BatchResponse
from infra.validation.schema import EmptyRequest, from_attributes
from services.training.completions import queries, schemas, session_reports, use_cases, voiding
from services.training.completions.introduction import (
    IntroductionRequest,
    IntroductionResponse,
    OwnIntroduction,
    OwnIntroductionRequest,
    create_introduction,
    read_own,
    read_texts,
    replace_texts,
    set_completed,
)
from services.training.courses import catalogue
from services.training.courses.models import CourseSession
from services.training.enrolments.reversals import has_lost_seat
from services.training.obligations.records import Completion


@dataclass(frozen=True, kw_only=True)
class CompletionsBatch(Batch):
    """Up to 1,000 completions. Each item is validated separately."""

    items: Annotated[list[Any], BatchItems(schemas.SessionCompletionRequest)]


class CompletionEntrypoints(Service):
    """Routes for completions, and for the digital introduction."""

    @http(
        "POST",
        "/sessions/<uuid:session_id>/completions",
        "training:write",
        response=schemas.CompletionResponse,
        handler_authorises=("session_id",),
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def complete_course(
        self, session: Session, tree: Tree, session_id: UUID, body: schemas.CompletionRequest
    ) -> Created[Completion]:
        """Record that a member completed a course in this course session.

        The member needs no seat, but a member of another unit must have enrolled. A member can
        complete a course at most once per year, and a session with a date only once.
        """
        course_session = get_row(session, CourseSession, session_id)
        can_access = partial(self.caller.can_access, tree)
        return use_cases.complete_course(session, can_access, course_session, body)

    @http(
        "GET",
        "/completions",
        "training:read",
        response=schemas.CompletionResponse,
        in_stable_api=True,
    )
    def list_completions(
        self, session: Session, tree: Tree, query: schemas.CompletionsQuery
    ) -> Page[Completion]:
        """List the completions that count for a unit and its sub-units, and voided ones, by id."""
        return queries.list_completions(session, tree, query)

    @http(
        "GET",
        "/completions/<uuid:completion_id>",
        "training:read",
        response=schemas.CompletionResponse,
        handler_authorises=("completion_id",),
        in_stable_api=True,
    )
    def get_completion(self, session: Session, tree: Tree, completion_id: UUID) -> Completion:
        """Read a completion, even if it was voided. Those of erased members are not found."""
        return queries.get_completion(session, partial(self.caller.can_access, tree), completion_id)

    @http(
        "POST",
        "/completions/batch",
        "training:write",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def complete_courses(self, body: CompletionsBatch) -> BatchResponse:
        """Record up to 1,000 completions, and return a result for each."""
        return batch.store_items(
            schemas.SessionCompletionRequest, body.items, self._complete_part, self.event_wait
        )

    @http(
        "POST",
        "/completions/<uuid:completion_id>/void",
        "training:write",
        handler_authorises=("completion_id",),
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_completion(
        self,
        session: Session,
        tree: Tree,
        completion_id: UUID,
        body: schemas.CompletionVoidRequest,
    ) -> schemas.VoidedCompletionResponse:
        """Void a mistaken course completion. The party may then have to offer the course again."""
        can_access = partial(self.caller.can_access, tree)
        completion = voiding.void_completion(session, can_access, completion_id, body.revision)
        is_lost = has_lost_seat(session, completion)
        return from_attributes(schemas.VoidedCompletionResponse, completion, has_lost_seat=is_lost)

    @http(
        "POST",
        "/sessions/<uuid:session_id>/report",
        "training:write",
        handler_authorises=("session_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def report_session(
        self, session: Session, tree: Tree, session_id: UUID, body: schemas.SessionReport
    ) -> schemas.ReportedSession:
        """Record who completed the course in a session, and enrol those who came without a seat.

        The response names the completions that are refused. If all are, so is the request.
        """
        course_session = get_row(session, CourseSession, session_id)
        can_access = partial(self.caller.can_access, tree)
        return session_reports.report_session(session, can_access, course_session, body)

    @http(
        "POST",
        "/completions/void",
        "training:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_completions(
        self, session: Session, tree: Tree, body: schemas.CompletionIds
    ) -> schemas.UndoneReport:
        """Undo a session's report: void its completions, and put the enrolments back."""
        can_access = partial(self.caller.can_access, tree)
        unseated_ids = voiding.undo_report(session, can_access, body.completion_ids)
        return schemas.UndoneReport(unseated_ids=unseated_ids)

    @http(
        "POST",
        "/completions/<uuid:completion_id>/restore",
        "training:write",
        response=schemas.CompletionResponse,
        handler_authorises=("completion_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def restore_completion(
        self, session: Session, tree: Tree, completion_id: UUID, body: EmptyRequest
    ) -> Completion:
        """Undo the voiding of a course completion."""
        can_access = partial(self.caller.can_access, tree)
        return voiding.restore_completion(session, can_access, completion_id)

    @http("GET", "/introduction", "training:read")
    def get_introduction(self, session: Session, tree: Tree) -> IntroductionResponse:
        """Read the text of the online introductory course for new members."""
        self.caller.require_access(tree, ROOT)
        return read_texts(session)

    @http("PATCH", "/introduction", "training:write")
    def replace_introduction(
        self, session: Session, tree: Tree, body: IntroductionRequest
    ) -> IntroductionResponse:
        """Replace the text of the online introductory course, for the whole party."""
        self.caller.require_access(tree, ROOT)
        replace_texts(session, body)
        return read_texts(session)

    @http("GET", "/me/introduction", "me")
    def get_my_introduction(self, session: Session) -> OwnIntroduction:
        """Read the online introductory course, and see whether the caller has completed it."""
        return read_own(session, self.caller.require_person().member_id)

    @http("PUT", "/me/introduction", "me")
    def set_my_introduction(
        self, session: Session, body: OwnIntroductionRequest
    ) -> OwnIntroduction:
        """Mark the online introductory course as completed by the caller, or undo that."""
        member_id = self.caller.require_person().member_id
        return set_completed(session, member_id, body.is_completed)

    @timer(interval=60, eager=True)
    def create_first_courses(self) -> bool:
        """Create any missing predefined courses, so that welcome mails can offer them."""
        with self.database.transaction() as session:
            create_introduction(session)
            catalogue.create_first_courses(session)
        return False  # There is no further batch.

    def _complete_part(
        self, part: LoadedItems[schemas.SessionCompletionRequest]
    ) -> list[CreateResult[Completion]]:
        """Record one part of a batch, in a transaction of its own."""
        with self.database.transaction() as session:
            can_access = partial(self.caller.can_access, self.units.tree(session))
            return use_cases.complete_courses(session, can_access, part.valid_items)

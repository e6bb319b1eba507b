from dataclasses import dataclass
from functools import partial
from typing import Annotated, Any
from uuid import UUID

from infra.database.idempotent_create import Outcome
from infra.database.queries import get_row
from infra.http import Created, batch, route
from infra.http.batch import Batch, BatchItems, LoadedItems
from infra.service import Service
from infra.validation.batch_results import BatchResponse
from services.training.completions import schemas, use_cases
from services.training.members.locks import lock_known_members
from services.training.records.models import Completion
from services.training.sessions.models import CourseSession


@dataclass(frozen=True, kw_only=True)
class CompletionsBatch(Batch):
    """Up to 1,000 completions. Each item is validated separately."""

    items: Annotated[list[Any], BatchItems(schemas.SessionCompletionRequest)]


class CompletionRoutes(Service):
    @route(
        "POST",
        "/sessions/<uuid:session_id>/completions",
        "training:write",
        response=schemas.CompletionResponse,
    )
    def complete_course(
        self, session_id: UUID, body: schemas.CompletionRequest
    ) -> Created[Completion]:
        """Record that a member completed a course in this course session.

        A member can complete a course at most once per year.
        """
        with self.database.transaction() as session:
            lock_known_members(session, [body.member_id])
            course_session = get_row(session, CourseSession, session_id, lock=True)
            reaches = partial(self.caller.reaches, self.units.tree(session))
            return Created(*use_cases.complete_course(session, reaches, course_session, body))

    @route("POST", "/completions/batch", "training:write")
    def complete_courses(self, body: CompletionsBatch) -> BatchResponse:
        """Record up to 1,000 completions, and return a result for each."""
        return batch.store_items(schemas.SessionCompletionRequest, body.items, self._complete)

    @route(
        "POST",
        "/completions/<uuid:completion_id>/void",
        "training:write",
        response=schemas.CompletionResponse,
    )
    def void_completion(
        self, completion_id: UUID, body: schemas.CompletionVoidRequest
    ) -> Completion:
        """Void a mistaken completion. This may reopen the member's training obligation."""
        with self.database.transaction() as session:
            reaches = partial(self.caller.reaches, self.units.tree(session))
            return use_cases.void_completion(session, reaches, completion_id)

    def _complete(
        self, part: LoadedItems[schemas.SessionCompletionRequest]
    ) -> list[Outcome[Completion]]:
        with self.database.transaction() as session:
            reaches = partial(self.caller.reaches, self.units.tree(session))
            return use_cases.complete_courses(session, reaches, part.good)

from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, NotFound, recheck_after_pending_events
from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.programme.tree import Tree
from services.training.completions.schemas import CompletionsQuery
from services.training.known_members import KnownMember, unit_of
from services.training.obligations.queries import UnitAccessCheck
from services.training.obligations.records import Completion

READABLE = select(Completion).where(
    ~exists().where(KnownMember.member_id == Completion.member_id, KnownMember.is_erased)
)
"""All completions except those of erased members, whose unit and courses they would reveal."""


def list_completions(session: Session, tree: Tree, query: CompletionsQuery) -> Page[Completion]:
    statement = READABLE.where(subtree_condition(Completion.unit, tree, query.unit))
    if query.sent_by_me:
        statement = statement.where(Completion.created_by_caller_condition())
    return page(session, statement, (Completion.id,), query)


def get_completion(
    session: Session, can_access: UnitAccessCheck, completion_id: UUID
) -> Completion:
    """Return a completion that counts for the caller's units, or that their member made."""
    completion = session.scalar(READABLE.where(Completion.id == completion_id))
    if completion is None:
        raise NotFound("There is no such completion.")
    if not (
        can_access(completion.unit) or is_within_reach(session, can_access, completion.member_id)
    ):
        text = "The token does not reach the completion's unit. Use one that does."
        raise recheck_after_pending_events(Forbidden(text))
    return completion


def is_within_reach(session: Session, can_access: UnitAccessCheck, member_id: UUID) -> bool:
    """Whether the caller may act in the member's unit."""
    unit = unit_of(session, member_id)
    return unit is not None and can_access(unit)

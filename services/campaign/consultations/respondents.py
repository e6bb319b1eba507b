"""The view of a consultation that a member gets through their personal link."""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.errors import Forbidden
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.consultations.models import Answer, Consultation
from services.campaign.consultations.results import show_results
from services.campaign.consultations.schemas import QuestionResponse
from services.campaign.consultations.use_cases import FORMER_MEMBER
from services.campaign.members.former_members import has_left
from services.campaign.members.known_members import resolve_known_members


def show_question(
    session: Session, tree: Tree, consultation: Consultation, member_id: UUID
) -> QuestionResponse:
    """Return the question, whether the member has answered, and any published results."""
    current_id = resolve_known_members(session, {"member_id": member_id})[member_id]
    if current_id is None or has_left(session, current_id):
        raise Forbidden(FORMER_MEMBER)
    query = select(Answer.id).where(
        Answer.consultation_id == consultation.id, Answer.member_id == current_id
    )
    has_answered = session.scalar(query) is not None
    answers = counts = None
    if consultation.results is not None:
        results = show_results(session, tree, consultation, consultation.unit)
        answers, counts = results.answers, results.counts
    return from_attributes(
        QuestionResponse,
        consultation,
        unit_name=tree.check_known(consultation.unit).name,
        has_answered=has_answered,
        answers=answers,
        counts=counts,
    )

"""A member's view of consultations, through their personal link or on their own pages."""

from datetime import timedelta
from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra import clock
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.consultations.models import AskedUnit, Consultation
from services.campaign.consultations.results import show_results
from services.campaign.consultations.schemas import OwnQuestionResponse, QuestionResponse
from services.campaign.consultations.use_cases import has_answered

VISIBLE_AFTER_CLOSE = timedelta(days=30)


def list_own_questions(
    session: Session, tree: Tree, member_id: UUID, unit: str
) -> list[OwnQuestionResponse]:
    """Return the open and recently closed consultations that ask a unit, last to close first."""
    now = clock.now()
    is_asked = exists().where(
        AskedUnit.consultation_id == Consultation.id, AskedUnit.unit.in_(tree.path(unit))
    )
    query = select(Consultation).where(
        is_asked,
        Consultation.withdrawal_reason.is_(None),
        Consultation.opens_at <= now,
        Consultation.closes_at > now - VISIBLE_AFTER_CLOSE,
    )
    return [
        OwnQuestionResponse(id=each.id, **vars(show_question(session, tree, each, member_id)))
        for each in session.scalars(query.order_by(Consultation.closes_at.desc(), Consultation.id))
    ]


def show_question(
    session: Session, tree: Tree, consultation: Consultation, member_id: UUID
) -> QuestionResponse:
    """Return the question, whether the member has answered, and any published results."""
    answers = counts = None
    if consultation.results is not None:
        results = show_results(session, tree, consultation, consultation.unit)
        answers, counts = results.answers, results.counts
    return from_attributes(
        QuestionResponse,
        consultation,
        unit_name=tree.check_known(consultation.unit).name,
        has_answered=has_answered(session, consultation.id, member_id),
        answers=answers,
        counts=counts,
    )

"""Members use a consultation's link to read the question and answer it once."""

from dataclasses import replace
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.errors import Forbidden
from infra.organisation.tree import Tree
from infra.schema import from_attributes
from services.campaign.consultations.models import Answer, Consultation
from services.campaign.consultations.results import show_results
from services.campaign.consultations.schemas import ConsultationAnswerRequest, QuestionReply
from services.campaign.consultations.use_cases import answer_consultation
from services.campaign.members.known_members import resolve_known_members, units_of_members


def show_question(
    session: Session, tree: Tree, consultation: Consultation, member_id: UUID | None, unit: str
) -> QuestionReply:
    """The question, and the results once they are published.

    It says whether the member has answered, if a link from `unit` names one.
    """
    has_answered = False
    if member_id is not None:
        current_id, _ = _find_member(session, tree, member_id, unit)
        query = select(Answer.id).where(
            Answer.consultation_id == consultation.id, Answer.member_id == current_id
        )
        has_answered = session.scalar(query) is not None
    answers = counts = None
    if consultation.results is not None:
        results = show_results(session, tree, consultation, consultation.unit)
        answers, counts = results.answers, results.counts
    return from_attributes(
        QuestionReply,
        consultation,
        unit_name=tree.check_known(consultation.unit).name,
        has_answered=has_answered,
        answers=answers,
        counts=counts,
    )


def answer_as_member(
    session: Session,
    tree: Tree,
    consultation_id: UUID,
    request: ConsultationAnswerRequest,
    member_id: UUID,
    unit: str,
) -> tuple[Answer, bool]:
    """As `answer_consultation`, for the member of a link from `unit`.

    The answer counts where the member is now, who may have moved since.
    """
    current_id, current_unit = _find_member(session, tree, member_id, unit)
    answering = replace(request, member_id=current_id, unit=current_unit)
    return answer_consultation(session, tree, consultation_id, answering)


def _find_member(session: Session, tree: Tree, member_id: UUID, unit: str) -> tuple[UUID, str]:
    """The member's id and unit after merges and moves.

    Raises Forbidden if the member was erased, or is outside `unit`: its callers can create links,
    and would learn whether members of other units have answered.
    """
    current_id = resolve_known_members(session, {"member_id": member_id})[member_id]
    if current_id is None:
        raise Forbidden("The owner of this link is no longer a member.")
    current_unit = units_of_members(session, [current_id]).get(current_id, unit)
    if not tree.within(current_unit, unit):
        raise Forbidden("The member is in a unit that the link does not reach.")
    return current_id, current_unit

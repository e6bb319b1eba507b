"""The answer that a unit's board owes the members after a consultation has closed."""

from collections import defaultdict
from datetime import date

from sqlalchemy import and_, exists, select
from sqlalchemy.orm import Session

from infra.contracts.weeks import Group
from infra.core.errors import Conflict
from infra.database.queries import subtree_condition
from infra.domain.takedowns import check_not_reserved
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from services.campaign.consultations.events import BoardAnswerPublished
from services.campaign.consultations.models import AskedUnit, Consultation
from services.campaign.consultations.schemas import LatestBoardAnswer

UNANSWERED_CONDITION = and_(
    Consultation.answer_due_on.is_not(None), Consultation.answered_on.is_(None)
)


def publish_board_answer(session: Session, consultation: Consultation, text: str) -> None:
    """Store the board's answer, which mail then sends to everybody who was asked.

    A repeat does nothing, and another text raises Conflict. The caller must hold the
    consultation's row lock.
    """
    if consultation.answer_due_on is None:
        raise Conflict(
            "consultation_not_closed", "The consultation has no result. Answer after it has closed."
        )
    if consultation.answer_text == text:
        return
    if consultation.answer_text is not None:
        raise Conflict(
            "already_recorded", "The board has already answered. The first answer stays."
        )
    check_not_reserved("text", text)
    today = clock.today()
    consultation.answer_text = text
    consultation.answered_on = today
    event = BoardAnswerPublished(
        consultation_id=consultation.id,
        unit=consultation.unit,
        units=consultation.units,
        opened_at=consultation.opening,
        answered_on=today,
        on_time=today <= consultation.answer_due_on,
    )
    outbox.append(session, event)


def answering_unit(tree: Tree, unit: str) -> str:
    """Return who answers a unit's consultations: the unit, or a unit above if it has closed."""
    return next((code for code in tree.path(unit) if tree.check_known(code).open), ROOT)


def unanswered_by_unit(session: Session, tree: Tree, unit: str) -> dict[str, Group]:
    """Return how many answers each unit in a subtree owes, and when the first of them is due."""
    query = select(Consultation.unit, Consultation.answer_due_on).where(
        UNANSWERED_CONDITION, subtree_condition(Consultation.unit, tree, unit)
    )
    due: dict[str, list[date]] = defaultdict(list)
    for code, due_on in session.execute(query):
        if due_on is not None:
            due[answering_unit(tree, code)].append(due_on)
    return {code: Group(count=len(days), first_on=min(days)) for code, days in due.items()}


def latest_board_answer(session: Session, tree: Tree, unit: str) -> LatestBoardAnswer | None:
    """Return the latest answer to a consultation in which all members of `unit` were asked."""
    asked_condition = exists().where(
        AskedUnit.consultation_id == Consultation.id, AskedUnit.unit.in_(tree.path(unit))
    )
    query = select(Consultation).where(asked_condition, Consultation.answered_on.is_not(None))
    order = (Consultation.answered_on.desc(), Consultation.closes_at.desc(), Consultation.id)
    latest = session.scalar(query.order_by(*order).limit(1))
    if latest is None or latest.board_answer is None:
        return None
    name = tree.check_known(latest.unit).name
    return LatestBoardAnswer(question=latest.question, unit_name=name, **vars(latest.board_answer))

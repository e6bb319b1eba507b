"""Lists consultations: a unit's for its officers, and those that ask a member for that member."""

from collections.abc import Sequence
from datetime import timedelta

from sqlalchemy import ColumnElement, Text, cast, exists, func, or_, select
from sqlalchemy.orm import Session, selectinload

from infra.database.paging import Page, page
from infra.database.queries import bool_filter, related_unit_condition, subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.consultations.board_answers import UNANSWERED_CONDITION, answering_unit
from services.campaign.consultations.models import AskedUnit, Consultation
from services.campaign.consultations.results import show_question
from services.campaign.consultations.schemas import (
    ConsultationsQuery,
    OwnQuestionResponse,
)
from services.campaign.known_members import (
    CurrentMember,
    MemberUnit,
    unit_recorded_at,
)

VISIBLE_AFTER_ANSWER = timedelta(days=30)
"""How long members see a result after the board's answer, or after that answer was due."""


def list_consultations(
    session: Session, tree: Tree, query: ConsultationsQuery
) -> Page[Consultation]:
    """Return the consultations addressed to a unit, its ancestors or its descendants.

    They are sorted by opening time, latest first. Drafts of the units above are left out, and so
    are drafts that were discarded. `query.local` selects those that ask only units below the unit.
    """
    related_condition = _asks_condition(related_unit_condition(AskedUnit.unit, tree, query.unit))
    asks_whole_unit_condition = _asks_condition(AskedUnit.unit.in_(tree.path(query.unit)))
    from_subtree_condition = subtree_condition(Consultation.unit, tree, query.unit)
    visible_draft_condition = from_subtree_condition & Consultation.withdrawal_reason.is_(None)
    statement = select(Consultation).where(
        related_condition,
        bool_filter(~asks_whole_unit_condition, query.local),
        ~Consultation.is_draft | visible_draft_condition,
    )
    if query.unanswered is not None:
        owed_condition = _board_owes_answer_condition(tree, query.unit)
        statement = statement.where(bool_filter(owed_condition, query.unanswered))
    if query.status is not None:
        statement = statement.where(*_status_conditions(query.status))
    statement = statement.options(selectinload(Consultation.statements))
    return page(session, statement, (Consultation.opens_at, Consultation.id), query)


def _asks_condition(unit_condition: ColumnElement[bool]) -> ColumnElement[bool]:
    """SQL condition: the consultation is addressed to a unit that fits `unit_condition`."""
    return exists().where(AskedUnit.consultation_id == Consultation.id, unit_condition)


def _board_owes_answer_condition(tree: Tree, unit: str) -> ColumnElement[bool]:
    """SQL condition: the unit's board has yet to answer the consultation's result.

    A board answers its own unit's consultations, and those of closed units below it.
    """
    answered_for = [code for code in tree.subtree(unit) if answering_unit(tree, code) == unit]
    return UNANSWERED_CONDITION & Consultation.unit.in_(answered_for)


def _status_conditions(status: str) -> list[ColumnElement[bool]]:
    """Return the SQL conditions under which `Consultation.status` has the given value."""
    if status == "withdrawn":
        return [Consultation.withdrawal_reason.is_not(None)]
    now = clock.now()
    time_conditions: dict[str, list[ColumnElement[bool]]] = {
        "draft": [],
        "planned": [Consultation.opens_at > now],
        "open": [Consultation.opens_at <= now, Consultation.closes_at > now],
        "closed": [Consultation.closes_at <= now],
    }
    return [
        Consultation.withdrawal_reason.is_(None),
        bool_filter(Consultation.is_draft.is_(True), status == "draft"),
        *time_conditions[status],
    ]


def list_own_questions(
    session: Session, tree: Tree, member: CurrentMember
) -> list[OwnQuestionResponse]:
    """Return a member's open consultations and still visible results, latest closing first.

    A consultation asks the unit that the member had when it opened. SQL first finds the candidates,
    which ask any unit that the member has ever had, and `_is_asked` then checks each of them.
    """
    units_ever = session.scalars(select(MemberUnit.unit).filter_by(member_id=member.id)).all()
    candidates = select(Consultation).where(
        _may_ask_condition(tree, units_ever),
        ~Consultation.is_draft,
        Consultation.withdrawal_reason.is_(None),
        Consultation.opens_at <= clock.now(),
        _still_visible_condition(),
    )
    ordered = candidates.order_by(Consultation.closes_at.desc(), Consultation.id)
    questions = []
    for consultation in session.scalars(ordered):
        if _is_asked(session, tree, consultation, member):
            question = show_question(session, tree, consultation, member.id)
            questions.append(OwnQuestionResponse(id=consultation.id, **vars(question)))
    return questions


def _may_ask_condition(tree: Tree, units: Sequence[str]) -> ColumnElement[bool]:
    """SQL condition: one of `units` lies within an asked unit, or did so at the opening."""
    units_and_ancestors = {code for unit in units for code in tree.path(unit)}
    within_now_condition = _asks_condition(AskedUnit.unit.in_(units_and_ancestors))
    # A unit can have moved to another parent since the opening. `units_at_opening` is a JSON list,
    # which is searched as text, with the quotes, so that "1280" does not match "1280-a".
    list_as_text = cast(Consultation.units_at_opening, Text)
    within_then_conditions = [list_as_text.contains(f'"{unit}"') for unit in units]
    return or_(within_now_condition, *within_then_conditions)


def _still_visible_condition() -> ColumnElement[bool]:
    """SQL condition: the consultation has not closed, or VISIBLE_AFTER_ANSWER has not passed."""
    today = clock.today()
    # Both columns are NULL until the close. The fallback to today keeps such a consultation.
    answer_day = func.coalesce(Consultation.answered_on, Consultation.answer_due_on, today)
    return answer_day > today - VISIBLE_AFTER_ANSWER


def _is_asked(
    session: Session, tree: Tree, consultation: Consultation, member: CurrentMember
) -> bool:
    """Return whether, at the opening, the member was confirmed and belonged to an asked unit."""
    if not consultation.admits(member.confirmed_at):
        return False
    unit_at_opening = unit_recorded_at(session, member.id, consultation.opening)
    return consultation.asks(tree, unit_at_opening)

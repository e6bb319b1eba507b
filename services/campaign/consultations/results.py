"""Lists consultations and shows their results, to officers and to the members who are asked."""

from collections.abc import Sequence
from datetime import timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import Text, cast, exists, func, or_, select
from sqlalchemy.orm import Session, selectinload

from infra.database.paging import Page, page
from infra.database.queries import bool_filter, related_unit_condition, subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes, schema_of
from services.campaign.consultations.ballots import BallotBox, has_answered
from services.campaign.consultations.board_answers import UNANSWERED_CONDITION, answering_unit
from services.campaign.consultations.models import AskedUnit, Consultation
from services.campaign.consultations.schemas import (
    ConsultationResponse,
    ConsultationsQuery,
    OwnQuestionResponse,
    QuestionResponse,
    ResultsResponse,
    StatementResponse,
    StatementResult,
)
from services.campaign.known_members import (
    CurrentMember,
    MemberUnit,
    has_imposed_address,
    unit_recorded_at,
)

VISIBLE_AFTER_ANSWER = timedelta(days=30)
"""How long members see a result after the board's answer, or after that answer was due."""


def describe_consultation(tree: Tree, consultation: Consultation) -> ConsultationResponse:
    statements = _describe_statements(tree, consultation)
    return from_attributes(ConsultationResponse, consultation, statements=statements)


def _describe_statements(tree: Tree, consultation: Consultation) -> list[StatementResponse]:
    described = []
    for statement in consultation.statements:
        name = tree.check_known(statement.origin_unit).name if statement.origin_unit else None
        described.append(from_attributes(StatementResponse, statement, origin_unit_name=name))
    return described


def list_consultations(
    session: Session, tree: Tree, query: ConsultationsQuery
) -> Page[Consultation]:
    """Return the consultations addressed to a unit, its ancestors or its descendants.

    They are sorted by opening time, latest first. Drafts of the units above are left out, and so
    are drafts that were discarded.
    """
    related_condition = related_unit_condition(AskedUnit.unit, tree, query.unit)
    asks_condition = exists().where(AskedUnit.consultation_id == Consultation.id)
    local_condition = ~asks_condition.where(AskedUnit.unit.in_(tree.path(query.unit)))
    statement = select(Consultation).where(
        asks_condition.where(related_condition), bool_filter(local_condition, query.local)
    )
    from_subtree_condition = subtree_condition(Consultation.unit, tree, query.unit)
    statement = statement.where(
        ~Consultation.is_draft | (from_subtree_condition & Consultation.withdrawal_reason.is_(None))
    ).options(selectinload(Consultation.statements))
    if query.unanswered is not None:
        units = [
            unit for unit in tree.subtree(query.unit) if answering_unit(tree, unit) == query.unit
        ]
        answer_owed_condition = UNANSWERED_CONDITION & Consultation.unit.in_(units)
        statement = statement.where(bool_filter(answer_owed_condition, query.unanswered))
    now = clock.now()
    if query.status == "withdrawn":
        statement = statement.where(Consultation.withdrawal_reason.is_not(None))
    elif query.status is not None:
        statement = statement.where(
            Consultation.withdrawal_reason.is_(None),
            bool_filter(Consultation.is_draft.is_(True), query.status == "draft"),
        )
    if query.status == "planned":
        statement = statement.where(Consultation.opens_at > now)
    elif query.status == "open":
        statement = statement.where(Consultation.opens_at <= now, Consultation.closes_at > now)
    elif query.status == "closed":
        statement = statement.where(Consultation.closes_at <= now)
    return page(session, statement, (Consultation.opens_at, Consultation.id), query)


def show_results(session: Session, tree: Tree, consultation: Consultation) -> ResultsResponse:
    """Return a consultation's result. Until the close, it has only the number of answers."""
    so_far = select(BallotBox.answers).filter_by(consultation_id=consultation.id)
    final = consultation.results
    answers, *counts = final or [session.scalar(so_far), *[None] * len(consultation.options)]
    stored = consultation.statement_result
    result = schema_of(StatementResult, ignore_unknown=True).load(stored) if stored else None
    return from_attributes(
        ResultsResponse,
        consultation,
        name=tree.check_known(consultation.unit).name,
        answers=answers or 0,
        counts=counts,
        is_final=consultation.results is not None,
        consultation_id=consultation.id,
        statements=_describe_statements(tree, consultation),
        statement_result=result,
    )


def results_table(results: ResultsResponse) -> list[Sequence[Any]]:
    """Return a header, and one row with the options' counts or one row for each statement."""
    if results.kind == "statements":
        return _statements_table(results)
    row = (results.unit, results.name, results.answers, *results.counts)
    return [("unit", "name", "answers", *results.options), row]


def _statements_table(results: ResultsResponse) -> list[Sequence[Any]]:
    groups = ("larger_group_agree_percent", "smaller_group_agree_percent")
    rows: list[Sequence[Any]] = [
        ("statement", "agree_percent", "disagree_percent", "pass_percent", *groups)
    ]
    texts = {statement.id: statement.text for statement in results.statements}
    if results.statement_result:
        for statement_shares in results.statement_result.shares:
            shares = (
                statement_shares.agree,
                statement_shares.disagree,
                statement_shares.passed,
                *(statement_shares.group_agree or (None, None)),
            )
            rows.append((texts[statement_shares.statement_id], *shares))
    return rows


def list_own_questions(
    session: Session, tree: Tree, member: CurrentMember
) -> list[OwnQuestionResponse]:
    """Return a member's open consultations and still visible results, latest closing first."""
    now = clock.now()
    units = session.scalars(select(MemberUnit.unit).filter_by(member_id=member.id)).all()
    recorded = cast(Consultation.units_at_opening, Text)
    asked_condition = exists().where(
        AskedUnit.consultation_id == Consultation.id,
        AskedUnit.unit.in_({code for unit in units for code in tree.path(unit)}),
    )
    today = clock.today()
    answer_day = func.coalesce(Consultation.answered_on, Consultation.answer_due_on, today)
    query = select(Consultation).where(
        or_(asked_condition, *(recorded.contains(f'"{unit}"') for unit in units)),
        ~Consultation.is_draft,
        Consultation.withdrawal_reason.is_(None),
        Consultation.opens_at <= now,
        answer_day > today - VISIBLE_AFTER_ANSWER,
    )
    return [
        OwnQuestionResponse(
            id=consultation.id, **vars(show_question(session, tree, consultation, member.id))
        )
        for consultation in session.scalars(
            query.order_by(Consultation.closes_at.desc(), Consultation.id)
        )
        if consultation.admits(member.confirmed_at)
        and consultation.asks(tree, unit_recorded_at(session, member.id, consultation.opening))
    ]


def show_question(
    session: Session, tree: Tree, consultation: Consultation, member_id: UUID
) -> QuestionResponse:
    """Return the question, whether the member has answered, and any published results."""
    answers = None
    counts = None
    statement_result = None
    if consultation.results is not None or consultation.kind == "statements":
        results = show_results(session, tree, consultation)
        answers = results.answers
        counts = results.counts
        statement_result = results.statement_result
    return from_attributes(
        QuestionResponse,
        consultation,
        unit_name=tree.check_known(consultation.unit).name,
        has_answered=has_answered(session, consultation.id, member_id),
        has_imposed_address=has_imposed_address(session, [member_id], consultation.opening),
        answers=answers,
        counts=counts,
        statements=_describe_statements(tree, consultation),
        statement_result=statement_result,
    )

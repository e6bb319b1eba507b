"""Turns a consultation and its result into responses and tables, for officers and members."""

from collections.abc import Sequence
from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from infra.validation.schema import from_attributes, schema_of
from services.campaign.consultations.ballots import BallotBox, has_answered
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.schemas import (
    ConsultationResponse,
    QuestionResponse,
    ResultsResponse,
    StatementResponse,
    StatementResult,
)
from services.campaign.imposed_addresses import has_imposed_address


def describe_consultation(tree: Tree, consultation: Consultation) -> ConsultationResponse:
    statements = _describe_statements(tree, consultation)
    return from_attributes(ConsultationResponse, consultation, statements=statements)


def _describe_statements(tree: Tree, consultation: Consultation) -> list[StatementResponse]:
    described = []
    for statement in consultation.statements:
        name = tree.check_known(statement.origin_unit).name if statement.origin_unit else None
        described.append(from_attributes(StatementResponse, statement, origin_unit_name=name))
    return described


def show_results(session: Session, tree: Tree, consultation: Consultation) -> ResultsResponse:
    """Return a consultation's result. Until the close, it has only the number of answers."""
    answers = consultation.ballot_count
    if answers is None:
        so_far = select(BallotBox.answers).filter_by(consultation_id=consultation.id)
        answers = session.scalar(so_far) or 0
    stored = consultation.statement_result
    result = schema_of(StatementResult, ignore_unknown=True).load(stored) if stored else None
    return from_attributes(
        ResultsResponse,
        consultation,
        name=tree.check_known(consultation.unit).name,
        answers=answers,
        counts=consultation.option_counts,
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


def show_question(
    session: Session, tree: Tree, consultation: Consultation, member_id: UUID
) -> QuestionResponse:
    """Return the question, whether the member has answered, and any published results.

    Before the close, a consultation with statements also shows how many have answered so far.
    `has_imposed_address` says that the member cannot answer, because somebody else has changed
    their e-mail address, or how they sign in, since the opening.
    """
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

"""Changes a draft's question and statements. Callers must hold the consultation's row lock."""

from datetime import date
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.idempotent_create import ID_IN_USE
from infra.errors import Conflict, NotFound, invalid
from infra.ids import new_id
from services.campaign.consultations.models import Consultation, Statement
from services.campaign.consultations.schemas import MAX_STATEMENTS


def add_statement(
    session: Session,
    consultation: Consultation,
    text: str,
    *,
    origin: str = "board",
    origin_unit: str | None = None,
    origin_on: date | None = None,
    statement_id: UUID | None = None,
) -> Statement:
    """Add a statement at the end of a draft. A repeat with the same id and text adds nothing.

    Raises Conflict unless the consultation is a draft, and Invalid if the draft is full or already
    has the text.
    """
    if statement_id and (stored := session.get(Statement, statement_id)):
        if (stored.consultation_id, stored.text) != (consultation.id, text):
            raise Conflict("id_in_use", ID_IN_USE)
        return stored
    consultation.check_draft()
    statements = consultation.statements
    if len(statements) >= MAX_STATEMENTS:
        raise invalid("text", f"The draft has {MAX_STATEMENTS} statements. Remove one first.")
    _check_new_text(consultation, text)
    statement = Statement(
        id=statement_id or new_id(),
        position=statements[-1].position + 1 if statements else 0,
        text=text,
        origin=origin,
        origin_unit=origin_unit,
        origin_on=origin_on,
    )
    statements.append(statement)
    session.flush()
    return statement


def reword_statement(consultation: Consultation, statement_id: UUID, text: str) -> None:
    statement = _find_statement(consultation, statement_id)
    if text != statement.text:
        _check_new_text(consultation, text)
        statement.text = text


def remove_statement(consultation: Consultation, statement_id: UUID) -> None:
    consultation.statements.remove(_find_statement(consultation, statement_id))


def _find_statement(consultation: Consultation, statement_id: UUID) -> Statement:
    consultation.check_draft()
    for statement in consultation.statements:
        if statement.id == statement_id:
            return statement
    raise NotFound("The draft has no such statement.")


def _check_new_text(consultation: Consultation, text: str) -> None:
    if any(each.text == text for each in consultation.statements):
        raise invalid("text", "The draft already has this statement. Reword it, or leave it out.")

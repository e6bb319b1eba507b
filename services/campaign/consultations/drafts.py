"""Changes the statements of a draft consultation. Callers must hold the consultation's row lock."""

from datetime import date
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import NotFound, invalid
from infra.core.ids import new_id
from infra.database.idempotent_create import create_one, digest_of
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
    index: int | None = None,
) -> Statement:
    """Add a statement to a draft, by default last. A repeat with the same id and text adds nothing.

    Raises Conflict unless the consultation is a draft, and Invalid if the draft is full or already
    has the text.
    """
    statements = consultation.statements
    earlier = statements[:index]
    position = earlier[-1].position + 1 if earlier else 0

    def check() -> None:
        consultation.require_draft()
        consultation.mark_edited()
        if len(statements) >= MAX_STATEMENTS:
            raise invalid("text", f"The draft has {MAX_STATEMENTS} statements. Remove one first.")
        _check_new_text(consultation, text)

    later = statements[len(earlier) :]
    statement = Statement(
        id=statement_id or new_id(),
        consultation_id=consultation.id,
        position=position,
        text=text,
        origin=origin,
        origin_unit=origin_unit,
        origin_on=origin_on,
        # A member's proposal comes without an id, and its wording must not outlast the proposal.
        digest=digest_of(text) if statement_id else None,
    )

    def is_replay(stored: Statement) -> bool:
        is_same_text = stored.digest == statement.digest if stored.digest else stored.text == text
        return is_same_text and stored.consultation_id == consultation.id

    created = create_one(session, statement, check=check, is_replay=is_replay)
    if created.is_new and later and later[0].position == position:
        for following in later:
            following.position += 1
        session.flush()
    session.expire(consultation, ["statements"])
    return session.get_one(Statement, statement.id)


def reword_statement(consultation: Consultation, statement_id: UUID, text: str) -> None:
    statement = _statement_to_edit(consultation, statement_id)
    if text != statement.text:
        _check_new_text(consultation, text)
        statement.text = text


def remove_statement(consultation: Consultation, statement_id: UUID) -> None:
    consultation.statements.remove(_statement_to_edit(consultation, statement_id))


def _statement_to_edit(consultation: Consultation, statement_id: UUID) -> Statement:
    consultation.require_draft()
    consultation.mark_edited()
    for statement in consultation.statements:
        if statement.id == statement_id:
            return statement
    raise NotFound("The draft has no such statement.")


def _check_new_text(consultation: Consultation, text: str) -> None:
    if any(statement.text == text for statement in consultation.statements):
        raise invalid("text", "The draft already has this statement. Reword it, or leave it out.")

"""Keeps proposals right when their consultation is withdrawn or taken down, or their unit closes.

Including a proposal in a draft consultation copies its text to a statement. To *release* the
proposal is to undo that link, so that it waits in the inbox of its `to_unit` again.
"""

from collections.abc import Sequence

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.database.job_records import skip_failed_records, take_first
from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.consultations.board_answers import answering_unit
from services.campaign.consultations.models import (
    DRAFT_LIFETIME,
    AskedUnit,
    Consultation,
    Statement,
)
from services.campaign.proposals.models import Proposal, lock_proposals


def take_down_statements(session: Session, unit: str, statements: Sequence[Statement]) -> None:
    """Overwrite a unit's statements, and the proposals that they were made from."""
    lock_proposals(session)
    for statement in statements:
        linked_condition = Proposal.statement_id == statement.id
        # A released proposal has lost its link to the statement, but still has the same text.
        same_text_condition = (Proposal.to_unit == unit) & (Proposal.text == statement.text)
        sources = update(Proposal).where(same_text_condition | linked_condition)
        session.execute(sources.values(text=REMOVED))
        statement.text = REMOVED
        statement.digest = None


def release_proposals(session: Session, consultation: Consultation) -> None:
    """Return a consultation's proposals to the inbox, because it will never have a result."""
    lock_proposals(session)
    ids = [statement.id for statement in consultation.statements]
    included = update(Proposal).where(Proposal.statement_id.in_(ids))
    session.execute(included.values(statement_id=None, handled_on=None))
    if consultation.opened_at is None:
        # No member has seen the statements, so delete those that were copied from proposals.
        # Otherwise a text would remain here after its author had deleted the proposal.
        consultation.statements = [
            statement for statement in consultation.statements if statement.origin == "board"
        ]


def delete_abandoned_draft(session: Session) -> bool:
    """Delete a draft that nobody edits, and release its proposals. Return whether there was one."""
    cutoff = clock.now() - DRAFT_LIFETIME
    abandoned = select(Consultation).where(
        Consultation.is_draft,
        Consultation.opens_at <= cutoff,  # In a draft, this is the time of its creation.
        Consultation.edited_on.is_(None) | (Consultation.edited_on < clock.day_of(cutoff)),
    )
    locking = abandoned.with_for_update(skip_locked=True)
    draft = take_first(session, locking, id_column=Consultation.id)
    if draft is None:
        return False
    release_proposals(session, draft)
    session.execute(delete(AskedUnit).filter_by(consultation_id=draft.id))
    session.delete(draft)
    return True


def hand_over_proposals(session: Session, closed_unit: str, to_unit: str) -> None:
    """Give another unit the proposals for which a closed unit still owed an outcome."""
    lock_proposals(session)
    # A closed unit cannot open its drafts, so the proposals in them are handed over too.
    drafts = select(Consultation).where(Consultation.unit == closed_unit, Consultation.is_draft)
    for draft in session.scalars(drafts).all():
        release_proposals(session, draft)
    waiting = update(Proposal).where(Proposal.to_unit == closed_unit, Proposal.waiting_condition())
    session.execute(waiting.values(to_unit=to_unit))


def pass_up_from_closed_units(session: Session, tree: Tree) -> None:
    """Give the proposals of units that closed without a merge to the nearest open unit above."""
    unhandled = select(Proposal.to_unit).where(Proposal.handled_on.is_(None)).distinct()
    for unit in skip_failed_records(session.scalars(unhandled).all(), Proposal.to_unit):
        nearest_open_unit = answering_unit(tree, unit)
        if nearest_open_unit != unit:
            hand_over_proposals(session, unit, nearest_open_unit)
            session.flush()  # An error must occur now, so that the job blames the right unit.

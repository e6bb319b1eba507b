"""Deletes proposals, and the statements made from them, after their retention period."""

from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from infra.database.job_records import take_batch
from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.campaign.consultations.models import Consultation, Statement
from services.campaign.proposals.models import Proposal, lock_proposals

DELETE_BATCH_SIZE = 500


def delete_expired(session: Session) -> bool:
    """Delete a batch of proposals past their retention period. Returns whether more may remain."""
    lock_proposals(session)
    expired = select(Proposal.id).where(Proposal.week < clock.today() - RETENTION.proposals)
    ids = take_batch(session, expired.limit(DELETE_BATCH_SIZE), id_column=Proposal.id)
    session.execute(delete(Proposal).where(Proposal.id.in_(ids)))
    _overwrite_expired_statements(session)
    return len(ids) == DELETE_BATCH_SIZE


def _overwrite_expired_statements(session: Session) -> None:
    """Overwrite the statements that were copied from proposals which no longer exist.

    This waits until the consultation has been closed for the proposals' retention period.
    """
    old = select(Consultation.id).where(Consultation.closes_at < clock.now() - RETENTION.proposals)
    copies = update(Statement).where(
        Statement.consultation_id.in_(old),
        Statement.origin != "board",
        Statement.text != REMOVED,
        ~exists().where(Proposal.statement_id == Statement.id),
    )
    session.execute(copies.values(text=REMOVED))

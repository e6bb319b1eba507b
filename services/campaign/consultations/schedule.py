"""Opens and closes consultations on schedule, and publishes the events."""

from datetime import datetime, timedelta
from typing import Any

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.job_records import take_first
from infra.events import outbox
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from infra.validation.schema import from_attributes
from services.campaign.consultations.ballots import delete_ballots
from services.campaign.consultations.events import ConsultationClosed, OptionCount
from services.campaign.consultations.kinds import ballot_counter
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.results import show_results
from services.campaign.consultations.schemas import ResultsResponse
from services.campaign.consultations.use_cases import publish_opened


def open_or_close_one(session: Session, tree: Tree, cipher: Cipher) -> bool:
    """Open or close the next consultation that is due. Return False if none was due."""
    now = clock.now()
    return _open_one(session, now) or _close_one(session, tree, cipher, now)


def close_early(session: Session, tree: Tree, cipher: Cipher, consultation: Consultation) -> None:
    """Close an open consultation now, and publish its results. Does nothing if it is closed.

    The caller must hold the consultation's row lock.
    """
    if consultation.status in ("draft", "planned", "withdrawn"):
        raise Conflict(
            "consultation_not_open",
            f"The consultation is {consultation.status}. Only an open one can close.",
        )
    if consultation.status == "open":
        publish_opened(session, consultation, consultation.opens_at)
        consultation.closes_at = clock.now()
        _close(session, tree, cipher, consultation, consultation.closes_at)


def _open_one(session: Session, now: datetime) -> bool:
    due = select(Consultation).where(
        ~Consultation.is_draft,
        Consultation.opened_at.is_(None),
        Consultation.withdrawal_reason.is_(None),
        Consultation.opens_at <= now,
    )
    consultation = _lock_first(session, due.order_by(Consultation.opens_at, Consultation.id))
    if consultation is None:
        return False
    publish_opened(session, consultation, consultation.opens_at)
    return True


def _close_one(session: Session, tree: Tree, cipher: Cipher, now: datetime) -> bool:
    due = select(Consultation).where(
        Consultation.closed_at.is_(None),
        Consultation.withdrawal_reason.is_(None),
        Consultation.opened_at.is_not(None),
        Consultation.closes_at <= now,
    )
    consultation = _lock_first(session, due.order_by(Consultation.closes_at, Consultation.id))
    if consultation is None:
        return False
    _close(session, tree, cipher, consultation, now)
    return True


def _close(
    session: Session, tree: Tree, cipher: Cipher, consultation: Consultation, now: datetime
) -> None:
    ballot_counter(session, cipher, consultation).store_result()
    consultation.closed_at = now
    consultation.answer_due_on = clock.day_of(now) + timedelta(days=PROGRAMME.board_answer_days)
    delete_ballots(session, consultation.id)
    outbox.append(session, _closed_event(show_results(session, tree, consultation)))


def _lock_first(session: Session, due: Select[Any]) -> Consultation | None:
    """Lock and return the first due consultation that is not already locked."""
    return take_first(session, due.with_for_update(skip_locked=True), id_column=Consultation.id)


def _closed_event(result: ResultsResponse) -> ConsultationClosed:
    counts = [
        OptionCount(unit=result.unit, option=option, count=count)
        for option, count in enumerate(result.counts)
        if count is not None
    ]
    return from_attributes(ConsultationClosed, result, results=counts)

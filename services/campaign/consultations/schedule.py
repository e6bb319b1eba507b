"""Opens and closes consultations on schedule, and publishes the events."""

from datetime import datetime, timedelta
from typing import Any

import orjson
from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.job_records import take_first
from infra.domain.programme.current import PROGRAMME
from infra.domain.tree import ROOT, Tree
from infra.errors import Conflict
from infra.events import outbox
from infra.security.encryption import Cipher
from services.campaign.consultations.ballots import delete_ballots, statement_sums
from services.campaign.consultations.common_ground import summarise
from services.campaign.consultations.events import ConsultationClosed, OptionCount
from services.campaign.consultations.models import Consultation, Results
from services.campaign.consultations.results import final_results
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
    consultation.results = final_results(session, tree, cipher, consultation)
    if not consultation.options:
        statement_ids = [each.id for each in consultation.statements]
        result = summarise(statement_ids, statement_sums(session, cipher, consultation))
        consultation.statement_result = orjson.loads(orjson.dumps(result))
    consultation.closed_at = now
    consultation.answer_due_on = clock.day_of(now) + timedelta(days=PROGRAMME.board_answer_days)
    delete_ballots(session, consultation.id)
    outbox.append(session, _closed_event(tree, consultation, consultation.results))


def _lock_first(session: Session, due: Select[Any]) -> Consultation | None:
    """Lock and return the first due consultation that is not already locked."""
    return take_first(session, due.with_for_update(skip_locked=True), Consultation.id)


def _closed_event(tree: Tree, consultation: Consultation, results: Results) -> ConsultationClosed:
    published = []
    for unit in [ROOT, *(node.code for node in tree if node.kind == "district")]:
        for option, count in enumerate(results.get(unit, [0])[1:]):
            if count is not None:
                published.append(OptionCount(unit=unit, option=option, count=count))
    answers = results.get(ROOT, [0])[0] or 0
    return ConsultationClosed(
        consultation_id=consultation.id, unit=consultation.unit, answers=answers, results=published
    )

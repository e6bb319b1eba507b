"""Plans, opens, withdraws and takes down consultations.

Every consultation is first stored as a draft. If the request has times, the draft is scheduled at
once. Otherwise officers edit its statements, and schedule it later with `open_draft`.
"""

from datetime import UTC, datetime

from sqlalchemy import delete
from sqlalchemy.orm import Session

from infra.core.errors import invalid, recheck_after_pending_events
from infra.database import Created, insert_ignore
from infra.database.idempotent_create import create_one, digest
from infra.domain.organisation.units import load_tree
from infra.domain.takedowns import REMOVED
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from services.campaign.consultations.ballots import delete_ballots
from services.campaign.consultations.drafts import add_statement
from services.campaign.consultations.events import ConsultationOpened, ConsultationWithdrawn
from services.campaign.consultations.models import MAX_DURATION, AskedUnit, Consultation, Statement
from services.campaign.consultations.schemas import (
    MIN_STATEMENTS,
    ConsultationRequest,
    OpenConsultationRequest,
)


def plan_consultation(
    session: Session, tree: Tree, request: ConsultationRequest
) -> Created[Consultation]:
    """Create a consultation, or a draft if it has no times. It opens if `opens_at` has passed."""
    now = clock.now()
    draft = Consultation(
        id=request.id,
        unit=request.unit,
        question=request.question,
        options=request.options or [],
        units=request.units or [request.unit],
        opens_at=now,  # A draft's times are placeholders, until `_schedule` replaces them.
        closes_at=now,
        is_draft=True,
        digest=digest(request),
    )
    created = create_one(
        session,
        draft,
        check=lambda: _check_request(tree, request),
        is_replay=lambda stored: stored.digest == draft.digest,
    )
    # A new `created.value` is not attached to the session, so changes to it would not be saved.
    consultation = session.get_one(Consultation, request.id)
    if created.is_new:
        for text in request.statements or ():
            add_statement(session, consultation, text)
        _ask_units(session, tree, consultation, consultation.units)
        if request.opens_at and request.closes_at:
            _schedule(session, consultation, request.opens_at, request.closes_at)
    return Created(consultation, is_new=created.is_new)


def _check_request(tree: Tree, request: ConsultationRequest) -> None:
    tree.check_active_on(request.unit, clock.today())
    if request.options and request.statements:
        raise invalid("statements", "A consultation has options or statements. Leave one out.")
    needs_both_times = bool(request.options or request.opens_at or request.closes_at)
    if needs_both_times:
        for name in ("opens_at", "closes_at"):
            if getattr(request, name) is None:
                raise invalid(name, "Is missing. Only a draft with statements has no times.")


def _was_scheduled_with(stored: Consultation, opens_at: datetime, closes_at: datetime) -> bool:
    """Return whether an earlier request scheduled the consultation with these times.

    The close may have moved since. Suppose that it was scheduled for 20 May. After an extension,
    `extended_from` is 20 May. After an early close on 15 May, both `closes_at` and `closed_at` are
    15 May, and the scheduled time is lost, so any later time is accepted.
    """
    if stored.is_draft or stored.opens_at != opens_at:
        return False
    was_closed_early = stored.closed_at == stored.closes_at
    if was_closed_early and closes_at > stored.closes_at:
        return True
    scheduled_close = stored.extended_from or stored.closes_at
    return closes_at == scheduled_close


def open_draft(
    session: Session, tree: Tree, consultation: Consultation, request: OpenConsultationRequest
) -> None:
    """Freeze a draft's statements, and open it at `opens_at`. A repeated request does nothing.

    The caller must hold the consultation's row lock.
    """
    units = request.units or consultation.units
    has_same_times = _was_scheduled_with(consultation, request.opens_at, request.closes_at)
    is_repeated_request = has_same_times and units == consultation.units
    if is_repeated_request and consultation.status != "withdrawn":
        return
    consultation.require_draft()
    consultation.mark_edited()
    tree.check_active_on(consultation.unit, clock.today())
    _ask_units(session, tree, consultation, units)
    _schedule(session, consultation, request.opens_at, request.closes_at)


def _ask_units(session: Session, tree: Tree, consultation: Consultation, units: list[str]) -> None:
    """Set the units whose members are asked. They must lie within the unit that asks."""
    for index, unit in enumerate(units):
        tree.check_active_on(unit, clock.today(), f"units.{index}")
        if not tree.within(unit, consultation.unit):
            raise recheck_after_pending_events(
                invalid(f"units.{index}", "Choose the consultation's `unit` or a unit below it.")
            )
    consultation.units = units
    session.execute(delete(AskedUnit).where(AskedUnit.consultation_id == consultation.id))
    asked_units = [AskedUnit(consultation_id=consultation.id, unit=unit) for unit in units]
    insert_ignore(session, AskedUnit, asked_units, returning="unit")


def _schedule(
    session: Session, consultation: Consultation, opens_at: datetime, closes_at: datetime
) -> None:
    """Turn a draft into a planned consultation, or an open one if `opens_at` has passed."""
    now = clock.now()
    if abs(opens_at - now) > MAX_DURATION:
        raise invalid("opens_at", "The instant is more than a year from now. Use a nearer one.")
    if closes_at <= max(now, opens_at):
        raise invalid(
            "closes_at", "The instant is in the past, or before `opens_at`. Use a later one."
        )
    if closes_at - opens_at > MAX_DURATION:
        raise invalid(
            "closes_at", "The instant is more than a year after `opens_at`. Use an earlier one."
        )
    if consultation.kind == "statements" and len(consultation.statements) < MIN_STATEMENTS:
        raise invalid("statements", f"There are fewer than {MIN_STATEMENTS} statements. Add more.")
    consultation.is_draft = False
    consultation.opens_at = opens_at.astimezone(UTC)
    consultation.closes_at = closes_at.astimezone(UTC)
    if opens_at <= now:
        publish_opened(session, consultation, now)


def publish_opened(session: Session, consultation: Consultation, opened_at: datetime) -> None:
    """Record which units are asked and publish ConsultationOpened, unless that is done.

    The caller must hold the consultation's row lock.
    """
    if consultation.opened_at is None:
        consultation.opened_at = opened_at
        if ROOT not in consultation.units:
            tree = load_tree(session)
            asked = (unit.code for unit in tree if consultation.asks(tree, unit.code))
            consultation.units_at_opening = sorted(asked)
        outbox.append(
            session, ConsultationOpened(consultation_id=consultation.id, unit=consultation.unit)
        )


def withdraw_consultation(session: Session, consultation: Consultation, reason: str) -> None:
    """Withdraw a consultation and delete its answers.

    The caller must hold the consultation's row lock.
    """
    is_withdrawn_now = consultation.withdraw(reason)
    if is_withdrawn_now:
        delete_ballots(session, consultation.id)
        outbox.append(
            session, ConsultationWithdrawn(consultation_id=consultation.id, unit=consultation.unit)
        )


def take_down_texts(consultation: Consultation, part: str) -> list[Statement]:
    """Replace the texts that `part` names with "Removed", except for statements.

    `part` is "all", "question", "board_answer" or a statement's id. The statements that it names
    are returned unchanged. The caller passes them to `take_down_statements`, which needs their
    texts in order to find the proposals that they were made from.
    """
    statements = [
        statement for statement in consultation.statements if part in ("all", str(statement.id))
    ]
    if part == "all":
        consultation.question = REMOVED
        consultation.options = [REMOVED] * len(consultation.options)
        if consultation.answer_text:
            consultation.answer_text = REMOVED
        if consultation.withdrawal_reason:
            consultation.withdrawal_reason = REMOVED
    elif part == "question":
        consultation.question = REMOVED
    elif part == "board_answer" and consultation.answer_text:
        consultation.answer_text = REMOVED
    elif not statements:
        raise invalid("part", "The consultation has no such text. Choose one that it has.")
    return statements

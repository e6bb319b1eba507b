from datetime import UTC
from operator import attrgetter
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.database.idempotent_create import create_one
from infra.database.queries import get_row
from infra.domain.tree import ROOT, Tree
from infra.errors import Conflict, Forbidden, based_on_copy, invalid
from infra.events import outbox
from infra.security.encryption import Cipher
from services.campaign.consultations.ballots import add_ballot, add_respondent, delete_ballots
from services.campaign.consultations.events import (
    ConsultationOpened,
    ConsultationWithdrawn,
)
from services.campaign.consultations.models import MAX_DURATION, AskedUnit, Consultation
from services.campaign.consultations.schemas import ConsultationRequest
from services.campaign.known_members import (
    confirmation_time,
    has_imposed_address,
    has_left,
    lock_merges,
    resolve_known_members,
    units_of_members,
)

consultation_values = attrgetter("unit", "question", "options", "units", "opens_at")

FORMER_MEMBER = "The owner of this link is no longer a member."


def plan_consultation(
    session: Session, tree: Tree, request: ConsultationRequest
) -> tuple[Consultation, bool]:
    """Create a consultation (a poll of members). It opens at once if `opens_at` has passed."""
    units = request.units or [request.unit]
    consultation = Consultation(**{**vars(request), "units": units})
    stored, is_new = create_one(
        session,
        consultation,
        check=lambda: _prepare(tree, consultation),
        is_replay=lambda stored: _is_replay(stored, consultation),
    )
    if is_new:
        asked_units = [AskedUnit(consultation_id=stored.id, unit=unit) for unit in units]
        insert_ignore(session, AskedUnit, asked_units, "unit")
        if stored.opened_at is not None:
            outbox.append(session, ConsultationOpened(consultation_id=stored.id, unit=stored.unit))
    return stored, is_new


def _is_replay(stored: Consultation, new: Consultation) -> bool:
    """Return whether `new` is a retry of the request that created the consultation `stored`."""
    closed_early = stored.closed_at == stored.closes_at and stored.closes_at < new.closes_at
    same_end = closed_early or stored.closes_at == new.closes_at
    return same_end and consultation_values(stored) == consultation_values(new)


def _prepare(tree: Tree, consultation: Consultation) -> None:
    """Validate a new consultation, and mark it as opened if `opens_at` has passed."""
    now, today = clock.now(), clock.today()
    opens_at, closes_at = consultation.opens_at, consultation.closes_at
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
    tree.check_active_on(consultation.unit, today)
    for index, unit in enumerate(consultation.units):
        tree.check_active_on(unit, today, f"units.{index}")
        if not tree.within(unit, consultation.unit):
            raise based_on_copy(
                invalid(f"units.{index}", "Choose the consultation's `unit` or a unit below it.")
            )
    consultation.opens_at = opens_at.astimezone(UTC)
    consultation.closes_at = closes_at.astimezone(UTC)
    consultation.opened_at = now if opens_at <= now else None


def publish_opened(session: Session, consultation: Consultation) -> None:
    """Publish ConsultationOpened, unless it was already published.

    The caller must hold the consultation's row lock.
    """
    if consultation.opened_at is None:
        consultation.opened_at = consultation.opens_at
        outbox.append(
            session, ConsultationOpened(consultation_id=consultation.id, unit=consultation.unit)
        )


def withdraw_consultation(session: Session, consultation: Consultation, reason: str) -> None:
    """Withdraw a consultation and delete its answers.

    The caller must hold the consultation's row lock.
    """
    if consultation.withdraw(reason):
        delete_ballots(session, consultation.id)
        outbox.append(
            session, ConsultationWithdrawn(consultation_id=consultation.id, unit=consultation.unit)
        )


def answer_consultation(
    session: Session,
    tree: Tree,
    cipher: Cipher,
    consultation_id: UUID,
    option: int,
    member_id: UUID,
) -> None:
    """Add a member's answer to the vote counts of their current unit.

    A second answer raises Conflict even if it equals the first. Otherwise somebody could find out
    how the member voted by trying each option.
    """
    lock_merges(session)
    consultation = get_row(session, Consultation, consultation_id)
    # The shared lock delays the close until this answer is committed.
    query = select(Consultation).filter_by(id=consultation_id).with_for_update(read=True)
    session.scalars(query.execution_options(populate_existing=True)).one()
    current_id = resolve_respondent(session, member_id)
    if consultation.status != "open":
        raise Conflict(
            "consultation_not_open",
            f"The consultation is {consultation.status}, and accepts no answers.",
        )
    if not consultation.admits(confirmation_time(session, current_id)):
        raise based_on_copy(
            Forbidden(
                "The consultation asks only those who were confirmed when it opened.",
                code="not_asked",
            )
        )
    unit = units_of_members(session, [current_id]).get(current_id, ROOT)
    tree.check_active_on(unit, clock.today())
    if not consultation.asks(tree, unit):
        raise based_on_copy(
            Forbidden("The consultation does not ask the members of your unit.", code="not_asked")
        )
    # Check both ids, because a token that was issued before a merge still names the duplicate.
    if has_imposed_address(session, {member_id, current_id}, consultation.opening):
        raise Forbidden(
            "Somebody else changed your e-mail address, or how you sign in, after the consultation "
            "opened. You cannot answer this one, but you can answer the next.",
            code="email_changed_after_opening",
        )
    if option >= len(consultation.options):
        raise invalid("option", "There is no such option.")
    add_respondent(session, consultation.id, current_id)
    add_ballot(session, cipher, consultation, unit, option)


def resolve_respondent(session: Session, member_id: UUID) -> UUID:
    """Return the member's id after merges. Raises Forbidden for a former member."""
    current_id = resolve_known_members(session, {"member_id": member_id})[member_id]
    if current_id is None or has_left(session, current_id):
        raise based_on_copy(Forbidden(FORMER_MEMBER, code="membership_ended"))
    return current_id

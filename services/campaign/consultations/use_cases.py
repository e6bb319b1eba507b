from collections.abc import Collection
from datetime import UTC
from operator import attrgetter
from uuid import UUID, uuid5

from sqlalchemy import delete, func, select, update
from sqlalchemy.orm import Session

from infra import clock, context
from infra.database import insert_ignore
from infra.database.idempotent_create import create_one
from infra.database.queries import get_row
from infra.errors import Conflict, Forbidden, invalid
from infra.events import outbox
from infra.organisation.tree import ROOT, Tree
from services.campaign.consultations.events import (
    ConsultationAnswered,
    ConsultationOpened,
    ConsultationWithdrawn,
)
from services.campaign.consultations.models import MAX_DURATION, Answer, AskedUnit, Consultation
from services.campaign.consultations.schemas import ConsultationAnswerRequest, ConsultationRequest
from services.campaign.known_members import (
    has_left,
    lock_merges,
    resolve_known_members,
    units_of_members,
    with_merged_ids,
)

consultation_values = attrgetter("unit", "question", "options", "units", "opens_at")
answer_values = attrgetter("consultation_id", "option")

FORMER_MEMBER = "The owner of this link is no longer a member."


def plan_consultation(
    session: Session, tree: Tree, request: ConsultationRequest
) -> tuple[Consultation, bool]:
    """Plan a consultation. It opens immediately if `opens_at` has passed."""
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
    """Closing early moves `closes_at`, and the first request is still a replay after that."""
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
            raise invalid(f"units.{index}", "Choose the consultation's `unit` or a unit below it.")
    consultation.opens_at = opens_at.astimezone(UTC)
    consultation.closes_at = closes_at.astimezone(UTC)
    consultation.opened_at = now if opens_at <= now else None


def publish_opened(session: Session, consultation: Consultation) -> None:
    """Publish ConsultationOpened, unless it was already published.

    The caller must hold the consultation's row lock.
    """
    if consultation.opened_at is None:
        consultation.opened_at = clock.now()
        outbox.append(
            session, ConsultationOpened(consultation_id=consultation.id, unit=consultation.unit)
        )


def withdraw_consultation(session: Session, consultation: Consultation, reason: str) -> None:
    """Withdraw a consultation and delete its answers.

    The caller must hold the consultation's row lock.
    """
    if consultation.withdraw(reason):
        session.execute(delete(Answer).where(Answer.consultation_id == consultation.id))
        outbox.append(
            session, ConsultationWithdrawn(consultation_id=consultation.id, unit=consultation.unit)
        )


def answer_consultation(
    session: Session,
    tree: Tree,
    consultation_id: UUID,
    request: ConsultationAnswerRequest,
    member_id: UUID,
) -> tuple[Answer, bool]:
    """Store a member's answer, and return the answer and whether it is new.

    A member can answer only once. The answer counts towards the member's current unit.

    The answer's id depends on the caller as well as on the request id. Someone else who sends the
    same request id therefore learns nothing about the stored answer.
    """
    lock_merges(session)
    consultation = _lock_open(session, consultation_id)
    current_id = resolve_respondent(session, member_id)
    units = units_of_members(session, [current_id, member_id])
    answer = Answer(
        id=uuid5(request.id, context.current().sender or ""),
        consultation_id=consultation_id,
        member_id=current_id,
        # After a merge, the surviving member's unit may still be unknown. Fall back to the merged
        # member's unit.
        unit=units.get(current_id) or units.get(member_id, ROOT),
        option=request.option,
        answered_at=clock.now(),
    )
    stored, is_new = create_one(
        session,
        answer,
        check=lambda: _check_answer(session, tree, consultation, answer, current_id),
        is_replay=lambda stored: (
            answer_values(stored) == answer_values(answer)
            and stored.member_id in with_merged_ids(session, [current_id])
        ),
    )
    if is_new:
        outbox.append(
            session, ConsultationAnswered(consultation_id=consultation_id, unit=stored.unit)
        )
    return stored, is_new


def resolve_respondent(session: Session, member_id: UUID) -> UUID:
    """Return the member's id after merges. Raises Forbidden for a former member."""
    current_id = resolve_known_members(session, {"member_id": member_id})[member_id]
    if current_id is None or has_left(session, current_id):
        raise Forbidden(FORMER_MEMBER)
    return current_id


def _lock_open(session: Session, consultation_id: UUID) -> Consultation:
    """Take a shared lock on the consultation's row, and return the consultation.

    The consultation cannot be closed until this transaction ends.
    """
    consultation = get_row(session, Consultation, consultation_id)
    if consultation.status == "open" and consultation.opened_at is None:
        # ConsultationOpened must be published before the first answer, even if the job is late.
        publish_opened(session, get_row(session, Consultation, consultation_id, lock=True))
    query = select(Consultation).where(Consultation.id == consultation_id)
    query = query.with_for_update(read=True).execution_options(populate_existing=True)
    return session.scalars(query).one()


def _check_answer(
    session: Session, tree: Tree, consultation: Consultation, answer: Answer, member_id: UUID
) -> None:
    if consultation.status != "open":
        raise Conflict(f"The consultation is {consultation.status}, and accepts no answers.")
    tree.check_active_on(answer.unit, clock.today())
    if not consultation.asks(tree, answer.unit):
        raise Forbidden("The consultation does not ask the members of your unit.")
    if answer.option >= len(consultation.options):
        raise invalid("option", "There is no such option.")
    if has_answered(session, consultation.id, member_id):
        raise Conflict("The member has already answered. The first answer counts.")


def has_answered(session: Session, consultation_id: UUID, member_id: UUID) -> bool:
    """Whether the member has answered, under their own id or that of a merged duplicate."""
    query = select(Answer.id).where(
        Answer.consultation_id == consultation_id,
        Answer.member_id.in_(with_merged_ids(session, [member_id])),
    )
    return session.scalar(query) is not None


def erase_respondents(session: Session, member_ids: Collection[UUID]) -> None:
    """Anonymise these members' answers by clearing the member id."""
    of_members = update(Answer).where(Answer.member_id.in_(member_ids))
    session.execute(of_members.values(member_id=None))


def drop_double_answers(session: Session, into_id: UUID) -> None:
    """Keep one answer to each consultation after a merge, by preference the surviving member's.

    In an open consultation, a duplicate is deleted. In a closed one it is only anonymised, because
    the results are already published. The other answers keep their member's id, so that a merge
    that is undone shows nobody another member's answer.
    """
    is_theirs = Answer.member_id.in_(with_merged_ids(session, [into_id]))
    doubles = select(Answer.consultation_id).where(is_theirs).group_by(Answer.consultation_id)
    query = select(Consultation).where(Consultation.id.in_(doubles.having(func.count() > 1)))
    query = query.order_by(Consultation.id).with_for_update(read=True)
    for consultation in session.scalars(query).all():
        answers = select(Answer.id).where(is_theirs, Answer.consultation_id == consultation.id)
        answers = answers.order_by(Answer.member_id != into_id, Answer.answered_at, Answer.id)
        is_duplicate = Answer.id.in_(session.scalars(answers).all()[1:])
        if consultation.status == "closed":
            session.execute(update(Answer).where(is_duplicate).values(member_id=None))
        else:
            session.execute(delete(Answer).where(is_duplicate))

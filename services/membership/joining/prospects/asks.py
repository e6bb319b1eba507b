"""Records when a member asked a prospect to join, and the prospect's answer.

Each such call or talk is an "ask", and is stored as a `RecruitmentContact` row. The prospect's own
row summarises the asks: their number, the first and last day, and the latest answer.
"""

from collections.abc import Collection, Sequence
from datetime import date, datetime
from uuid import UUID

from sqlalchemy import ForeignKey, String, false, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid
from infra.database import Created, UtcDateTime
from infra.database.change_log import ActorMixin
from infra.database.idempotent_create import Replayable, create_one, matches_request
from infra.events import outbox
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.membership.joining.prospects.events import ProspectAsked, ProspectAskVoided
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.schemas import AskRequest, ReplacingAskRequest
from services.membership.member_details.access_log import current_actor_columns


class RecruitmentContact(ActorMixin, Replayable):
    """One occasion on which a prospect was asked to join.

    `by` is a `PersonReference` to the person who asked. `voided` marks a mistake.
    """

    __tablename__ = "prospect_ask"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(ForeignKey("prospect.id"))
    unit: Mapped[str] = mapped_column(String(64))
    asked_on: Mapped[date]
    by: Mapped[str] = mapped_column(String(64))
    answer: Mapped[str | None] = mapped_column(String(10))
    recorded_at: Mapped[datetime] = mapped_column(UtcDateTime)
    voided: Mapped[bool] = mapped_column(server_default=false())


ASK_ORDER = (RecruitmentContact.asked_on, RecruitmentContact.recorded_at)


def record_ask(
    session: Session, prospect: Prospect, request: AskRequest
) -> Created[RecruitmentContact]:
    """Record that a prospect was asked to join.

    If the answer is "declined", the prospect is marked as declined. If the answer is "joined", the
    prospect is not yet marked as joined. That happens when a member is registered with the
    prospect's id.

    The prospect must be locked.
    """
    created = create_one(
        session,
        RecruitmentContact(
            **vars(request),
            **current_actor_columns(),
            prospect_id=prospect.id,
            unit=prospect.unit,
            recorded_at=clock.now(),
            voided=False,
        ),
        is_replay=lambda stored: matches_request(stored, request, prospect_id=prospect.id),
    )
    if created.is_new:
        prospect.ask(request.asked_on, request.answer)
        outbox.append(
            session,
            ProspectAsked(prospect_id=prospect.id, unit=prospect.unit, asked_on=request.asked_on),
        )
    return created


def replace_ask(
    session: Session, prospect: Prospect, request: ReplacingAskRequest
) -> Created[RecruitmentContact]:
    """Record an ask to a locked prospect, and first void the ask that it replaces, if any."""
    if request.replaces:
        replaced = session.get(RecruitmentContact, request.replaces, with_for_update=True)
        if replaced is None or replaced.prospect_id != prospect.id or replaced.id == request.id:
            raise invalid("replaces", "Use the id of an earlier ask to this prospect.")
        void_ask(session, prospect, replaced)
    return record_ask(session, prospect, from_attributes(AskRequest, request))


def void_ask(session: Session, prospect: Prospect, ask: RecruitmentContact) -> None:
    """Void the record that a prospect was asked to join. The caller must have locked both rows."""
    if ask.voided:
        return
    if prospect.status == "joined":
        raise Conflict(
            "already_joined", "The prospect has joined, so the asks can no longer be changed."
        )
    ask.voided = True
    session.flush()
    _summarise_asks(prospect, _asks(session, [prospect.id]))
    _recompute_status(prospect, voided=ask)
    outbox.append(session, from_attributes(ProspectAskVoided, ask))


def move_asks(session: Session, prospect: Prospect, into: Prospect) -> None:
    """Move the asks between two locked, undecided prospects who are the same person."""
    for ask in _asks(session, [prospect.id]):
        ask.prospect_id = into.id
        into.status = "asked"
        outbox.append(session, from_attributes(ProspectAsked, ask))
    _summarise_asks(into, _asks(session, [into.id]))


def _summarise_asks(prospect: Prospect, asks: Sequence[RecruitmentContact]) -> None:
    prospect.asks = len(asks)
    prospect.asked_on = asks[0].asked_on if asks else None
    prospect.last_asked_on = asks[-1].asked_on if asks else None
    prospect.answer = asks[-1].answer if asks else None
    # `heard_on` is the day of the latest consent or ask, from which the retention period runs.
    consent_on = clock.day_of(prospect.consent_at) if prospect.consent_at else None
    days = (prospect.registered_on, consent_on, prospect.last_asked_on)
    prospect.heard_on = max(day for day in days if day is not None)


def _recompute_status(prospect: Prospect, voided: RecruitmentContact) -> None:
    """Set the status that the prospect would have had without the voided ask.

    For example, Eva answered "later" on 3 May and "declined" on 10 May. Voiding the second ask
    makes her `asked` again, whereas voiding the first leaves her `declined`.
    """
    is_refusal_voided = voided.answer == "declined" and prospect.declined_on == voided.asked_on
    if is_refusal_voided:
        prospect.declined_on = None
    # The latest of the remaining asks may be a refusal too.
    if prospect.declined_on is None and prospect.answer == "declined":
        prospect.declined_on = prospect.last_asked_on
    if prospect.declined_on is not None:
        prospect.status = "declined"
    elif prospect.asks > 0:
        prospect.status = "asked"
    else:
        prospect.status = "registered"


def latest_asks(session: Session, prospect_ids: Collection[UUID]) -> dict[UUID, RecruitmentContact]:
    # The asks come oldest first, so a later ask replaces an earlier one.
    return {ask.prospect_id: ask for ask in _asks(session, prospect_ids)}


def _asks(session: Session, prospect_ids: Collection[UUID]) -> Sequence[RecruitmentContact]:
    """Return the prospects' asks that are not voided, oldest first."""
    query = select(RecruitmentContact).where(
        RecruitmentContact.prospect_id.in_(prospect_ids), ~RecruitmentContact.voided
    )
    return session.scalars(query.order_by(*ASK_ORDER)).all()

"""Records when a member asked a prospect to join, and the prospect's answer."""

from datetime import date
from uuid import UUID

from sqlalchemy import ForeignKey, String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database.idempotent_create import Replayable, create_one, matches_request
from infra.events import outbox
from services.membership.prospects.events import ProspectAsked
from services.membership.prospects.queries import get_prospect
from services.membership.prospects.schemas import AskRequest


class RecruitmentContact(Replayable):
    """One occasion on which a prospect was asked to join.

    `by` is an opaque reference to the person who asked.
    """

    __tablename__ = "prospect_ask"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(ForeignKey("prospect.id"))
    unit: Mapped[str] = mapped_column(String(64))
    asked_on: Mapped[date]
    by: Mapped[str] = mapped_column(String(64))
    answer: Mapped[str | None] = mapped_column(String(10))


def contact_prospect(
    session: Session, prospect_id: UUID, request: AskRequest
) -> tuple[RecruitmentContact, bool]:
    """Record that a prospect was asked to join. Returns (contact, created).

    If the answer is "declined", the prospect is marked as declined. If the answer is "joined", the
    prospect is not yet marked as joined. That happens when a member is registered with the
    prospect's id.
    """
    prospect = get_prospect(session, prospect_id, lock=True)
    contact, new = create_one(
        session,
        RecruitmentContact(**vars(request), prospect_id=prospect_id, unit=prospect.unit),
        is_replay=lambda stored: (
            stored.prospect_id == prospect_id and matches_request(stored, request)
        ),
    )
    if new:
        prospect.ask(request.asked_on, request.answer)
        outbox.append(
            session,
            ProspectAsked(prospect_id=prospect.id, unit=prospect.unit, asked_on=request.asked_on),
        )
    return contact, new

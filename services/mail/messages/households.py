"""Sends only one copy of a mailing to members who share an e-mail address."""

from datetime import timedelta
from uuid import UUID

from sqlalchemy import ForeignKey, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.recipients import Recipient
from infra.database import Base, insert_ignore
from infra.localisation import clock
from services.mail.messages.deliveries import SENDING, Delivery, settle

CHECK_INTERVAL = timedelta(seconds=2)


class SharedCopy(Base):
    """Records that another member shares the e-mail address to which a mailing was delivered."""

    __tablename__ = "shared_copy"

    delivery_id: Mapped[UUID] = mapped_column(
        ForeignKey("delivery.id", ondelete="CASCADE"), primary_key=True
    )
    person_id: Mapped[UUID] = mapped_column(primary_key=True)


def claim_copy(session: Session, delivery_id: UUID, recipient: Recipient) -> bool:
    """Return whether to send this delivery, since members who share an e-mail address get one copy.

    The first of their deliveries to be ready is sent, and gets a SharedCopy for each other member.
    This call gives a later delivery the first one's outcome, or postpones it until there is one.
    If the result is true, call `deliveries.begin` in the same transaction.
    """
    if not recipient.housemate_ids:
        return True
    message_id = select(Delivery.message_id).filter_by(id=delivery_id).scalar_subquery()
    query = select(Delivery).where(
        Delivery.message_id == message_id,
        Delivery.addressee_id.in_([recipient.person_id, *recipient.housemate_ids]),
    )
    household = session.scalars(query.order_by(Delivery.addressee_id).with_for_update()).all()
    own = next((delivery for delivery in household if delivery.id == delivery_id), None)
    first = next((delivery for delivery in household if _may_have_left(delivery)), None)
    if own is None or own.state != "waiting":
        return False
    if first is None:
        rows = [
            {"delivery_id": own.id, "person_id": housemate_id}
            for housemate_id in recipient.housemate_ids
        ]
        insert_ignore(session, SharedCopy, rows, returning="delivery_id")
    elif first.state == SENDING:
        own.due_at = clock.now() + CHECK_INTERVAL
    else:
        settle(session, own, first.state, first.reason)
        own.sent_at = first.sent_at
        own.address_id = recipient.address_id
        own.token_digest = None
    return first is None


def _may_have_left(delivery: Delivery) -> bool:
    """Return whether this delivery shows that the mailing may have gone to the shared mailbox.

    The state `unknown` counts only with a `token_digest`, which is stored when sending begins.
    Without one, the state was copied from another delivery, or set after a backup was restored.
    """
    was_interrupted = delivery.state == "unknown" and delivery.token_digest is not None
    return was_interrupted or delivery.state in ("sent", SENDING)


def housemates_of(session: Session, delivery_id: UUID) -> list[UUID]:
    return list(session.scalars(select(SharedCopy.person_id).filter_by(delivery_id=delivery_id)))


def share_bounce(session: Session, delivery: Delivery) -> list[Delivery]:
    """Copy a bounce to the deliveries of members who shared that e-mail, and return those."""
    shared = update(Delivery).where(
        Delivery.message_id == delivery.message_id,
        Delivery.addressee_id.in_(housemates_of(session, delivery.id)),
        Delivery.state.in_(("sent", "unknown")),
        Delivery.token_digest.is_(None),
    )
    bounced = shared.values(state=delivery.state, reason=delivery.reason)
    return list(session.scalars(bounced.returning(Delivery)))

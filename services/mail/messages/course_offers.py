"""Tells the training service which members were offered a course by mail.

A sent invitation meets the party's obligation to offer the training. If it bounces, a second event
with the same `offer_id` takes the offer back. `delivery.offered_id` is the course session's id.
"""

from dataclasses import dataclass
from datetime import date
from uuid import UUID, uuid5

from sqlalchemy.orm import Session

from infra.events import outbox
from infra.localisation import clock
from services.mail.events import MailEvent
from services.mail.messages.deliveries import Delivery


@dataclass(frozen=True, kw_only=True)
class CourseOffered(MailEvent, subject="member/{member_id}"):
    """The mail server accepted a message that invites a member to a course."""

    offer_id: UUID
    member_id: UUID
    session_id: UUID
    offered_on: date


@dataclass(frozen=True, kw_only=True)
class CourseOfferBounced(CourseOffered, subject="member/{member_id}"):
    """A mailed invitation to a course bounced, so the earlier `course_offered` does not count."""


def record_offer(session: Session, delivery: Delivery, session_id: UUID) -> None:
    """Record that the sent mail invited its recipient to a course, and publish `CourseOffered`."""
    delivery.offered_id = session_id
    publish_offer(session, CourseOffered, delivery)


def publish_offer(session: Session, event_class: type[CourseOffered], delivery: Delivery) -> None:
    if delivery.offered_id and delivery.addressee_id and delivery.sent_at:
        offer = event_class(
            # The delivery's own id stays secret, since it can be used to forge a bounce.
            offer_id=uuid5(delivery.id, "offer"),
            member_id=delivery.addressee_id,
            session_id=delivery.offered_id,
            offered_on=clock.day_of(delivery.sent_at),
        )
        outbox.append(session, offer)

from dataclasses import dataclass
from datetime import date
from uuid import UUID

from services.mail.events import MailFact


@dataclass(frozen=True, kw_only=True)
class AddressBounced(MailFact, subject="person/{person_id}"):
    """A mail server said that the address of a member or prospect does not exist.

    `address_id` tells membership which address it was, and means nothing to others.
    """

    person_id: UUID
    address_id: UUID


@dataclass(frozen=True, kw_only=True)
class CourseOffered(MailFact, subject="member/{member_id}"):
    """The mail server accepted a message that invites a member to a course."""

    offer_id: UUID
    member_id: UUID
    session_id: UUID
    offered_on: date


@dataclass(frozen=True, kw_only=True)
class CourseOfferBounced(CourseOffered, subject="member/{member_id}"):
    """The message of an earlier `course_offered` came back, so the member never got the offer."""

"""The base class of the access service's events, and `AddressConfirmed`. The README lists all."""

from dataclasses import dataclass
from uuid import UUID

from infra.events.event import DomainEvent


class AccessEvent(DomainEvent, source="access"):
    """Base class for the events that the access service publishes."""


@dataclass(frozen=True, kw_only=True)
class AddressConfirmed(AccessEvent, subject="member/{member_id}"):
    """A member's e-mail address that used to bounce works again: a code sent to it was entered.

    `address_id` identifies the e-mail address, and is opaque except to the membership service.
    """

    member_id: UUID
    address_id: UUID

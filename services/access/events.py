from dataclasses import dataclass
from uuid import UUID

from infra.events.event import Fact


class AccessFact(Fact, source="access"):
    """Base class for the events that the access service publishes."""


@dataclass(frozen=True, kw_only=True)
class AddressConfirmed(AccessFact, subject="member/{member_id}"):
    """Somebody signed in with a code sent to a member's e-mail address that had bounced before.

    `address_id` identifies the e-mail address, and is opaque except to the membership service.
    """

    member_id: UUID
    address_id: UUID

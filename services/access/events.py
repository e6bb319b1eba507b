from dataclasses import dataclass
from uuid import UUID

from infra.events.event import Fact


class AccessFact(Fact, source="access"):
    """Base class for the events that the access service publishes."""


@dataclass(frozen=True, kw_only=True)
class AddressConfirmed(AccessFact, subject="member/{member_id}"):
    """Somebody signed in with a code that was mailed to a member's address, which had bounced.

    `address_id` tells membership which address it was, and means nothing to others.
    """

    member_id: UUID
    address_id: UUID

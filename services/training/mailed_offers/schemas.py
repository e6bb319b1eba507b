from dataclasses import dataclass
from datetime import date
from uuid import UUID


@dataclass(frozen=True, kw_only=True)
class MailedOfferData:
    offer_id: UUID
    member_id: UUID
    session_id: UUID
    offered_on: date

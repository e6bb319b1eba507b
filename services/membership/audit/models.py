from datetime import datetime
from uuid import UUID

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant
from services.membership.personal_data.actors import Acted

AUDIT_KINDS = (
    "post_started",
    "post_ended",
    "post_voided",
    "post_resumed",
    "recipient_named",
    "invitation_issued",
    "passkeys_reset",
    "setup_link_issued",
    "passkey_registered",
    "list_exported",
    "member_exported",
    "member_erased",
    "prospect_exported",
    "prospect_erased",
    "reading_limit_passed",
)


class AuditEntry(Acted, Base):
    """Something that the chairs of `unit` and above can read about. It is never changed.

    `member_id` is whom it was done to.
    """

    __tablename__ = "audit_entry"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(Instant)
    kind: Mapped[str] = mapped_column(String(30))
    unit: Mapped[str] = mapped_column(String(64))
    member_id: Mapped[UUID | None]
    post: Mapped[str | None] = mapped_column(String(40))

from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra import clock
from infra.database import Instant
from infra.database.idempotent_create import Replayable
from infra.errors import Conflict

REFUSALS = {
    "used": "The link was used on another device. Ask for a new one.",
    "ended": "The link has ended. Ask for a new one.",
    "revoked": "The link was withdrawn. Ask for a new one.",
}


class Link(Replayable):
    """A link with which volunteers report conversations in a unit.

    Only the hash of the link's key is stored. `devices` is the maximum number of devices, and
    `opened` counts those that have used the link. `activity_id` gives volunteers access to that
    activity's areas. `creator` is the subject of the token that created the link.
    """

    __tablename__ = "link"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    unit: Mapped[str] = mapped_column(String(64))
    until: Mapped[datetime] = mapped_column(Instant)
    devices: Mapped[int]
    opened: Mapped[int]
    created_at: Mapped[datetime] = mapped_column(Instant)
    revoked_at: Mapped[datetime | None] = mapped_column(Instant)
    label: Mapped[str | None] = mapped_column(String(100))
    activity_id: Mapped[UUID | None]
    creator: Mapped[str | None] = mapped_column(String(64))

    @property
    def state(self) -> str:
        """The link's state: `open`, `used` (device limit reached), `ended` or `revoked`."""
        if self.revoked_at is not None:
            return "revoked"
        if self.until <= clock.now():
            return "ended"
        return "open" if self.opened < self.devices else "used"

    def check_valid(self) -> None:
        """Raise Conflict if the link has expired or been revoked."""
        if self.state in ("ended", "revoked"):
            raise Conflict(REFUSALS[self.state])

    def open(self) -> None:
        """Count one more device as using the link. Raises Conflict unless the link is open."""
        if self.state != "open":
            raise Conflict(REFUSALS[self.state])
        self.opened += 1

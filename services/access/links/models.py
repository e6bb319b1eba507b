from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, foreign, mapped_column, relationship

from infra import clock
from infra.database import Instant
from infra.database.idempotent_create import Replayable
from infra.errors import Conflict
from services.access.posts.models import Post

REFUSALS = {
    "used": "The link was used on another device. Ask for a new one.",
    "ended": "The link has ended. Ask for a new one.",
    "revoked": "The link was withdrawn. Ask for a new one.",
}


class Link(Replayable):
    """An invitation link that grants a role in a unit.

    Only the hash of the link's key is stored. `devices` is the maximum number of devices, and
    `opened` counts those that have used the link.

    `assignment_id` identifies the officer post of an officer link. The link stops working when that
    post ends. `activity_id` gives volunteers access to that activity's areas.

    `creator` is the subject of the token that created the link. `creator_session_id` is the
    creator's device session, if any.
    """

    __tablename__ = "link"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    role: Mapped[str] = mapped_column(String(20))
    unit: Mapped[str] = mapped_column(String(64))
    until: Mapped[datetime] = mapped_column(Instant)
    devices: Mapped[int]
    opened: Mapped[int]
    created_at: Mapped[datetime] = mapped_column(Instant)
    revoked_at: Mapped[datetime | None] = mapped_column(Instant)
    label: Mapped[str | None] = mapped_column(String(100))
    assignment_id: Mapped[UUID | None]
    activity_id: Mapped[UUID | None]
    creator: Mapped[str | None] = mapped_column(String(64))
    creator_session_id: Mapped[UUID | None]
    post: Mapped[Post | None] = relationship(
        primaryjoin=lambda: foreign(Link.assignment_id) == Post.assignment_id, viewonly=True
    )

    @property
    def is_revoked(self) -> bool:
        """Whether the link was revoked, or the officer post that it is tied to has ended."""
        has_lost_post = self.assignment_id is not None and not (self.post and self.post.is_held)
        return self.revoked_at is not None or has_lost_post

    @property
    def state(self) -> str:
        """The link's state: `open`, `used` (device limit reached), `ended` or `revoked`."""
        if self.is_revoked:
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

from uuid import UUID

from sqlalchemy import ForeignKey, String, false
from sqlalchemy.orm import Mapped, mapped_column

from infra.database.idempotent_create import Replayable


class Signup(Replayable):
    """A member's or prospect's sign-up for an activity.

    `number` is its position in the sign-up order, starting at 1.

    `remote` participants in a hybrid activity do not count towards the limit. `public` sign-ups do
    not count either, because they are unauthenticated and must not fill an activity.

    When a member is erased, the sign-up is kept without the member id. A sign-up that is
    `cancelled_by_leave` is restored if the leave is voided.
    """

    __tablename__ = "signup"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    activity_id: Mapped[UUID] = mapped_column(ForeignKey("activity.id"))
    number: Mapped[int]
    member_id: Mapped[UUID | None]
    prospect_id: Mapped[UUID | None]
    remote: Mapped[bool]
    status: Mapped[str] = mapped_column(String(20))
    public: Mapped[bool] = mapped_column(server_default=false())
    cancelled_by_leave: Mapped[bool] = mapped_column(server_default=false())

    def needs_place(self, mode: str) -> bool:
        """Return whether a place is needed. Remote sign-ups to hybrid activities need none."""
        return mode != "hybrid" or not self.remote

from uuid import UUID

from sqlalchemy import ForeignKey, String, false
from sqlalchemy.orm import Mapped, mapped_column

from infra.database.idempotent_create import Replayable


class Signup(Replayable):
    """A member or a prospect who signed up. `number` is their place in the order, from 1.

    `remote` participants of a hybrid activity do not count towards its limit. Neither do `public`
    sign-ups: anybody can send them, so they must not fill an activity. An erased member's sign-up
    stays, without the id. One that is `cancelled_by_leave` returns if the leave is voided.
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
        """Whether it counts towards the limit of an activity in that mode."""
        return mode != "hybrid" or not self.remote

from datetime import date
from uuid import UUID

from sqlalchemy import JSON, LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database.idempotent_create import Replayable
from infra.errors import Conflict, invalid
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_future

METHODS = ("social_media", "listen", "petition", "mobilise", "door_knocking")
REQUEST_FIELDS = ("unit", "method", "starts_on", "name", "ends_on", "topics", "text")
MAX_TARGET = 1_000_000_000
MAX_TEXT_LENGTH = 2000


class Campaign(Replayable):
    """A campaign in which a unit and its descendants talk to voters.

    `ends_on` is the planned last day, and `ended_on` is the actual one. If `topics` is set, the
    campaign's conversations are limited to those topics. `text` is shown to door-knocking
    volunteers. `digest` is a hash of the create request, used to detect replays.
    """

    __tablename__ = "campaign"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    name: Mapped[str] = mapped_column(String(200))
    method: Mapped[str] = mapped_column(String(20))
    starts_on: Mapped[date]
    ends_on: Mapped[date | None]
    topics: Mapped[list[str]] = mapped_column(JSON)
    ended_on: Mapped[date | None]
    text: Mapped[str | None] = mapped_column(String(MAX_TEXT_LENGTH))
    digest: Mapped[bytes] = mapped_column(LargeBinary)

    @property
    def last_day(self) -> date | None:
        return self.ended_on or self.ends_on

    def is_open(self, day: date) -> bool:
        return self.starts_on <= day and (self.last_day is None or day <= self.last_day)

    def is_over(self, today: date) -> bool:
        return self.last_day is not None and self.last_day < today

    def includes(self, tree: Tree, unit: str) -> bool:
        return tree.within(unit, self.unit)

    def end(self, last_day: date) -> None:
        """End the campaign on `last_day`.

        Conversations already reported for later days still count towards the campaign.
        """
        if self.ended_on == last_day:
            return
        if self.ended_on is not None:
            raise Conflict("The campaign was ended before, on another day. The first day stays.")
        check_not_future("ended_on", last_day)
        if not self.is_open(last_day):
            raise invalid(
                "ended_on", "The campaign was not open on that day. Use a day on which it was."
            )
        self.ended_on = last_day

from datetime import date, datetime
from uuid import UUID

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import UtcDateTime
from infra.database.idempotent_create import Replayable
from infra.domain.revisions import Revisable


class CounterReport(Replayable, Revisable):
    """A number to add to one of the party's own counters, such as 400 leaflets in a unit on a day.

    A report is never edited. A mistaken one is voided, and then no longer counts.
    """

    __tablename__ = "counter_report"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    # The counter's key in the programme, which may have dropped it since.
    counter: Mapped[str] = mapped_column(String(40))
    unit: Mapped[str] = mapped_column(String(64))
    day: Mapped[date]
    count: Mapped[int]
    # The officer who entered the report. It is None for a system's report, and after an erasure.
    entered_by: Mapped[UUID | None]
    logged_at: Mapped[datetime] = mapped_column(UtcDateTime)
    voided_at: Mapped[datetime | None] = mapped_column(UtcDateTime)

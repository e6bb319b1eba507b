from uuid import UUID

from sqlalchemy import JSON, LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database.idempotent_create import Replayable


class LocalTask(Replayable):
    """A volunteer task defined by a unit.

    The task counts as assigned while it has an Assignment that has not ended. `digest` is the hash
    of the request that created the task.
    """

    __tablename__ = "local_task"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    title: Mapped[str] = mapped_column(String(80))
    interests: Mapped[list[str]] = mapped_column(JSON)
    withdrawn: Mapped[bool]
    digest: Mapped[bytes] = mapped_column(LargeBinary)

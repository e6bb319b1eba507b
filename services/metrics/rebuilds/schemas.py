"""Request and response schemas for counter rebuilds."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import NewId, Text, Word


@dataclass(frozen=True, kw_only=True)
class RebuildRequest:
    id: NewId = field(default_factory=new_id)


@dataclass(frozen=True, kw_only=True)
class SourceResponse:
    source: str
    position: int
    head: int


@dataclass(frozen=True, kw_only=True)
class RebuildResponse:
    """The status of the latest rebuild. `state` is idle if none has been run."""

    id: UUID | None
    state: Annotated[str, Word("idle", "running", "done", "failed")]
    sources: list[SourceResponse]
    started_at: datetime | None
    finished_at: datetime | None
    error: Annotated[str | None, Text(high=1000)]

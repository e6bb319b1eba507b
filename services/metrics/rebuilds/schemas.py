"""Request and response schemas for counter rebuilds."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Count, Id, Moment, NewId, Text, Word
from infra.validation.schema import nested


@dataclass(frozen=True, kw_only=True)
class RebuildRequest:
    id: Annotated[UUID, NewId()]


@dataclass(frozen=True, kw_only=True)
class SourceResponse:
    source: Annotated[str, Text()]
    position: Annotated[int, Count()]
    head: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class RebuildResponse:
    """The status of the latest rebuild. `state` is idle if none has been run."""

    id: Annotated[UUID | None, Id(allow_none=True)]
    state: Annotated[str, Word("idle", "running", "done", "failed")]
    sources: Annotated[list[SourceResponse], fields.List(nested(SourceResponse))]
    started_at: Annotated[datetime | None, Moment(allow_none=True)]
    finished_at: Annotated[datetime | None, Moment(allow_none=True)]
    error: Annotated[str | None, Text(high=1000, allow_none=True)]

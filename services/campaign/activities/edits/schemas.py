"""The requests and responses of edits that can be undone."""

from dataclasses import dataclass, field
from datetime import date
from typing import Literal
from uuid import UUID

from infra.core.ids import new_id
from infra.validation.fields import NewId
from services.campaign.activities.schemas import Cancellation, ChangedDetails


@dataclass(frozen=True, kw_only=True)
class Edit:
    edit_id: NewId = field(default_factory=new_id)
    """Names the edit for its undo. Several requests with one id are undone together."""
    only_this: bool = False
    """Whether to leave the later dates of the series as they are."""


@dataclass(frozen=True, kw_only=True)
class SeriesChange(ChangedDetails, Edit):
    pass


@dataclass(frozen=True, kw_only=True)
class SeriesCancelRequest(Cancellation, Edit):
    pass


@dataclass(frozen=True, kw_only=True)
class SkippedDate:
    """A later date that did not get the whole edit. With `own`, it keeps a value of its own."""

    day: date
    reason: Literal["own", "held", "cancelled", "other_unit"]


@dataclass(frozen=True, kw_only=True)
class EditResult:
    """What an edit did.

    `is_announced` is true if a coming date was moved or cancelled, and `tells_participants` if
    somebody is signed up for such a date or leads it, and is therefore mailed.
    """

    days: list[date]
    """The days of the dates that were changed or cancelled, earliest first."""
    skipped: list[SkippedDate]
    is_announced: bool
    tells_participants: bool


@dataclass(frozen=True, kw_only=True)
class UndoRequest:
    edit_id: UUID


@dataclass(frozen=True, kw_only=True)
class KeptPart:
    """A part of a date that an undo did not return, because later work stands."""

    day: date
    part: Literal["time", "place", "seats", "leader", "status", "details"]


@dataclass(frozen=True, kw_only=True)
class UndoResult:
    kept: list[KeptPart]

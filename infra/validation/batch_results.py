"""The response to a batch. Some services add fields to it."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import ChoiceField, Text
from infra.validation.schema import UNSET


@dataclass(frozen=True, kw_only=True)
class Result:
    """The result of one batch item."""

    index: int
    """The item's position in the batch, from 0."""
    id: UUID | None
    """The record's id, or null if a rejected item has no valid id."""
    status: Annotated[str, ChoiceField("created", "exists", "rejected")]
    """What became of the item. `exists` means that it was already stored."""
    type: str = UNSET
    """The error code of a rejected item, as in a problem document. See `ErrorCode`.

    Send an item again later if its code is `unavailable`.
    """
    errors: Annotated[
        dict[str, list[str]], fields.Dict(keys=fields.String(), values=fields.List(Text()))
    ] = UNSET
    """The messages for each wrong field of a rejected item."""


@dataclass(frozen=True, kw_only=True)
class BatchResponse:
    """The result of each item, in order, and the number of items with each status."""

    results: Sequence[Result]
    """One result for each item."""
    created: int
    """The number of new records."""
    exists: int
    """The number of items that were already stored."""
    rejected: int
    """The number of items with errors."""

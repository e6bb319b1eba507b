"""The response to a batch. Some services add fields to it."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Text, Word
from infra.validation.schema import UNSET

DIFFERS = "Differs from what is stored."
"""The error message for a field whose value differs from the stored one."""


@dataclass(frozen=True, kw_only=True)
class Result:
    """The result of one batch item.

    A rejected item has `errors`. `id` is null if the item has no valid id.
    """

    index: int
    id: UUID | None
    status: Annotated[str, Word("created", "changed", "exists", "rejected")]
    errors: Annotated[
        dict[str, list[str]], fields.Dict(keys=fields.String(), values=fields.List(Text()))
    ] = UNSET


@dataclass(frozen=True, kw_only=True)
class BatchResponse:
    """The result of each item, in order, and the number of items with each status.

    `changed` counts updated records. It is 0 for endpoints that only create records.
    """

    results: Sequence[Result]
    created: int
    exists: int
    rejected: int
    changed: int

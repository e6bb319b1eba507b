from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text, Word
from infra.validation.schema import UNSET
from services.membership.duplicates.models import REASONS
from services.membership.members.schemas import Revised


@dataclass(frozen=True, kw_only=True)
class PairResponse:
    """Two members who may be the same person, and what they have in common.

    `names` has the first and the second member's name. It requires the `X-Purpose` header.
    """

    first: UUID
    second: UUID
    reasons: list[Annotated[str, Word(*REASONS)]]
    names: list[str] = UNSET


@dataclass(frozen=True, kw_only=True)
class PairsResponse:
    """A page of pairs. Only the first page has the `total` of all pages."""

    items: list[PairResponse]
    next: str | None
    total: int | None


@dataclass(frozen=True, kw_only=True)
class DifferentRequest:
    first: UUID
    second: UUID


@dataclass(frozen=True, kw_only=True)
class MergeRequest(Revised):
    """`into` is the id of the member who remains after the merge."""

    into: UUID
    into_revision: Annotated[str | None, Text(high=16)] = None

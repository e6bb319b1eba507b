from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Word
from services.membership.duplicates.models import REASONS


@dataclass(frozen=True, kw_only=True)
class PairResponse:
    """Two members who may be the same person, and what they have in common."""

    first: UUID
    second: UUID
    reasons: list[Annotated[str, Word(*REASONS)]]


@dataclass(frozen=True, kw_only=True)
class DifferentRequest:
    first: UUID
    second: UUID


@dataclass(frozen=True, kw_only=True)
class MergeRequest:
    """`into` is the id of the member who remains after the merge."""

    into: UUID

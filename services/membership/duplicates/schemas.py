from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Id, Word
from services.membership.duplicates.models import REASONS


@dataclass(frozen=True, kw_only=True)
class PairResponse:
    """Two members who may be the same person, and what they have in common."""

    first: Annotated[UUID, Id()]
    second: Annotated[UUID, Id()]
    reasons: Annotated[list[str], fields.List(Word(*REASONS))]


@dataclass(frozen=True, kw_only=True)
class DifferentRequest:
    first: Annotated[UUID, Id(required=True)]
    second: Annotated[UUID, Id(required=True)]


@dataclass(frozen=True, kw_only=True)
class MergeRequest:
    """`into` is the id of the member who remains after the merge."""

    into: Annotated[UUID, Id(required=True)]

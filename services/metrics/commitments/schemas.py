from dataclasses import dataclass
from typing import Annotated

from marshmallow import fields

from infra.validation.fields import Code, Count, Flag, Text
from infra.validation.schema import nested


@dataclass(frozen=True, kw_only=True)
class OpenCommitment:
    """An unfulfilled commitment, described in English and Swedish.

    `fulfilled_by` describes the action that fulfils the commitment automatically. It is null if
    fulfilment must be recorded manually.
    """

    key: Annotated[str, Text()]
    yearly: Annotated[bool, Flag()]
    undertaking: Annotated[str, Text()]
    undertaking_sv: Annotated[str, Text()]
    fulfilled_by: Annotated[str | None, Text(allow_none=True)]
    fulfilled_by_sv: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class OpenCommitmentsResponse:
    unit: Annotated[str, Code()]
    year: Annotated[int, Count()]
    commitments: Annotated[list[OpenCommitment], fields.List(nested(OpenCommitment))]

"""The fields that the training service reads from membership events."""

from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.organisation.departures import MemberData
from infra.validation.fields import UnitCode


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class TransferredData(MemberData):
    to_unit: UnitCode
    on: date

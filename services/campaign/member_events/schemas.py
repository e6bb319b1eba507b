from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.organisation.departures import JoinedData, MemberData
from infra.validation.fields import UnitCode


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class WithdrawnData:
    prospect_id: UUID


@dataclass(frozen=True, kw_only=True)
class JoinedProspectData(JoinedData):
    prospect_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class TransferredData(MemberData):
    to_unit: UnitCode
    on: date

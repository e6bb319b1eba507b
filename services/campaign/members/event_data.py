"""The fields that campaign reads from the membership service's events."""

from dataclasses import dataclass
from datetime import date, datetime
from uuid import UUID

from infra.domain.organisation.departures import JoinedData, MemberData
from infra.validation.fields import UnitCode


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ConfirmedData:
    member_id: UUID
    confirmed_at: datetime


@dataclass(frozen=True, kw_only=True)
class AddressData:
    member_id: UUID
    is_imposed: bool


@dataclass(frozen=True, kw_only=True)
class ProspectData:
    prospect_id: UUID


@dataclass(frozen=True, kw_only=True)
class WithdrawnData(ProspectData):
    into_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class LinkedData:
    prospect_id: UUID
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class MemberJoinedData(JoinedData):
    # `prospect_id` is set if the new member was a prospect before.
    confirmed_at: datetime | None = None
    prospect_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class TransferredData(MemberData):
    to_unit: UnitCode
    on: date

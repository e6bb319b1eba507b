"""The fields that the access service reads from membership events."""

from dataclasses import dataclass
from uuid import UUID


@dataclass(frozen=True, kw_only=True)
class MemberData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class LeftData(MemberData):
    rejoined: bool | None = None


@dataclass(frozen=True, kw_only=True)
class RecipientData(MemberData):
    is_recipient: bool

from dataclasses import dataclass
from uuid import UUID


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ProspectData:
    prospect_id: UUID

from dataclasses import dataclass
from uuid import UUID

from infra.validation.fields import Version


@dataclass(frozen=True, kw_only=True)
class BounceData:
    person_id: UUID
    address_id: UUID


@dataclass(frozen=True, kw_only=True)
class CallChoiceData:
    person_id: UUID
    do_not_call: bool
    version: Version

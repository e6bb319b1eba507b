from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Word
from services.membership.audit.models import AUDIT_KINDS
from services.membership.members.officers import OfficerResponse


@dataclass(frozen=True, kw_only=True)
class AuditResponse:
    """An entry in the audit.

    `who` is the subject of the token. If a person acted, that is their member id, and `actor`
    describes them. `member_id` is whom it was done to, and is null for a large read. `member_name`
    is null if that member was erased, or if the caller may not see the name.
    """

    id: UUID
    at: datetime
    kind: Annotated[str, Word(*AUDIT_KINDS)]
    unit: str
    unit_name: str | None
    post: str | None
    member_id: UUID | None
    member_name: str | None
    who: str
    actor: OfficerResponse | None

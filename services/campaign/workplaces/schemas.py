from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, NewId
from services.campaign.fields import ImpersonalText


@dataclass(frozen=True, kw_only=True)
class WorkplaceRequest:
    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    name: Annotated[str, ImpersonalText(required=True)]

from dataclasses import dataclass, field
from typing import Annotated

from infra.ids import new_id
from infra.validation.fields import NewId, UnitCode
from services.campaign.fields import ImpersonalText


@dataclass(frozen=True, kw_only=True)
class WorkplaceRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: Annotated[str, ImpersonalText()]

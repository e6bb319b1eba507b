from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.membership.events import MembershipFact


@dataclass(frozen=True, kw_only=True)
class ReadingLimitPassed(MembershipFact, subject="unit/{unit}"):
    """Somebody with rights in `unit` read the details of more than 500 people on `day`.

    Exports and mailings do not count. `chair_ids` are the members who are to be told.
    """

    unit: UnitCode
    day: date
    chair_ids: list[UUID]

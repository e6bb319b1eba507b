from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.membership.events import MembershipFact


@dataclass(frozen=True, kw_only=True)
class MemberWelcomed(MembershipFact, subject="member/{member_id}"):
    """Somebody called a new member within a week of joining, with or without a reply.

    `unit` and `joined_on` are those of the join. Each join is welcomed at most once, and joins with
    the source `import` never are.
    """

    member_id: UUID
    unit: UnitCode
    joined_on: date


@dataclass(frozen=True, kw_only=True)
class WelcomeVoided(MembershipFact, subject="member/{member_id}"):
    """A call was voided, or a join was corrected or merged.

    Subscribers should undo one `member_welcomed` with the same fields.
    """

    member_id: UUID
    unit: UnitCode
    joined_on: date

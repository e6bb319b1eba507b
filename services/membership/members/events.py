from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.events.schema_hints import UnitCode, between, one_of
from services.membership.events import MembershipFact

SOURCES = ("digital", "recruiter", "conversation", "activity", "union", "import")
LEAVE_REASONS = ("own_request", "unpaid", "death", "exclusion")
Source = Annotated[str, one_of(SOURCES)]
LeaveReason = Annotated[str, one_of(LEAVE_REASONS)]
Revision = Annotated[int, between(1)]
"""The number of times the earlier events have been voided.

Events with a lower revision are void.
"""


@dataclass(frozen=True)
class MemberJoined(MembershipFact, subject="member/{member_id}"):
    """A person joined the party, or rejoined it.

    `rejoined` marks a former member, and `was_prospect` a person who was known as a prospect.
    `prospect_id` names the prospect, in the first event of the join only.
    """

    member_id: UUID
    unit: UnitCode
    joined_on: date
    source: Source
    rejoined: bool
    previous_left_on: date | None = None
    was_prospect: bool | None = None
    revision: Revision | None = None
    prospect_id: UUID | None = None


@dataclass(frozen=True)
class MemberLeft(MembershipFact, subject="member/{member_id}"):
    """A membership ended.

    `rejoined` is set when a correction republishes the leave of a person who has since rejoined.
    """

    member_id: UUID
    unit: UnitCode
    left_on: date
    reason: LeaveReason
    revision: Revision | None = None
    rejoined: bool | None = None


@dataclass(frozen=True)
class MemberTransferred(MembershipFact, subject="member/{member_id}"):
    """A member moved to another unit. It counts as neither a join nor a leave."""

    member_id: UUID
    from_unit: UnitCode
    to_unit: UnitCode
    on: date
    revision: Revision | None = None


@dataclass(frozen=True)
class UndoneTransfer:
    from_unit: UnitCode
    to_unit: UnitCode
    on: date


@dataclass(frozen=True)
class MemberMerged(MembershipFact, subject="member/{member_id}"):
    """A duplicate member was merged into `into_id`.

    One event is published for each of the duplicate's memberships. Subscribers undo the join in
    `unit` and each transfer. If `left_on` is set, they also undo the leave from `left_unit`.
    """

    member_id: UUID
    into_id: UUID
    unit: UnitCode
    joined_on: date
    source: Source
    transfers: list[UndoneTransfer]
    previous_left_on: date | None = None
    left_unit: UnitCode | None = None
    left_on: date | None = None
    reason: LeaveReason | None = None
    revision: Revision | None = None


@dataclass(frozen=True)
class MembershipVoided(MembershipFact, subject="member/{member_id}"):
    """The earlier events about a membership were wrong.

    One event is published for each of the member's memberships. Subscribers undo the join in `unit`
    and each transfer. If `left_on` is set, they also undo the leave from `left_unit`. The corrected
    events follow, with this `revision`.
    """

    member_id: UUID
    unit: UnitCode
    joined_on: date
    source: Source
    transfers: list[UndoneTransfer]
    revision: Revision
    previous_left_on: date | None = None
    was_prospect: bool | None = None
    left_unit: UnitCode | None = None
    left_on: date | None = None
    reason: LeaveReason | None = None


@dataclass(frozen=True)
class MergeVoided(MembershipFact, subject="member/{member_id}"):
    """A member was merged into `into_id` by mistake. Subscribers undo the merge.

    The member's memberships are published again, with this `revision`.
    """

    member_id: UUID
    into_id: UUID
    revision: Revision


@dataclass(frozen=True)
class MemberErased(MembershipFact, subject="member/{member_id}"):
    """A former member was erased.

    Subscribers erase their data about the member, but keep their counts.
    """

    member_id: UUID

from dataclasses import dataclass
from datetime import date
from typing import Annotated, Literal, get_args
from uuid import UUID

from infra.correspondence.recipients import MemberList
from infra.validation.fields import UnitCode, Word
from infra.validation.query_strings import Paging, UnitQuery
from services.membership.members.events import LEAVE_REASONS
from services.membership.vocabulary.filters import InterestQuery
from services.membership.vocabulary.schemas import VocabularyText

LISTS = (*get_args(MemberList), "no_email", "left")
"""The lists that mail can write to, and two that it cannot."""

STEPS = ("fee", "welcome_call", "introduction", "education", "first_activity", "first_task", "done")


@dataclass(frozen=True, kw_only=True)
class MemberFilters(UnitQuery, InterestQuery):
    competence: VocabularyText | None = None


@dataclass(frozen=True, kw_only=True)
class MemberListSelection(MemberFilters):
    member_list: Annotated[str, Word(*LISTS)] = "all"


@dataclass(frozen=True, kw_only=True)
class MemberListQuery(MemberListSelection, Paging):
    """`joined` puts the newest members first. `name` is possible only within a branch."""

    order: Literal["joined", "name"] = "joined"


@dataclass(frozen=True, kw_only=True)
class MemberListCounts:
    """The number of members on each list.

    `new` joined in the last six months. `never_came` has no recorded attendance. `unpaid` has a fee
    that has run out, and leaves out members without a recorded payment. `wants_task` agreed to be
    asked about tasks. `has_task` holds any role now. Only `left` has former members.
    """

    all: int
    new: int
    never_came: int
    unpaid: int
    wants_task: int
    has_task: int
    no_email: int
    left: int


@dataclass(frozen=True, kw_only=True)
class ListedDetails:
    """What a list shows only with the scope `membership:contacts`."""

    phone: str | None
    email: str | None
    email_bounced: bool
    do_not_call: bool
    reason: Annotated[str | None, Word(*LEAVE_REASONS)]


@dataclass(frozen=True, kw_only=True)
class ListedMember:
    """`next_step` is the fee if it has run out, or else a step of the member's first year."""

    id: UUID
    name: str
    unit: UnitCode
    unit_name: str
    protected: bool
    joined_on: date
    left_on: date | None
    next_step: Annotated[str | None, Word(*STEPS)]
    details: ListedDetails | None


@dataclass(frozen=True, kw_only=True)
class FoundListedMembers:
    """Up to 50 members, current ones first. If `truncated` is true, narrow the search."""

    items: list[ListedMember]
    truncated: bool

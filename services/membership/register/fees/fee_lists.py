"""Lists members by the state of their fee. No contact details are shown.

`FeeCounts` explains each list. Apart from current members, the lists have only the former members
whose membership was ended as unpaid, because they may still pay and be reinstated.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Literal
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.database.queries import subtree_condition
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, Text, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.member_details.fee_status import (
    fee_owed_condition,
    lapsed_condition,
    overdue_condition,
    paid_condition,
    payment_recorded_condition,
)
from services.membership.member_details.formats import PersonalNumber
from services.membership.member_details.member import HOME_KINDS, Member
from services.membership.member_details.merged_records import select_merge_targets
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.outgoing import count_unsent_changes
from services.membership.register.lists.named_lists import MemberListQuery, page_of_ids
from services.membership.roles.holders import ROLE_HOLDER_CONDITION

FEES_SCOPE = "membership:fees"

FeeList = Literal[
    "unpaid",
    "due",
    "lapsed",
    "lapsed_officers",
    "never_paid",
    "unknown",
    "paid",
    "exempt",
    "missing",
    "to_reinstate",
    "ended",
]


@dataclass(frozen=True, kw_only=True)
class FeesQuery(UnitPageQuery):
    fee_list: FeeList | None = None
    member_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class FeeCounts:
    """The number of members in each state of paying the membership fee.

    A member who owes the fee is `due` during the programme's grace period, and then `unpaid`.
    `never_paid` members are those of both groups who have no payment at all.
    `unknown` members were imported without fee data, or their unit records none.
    `ended` memberships were ended as unpaid, as were those `to_reinstate`, which are now paid for.
    `missing` members were absent from the latest complete import.
    `lacking` members have data that the party's external fee system still lacks.

    `lapsed` members have not paid within the programme's lapse period, and are also counted as
    `unpaid`. `lapsed_officers` are the lapsed members who hold an office.
    """

    unpaid: int
    due: int
    lapsed: int
    lapsed_officers: int
    never_paid: int
    unknown: int
    paid: int
    exempt: int
    ended: int
    to_reinstate: int
    missing: int
    lacking: int


@dataclass(frozen=True, kw_only=True)
class Fee:
    paid_until: date | None
    """The last day that a member has paid the fee for, or null if no payment is recorded."""


@dataclass(frozen=True, kw_only=True)
class FeeSearchRequest:
    unit: UnitCode | None = None
    """The unit to search, with its descendants. The default is the token's unit."""
    member_number: Annotated[str | None, Text(max_length=40)] = None
    """The member's number in another register."""
    personal_number: PersonalNumber | None = None
    """The national identity number, if the organisation is configured to use such numbers."""

    def __post_init__(self) -> None:
        if not (self.member_number or self.personal_number):
            raise ValidationError("Send `member_number` or `personal_number`.", "member_number")


@dataclass(frozen=True, kw_only=True)
class FoundFee(Fee):
    id: UUID
    """The member's id."""
    status: Annotated[str, ChoiceField("member", "left")]
    """Whether the person is a member or has left."""
    revision: str
    """Send this back to correct the fee or to reinstate the member, but not with a payment."""


@dataclass(frozen=True, kw_only=True)
class ListedFee(FoundFee):
    is_fee_exempt: bool
    name: str
    unit: UnitCode
    joined_on: PartialDate | None
    is_confirmed: bool
    missing_since: date | None


def describe_fee(member: Member) -> FoundFee:
    return from_attributes(FoundFee, member, revision=revision_of(member))


def _list_conditions() -> dict[str, ColumnElement[bool]]:
    """Map each `FeeList` to its SQL condition. Use them together with `_listed_condition`."""
    current_condition = Member.current_condition()
    liable_condition = current_condition & ~Member.is_fee_exempt
    return {
        "unpaid": overdue_condition(),
        "due": fee_owed_condition() & ~overdue_condition(),
        "lapsed": lapsed_condition(),
        "lapsed_officers": lapsed_condition() & ROLE_HOLDER_CONDITION,
        "never_paid": ~payment_recorded_condition() & fee_owed_condition(),
        "unknown": liable_condition & ~paid_condition() & ~fee_owed_condition(),
        "paid": liable_condition & paid_condition(),
        "exempt": current_condition & Member.is_fee_exempt,
        "to_reinstate": ~current_condition & paid_condition(),
        "ended": ~current_condition & ~paid_condition(),
        "missing": current_condition & Member.missing_since.is_not(None),
    }


def _listed_condition(tree: Tree, unit: str) -> ColumnElement[bool]:
    """SQL condition: the person is in the unit, and is a member or was ended as unpaid."""
    ended_condition = (Member.status == "left") & (Member.departure_reason == "unpaid")
    return (
        subtree_condition(Member.unit, tree, unit)
        & (Member.current_condition() | ended_condition)
        & ~Member.has_code_name
    )


def count_fees(session: Session, tree: Tree, unit: str, scopes: Collection[str]) -> FeeCounts:
    counts = (
        func.count().filter(condition).label(name) for name, condition in _list_conditions().items()
    )
    query = select(*counts).select_from(Member).where(_listed_condition(tree, unit))
    lacking = count_unsent_changes(session, tree, unit, scopes)
    return from_attributes(FeeCounts, session.execute(query).one(), lacking=lacking)


def count_fee_list(session: Session, tree: Tree, unit: str, fee_list: FeeList) -> int:
    query = select(func.count()).select_from(Member).where(_listed_condition(tree, unit))
    return session.scalars(query.where(_list_conditions()[fee_list])).one()


def select_to_reinstate(tree: Tree, unit: str) -> Select[UUID]:
    return select(Member.id).where(
        _listed_condition(tree, unit), _list_conditions()["to_reinstate"]
    )


def list_fees(session: Session, tree: Tree, vault: Vault, query: FeesQuery) -> Page[ListedFee]:
    """List members and their fees: by name for a local unit, otherwise newest member first."""
    listed_condition = _listed_condition(tree, query.unit)
    if query.fee_list:
        listed_condition &= _list_conditions()[query.fee_list]
    else:
        listed_condition &= Member.current_condition()
    if query.member_id:
        # The id of a merged duplicate finds the record that it was merged into.
        id_condition = Member.id == query.member_id
        listed_condition &= id_condition | Member.id.in_(select_merge_targets(id_condition))
    paging = MemberListQuery(
        unit=query.unit,
        limit=query.limit,
        cursor=query.cursor,
        order="name" if tree.check_known(query.unit).kind in HOME_KINDS else "joined",
    )
    ids = page_of_ids(session, tree, vault, paging, listed_condition)
    return Page(_describe(session, vault, ids.items), ids.next)


def _describe(session: Session, vault: Vault, ids: Sequence[UUID]) -> list[ListedFee]:
    members = session.scalars(select(Member).where(Member.id.in_(ids)))
    return [
        from_attributes(
            ListedFee,
            member,
            revision=revision_of(member),
            joined_on=member.joined,
            name=vault.decrypt(member.personal).get("name") or "",
            is_confirmed=member.confirmed_at is not None,
        )
        for member in sorted(members, key=lambda member: ids.index(member.id))
    ]

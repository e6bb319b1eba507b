"""Lists members by the state of their fee, and records payments. No contact details are shown."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Literal
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import ColumnElement, func, select, true
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page
from infra.database.queries import is_within
from infra.domain.tree import Tree
from infra.errors import Conflict
from infra.validation.fields import Text, UnitCode, Word
from infra.validation.partial_dates import PartialDate
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.member_details.audit_log import record
from services.membership.member_details.fee_status import has_joined_here, has_lapsed
from services.membership.member_details.formats import PersonalNumber
from services.membership.member_details.member import HOME_KINDS, Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.outgoing import count_lacking
from services.membership.register.lists.named_lists import MemberListQuery, page_of_ids
from services.membership.register.scheduled_departures import NEEDS_CHAIR_TO_END
from services.membership.register.updates import update_member

FEES_SCOPE = "membership:fees"

FeeList = Literal["unpaid", "lapsed", "lapsed_officers", "never_paid", "unknown", "paid", "missing"]


@dataclass(frozen=True, kw_only=True)
class FeesQuery(UnitPageQuery):
    fee_list: FeeList | None = None
    member_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class FeeCounts:
    """The number of members in each state of paying the membership fee.

    `unpaid` members have a fee that has expired, and `never_paid` members have no payment.
    `unknown` members were imported without fee data. `missing` members were absent from the latest
    complete import. `lacking` members have data that the party's external fee system still lacks.

    `lapsed` members have not paid within the programme's lapse period, and are also counted as
    `unpaid` or `never_paid`. `lapsed_officers` are the lapsed members who hold an office.
    """

    unpaid: int
    lapsed: int
    lapsed_officers: int
    never_paid: int
    unknown: int
    paid: int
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
    member_number: Annotated[str | None, Text(high=40)] = None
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
    status: Annotated[str, Word("member", "left")]
    """Whether the person is a member or has left."""


@dataclass(frozen=True, kw_only=True)
class ListedFee(Fee):
    id: UUID
    name: str
    unit: UnitCode
    joined_on: PartialDate | None
    is_confirmed: bool
    missing_since: date | None


def _lists() -> dict[str, ColumnElement[bool]]:
    today = clock.today()
    is_known = has_joined_here() | Member.filed_on.is_not(None)
    return {
        "unpaid": Member.has_expired_fee(),
        "lapsed": has_lapsed(),
        "lapsed_officers": has_lapsed() & NEEDS_CHAIR_TO_END,
        "never_paid": Member.paid_until.is_(None) & is_known,
        "unknown": Member.paid_until.is_(None) & ~is_known,
        "paid": Member.paid_until >= today,
        "missing": Member.missing_since.is_not(None),
    }


def _owes_fees(tree: Tree, unit: str) -> ColumnElement[bool]:
    return is_within(Member.unit, tree, unit) & Member.is_current() & ~Member.has_code_name


def count_fees(session: Session, tree: Tree, unit: str, scopes: Collection[str]) -> FeeCounts:
    counts = (func.count().filter(each).label(name) for name, each in _lists().items())
    query = select(*counts).select_from(Member).where(_owes_fees(tree, unit))
    lacking = count_lacking(session, tree, unit, scopes)
    return from_attributes(FeeCounts, session.execute(query).one(), lacking=lacking)


def list_fees(session: Session, tree: Tree, vault: Vault, query: FeesQuery) -> Page[ListedFee]:
    """List members and their fees: by name for a local unit, otherwise newest member first."""
    is_listed = _owes_fees(tree, query.unit) & _lists().get(query.fee_list or "", true())
    if query.member_id:
        is_listed &= Member.id == query.member_id
    paging = MemberListQuery(
        unit=query.unit,
        limit=query.limit,
        cursor=query.cursor,
        order="name" if tree.check_known(query.unit).kind in HOME_KINDS else "joined",
    )
    ids = page_of_ids(session, tree, vault, paging, is_listed)
    return Page(_describe(session, vault, ids.items), ids.next)


def _describe(session: Session, vault: Vault, ids: Sequence[UUID]) -> list[ListedFee]:
    members = session.scalars(select(Member).where(Member.id.in_(ids)))
    return [
        from_attributes(
            ListedFee,
            member,
            joined_on=member.joined,
            name=vault.decrypt(member.personal).get("name") or "",
            is_confirmed=member.confirmed_at is not None,
        )
        for member in sorted(members, key=lambda member: ids.index(member.id))
    ]


def set_fee(session: Session, vault: Vault, member: Member, fee: Fee) -> None:
    """Record a fee payment, which also confirms a member who joined online. Lock them first."""
    if member.status != "member":
        raise Conflict(
            "not_current_member", "The membership has ended. The person must join again first."
        )
    was_confirmed = member.confirmed_at is not None
    update_member(session, member, MemberPatch(paid_until=fee.paid_until), vault)
    if member.confirmed_at is not None and not was_confirmed:
        record(session, "member_confirmed", member.unit, [member.id])

"""Lets a registrar decide whether somebody who joined by the public form is already registered.

Only a registrar with access to both records sees the match. Otherwise a registrar could use the
public form to find out who is a member of another unit.
"""

from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session, aliased

from infra.database.paging import page
from infra.database.queries import is_within, rows_by_id
from infra.domain.tree import Tree
from infra.errors import Conflict
from infra.validation.fields import UnitCode, Word
from infra.validation.partial_dates import PartialDate
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.member_details.audit_log import record
from services.membership.member_details.confirmation import (
    LikelyMatch,
    Reason,
    release_confirmation,
)
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.formats import birth_date_of
from services.membership.member_details.member import Member, personal_values
from services.membership.member_details.permissions import CheckReach
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register.memberships import RejoinRequest, rejoin_member
from services.membership.register.merges import POSTAL_ADDRESS, lock_members, merge_members
from services.membership.register.updates import update_member


@dataclass(frozen=True, kw_only=True)
class MatchedRecord:
    id: UUID
    name: str
    email: str | None
    phone: str | None
    birth_date: PartialDate | None
    street: str | None
    postal_code: str | None
    city: str | None
    unit: UnitCode
    unit_name: str
    left_on: date | None
    reason: Annotated[str | None, Word(*DEPARTURE_REASONS)]


@dataclass(frozen=True, kw_only=True)
class MatchResponse:
    """A new `member` who may duplicate the record `earlier`.

    Both fields are null unless the `X-Purpose` header states a reason for reading personal data.
    """

    id: UUID
    reasons: list[Reason]
    member: MatchedRecord | None
    earlier: MatchedRecord | None


@dataclass(frozen=True, kw_only=True)
class MatchesResponse:
    """A page of new members who may be duplicates. `total` counts them across all pages."""

    items: list[MatchResponse]
    next: str | None
    total: int


@dataclass(frozen=True, kw_only=True)
class MatchDecision:
    """The result of deciding whether a new member is a duplicate. `member_id` is their id now."""

    member_id: UUID


def list_matches(
    session: Session, tree: Tree, vault: Vault | None, query: UnitPageQuery
) -> MatchesResponse:
    """Return a page of new members who may be duplicates. Without `vault`, omit their details."""
    new, earlier = aliased(Member), aliased(Member)
    undecided = (
        select(LikelyMatch)
        .join(new, new.id == LikelyMatch.member_id)
        .join(earlier, earlier.id == LikelyMatch.earlier_id)
        .where(LikelyMatch.is_undecided(), new.status == "member")
        .where(is_within(new.unit, tree, query.unit), is_within(earlier.unit, tree, query.unit))
    )
    matches = page(session, undecided, (LikelyMatch.id,), query, ascending=True)
    ids = {one for each in matches.items for one in (each.member_id, each.earlier_id)}
    members = rows_by_id(session, Member, ids)
    items = [
        MatchResponse(
            id=each.id,
            reasons=each.reasons,
            member=_describe(tree, vault, members[each.member_id]) if vault else None,
            earlier=_describe(tree, vault, members[each.earlier_id]) if vault else None,
        )
        for each in matches.items
    ]
    total = session.scalars(select(func.count()).select_from(undecided.subquery())).one()
    return MatchesResponse(items=items, next=matches.next, total=total)


def _describe(tree: Tree, vault: Vault, member: Member) -> MatchedRecord:
    personal = vault.decrypt(member.personal)
    return from_attributes(
        MatchedRecord,
        member,
        **{name: personal.get(name) for name in ("name", "email", "phone", *POSTAL_ADDRESS)},
        birth_date=birth_date_of(personal.get("birth_date"), personal.get("personal_number")),
        unit_name=tree.check_known(member.unit).name,
    )


def _lock_pair(
    session: Session, match: LikelyMatch, must_reach: CheckReach
) -> tuple[Member, Member]:
    members = lock_members(session, match.member_id, match.earlier_id)
    for each in members.values():
        must_reach(each.unit)
    return members[match.member_id], members[match.earlier_id]


def dismiss_match(session: Session, match: LikelyMatch, must_reach: CheckReach) -> MatchDecision:
    """Record that a new member is not a duplicate, and apply any confirmation that this held up."""
    member, earlier = _lock_pair(session, match, must_reach)
    if "merged" in (member.status, earlier.status):
        raise Conflict("member_merged", "One of the records has been merged. Read the list again.")
    match.is_dismissed = True
    if release_confirmation(session, member):
        record(session, "member_confirmed", member.unit, [member.id])
    return MatchDecision(member_id=member.id)


def merge_match(
    session: Session, tree: Tree, vault: Vault, match: LikelyMatch, must_reach: CheckReach
) -> MatchDecision:
    """Merge a new member into their earlier record, which gets the new contact details.

    A former member rejoins in the new record's unit. A current member keeps their own unit.
    """
    member, earlier = _lock_pair(session, match, must_reach)
    if member.merged_into == earlier.id:
        return MatchDecision(member_id=earlier.id)
    if match.is_dismissed or member.status != "member" or earlier.status == "merged":
        raise Conflict(
            "match_outdated",
            "The match is decided, or the new member has left. Read the list again.",
        )
    personal = vault.decrypt(member.personal)
    names = [name for name in ("email", "phone", "language") if personal.get(name)]
    if any(personal.get(name) for name in POSTAL_ADDRESS):
        names += POSTAL_ADDRESS
    if left_on := earlier.left_on:
        joined_on = max(member.joined_on, left_on)
        request = RejoinRequest(unit=member.unit, joined_on=joined_on, source=member.source)
        rejoin_member(session, tree, earlier, request)
    merge_members(session, vault, member.id, earlier.id, must_reach, rejoined_after=left_on)
    values = personal_values(personal)
    changes = MemberPatch(**{name: values[name] for name in names})
    update_member(session, earlier, changes, vault)
    return MatchDecision(member_id=earlier.id)

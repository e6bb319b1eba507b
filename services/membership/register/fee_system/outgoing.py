"""Lists the new members and changed details that the party's fee system does not have yet.

Samtal does not call the fee system. An officer downloads this list, or the fee system fetches it.
A member stays on it until an imported file from the fee system shows that the change has arrived.
`changes.py` records each change as an `UnsentChange`.

A caller who may export personal data gets ALL_FIELDS. A treasurer gets only TREASURERS_FIELDS,
which lack `left_on`, and so sees neither former members nor reasons for leaving.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import ColumnElement, func, select, true, update
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.query_strings import Paging, UnitQuery
from services.membership.member_details.contact_flags import WithMailOptOut, show_opt_outs
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import personal_values
from services.membership.member_details.permissions import EXPORT_SCOPE, PERSONAL_SCOPE
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.fee_system.changes import UnsentChange
from services.membership.register.fee_system.retired_numbers import (
    RETIRED_NUMBERS,
    read_retired_numbers,
)

TREASURERS_FIELDS = ("name", "unit", "joined_on", "paid_until", RETIRED_NUMBERS)
"""The fields that a treasurer gets when downloading changes for the party's fee system."""

CONTACT_FIELDS = ("email", "phone", "street", "postal_code", "city", "country")
ALL_FIELDS = (*TREASURERS_FIELDS, *CONTACT_FIELDS, "birth_date", "personal_number", "left_on")


@dataclass(frozen=True, kw_only=True)
class FeeSystemQuery(UnitQuery, Paging):
    since: date | None = None
    """Leave out the changes before this day. New members are always listed."""


@dataclass(frozen=True, kw_only=True)
class FeeSystemChange(WithMailOptOut):
    """A member who is missing from the party's fee system, or whose details there are outdated."""

    id: UUID
    member_number: str | None
    """The member's number in the fee system."""
    is_new: bool
    """Whether the fee system lacks the member."""
    changed: list[Annotated[str, ChoiceField(*ALL_FIELDS)]]
    """The fields that have changed in Samtal. `left_on` is also listed if a member has rejoined."""
    name: str
    """The person's full name."""
    unit: UnitCode
    joined_on: PartialDate | None
    """The first day of the membership, or only its month or year. Null if that is unknown."""
    paid_until: date | None
    """The last day that the membership fee covers."""
    retired_numbers: list[str]
    """The member numbers, no longer in use, of duplicates that were merged into this member."""
    email: str | None = None
    """The e-mail address."""
    phone: str | None = None
    """The telephone number."""
    street: str | None = None
    """The street address."""
    postal_code: str | None = None
    """The postal code."""
    city: str | None = None
    """The postal town."""
    country: str | None = None
    """The code of the country of the postal address. Null means the party's own country."""
    birth_date: str | None = None
    """The date of birth, as exact as it is known."""
    personal_number: str | None = None
    """The national identity number, if the party records such numbers."""
    left_on: date | None = None
    """The day on which the member left."""
    reason: Annotated[str | None, ChoiceField(*DEPARTURE_REASONS)] = None
    """Why the member left."""


def fields_for(scopes: Collection[str]) -> tuple[str, ...]:
    return ALL_FIELDS if EXPORT_SCOPE in scopes and PERSONAL_SCOPE in scopes else TREASURERS_FIELDS


def shows_departures(fields: Collection[str]) -> bool:
    return "left_on" in fields


def joiner_condition() -> ColumnElement[bool]:
    """SQL condition: the fee system has never heard of the member.

    The member has no member number, and no imported fee file has listed them (`filed_on`).
    """
    return Member.member_number_index.is_(None) & Member.filed_on.is_(None)


def _pending_change_condition(fields: Collection[str], since: date | None) -> ColumnElement[bool]:
    """SQL condition: the change is to one of `fields`, and is not assumed to have arrived."""
    recent_condition = UnsentChange.changed_on >= since if since else true()
    return UnsentChange.field.in_(fields) & (UnsentChange.status != "assumed") & recent_condition


def _lacking_condition(
    tree: Tree, query: FeeSystemQuery, fields: Collection[str]
) -> ColumnElement[bool]:
    """SQL condition: the fee system lacks the member, or lacks a change of their details."""
    statuses = ("member", "left") if shows_departures(fields) else ("member",)
    new_member_condition = joiner_condition() & (Member.status == "member")
    changed = select(UnsentChange.member_id).where(_pending_change_condition(fields, query.since))
    # `missing_since` is set if the fee system has dropped the member, and so has nothing to update.
    changed_condition = Member.id.in_(changed) & Member.missing_since.is_(None)
    return (
        subtree_condition(Member.unit, tree, query.unit)
        & Member.status.in_(statuses)
        # A pseudonymised member's real details are kept outside Samtal.
        & ~Member.has_code_name
        & (new_member_condition | changed_condition)
    )


def count_unsent_changes(session: Session, tree: Tree, unit: str, scopes: Collection[str]) -> int:
    lacking_condition = _lacking_condition(tree, FeeSystemQuery(unit=unit), fields_for(scopes))
    return session.scalars(select(func.count()).select_from(Member).where(lacking_condition)).one()


def send_changes(
    session: Session, tree: Tree, vault: Vault, query: FeeSystemQuery, scopes: Collection[str]
) -> Page[FeeSystemChange]:
    """Return a page of changes for the fee system, and mark them as `sent`. They stay listed.

    `scopes` decides which fields are included. The caller must write the members' access logs.
    """
    fields = fields_for(scopes)
    statement = select(Member).where(_lacking_condition(tree, query, fields))
    members = page(session, statement, (Member.id,), query, ascending=True)
    ids = [member.id for member in members.items]
    joiners = set(session.scalars(select(Member.id).where(Member.id.in_(ids), joiner_condition())))
    to_send_condition = UnsentChange.member_id.in_(ids) & _pending_change_condition(
        fields, query.since
    )
    unsent = session.scalars(select(UnsentChange).where(to_send_condition)).all()
    changed = {(change.member_id, change.field) for change in unsent}
    retired_numbers = _retired_numbers_by_member(session, vault, unsent)
    session.execute(update(UnsentChange).where(to_send_condition).values(status="sent"))
    opt_outs = show_opt_outs(session, ids)
    items = []
    for member in members.items:
        personal = vault.decrypt(member.personal)
        values = _current_values(member, personal, retired_numbers.get(member.id, ()))
        change_of_member = FeeSystemChange(
            id=member.id,
            member_number=personal.get("member_number"),
            mail_opted_out=opt_outs[member.id],
            is_new=member.id in joiners and member.status == "member",
            changed=[name for name in fields if (member.id, name) in changed],
            reason=member.departure_reason if shows_departures(fields) else None,
            **{name: values[name] for name in fields},
        )
        items.append(change_of_member)
    return Page(items, members.next)


def _retired_numbers_by_member(
    session: Session, vault: Vault, changes: Sequence[UnsentChange]
) -> dict[UUID, list[str]]:
    """Return the member numbers that went out of use when duplicates were merged into members."""
    numbers: dict[UUID, list[str]] = defaultdict(list)
    for change in changes:
        if change.field == RETIRED_NUMBERS:
            duplicate_id = UUID(change.former)  # This kind of change stores an id, and no value.
            numbers[change.member_id] += read_retired_numbers(session, vault, duplicate_id)
    return numbers


def _current_values(
    member: Member, personal: PersonalData, retired_numbers: Collection[str]
) -> dict[str, Any]:
    """Return the member's value for each of ALL_FIELDS, by name."""
    return personal_values(personal) | {
        "unit": member.unit,
        "joined_on": member.joined,
        "left_on": member.left_on,
        "paid_until": member.paid_until,
        RETIRED_NUMBERS: sorted(retired_numbers),
    }

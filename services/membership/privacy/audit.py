"""Shows the audit log to chairs, and alerts them if somebody reads too many people's details."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import partial
from typing import Annotated
from uuid import NAMESPACE_OID, UUID, uuid5

from sqlalchemy import Select, delete, select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.database.change_log import ChangeEntry
from infra.database.change_queries import CHANGE_ORDER, Changes, UnitChangeLogQuery
from infra.database.job_records import take_batch
from infra.database.paging import Page, merge_pages, page
from infra.database.queries import subtree_condition
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.fields import HEX_ID, ChoiceField
from infra.validation.schema import from_attributes
from services.membership.events import MailRequested
from services.membership.member_details.access_log import Access, UncheckedReading, is_over_limit
from services.membership.member_details.audit_log import AUDIT_KINDS, AuditEntry
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import (
    CONTACTS_SCOPE,
    UnitAccessCheck,
    allow_all_units,
)
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView, Names, OfficerResponse
from services.membership.roles.oversight import find_overseers

ABOUT_RECORDS = (
    "address_changed",
    "number_changed",
    "member_merged",
    "merge_voided",
    "member_confirmed",
    "member_exported",
    "erasure_requested",
    "member_erased",
)
"""The kinds of audit entry that name a member only if the caller may access the member's unit."""

BATCH_SIZE = 200


@dataclass(frozen=True, kw_only=True)
class AuditResponse:
    """An entry in the audit log.

    `who` is the subject of the token. If a person acted, that is their member id, and `actor`
    describes them. `member_id` is the member concerned, and is null if there is no single member.
    `member_name` is null if that member was erased, or if the caller may not see the name.

    An entry of the kind `change` comes from a service's change log. It has the `operation`, and any
    `effect` on a membership.
    """

    id: UUID
    at: datetime
    kind: Annotated[str, ChoiceField(*AUDIT_KINDS, "change")]
    unit: str
    unit_name: str | None
    role: str | None
    connection: str | None
    member_id: UUID | None
    member_name: str | None
    who: str
    actor: OfficerResponse | None
    operation: str | None
    effect: str | None


@dataclass(frozen=True, kw_only=True)
class GatheredAuditPage:
    """A page of the audit log. It lacks the changes of the `missing` services, which are down."""

    items: list[AuditResponse]
    next: str | None
    missing: list[str]


def list_audit(
    session: Session,
    vault: Vault,
    tree: Tree,
    query: UnitChangeLogQuery,
    caller: Caller,
    changes: Iterable[Changes],
) -> Page[AuditResponse]:
    """Return a page of the audit log, merged with the services' `changes` for the same query."""
    statement = select(AuditEntry).where(subtree_condition(AuditEntry.unit, tree, query.unit))
    entries = page(session, statement, (AuditEntry.at, AuditEntry.id), query)
    ids = [one for entry in entries.items for one in (entry.actor_id, entry.member_id)]
    is_named = CONTACTS_SCOPE in caller.scopes
    can_access = partial(caller.can_access, tree)
    names = Names(session, vault, ids if is_named else ())
    own = Page([_describe(entry, names, tree, caller) for entry in entries.items], entries.next)
    pages = [
        describe_changes(session, vault, tree, service_changes, can_access, is_named)
        for service_changes in changes
    ]
    return merge_pages([own, *pages], CHANGE_ORDER, query)


def describe_changes(
    session: Session,
    vault: Vault,
    tree: Tree,
    changes: Changes,
    can_access: UnitAccessCheck = allow_all_units,
    is_named: bool = True,
) -> Page[AuditResponse]:
    """Describe changes, but identify nobody with a code name, or outside the reader's units."""
    entries = [ChangeEntry(**vars(change)) for change in changes.items]
    ids = {entry.id: UUID(entry.record) for entry in entries if HEX_ID.match(entry.record or "")}
    members = Names(session, vault, ids.values())
    actors = Names(session, vault, (entry.actor_id for entry in entries if is_named))
    ordinary = select(Member.id).where(Member.id.in_(ids.values()), ~Member.has_code_name)
    reached = {
        member_id
        for member_id in session.scalars(ordinary)
        if can_access(members.unit_of(member_id))
    }
    items = []
    for entry in entries:
        name = members.of(ids.get(entry.id))
        unit = tree.get(entry.unit)
        is_shown = name and ids[entry.id] in reached
        response = from_attributes(
            AuditResponse,
            entry,
            kind="change",
            unit_name=unit.name if unit else None,
            role=None,
            connection=None,
            member_id=ids[entry.id] if is_shown else None,
            member_name=None,
            actor=actors.officer(tree, entry),
        )
        items.append(response)
    return Page(items, changes.next)


def name_changed_members(view: MemberView, entries: Sequence[AuditResponse]) -> list[AuditResponse]:
    """Add the members' names to the changes, and log that, if the caller gave a purpose."""
    ids = {
        entry.id: entry.member_id for entry in entries if entry.kind == "change" and entry.member_id
    }
    if view.vault is None:
        return list(entries)
    view.log(set(ids.values()), "list")
    names = Names(view.session, view.vault, ids.values())
    return [
        replace(entry, member_name=names.of(ids[entry.id])) if entry.id in ids else entry
        for entry in entries
    ]


def _describe(entry: AuditEntry, names: Names, tree: Tree, caller: Caller) -> AuditResponse:
    """Build the response for an audit entry, omitting a name that the caller may not see."""
    name = names.of(entry.member_id)
    unit = tree.get(entry.unit)
    if name and entry.member_id and entry.kind in ABOUT_RECORDS:
        name = name if caller.can_access(tree, names.unit_of(entry.member_id)) else None
    return from_attributes(
        AuditResponse,
        entry,
        unit_name=unit.name if unit else None,
        member_name=name,
        actor=names.officer(tree, entry),
        operation=None,
        effect=None,
    )


def check_readings(session: Session, tree: Tree) -> bool:
    """Report anybody who read too many people's details in a day. Returns whether work remains."""
    query = select(UncheckedReading).order_by(UncheckedReading.id).limit(BATCH_SIZE)
    unchecked = take_batch(
        session, query.with_for_update(skip_locked=True), id_column=UncheckedReading.who
    )
    for day, who in sorted({(reading.day, reading.who) for reading in unchecked}):
        entry_id = uuid5(NAMESPACE_OID, f"reading/{day}/{who}")
        readings = select(Access).where(Access.counted_on == day, Access.who == who)
        if session.get(AuditEntry, entry_id) is None and is_over_limit(session, who, day):
            _report(session, tree, entry_id, day, readings)
    ids = [reading.id for reading in unchecked]
    session.execute(delete(UncheckedReading).where(UncheckedReading.id.in_(ids)))
    return len(ids) == BATCH_SIZE


def _report(
    session: Session, tree: Tree, entry_id: UUID, day: date, readings: Select[Access]
) -> None:
    latest = session.scalars(readings.order_by(Access.at.desc()).limit(1)).one()
    used = session.scalars(readings.with_only_columns(Access.who_unit).distinct())
    unit, chair_ids = find_overseers(session, tree, latest.actor_id, [*filter(None, used)])
    entry = {
        "id": entry_id,
        "at": clock.now(),
        "kind": "reading_limit_passed",
        "unit": unit,
        "who": latest.who,
        "who_roles": latest.who_roles,
        "who_unit": latest.who_unit,
    }
    if insert_ignore(session, AuditEntry, [entry]):
        outbox.append(
            session, MailRequested(kind="large_read", to_ids=chair_ids, unit=unit, day=day)
        )

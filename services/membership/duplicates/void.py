"""Undoes a mistaken merge of two different people."""

from collections.abc import Mapping
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import Date, Uuid, select, update
from sqlalchemy.orm import Session

from infra.database.queries import get_row
from infra.errors import Conflict
from infra.events import outbox
from infra.organisation.tree import Tree
from services.membership.addresses.use_cases import delete_merged_addresses, record_change
from services.membership.assignments.corrections import (
    corrected_assignment,
    mark_first,
    resume_assignments,
)
from services.membership.assignments.holders import check_chair_remains, check_may_change
from services.membership.assignments.models import Assignment
from services.membership.assignments.shared_addresses import check_holders_address
from services.membership.audit.use_cases import record_posts
from services.membership.checks import CheckReach
from services.membership.duplicates.merge import MERGEABLE_STATUSES, lock_members, mark_different
from services.membership.duplicates.merge_details import REFERENCES, MergeDetails
from services.membership.lifecycle.corrections import update_days_since_joined
from services.membership.lifecycle.memberships import publish_memberships, published_memberships
from services.membership.member_calls.welcomes import publish_welcomes
from services.membership.members.events import MembershipVoided, MergeVoided
from services.membership.members.field_rules import combine, merged_values
from services.membership.members.identity_indexes import (
    erase_identity_indexes,
    lock_identities,
    update_identity_indexes,
)
from services.membership.members.models import Member
from services.membership.mentorships.use_cases import resume_mentorships
from services.membership.personal_data.name_index import index_names
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import Prospect


def void_merge(
    session: Session, tree: Tree, vault: Vault, member_id: UUID, must_reach: CheckReach
) -> tuple[Member, bool]:
    """Undo a merge, restoring the member's details, memberships and assignments.

    Data added after the merge stays with the member who was the merge target.

    Returns (restored member, changed). `changed` is False if there was no merge to undo.
    """
    lock_identities(session)
    into_id = get_row(session, Member, member_id).merged_into
    members = lock_members(session, member_id, into_id)
    member = members[member_id]
    must_reach(member.unit)
    if member.status in MERGEABLE_STATUSES:
        return member, False
    merge = session.get(MergeDetails, member_id)
    if into_id is None or merge is None:
        raise Conflict("The merge is older than 30 days. Register the person as a new member.")
    target = members[into_id]
    _check_voidable(session, tree, member, target, must_reach)
    details = vault.decrypt(merge.details)
    _restore_details(session, vault, member, target, details)
    member.status, member.merged_into = "member" if member.left_on is None else "left", None
    member.revision = (member.revision or 0) + 1
    session.delete(merge)
    session.flush()
    outbox.append(
        session, MergeVoided(member_id=member_id, into_id=into_id, revision=member.revision)
    )
    memberships = published_memberships(session, member, MembershipVoided, was_prospect=None)
    publish_memberships(session, memberships)
    with publish_welcomes(session, member, target):
        _return_references(session, member, target, details)
    _correct_assignments(session, tree, member, target)
    check_holders_address(session, member)
    mark_different(session, member_id, into_id)
    return member, True


def _correct_assignments(session: Session, tree: Tree, member: Member, target: Member) -> None:
    """Undo the merge's changes to both members' assignments."""
    if target.left_on is not None and member.left_on is None:
        # The merge ended the member's assignments and mentorships, because the target member had
        # left the party.
        resume_assignments(session, tree, member.id, member.unit, target.left_on)
        resume_mentorships(session, member.id, target.left_on)
    # The target may have a different join date.
    update_days_since_joined(session, member)
    for each in (member, target):
        mark_first(session, each.id)


def _check_voidable(
    session: Session, tree: Tree, member: Member, target: Member, must_reach: CheckReach
) -> None:
    must_reach(target.unit)
    target.check_visible()  # The restored record could expose a protected person.
    if target.status not in MERGEABLE_STATUSES:
        raise Conflict("The other member was merged, too. Void that merge first.")
    if member.left_on is None:
        member.check_home(tree)
    for each in (member, target):
        check_may_change(session, each, moves_posts=True)


def _restore_details(
    session: Session, vault: Vault, member: Member, target: Member, details: Mapping[str, Any]
) -> None:
    """Restore both members' details, except values that changed after the merge."""
    before, own = details["target"], details["member"]
    stored = vault.decrypt(target.personal)
    personal = stored.copy()
    for name, value in own["personal"].items():
        if personal.get(name) == combine(before["personal"].get(name), value):
            personal[name] = before["personal"].get(name)
    update_identity_indexes(session, vault, target.id, personal)
    # The person may have been registered again since the merge.
    erase_identity_indexes(session, member.id)
    update_identity_indexes(session, vault, member.id, own["personal"], apart_from=target.id)
    index_names(session, vault, {member.id: own["personal"]["name"]})
    target.personal, member.personal = vault.encrypt(personal), vault.encrypt(own["personal"])
    record_change(session, vault, target.id, stored, personal, "merge")
    delete_merged_addresses(session, target.id)
    before, own = _with_types(before), _with_types(own)
    for name, merged in merged_values(before, own).items():
        if getattr(target, name) == merged:
            setattr(target, name, before[name])
        setattr(member, name, own[name])


def _with_types(details: Mapping[str, Any]) -> dict[str, Any]:
    """Return the non-personal details, with ids and dates parsed from their JSON strings."""
    values = {name: value for name, value in details.items() if name != "personal"}
    for name, value in values.items():
        column_type = Member.__table__.columns[name].type
        if value is not None and isinstance(column_type, Uuid):
            values[name] = UUID(value)
        elif value is not None and isinstance(column_type, Date):
            values[name] = date.fromisoformat(value)
    return values


def _return_references(
    session: Session, member: Member, target: Member, details: Mapping[str, Any]
) -> None:
    """Move assignments, mentorships, calls and the prospect record back to the restored member."""
    for name, column in REFERENCES.items():
        ids = [UUID(each) for each in details[name]]
        query = select(column.class_).where(column.class_.id.in_(ids), column == target.id)
        for row in session.scalars(query.order_by(column.class_.id).with_for_update()).all():
            if isinstance(row, Assignment):
                held = [] if row.ended_on else [row]
                record_posts(session, "post_ended", *held)
                check_chair_remains(session, [row])
                with corrected_assignment(session, row):
                    row.member_id = member.id
                record_posts(session, "post_started", *held)
            else:
                setattr(row, column.key, member.id)
    of_member = update(Prospect).where(Prospect.id == member.prospect_id)
    session.execute(of_member.values(member_id=member.id))

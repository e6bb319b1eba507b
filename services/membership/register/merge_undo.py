"""Undoes a merge of two members, with the snapshot that `merges.py` stored."""

from collections.abc import Mapping
from datetime import date
from typing import Any, cast
from uuid import UUID

from sqlalchemy import Date, Uuid, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Updated
from infra.database.queries import get_row
from infra.events import outbox
from infra.events.versions import next_version
from infra.programme.tree import Tree
from services.membership.member_details.audit_log import record_roles
from services.membership.member_details.events import MergeVoided
from services.membership.member_details.identities import (
    caller_unit,
    erase_identity_indexes,
    index_names,
    lock_identities,
    update_identity_indexes,
)
from services.membership.member_details.member import Member, latest, merged_values
from services.membership.member_details.permissions import RequireUnit
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.addresses import address_of, record_merge
from services.membership.register.corrections import update_days_since_joined, void_rejoin
from services.membership.register.duplicates import mark_different, merged_ids_of
from services.membership.register.fee_system.changes import note_update, void_noted_merge
from services.membership.register.merges import (
    MERGEABLE_STATUSES,
    POSTAL_ADDRESS,
    REFERENCES,
    MemberSnapshot,
    MergeDetails,
    MergeSnapshot,
    combine_field,
    lock_members,
)
from services.membership.register.notices import without_notice
from services.membership.register.published_history import (
    publish_memberships,
    published_memberships,
)
from services.membership.register.single_sign_on import (
    check_holder_keeps_number,
    record_number_change,
)
from services.membership.roles.held_roles import correcting_role, flag_first_role, resume_roles
from services.membership.roles.holders import check_chair_remains, check_may_change
from services.membership.roles.models import HeldRole
from services.membership.roles.willingness import restore_consent, snapshot_consent
from services.membership.welcome.calls import publish_welcomes
from services.membership.welcome.mentorships import resume_mentorships
from services.membership.welcome.onboarding import return_journey


def void_merge(
    session: Session, tree: Tree, vault: Vault, member_id: UUID, require_access: RequireUnit
) -> Updated[Member]:
    """Undo a merge, restoring the member's details, memberships, roles and consents.

    Data added after the merge stays with the member who was the merge target. Returns the restored
    member. `has_changed` is False if there was no merge to undo.
    """
    lock_identities(session)
    into_id = get_row(session, Member, member_id).merged_into
    members = lock_members(session, member_id, into_id)
    member = members[member_id]
    require_access(member.unit)
    if member.status in MERGEABLE_STATUSES:
        return Updated(member, has_changed=False)
    merge = session.get(MergeDetails, member_id)
    if into_id is None or merge is None:
        raise Conflict(
            "merge_too_old", "The merge is older than 30 days. Register the person as a new member."
        )
    target = members[into_id]
    _check_voidable(session, tree, member, target, require_access)
    snapshot = vault.decrypt_as(MergeSnapshot, merge.details)
    # Record the change, so that the fee system's file cannot restore the duplicate's details.
    with note_update(session, vault, target):
        _restore_personal(session, vault, member, target, snapshot)
        _restore_columns(session, vault, member, target, snapshot)
    member.status = "member" if member.left_on is None else "left"
    member.merged_into = None
    member.revision = next_version(session, member.revision)
    target.erasure_unit = None
    session.delete(merge)
    void_noted_merge(session, member_id, into_id)
    session.flush()
    outbox.append(
        session, MergeVoided(member_id=member_id, into_id=into_id, revision=member.revision)
    )
    publish_memberships(session, member, published_memberships(session, member))
    with publish_welcomes(session, member, target):
        _return_references(session, member, target, snapshot)
    return_journey(session, member_id, into_id, merged_ids_of(session, member_id))
    _return_consents(session, vault, merge, snapshot)
    resume_mentorships(session, member_id, merge.merged_on)
    _correct_roles(session, tree, member, target)
    if target.status == "member" and str(target.previous_left_on) == snapshot["rejoined_after"]:
        with without_notice(target):
            void_rejoin(session, target)
    mark_different(session, member_id, into_id)
    return Updated(member, has_changed=True)


def _return_consents(
    session: Session, vault: Vault, merge: MergeDetails, snapshot: MergeSnapshot
) -> None:
    """Give both members their own consents to tasks and offices, unless the target has a newer."""
    current = snapshot_consent(session, merge.into_id)
    moved = snapshot["member_consent"]
    before = snapshot["target_consent"]
    restore_consent(session, merge.id, moved)
    if not moved:
        return
    if current == moved:
        restore_consent(session, merge.into_id, before)
    # Voiding a later merge into the same target must not bring the moved consent back.
    for other in session.scalars(select(MergeDetails).filter_by(into_id=merge.into_id)):
        later = vault.decrypt_as(MergeSnapshot, other.details)
        if later["target_consent"] == moved:
            later["target_consent"] = before
            other.details = vault.encrypt(later)


def _correct_roles(session: Session, tree: Tree, member: Member, target: Member) -> None:
    """Undo the merge's changes to both members' roles."""
    if target.left_on is not None and member.left_on is None:
        # The merge ended the member's roles and mentorships, because the target member had left.
        resume_roles(session, tree, member.id, member.unit, target.left_on)
        resume_mentorships(session, member.id, target.left_on)
    # The target may have a different join date.
    update_days_since_joined(session, member)
    for affected_member in (member, target):
        flag_first_role(session, affected_member.id)


def _check_voidable(
    session: Session, tree: Tree, member: Member, target: Member, require_access: RequireUnit
) -> None:
    require_access(target.unit)
    if target.status not in MERGEABLE_STATUSES:
        raise Conflict(
            "later_merge_exists", "The other member was merged, too. Void that merge first."
        )
    if member.left_on is None:
        member.check_home(tree)
    for affected_member in (member, target):
        check_may_change(session, affected_member, moves_roles=True)


def _restore_personal(
    session: Session, vault: Vault, member: Member, target: Member, snapshot: MergeSnapshot
) -> None:
    """Restore both members' personal data, except values that changed after the merge."""
    own = snapshot["member"]["personal"]
    current = vault.decrypt(target.personal)
    personal = _unmerged_personal(current, snapshot["target"]["personal"], own)
    check_holder_keeps_number(session, vault, target, personal)
    record_number_change(session, vault, target, current, personal)
    update_identity_indexes(session, vault, target.id, personal, caller_unit())
    # The person may have been registered again since the merge.
    erase_identity_indexes(session, member.id)
    update_identity_indexes(session, vault, member.id, own, caller_unit(), apart_from=target.id)
    index_names(session, vault, {member.id: own["name"]})
    target.personal = vault.encrypt(personal)
    member.personal = vault.encrypt(own)
    keeps_address = address_of(current) == address_of(personal)
    record_merge(session, vault, member, target, "merge_void", keeps_address=keeps_address)


def _restore_columns(
    session: Session, vault: Vault, member: Member, target: Member, snapshot: MergeSnapshot
) -> None:
    """Restore both members' unencrypted values, except those that changed after the merge."""
    member.once_paid_until = target.once_paid_until
    if own_paid_until := snapshot["member_own_paid_until"]:
        member.own_paid_until = date.fromisoformat(own_paid_until)
    paid_until = target.paid_until
    before = _columns_of(snapshot["target"])
    own = _columns_of(snapshot["member"])
    for name, merged in merged_values(before, own).items():
        if getattr(target, name) == merged:
            setattr(target, name, before[name])
        setattr(member, name, own[name])
    # The target keeps its own later payments, and those of duplicates that remain merged.
    kept = target.own_paid_until or date.min
    others = select(MergeDetails.details).filter_by(into_id=target.id)
    for other in session.scalars(others.where(MergeDetails.id != member.id)):
        columns = _columns_of(vault.decrypt_as(MergeSnapshot, other)["member"])
        kept = latest(kept, columns["paid_until"])
    if paid_until and kept > (target.paid_until or date.min):
        target.paid_until = min(kept, paid_until)


def _unmerged_personal(
    current: Mapping[str, object], before: Mapping[str, object], own: Mapping[str, object]
) -> PersonalData:
    """Return the target's personal data without the values copied from the duplicate (`own`)."""
    personal = dict(current)
    address = [own.get(name) for name in POSTAL_ADDRESS]
    if any(address) and address == [personal.get(name) for name in POSTAL_ADDRESS]:
        personal |= {name: before.get(name) for name in POSTAL_ADDRESS}
    for name, value in own.items():
        # A merge with a rejoin also gives the target the duplicate's newer contact details.
        is_taken = value is not None and personal.get(name) == value
        if is_taken or personal.get(name) == combine_field(name, before.get(name), value):
            personal[name] = before.get(name)
    return cast("PersonalData", personal)


def _columns_of(snapshot: MemberSnapshot) -> dict[str, Any]:
    """Return a snapshot's columns, with ids and dates parsed from their JSON strings."""
    values = dict(snapshot["columns"])
    for name, value in values.items():
        column_type = Member.__table__.columns[name].type
        if value is not None and isinstance(column_type, Uuid):
            values[name] = UUID(value)
        elif value is not None and isinstance(column_type, Date):
            values[name] = date.fromisoformat(value)
    return values


def _return_references(
    session: Session, member: Member, target: Member, snapshot: MergeSnapshot
) -> None:
    """Move roles, mentorships, calls and prospect records back to the restored member."""
    for name, column in REFERENCES.items():
        ids = [UUID(moved_id) for moved_id in snapshot["moved_ids"][name]]
        query = select(column.class_).where(column.class_.id.in_(ids), column == target.id)
        for row in session.scalars(query.order_by(column.class_.id).with_for_update()).all():
            if isinstance(row, HeldRole):
                held = [] if row.ended_on else [row]
                record_roles(session, "role_ended", *held)
                check_chair_remains(session, [row])
                with correcting_role(session, row):
                    row.member_id = member.id
                record_roles(session, "role_started", *held)
            else:
                setattr(row, column.key, member.id)

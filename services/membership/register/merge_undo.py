"""Undoes a merge of two members, with the snapshot that `merges.py` stored.

The duplicate gets back what it had before the merge. The target, into which it was merged, loses
what it got from the duplicate, but keeps what has changed since. For example, the target got its
phone number and postal address from the duplicate, and has since been given a new postal address.
The undo removes the phone number from the target, and leaves the new postal address.

In the snapshot's keys, "member" means the duplicate.
"""

from collections.abc import Mapping, Sequence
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
from infra.validation.schema import not_none
from services.membership.member_details.audit_log import record_roles
from services.membership.member_details.events import MergeVoided
from services.membership.member_details.identities import (
    caller_unit,
    erase_identity_indexes,
    index_names,
    lock_identities,
    update_identity_indexes,
)
from services.membership.member_details.member import (
    NOTHING_PAID,
    Member,
    latest,
    mergeable_values,
    merged_values,
)
from services.membership.member_details.permissions import RequireUnit
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.addresses import address_of, record_merge
from services.membership.register.corrections import update_days_since_joined
from services.membership.register.departure_undo import void_rejoin
from services.membership.register.duplicates import mark_different, merged_ids_of
from services.membership.register.fee_system.changes import note_update, void_retired_number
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
from services.membership.register.published_history import describe_memberships, publish_memberships
from services.membership.register.single_sign_on import (
    check_holder_keeps_number,
    record_number_change,
)
from services.membership.roles.corrections import correcting_role, flag_first_role
from services.membership.roles.holders import check_chair_remains, check_may_change
from services.membership.roles.member_changes import resume_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.willingness import ConsentSnapshot, restore_consent, snapshot_consent
from services.membership.welcome.calls import publish_welcomes
from services.membership.welcome.mentorship_upkeep import resume_mentorships
from services.membership.welcome.onboarding_events import move_journey_back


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
    duplicate = members[member_id]
    require_access(duplicate.unit)
    is_separate_record = duplicate.status in ("member", "left")
    if is_separate_record:
        return Updated(duplicate, has_changed=False)
    for member in members.values():
        if member.status == "erased":
            require_access(member.unit)
            text = "One of the records has been erased, so there is no merge to undo."
            raise Conflict("member_erased_or_merged", text)
    merge = session.get(MergeDetails, member_id)
    if into_id is None or merge is None:
        raise Conflict(
            "merge_too_old", "The merge is older than 30 days. Register the person as a new member."
        )
    target = members[into_id]
    _check_voidable(session, tree, duplicate, target, require_access)
    snapshot = vault.decrypt_as(MergeSnapshot, merge.details)
    merged_on = merge.merged_on

    # First make the duplicate a member of its own again, with its details and memberships.
    # `note_update` stores the target's replaced values, so that a fee file cannot bring them back.
    with note_update(session, vault, target):
        _restore_personal(session, vault, duplicate, target, snapshot)
        _restore_columns(session, vault, duplicate, target, snapshot)
    session.delete(merge)
    _separate_records(session, duplicate, target)
    _publish_void(session, duplicate, target)

    # Then give it back its rows in other tables.
    with publish_welcomes(session, duplicate, target):  # The moved calls may count as welcomes.
        _return_references(session, duplicate, target, snapshot)
    move_journey_back(session, member_id, into_id, merged_ids_of(session, member_id))
    _return_consents(session, vault, duplicate, target, snapshot)

    # The remaining steps need each role and mentorship to be back with its owner. The merge ended
    # any mentorship that would have made the target their own mentor, or given them a second one.
    resume_mentorships(session, member_id, merged_on)
    _correct_roles(session, tree, duplicate, target)
    if _has_rejoined_by_merge(target, snapshot):
        with without_notice(target):  # `_restore_personal` has already caused a mail.
            void_rejoin(session, target)
    mark_different(session, member_id, into_id)  # Don't suggest the two as duplicates again.
    return Updated(duplicate, has_changed=True)


def _check_voidable(
    session: Session, tree: Tree, duplicate: Member, target: Member, require_access: RequireUnit
) -> None:
    require_access(target.unit)
    if target.status not in MERGEABLE_STATUSES:
        raise Conflict(
            "later_merge_exists", "The other member was merged, too. Void that merge first."
        )
    will_be_current_member = duplicate.left_on is None
    if will_be_current_member:
        duplicate.check_home(tree)
    # The undo moves roles, so the caller must be allowed to appoint to both members' roles.
    for member in (duplicate, target):
        check_may_change(session, member, moves_roles=True)


def _restore_personal(
    session: Session, vault: Vault, duplicate: Member, target: Member, snapshot: MergeSnapshot
) -> None:
    """Restore both members' encrypted details, and the blind indexes that are made from them."""
    of_duplicate = snapshot["member"]["personal"]
    current = vault.decrypt(target.personal)
    restored = _unmerged_personal(current, snapshot["target"]["personal"], of_duplicate)
    # Single sign-on may identify people by a number, so a change of number is guarded and logged.
    check_holder_keeps_number(session, vault, target, restored)
    record_number_change(session, vault, target, current, restored)

    update_identity_indexes(session, vault, target.id, restored, caller_unit())
    # Index the duplicate from scratch, which raises Duplicate if the person has been registered
    # again since the merge.
    erase_identity_indexes(session, duplicate.id)
    update_identity_indexes(
        session, vault, duplicate.id, of_duplicate, caller_unit(), may_match_id=target.id
    )
    index_names(session, vault, {duplicate.id: of_duplicate["name"]})

    target.personal = vault.encrypt(restored)
    duplicate.personal = vault.encrypt(of_duplicate)
    # Audit the undo and mail both e-mail addresses, since it affects who can sign in.
    target_keeps_email = address_of(current) == address_of(restored)
    record_merge(session, vault, duplicate, target, "merge_void", keeps_address=target_keeps_email)


def _unmerged_personal(
    current: Mapping[str, object], before: Mapping[str, object], duplicate: Mapping[str, object]
) -> PersonalData:
    """Return the target's `current` details, without what the merge copied from the duplicate.

    Each such field goes back to its value in `before`, the target's details before the merge.
    """
    personal = dict(current)
    # A postal address is copied whole, so also reset the parts that the duplicate's address lacks.
    duplicate_address = [duplicate.get(name) for name in POSTAL_ADDRESS]
    current_address = [current.get(name) for name in POSTAL_ADDRESS]
    if any(duplicate_address) and current_address == duplicate_address:
        personal |= {name: before.get(name) for name in POSTAL_ADDRESS}
    for name, value in duplicate.items():
        if _came_from_merge(name, personal.get(name), before.get(name), value):
            personal[name] = before.get(name)
    return cast("PersonalData", personal)


def _came_from_merge(name: str, current: object, before: object, of_duplicate: object) -> bool:
    """Return whether the target's `current` value of a field is still the one that the merge set.

    An ordinary merge combines the two values, for example by filling in a missing phone number.
    `merge_as_rejoin` replaces the target's phone number with the duplicate's, even if it had one.
    """
    was_combined = current == combine_field(name, before, of_duplicate)
    was_replaced = of_duplicate is not None and current == of_duplicate
    return was_combined or was_replaced


def _restore_columns(
    session: Session, vault: Vault, duplicate: Member, target: Member, snapshot: MergeSnapshot
) -> None:
    """Restore both members' unencrypted values, except those that changed after the merge."""
    # The snapshot lacks the duplicate's `once_paid_until`. Use the target's, which cannot be too
    # early, because the merge gave the target the later of the two.
    duplicate.once_paid_until = target.once_paid_until
    if snapshot["member_own_paid_until"]:
        duplicate.own_paid_until = date.fromisoformat(snapshot["member_own_paid_until"])
    of_target = _columns_of(snapshot["target"])
    of_duplicate = _columns_of(snapshot["member"])
    for name, value in of_duplicate.items():
        setattr(duplicate, name, value)

    # Other duplicates may remain merged into the target. Their snapshots can have this duplicate's
    # values as the target's own, so undoing those merges would bring the values back.
    other_duplicates = []
    other_merges = select(MergeDetails).filter_by(into_id=target.id)
    for merge in session.scalars(other_merges.where(MergeDetails.id != duplicate.id)).all():
        other = vault.decrypt_as(MergeSnapshot, merge.details)
        saved = _columns_of(other["target"])
        other["target"]["columns"] = _unmerged_columns(saved, of_target, of_duplicate)
        merge.details = vault.encrypt(other)
        other_duplicates.append(_columns_of(other["member"]))

    current = mergeable_values(target)
    restored = _unmerged_columns(current, of_target, of_duplicate, other_duplicates)
    for name, value in restored.items():
        setattr(target, name, value)
    _keep_other_payments(target, other_duplicates, paid_until_while_merged=current["paid_until"])


def _unmerged_columns(
    current: Mapping[str, Any],
    before: Mapping[str, Any],
    duplicate: Mapping[str, Any],
    other_duplicates: Sequence[Mapping[str, Any]] = (),
) -> dict[str, Any]:
    """Return the target's `current` columns, without what the merge took from the duplicate.

    A value that is still as the merge left it goes back to `before`. A list, such as `interests`,
    loses the words that the merge added, unless one of the `other_duplicates` has them too.
    """
    columns = dict(current)
    for name, value_after_merge in merged_values(before, duplicate).items():
        if isinstance(value_after_merge, list):
            added = set(duplicate[name]) - set(before[name])
            for other in other_duplicates:
                added -= set(other[name])
            columns[name] = [word for word in current[name] if word not in added]
        elif current[name] == value_after_merge:
            columns[name] = before[name]
    return columns


def _keep_other_payments(
    target: Member,
    other_duplicates: Sequence[Mapping[str, Any]],
    paid_until_while_merged: date | None,
) -> None:
    """Raise the target's restored `paid_until` to cover the payments that were not the duplicate's.

    For example, the target had paid for 2025 and the duplicate for 2027, so the merge gave the
    target 2027. The target then paid for 2026, which only `own_paid_until` shows. The snapshot
    restores 2025, and this function raises that to 2026. Payments of other duplicates, which remain
    merged, count in the same way. The result is never later than `paid_until_while_merged`.
    """
    paid_without_duplicate = target.own_paid_until or NOTHING_PAID
    for other in other_duplicates:
        paid_without_duplicate = latest(paid_without_duplicate, other["paid_until"])
    restored = target.paid_until or NOTHING_PAID
    if paid_until_while_merged and paid_without_duplicate > restored:
        target.paid_until = min(paid_without_duplicate, paid_until_while_merged)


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


def _separate_records(session: Session, duplicate: Member, target: Member) -> None:
    """Make the duplicate a record of its own again."""
    duplicate.status = "member" if duplicate.left_on is None else "left"
    duplicate.merged_into = None
    duplicate.revision = next_version(session, duplicate.revision)
    # Cancel a waiting request to erase the target, because it may have been the duplicate's.
    target.erasure_unit = None
    # The duplicate's member number is in use again, so stop asking the fee system to delete it.
    void_retired_number(session, duplicate.id, target.id)
    session.flush()


def _publish_void(session: Session, duplicate: Member, target: Member) -> None:
    """Publish MergeVoided, and then the duplicate's memberships, so that they count again."""
    revision = not_none(duplicate.revision)
    outbox.append(
        session, MergeVoided(member_id=duplicate.id, into_id=target.id, revision=revision)
    )
    publish_memberships(session, duplicate, describe_memberships(session, duplicate))


def _return_references(
    session: Session, duplicate: Member, target: Member, snapshot: MergeSnapshot
) -> None:
    """Move roles, mentorships, calls, nominations and prospect records back to the duplicate."""
    for name, column in REFERENCES.items():
        table = column.class_
        ids = [UUID(moved_id) for moved_id in snapshot["moved_ids"][name]]
        query = select(table).where(table.id.in_(ids), column == target.id)
        for row in session.scalars(query.order_by(table.id).with_for_update()).all():
            if isinstance(row, HeldRole):
                _return_role(session, row, duplicate)
            else:
                setattr(row, column.key, duplicate.id)


def _return_role(session: Session, held_role: HeldRole, duplicate: Member) -> None:
    """Move a role back. In the audit log, an open role ends for the target and starts again."""
    is_open = held_role.ended_on is None
    if is_open:
        record_roles(session, "role_ended", held_role)
    check_chair_remains(session, [held_role])
    with correcting_role(session, held_role):
        held_role.member_id = duplicate.id
    if is_open:
        record_roles(session, "role_started", held_role)


def _return_consents(
    session: Session, vault: Vault, duplicate: Member, target: Member, snapshot: MergeSnapshot
) -> None:
    """Give both members back their own consents to be asked about tasks and offices.

    If the target has changed its consents since the merge, it keeps them.
    """
    current = snapshot_consent(session, target.id)
    of_duplicate = snapshot["member_consent"]
    of_target = snapshot["target_consent"]
    restore_consent(session, duplicate.id, of_duplicate)
    if not of_duplicate:
        return
    if current == of_duplicate:
        restore_consent(session, target.id, of_target)
    _correct_other_snapshots(session, vault, target, of_duplicate, of_target)


def _correct_other_snapshots(
    session: Session,
    vault: Vault,
    target: Member,
    of_duplicate: ConsentSnapshot,
    of_target: ConsentSnapshot,
) -> None:
    """Remove the duplicate's consents from the snapshots of other merges into the target.

    A merge only fills gaps in the personal details, but it replaces older consents with newer ones.
    Suppose that A's consents replaced the target's, and a second merge replaced them with B's. That
    merge saved A's consents as the target's own, so undoing it would give them to the target again.
    """
    for other_merge in session.scalars(select(MergeDetails).filter_by(into_id=target.id)):
        other_snapshot = vault.decrypt_as(MergeSnapshot, other_merge.details)
        if other_snapshot["target_consent"] == of_duplicate:
            other_snapshot["target_consent"] = of_target
            other_merge.details = vault.encrypt(other_snapshot)


def _correct_roles(session: Session, tree: Tree, duplicate: Member, target: Member) -> None:
    """Undo the merge's changes to both members' roles."""
    if target.left_on is not None and duplicate.left_on is None:
        # The merge ended the duplicate's roles and mentorships, because the target had left.
        resume_roles(session, tree, duplicate.id, duplicate.unit, target.left_on)
        resume_mentorships(session, duplicate.id, target.left_on)
    # A role's events say how soon after joining it began, and whether it was the member's first.
    update_days_since_joined(session, duplicate)
    for member in (duplicate, target):
        flag_first_role(session, member.id)


def _has_rejoined_by_merge(target: Member, snapshot: MergeSnapshot) -> bool:
    """Return whether the target's current membership is the one that `merge_as_rejoin` began."""
    rejoined_after = snapshot["rejoined_after"]
    if rejoined_after is None or target.status != "member":
        return False
    return target.previous_left_on == date.fromisoformat(rejoined_after)

"""Merges a duplicate member into another member, the target, who remains.

The target gets the duplicate's roles, calls and other rows, and any details that it lacks. The
duplicate's row stays, emptied and with the status "merged", and its memberships no longer count.

A merge first stores a snapshot of both members, with which `merge_undo.py` can undo it for 30 days.
"""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid
from infra.database import Updated
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.domain.revisions import Revised
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import Text
from infra.validation.schema import from_attributes
from services.membership.joining.prospects.linking import reassign_prospect
from services.membership.member_details.audit_log import without_fee_effects
from services.membership.member_details.bounces import merge_bounces
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.events import MemberMerged
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member, check_not_erased_or_merged
from services.membership.member_details.member_fields import personal_values
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.permissions import RequireUnit
from services.membership.member_details.queries import lock_members
from services.membership.member_details.revisions import check_revision
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register.addresses import check_and_record_merge
from services.membership.register.departures import end_roles_and_mentorships
from services.membership.register.merging.merged_fields import filled_in_fields, move_details
from services.membership.register.merging.snapshots import merge_ground, store_snapshot
from services.membership.register.merging.stored_pairs import copy_matches
from services.membership.register.notices import without_notice
from services.membership.register.published_history import (
    describe_memberships,
    republish_if_outdated,
)
from services.membership.register.rejoining import RejoinRequest, copy_transfers, rejoin_member
from services.membership.register.updates import update_member
from services.membership.roles.held_roles import check_no_roles_left_behind
from services.membership.roles.holders import check_may_change
from services.membership.roles.member_changes import reassign_roles
from services.membership.roles.nominees import reassign_nominations
from services.membership.roles.willingness import (
    reassign_consents,
)
from services.membership.welcome.calls import publish_welcomes, reassign_calls
from services.membership.welcome.mentorship_upkeep import (
    end_mentorships_left_behind,
    lock_open_mentorships,
    reassign_mentorships,
)
from services.membership.welcome.onboarding_events import merge_journeys

MERGEABLE_STATUSES = ("member", "left")
REASSIGN_FUNCTIONS: tuple[Callable[[Session, UUID, UUID], None], ...] = (
    reassign_prospect,
    reassign_roles,
    reassign_mentorships,
    reassign_consents,
    reassign_nominations,
    reassign_calls,
    merge_journeys,
    merge_bounces,
    copy_matches,
)
"""Each function moves one feature's rows from the duplicate to the target.

A new table with a member id needs a function here. If an undo should move its rows back, it also
needs an entry in `snapshots.REFERENCES`.
"""


@dataclass(frozen=True, kw_only=True)
class MergeRequest(Revised):
    """`into` is the id of the member who remains after the merge.

    Set `rejoins` if `into` is a former member, and the duplicate is their new membership. `into`
    then rejoins in the duplicate's unit, and gets the duplicate's contact details.
    """

    into: UUID
    into_revision: Annotated[str | None, Text(max_length=16)] = None
    rejoins: bool = False


def merge_members(
    session: Session,
    vault: Vault,
    member_id: UUID,
    into_id: UUID,
    require_access: RequireUnit,
    *,
    revisions: tuple[str | None, str | None] = (None, None),
    rejoined_after: date | None = None,
) -> Updated[Member]:
    """Merge a duplicate member into the target member `into_id`. Return the duplicate.

    Personal data that the target lacks is copied from the duplicate. Raises Duplicate if the target
    would then match a third member. `revisions` are the versions of the two records that the caller
    last read, and the merge is refused if either has changed. If the target is a former member who
    was readmitted for this merge, `rejoined_after` is the day on which they had left.
    """
    lock_identities(session)
    members = lock_members(session, member_id, into_id)
    duplicate = members.get(member_id)
    if duplicate is None:
        raise NotFound("There is no such member.")
    require_access(duplicate.unit)
    if duplicate.status == "merged" and duplicate.merged_into == into_id:
        return Updated(duplicate, has_changed=False)
    target = _check_mergeable(session, duplicate, members.get(into_id), require_access)
    for member, revision in zip((duplicate, target), revisions, strict=True):
        check_revision(member, revision)
        member.check_no_code_name()

    keep_officer_name(session, vault, duplicate)  # So that the logs can still name an officer.
    _publish_merge(session, duplicate, target)
    store_snapshot(session, vault, duplicate, target, rejoined_after)
    _record_sign_in_change(session, vault, duplicate, target)
    with without_fee_effects(session):
        move_details(session, vault, duplicate, target)
    with publish_welcomes(session, duplicate, target):  # The moved calls may count as welcomes.
        for reassign in REASSIGN_FUNCTIONS:
            reassign(session, member_id, into_id)
    if target.left_on is not None:
        end_roles_and_mentorships(session, into_id, target.left_on)
    tree = load_tree(session)
    check_no_roles_left_behind(session, tree, target)
    end_mentorships_left_behind(
        session, tree, lock_open_mentorships(session, into_id), clock.today()
    )
    duplicate.status = "merged"
    duplicate.merged_into = into_id
    if duplicate.confirmed_at is not None:
        # The target is confirmed as of now, and does not inherit the duplicate's `confirmed_at`.
        # With that earlier time, the person might answer an open consultation a second time.
        confirm_member(session, target, merge_ground(member_id))
    return Updated(duplicate, has_changed=True)


def _publish_merge(session: Session, duplicate: Member, target: Member) -> None:
    """Publish one MemberMerged for each of the duplicate's memberships, which stop counting."""
    republish_if_outdated(session, duplicate)
    for membership in describe_memberships(session, duplicate):
        event = from_attributes(
            MemberMerged, membership, into_id=target.id, revision=duplicate.event_revision
        )
        outbox.append(session, event)


def _record_sign_in_change(
    session: Session, vault: Vault, duplicate: Member, target: Member
) -> None:
    """Audit the merge and mail both e-mail addresses, since it affects who can sign in."""
    target_gains_email = target.email_index is None and duplicate.email_index is not None
    check_and_record_merge(
        session, vault, duplicate, target, "merge", keeps_address=not target_gains_email
    )


def merge_as_rejoin(
    session: Session,
    tree: Tree,
    vault: Vault,
    member_id: UUID,
    request: MergeRequest,
    require_access: RequireUnit,
) -> Member:
    """Merge a returning member's new record into their former record, and return the duplicate.

    The former member rejoins, so both memberships stay in the statistics. Voiding the merge also
    undoes the rejoin and the change of contact details.
    """
    lock_identities(session)
    members = lock_members(session, member_id, request.into)
    duplicate = get_row(session, Member, member_id)
    require_access(duplicate.unit)
    if duplicate.merged_into == request.into:
        return duplicate
    target = _check_mergeable(session, duplicate, members.get(request.into), require_access)
    check_revision(duplicate, request.revision)
    check_revision(target, request.into_revision)
    left_on = target.left_on
    if duplicate.status != "member" or left_on is None:
        raise invalid("rejoins", "Use this only to merge a current member into a former member.")
    changes = newer_contact_details(vault, duplicate)
    with without_notice(target):  # The merge sends a mail of its own.
        rejoin_member(session, tree, target, rejoin_as(duplicate, left_on))
        copy_transfers(session, duplicate, target)
    merge_members(session, vault, duplicate.id, target.id, require_access, rejoined_after=left_on)
    if changes:
        update_member(session, target, MemberPatch(**changes), vault)
    return duplicate


def rejoin_as(duplicate: Member, left_on: date) -> RejoinRequest:
    """Return the membership that a target who left on `left_on` gets in `merge_as_rejoin`."""
    joined_on = max(duplicate.joined_on, left_on)  # The two memberships must not overlap.
    return RejoinRequest(unit=duplicate.unit, joined_on=joined_on, source=duplicate.source)


def newer_contact_details(vault: Vault, duplicate: Member) -> dict[str, Any]:
    """Return the details that replace the target's in `merge_as_rejoin`, which are older."""
    values = personal_values(vault.decrypt(duplicate.personal))
    return filled_in_fields(values, "email", "phone", "language")


def _check_mergeable(
    session: Session, duplicate: Member, target: Member | None, require_access: RequireUnit
) -> Member:
    """Return the target, if the caller may merge the duplicate into it."""
    check_not_erased_or_merged(duplicate)
    if target is None or target is duplicate:
        raise invalid("into", "Use the id of another member.")
    require_access(target.unit)
    if target.status not in MERGEABLE_STATUSES:
        raise Conflict(
            "member_erased_or_merged",
            "The target member has been erased or merged. Choose another one.",
        )
    for member in (duplicate, target):
        check_may_change(session, member, moves_roles=True)
    return target

"""Merges one member into another, or records that two are different people."""

from collections.abc import Callable
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.errors import Conflict, NotFound, invalid
from infra.events import outbox
from services.membership.addresses.use_cases import address_of, record_change
from services.membership.assignments.corrections import reassign_assignments
from services.membership.assignments.holders import check_may_change
from services.membership.assignments.shared_addresses import check_holders_address
from services.membership.checks import CheckReach
from services.membership.contact_marks.use_cases import merge_bounces
from services.membership.duplicates.merge_details import store_details
from services.membership.duplicates.models import DifferentMembers
from services.membership.duplicates.schemas import DifferentRequest
from services.membership.journeys.use_cases import merge_journeys
from services.membership.lifecycle.memberships import published_memberships
from services.membership.lifecycle.use_cases import end_assignments_and_mentorships
from services.membership.member_calls.use_cases import reassign_calls
from services.membership.member_calls.welcomes import publish_welcomes
from services.membership.members.events import MemberMerged
from services.membership.members.field_rules import (
    combine,
    erase_columns,
    mergeable_values,
    merged_values,
)
from services.membership.members.identity_indexes import (
    LIKELY_INDEXES,
    erase_identity_indexes,
    lock_identities,
    update_identity_indexes,
)
from services.membership.members.models import Member
from services.membership.members.revisions import check_revision
from services.membership.mentorships.use_cases import reassign_mentorships
from services.membership.personal_data.name_index import erase_name
from services.membership.personal_data.vault import Vault
from services.membership.prospects.joins import reassign_prospect
from services.membership.tasks.consents import reassign_consents

MERGEABLE_STATUSES = ("member", "left")
POSTAL_ADDRESS = ("street", "postal_code", "city")

REASSIGN_FUNCTIONS: tuple[Callable[[Session, UUID, UUID], None], ...] = (
    reassign_prospect,
    reassign_assignments,
    reassign_mentorships,
    reassign_consents,
    reassign_calls,
    merge_journeys,
    merge_bounces,
)
"""Each function moves one feature's rows from the merged member to the target."""


def merge_members(
    session: Session,
    vault: Vault,
    member_id: UUID,
    into_id: UUID,
    must_reach: CheckReach,
    *,
    add_personal: bool = True,
    revisions: tuple[str | None, str | None] = (None, None),
) -> tuple[Member, bool]:
    """Merge a duplicate member into the target member `into_id`.

    Returns (duplicate member, changed). `changed` is False if the merge was already done.

    If `add_personal` is true, personal data that the target lacks is copied from the duplicate.
    Raises Duplicate if the target would then match a third member. `revisions` are those that the
    caller read, of the duplicate and of the target.
    """
    lock_identities(session)
    members = lock_members(session, member_id, into_id)
    member = members.get(member_id)
    if member is None:
        raise NotFound("There is no such member.")
    must_reach(member.unit)
    if member.status == "merged" and member.merged_into == into_id:
        return member, False
    target = _check_mergeable(session, member, members.get(into_id), must_reach)
    for each, revision in zip((member, target), revisions, strict=True):
        check_revision(each, revision)
    outbox.append(session, *published_memberships(session, member, MemberMerged, into_id=into_id))
    store_details(session, vault, member, target)
    _move_details(session, vault, member, target, add_personal=add_personal)
    with publish_welcomes(session, member, target):
        for reassign in REASSIGN_FUNCTIONS:
            reassign(session, member_id, into_id)
    if target.left_on is not None:
        end_assignments_and_mentorships(session, into_id, target.left_on)
    member.status, member.merged_into = "merged", into_id
    check_holders_address(session, target)
    return member, True


def lock_members(session: Session, *ids: UUID | None) -> dict[UUID, Member]:
    """Lock and reload members. Locking in id order keeps two merges from deadlocking."""
    query = select(Member).where(Member.id.in_(ids)).order_by(Member.id).with_for_update()
    members = session.scalars(query.execution_options(populate_existing=True))
    return {member.id: member for member in members}


def _check_mergeable(
    session: Session, member: Member, target: Member | None, must_reach: CheckReach
) -> Member:
    """Return the target, if the caller may merge the member into it."""
    if member.status not in MERGEABLE_STATUSES:
        raise Conflict("The member has been erased or merged.")
    if target is None or target is member:
        raise invalid("into", "Use the id of another member.")
    must_reach(target.unit)
    if target.status not in MERGEABLE_STATUSES:
        raise Conflict("The target member has been erased or merged. Choose another one.")
    for each in (member, target):
        each.check_visible()
        check_may_change(session, each, moves_posts=True)
    return target


def dismiss_duplicate(session: Session, request: DifferentRequest, must_reach: CheckReach) -> None:
    """Record that two members are different people."""
    _check_pair(session, request, must_reach)
    mark_different(session, request.first, request.second)


def mark_different(session: Session, *ids: UUID) -> None:
    insert_ignore(
        session, DifferentMembers, [DifferentMembers(first=min(ids), second=max(ids))], "first"
    )


def void_dismissal(session: Session, request: DifferentRequest, must_reach: CheckReach) -> None:
    _check_pair(session, request, must_reach)
    first, second = sorted((request.first, request.second))
    session.execute(delete(DifferentMembers).filter_by(first=first, second=second))


def _check_pair(session: Session, request: DifferentRequest, must_reach: CheckReach) -> None:
    if request.first == request.second:
        raise invalid("second", "Use the id of another member than `first`.")
    for field, member_id in vars(request).items():
        member = session.get(Member, member_id)
        if member is None:
            raise invalid(field, "There is no such member.")
        must_reach(member.unit)
        member.check_visible()


def _move_details(
    session: Session, vault: Vault, member: Member, target: Member, *, add_personal: bool
) -> None:
    """Copy the details that `target` lacks from the duplicate, then clear the duplicate."""
    before, own = vault.decrypt(target.personal), vault.decrypt(member.personal)
    personal = before.copy()
    if add_personal:
        # Parts of two postal addresses would make a third.
        skipped = POSTAL_ADDRESS if any(before.get(name) for name in POSTAL_ADDRESS) else ()
        for name in own.keys() - skipped:
            personal[name] = combine(personal.get(name), own[name])
    # The identifying blind indexes stay, so that importing an old file does not recreate the
    # duplicate.
    erase_identity_indexes(session, member.id, LIKELY_INDEXES)
    erase_name(session, member.id)
    update_identity_indexes(session, vault, target.id, personal, apart_from=member.id)
    target.personal = vault.encrypt(personal)
    # If the duplicate had another address, the person no longer signs in with that one.
    replaced = own if address_of(own) not in ("", address_of(personal)) else before
    record_change(session, vault, target.id, replaced, personal, "merge")
    for name, value in merged_values(mergeable_values(target), mergeable_values(member)).items():
        setattr(target, name, value)
    # Keep the digest, so that a replay of the original registration request is still recognised.
    erase_columns(member, keep="digest")

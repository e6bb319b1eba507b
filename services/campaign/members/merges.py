"""Moves a member's records when they are merged into another member, or the merge is undone.

The events can arrive in any order. They are ordered by the merged member's `revision`, which rises
when a merge is undone:

    1. member_merged   Anna into Bo      revision 0
    2. merge_voided    Anna into Bo      revision 1
    3. member_merged   Anna into Cilla   revision 1

If event 3 arrives before event 2, its revision shows that the first merge was undone. It then takes
Anna's records back from Bo before it moves them to Cilla, and event 2 is ignored when it arrives.
"""

from uuid import UUID

from sqlalchemy import update
from sqlalchemy.orm import Session

from services.campaign.activities.attendance_merges import reassign_attendance, return_attendance
from services.campaign.activities.leaders import reassign_leader
from services.campaign.annual_plans.calendars.tokens import revoke_and_replace_creator
from services.campaign.areas.assignments import reassign_areas
from services.campaign.conversations.volunteers import reassign_conversations
from services.campaign.hosting.offers import HostOffer
from services.campaign.known_members import has_left
from services.campaign.member_merges import (
    lock_and_check_merge_outdated,
    resolve_member_ids,
    store_merge,
    void_merge,
)
from services.campaign.members.changes import erase_records, release_areas_and_activities
from services.campaign.members.merged_signups import reassign_signups, return_signups
from services.campaign.members.signups import release_signups, restore_signups


def merge_members(session: Session, member_id: UUID, into_id: UUID, revision: int = 0) -> None:
    """Store a merge, and move the merged member's records to the surviving member, `into_id`."""
    if lock_and_check_merge_outdated(session, member_id, revision):
        return
    if revision > 0:
        # This may be event 3 of the example above, so first do the work of event 2. If the member
        # was never merged before, there are no records to return.
        is_voided_now = void_merge(session, member_id, revision)
        if is_voided_now:
            _return_records(session, member_id)
    store_merge(session, member_id, into_id, revision)
    move_to_survivor(session, member_id)


def undo_merge(session: Session, member_id: UUID, into_id: UUID, revision: int) -> None:
    """Undo a merge, and give the member their sign-ups and attendance back."""
    is_voided_now = void_merge(session, member_id, revision)
    if not is_voided_now:
        return
    _return_records(session, member_id)
    # This matters only if `into_id` is itself merged. Suppose that these events arrive:
    # 1. Anna is merged into Bo.
    # 2. Bo is merged into Anna. This arrives early, so the two merges form a loop. In a loop, the
    #    lower id survives. If that is Bo's, his records stay with him.
    # 3. The first merge is undone, which is this call. Only now can Bo's records move to Anna.
    move_to_survivor(session, into_id)


def _return_records(session: Session, member_id: UUID) -> None:
    return_attendance(session, member_id)
    return_signups(session, member_id)
    if has_left(session, member_id):
        release_signups(session, [member_id])
    else:
        # The merge cancelled the sign-ups if the surviving member had left.
        restore_signups(session, [member_id])


def move_to_survivor(session: Session, member_id: UUID) -> None:
    """Move a merged member's records to the surviving member. Does nothing if not merged."""
    current_id = resolve_member_ids(session, [member_id])[member_id]
    if current_id == member_id:
        return
    if current_id is None:
        # The surviving member was erased, so these records must go too. Unlike `erase_members`,
        # this does not mark the id as erased, so it can be used again if the merge is undone.
        erase_records(session, {member_id})
        return
    reassign_areas(session, member_id, current_id)
    reassign_attendance(session, member_id, current_id)
    reassign_conversations(session, member_id, current_id)
    reassign_signups(session, member_id, current_id)
    reassign_leader(session, member_id, current_id)
    # The duplicate may have agreed to be named publicly as a host. That consent is dropped, because
    # the surviving member is another person if the merge is a mistake.
    offers = update(HostOffer).filter_by(member_id=member_id)
    session.execute(offers.values(member_id=current_id, leader_is_public=False))
    revoke_and_replace_creator(session, {member_id}, current_id)
    if has_left(session, current_id):
        release_areas_and_activities(session, {current_id})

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

from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, advisory_lock
from services.campaign.activities.attendance_merges import reassign_attendance, return_attendance
from services.campaign.annual_plans.calendars.tokens import revoke_and_replace_creator
from services.campaign.areas.assignments import reassign_areas
from services.campaign.conversations.volunteers import reassign_conversations, return_conversations
from services.campaign.known_members import has_left
from services.campaign.member_merges import (
    lock_and_check_merge_outdated,
    resolve_member_ids,
    store_merge,
    void_merge,
    with_merged_ids,
)
from services.campaign.members.changes import erase_records
from services.campaign.members.departures import release_duties, restore_duties
from services.campaign.members.merged_duties import (
    reassign_duties,
    return_duties,
    take_over_departure,
)
from services.campaign.members.merged_signups import reassign_signups, return_signups


def merge_members(session: Session, member_id: UUID, into_id: UUID, revision: int = 0) -> None:
    """Store a merge, and move the merged member's records to the surviving member, `into_id`."""
    if lock_and_check_merge_outdated(session, member_id, revision):
        return
    if revision > 0:
        # This may be event 3 of the example above, so first do the work of event 2. If the member
        # was never merged before, there are no records to return.
        _void_and_return_records(session, member_id, revision)
    store_merge(session, member_id, into_id, revision)
    move_to_survivor(session, member_id)


def undo_merge(session: Session, member_id: UUID, into_id: UUID, revision: int) -> None:
    """Undo a merge, and give the member their records back."""
    if not _void_and_return_records(session, member_id, revision):
        return
    # This matters only if `into_id` is itself merged. Suppose that these events arrive:
    # 1. Anna is merged into Bo.
    # 2. Bo is merged into Anna. This arrives early, so the two merges form a loop. In a loop, the
    #    lower id survives. If that is Bo's, his records stay with him.
    # 3. The first merge is undone, which is this call. Only now can Bo's records move to Anna.
    move_to_survivor(session, into_id)


def _void_and_return_records(session: Session, member_id: UUID, revision: int) -> bool:
    """Return False, and do nothing, if the undo is outdated."""
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    # If the surviving member has been erased, nobody else has the records.
    holder_id = resolve_member_ids(session, [member_id])[member_id] or member_id
    if not void_merge(session, member_id, revision):
        return False
    ids = (with_merged_ids(session, [member_id]), member_id, holder_id)
    return_attendance(session, member_id)
    return_signups(session, member_id)
    return_conversations(session, *ids)
    take_over_departure(session, *ids)
    is_member = not has_left(session, member_id)
    if is_member:
        restore_duties(session, [member_id])  # They were released if the holder has left.
    return_duties(session, *ids)
    if not is_member:
        release_duties(session, [member_id])
    return True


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
    reassign_duties(session, member_id, current_id)
    revoke_and_replace_creator(session, {member_id}, current_id)
    if has_left(session, current_id):
        release_duties(session, {current_id})

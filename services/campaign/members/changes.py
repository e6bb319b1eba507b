"""Updates campaign's records when a member joins, leaves or is erased.

The membership service's events can arrive in any order. Each function therefore first stores the
event in campaign's copy of the members, and then brings the sign-ups, attendance, areas and so on
into line with everything that is known about the member by now. Merges are in `merges.py`.
"""

from collections.abc import Collection, Mapping, Sequence
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, advisory_lock
from infra.database.receipts import erase_receipts
from infra.domain.organisation.departures import JoinedData, LeftData, departed
from infra.events.event import Event
from services.campaign.activities.attendance import (
    JoinedProspect,
    link_prospects,
    move_prospect_attendance,
)
from services.campaign.activities.attendance_merges import erase_attendance
from services.campaign.activities.boards import erase_seats
from services.campaign.activities.edits.models import erase_leaders_in_edits
from services.campaign.activities.leaders import release_leaders
from services.campaign.activities.models import Signup
from services.campaign.annual_plans.calendars.tokens import revoke_and_replace_creator
from services.campaign.areas.assignments import erase_assignees
from services.campaign.consultations.ballots import erase_respondents
from services.campaign.conversations.volunteers import erase_volunteers
from services.campaign.counter_reports.use_cases import erase_reporters
from services.campaign.hosting.offers import HostOffer, cancel_hosted_by
from services.campaign.known_members import (
    MemberDeparture,
    delete_known_members,
    store_membership_changes,
)
from services.campaign.member_merges import (
    lock_and_check_erased,
    lock_and_resolve,
    resolve_member_ids,
    store_erased,
    store_merge,
    with_merged_ids,
)
from services.campaign.members.departures import (
    make_departure_final,
    release_duties,
    restore_duties,
)
from services.campaign.members.event_data import MemberJoinedData
from services.campaign.members.signups import (
    erase_signups,
    release_signups,
    transfer_prospect_signups,
)
from services.campaign.members.taken_records import delete_taken


def apply_membership_changes(
    session: Session, events: Sequence[Event[JoinedData | LeftData]]
) -> None:
    """Handle events about members joining and leaving the party.

    When a member leaves, their areas are released, and their sign-ups and the activities that they
    host are cancelled. If the departure is later voided, all that is restored. A member
    who leaves and then joins again gets nothing back.
    """
    changes = store_membership_changes(session, events)
    if changes.left:
        release_duties(session, changes.left)
    if changes.reinstated:
        restore_duties(session, changes.reinstated)
    if changes.rejoined:
        make_departure_final(session, changes.rejoined)
    joins = [event.data for event in events if isinstance(event.data, MemberJoinedData)]
    links = [(join.prospect_id, join.member_id) for join in joins if join.prospect_id]
    if links:
        move_prospect_records(session, links)


def move_prospect_records(session: Session, links: Sequence[tuple[UUID, UUID]]) -> None:
    """Move sign-ups and attendance to the new member, for each (prospect id, member id).

    The join event can arrive late. If the member has been erased since joining, the sign-ups are
    anonymised instead. If the member has left, they are cancelled.
    """
    # Take the lock exclusively, so that attendance that is recorded concurrently is not missed.
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    current_ids = resolve_member_ids(session, {member_id for _, member_id in links})
    erased_prospects = {prospect for prospect, member in links if current_ids[member] is None}
    if erased_prospects:
        erase_signups(session, erased_prospects)

    # Suppose that a prospect joined as Anna, who has since been merged into Bo. The sign-ups go to
    # Bo. The link names Anna, because it is permanent, whereas the merge can be undone.
    joined_as: dict[UUID, UUID] = {}  # {prospect: Anna}
    current_member: dict[UUID, UUID] = {}  # {prospect: Bo}
    for prospect_id, member_id in links:
        current_id = current_ids[member_id]
        if current_id is not None:
            joined_as.setdefault(prospect_id, member_id)
            current_member.setdefault(prospect_id, current_id)
    _move_signups(session, current_member)
    link_prospects(session, joined_as)

    departed_ids = departed(session, MemberDeparture, set(current_member.values()))
    if departed_ids:
        release_signups(session, departed_ids)


def merge_prospect(session: Session, prospect_id: UUID, into_id: UUID) -> None:
    """Move a prospect's sign-ups and attendance to another prospect, who is the same person."""
    if lock_and_check_erased(session, into_id):
        erase_members(session, [prospect_id])
        return
    store_merge(session, prospect_id, into_id)
    transfer_prospect_signups(session, prospect_id, into_id, is_member=False)
    session.execute(update(Signup).filter_by(prospect_id=prospect_id).values(prospect_id=into_id))
    move_prospect_attendance(session, prospect_id, into_id)
    follow_if_joined(session, into_id)


def follow_if_joined(session: Session, prospect_id: UUID) -> None:
    """Move a prospect's new records to the member, if the event of their joining came first."""
    if joined := session.get(JoinedProspect, lock_and_resolve(session, prospect_id) or prospect_id):
        move_prospect_records(session, [(joined.prospect_id, joined.member_id)])


def _move_signups(session: Session, member_by_prospect: Mapping[UUID, UUID]) -> None:
    query = select(Signup.prospect_id).where(Signup.prospect_id.in_(member_by_prospect))
    prospects_with_signups = set(session.scalars(query))
    for prospect_id in sorted(member_by_prospect):
        if prospect_id in prospects_with_signups:
            transfer_prospect_signups(session, prospect_id, member_by_prospect[prospect_id])


def erase_members(session: Session, member_ids: Collection[UUID]) -> None:
    """Erase these members or prospects, but keep the totals to which they contributed.

    The authors of proposals are encrypted, so the caller, which has the key, erases those.
    """
    store_erased(session, member_ids)
    delete_known_members(session, member_ids)
    erase_records(session, member_ids)


def erase_records(session: Session, member_ids: Collection[UUID]) -> None:
    erase_assignees(session, member_ids)
    erase_attendance(session, member_ids)
    # A merge leaves consultations' respondents and board seats under the duplicate's id, and
    # so do edits and counter reports. These need the duplicates' ids as well.
    ids_with_duplicates = with_merged_ids(session, member_ids)
    erase_respondents(session, ids_with_duplicates)
    erase_seats(session, ids_with_duplicates)
    erase_leaders_in_edits(session, ids_with_duplicates)
    erase_reporters(session, ids_with_duplicates)
    delete_taken(session, ids_with_duplicates)
    erase_receipts(session, *ids_with_duplicates)
    cancel_hosted_by(session, member_ids)
    release_leaders(session, member_ids)
    session.execute(delete(HostOffer).where(HostOffer.member_id.in_(member_ids)))
    erase_volunteers(session, member_ids)
    erase_signups(session, member_ids)
    revoke_and_replace_creator(session, member_ids, None)  # Their calendar subscriptions.

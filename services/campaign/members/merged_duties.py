"""Moves the activities that a merged member leads or offers to host, and moves them back.

The surviving member is another person if the merge is a mistake. So they must accept each upcoming
activity again, and the duplicate's consent to be named in public waits for the undo.
"""

from collections.abc import Collection
from typing import get_args
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from services.campaign.activities.leaders import reassign_leader
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity
from services.campaign.areas.assignments import return_areas
from services.campaign.hosting.offers import HostOffer
from services.campaign.members.departures import LEADER_FIELDS
from services.campaign.members.taken_records import (
    DepartureKind,
    LostKind,
    TakenRecord,
    delete_taken,
    find_taken,
    note_taken,
)


def reassign_duties(session: Session, member_id: UUID, into_id: UUID) -> None:
    delete_taken(session, [member_id, into_id], *get_args(LostKind))
    led = select(Activity).filter_by(leader_id=member_id).order_by(Activity.id)
    for activity in session.scalars(led.with_for_update()).all():
        answer = {name: getattr(activity, name) for name in LEADER_FIELDS}
        note_taken(session, member_id, "merged_leader", activity.id, **answer)
    reassign_leader(session, member_id, into_id)
    offers = select(HostOffer).filter_by(member_id=member_id).order_by(HostOffer.id)
    for offer in session.scalars(offers.with_for_update()).all():
        is_public = offer.leader_is_public
        note_taken(session, member_id, "merged_host_offer", offer.id, leader_is_public=is_public)
        offer.member_id = into_id
        offer.leader_is_public = False


def take_over_departure(
    session: Session, own_ids: Collection[UUID], member_id: UUID, holder_id: UUID
) -> None:
    """Return the member's areas, and let them claim what the holder's departure took of theirs.

    `own_ids` has `member_id`, and the duplicates that are still merged into that member.
    """
    record_ids = {*own_ids, *return_areas(session, own_ids, member_id, holder_id)}
    merged = find_taken(session, own_ids, "merged_leader", "merged_host_offer")
    record_ids |= {taken.record_id for taken in merged}
    record_ids.update(session.scalars(select(Signup.id).filter_by(member_id=member_id)))
    for taken in find_taken(session, [holder_id], *get_args(DepartureKind)):
        if holder_id != member_id and taken.record_id in record_ids:
            note_taken(session, member_id, taken.kind, taken.record_id, **taken.former_values)
            session.delete(taken)


def return_duties(
    session: Session, own_ids: Collection[UUID], member_id: UUID, holder_id: UUID
) -> None:
    """Give the member back the activities and offers that `holder_id` has had since the merge."""
    for taken in find_taken(session, own_ids, "merged_leader"):
        activity = get_activity(session, taken.record_id, lock=True)
        if activity.leader_id in (holder_id, member_id):
            is_declined_since = activity.leader_answer == "declined"
            activity.leader_id = member_id
            for name, value in {} if is_declined_since else _own_values(taken, member_id).items():
                setattr(activity, name, value)
        elif activity.leader_id is not None:
            note_taken(session, member_id, "lost_leader", activity.id)
    for taken in find_taken(session, own_ids, "merged_host_offer"):
        offer = update(HostOffer).filter_by(id=taken.record_id)
        session.execute(offer.values(member_id=member_id, **_own_values(taken, member_id)))
    delete_taken(session, [member_id], "merged_leader", "merged_host_offer")


def _own_values(taken: TakenRecord, member_id: UUID) -> dict[str, object]:
    """The answers of a duplicate that is still merged into the member wait for its own undo."""
    return taken.former_values if taken.recorded_for == member_id else {}

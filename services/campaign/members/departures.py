"""Frees a member who leaves from their duties, and gives them back if the departure is voided.

Later work stands. If an area has been handed out again, or an activity has another leader, the
member does not get it back, and a note of that remains for the undo's answer.
"""

from collections.abc import Collection
from typing import get_args
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Problem
from infra.localisation import clock
from services.campaign.activities.leader_offers import LeaderOffer
from services.campaign.activities.leaders import release_leaders
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import get_activity
from services.campaign.activities.use_cases import cancel_activity, restore_activity
from services.campaign.areas.assignments import release_areas_of, reopen_assignment
from services.campaign.hosting.offers import HostOffer, lock_hosted_by
from services.campaign.member_merges import with_merged_ids
from services.campaign.members.signups import (
    make_cancellations_final,
    release_signups,
    restore_signups,
)
from services.campaign.members.taken_records import (
    DepartureKind,
    LostKind,
    TakenRecord,
    delete_taken,
    find_taken,
    note_taken,
)

LEADER_FIELDS = ("leader_answer", "leader_is_public", "leader_notice_version")


def release_duties(session: Session, member_ids: Collection[UUID]) -> None:
    """Free members who have left from their areas, sign-ups, and activities to host or lead."""
    delete_taken(session, member_ids, *get_args(LostKind))
    for assignment in release_areas_of(session, member_ids):
        note_taken(session, UUID(assignment.assignee), "area", assignment.id)
    release_signups(session, member_ids)
    for activity in lock_hosted_by(session, member_ids):
        if activity.leader_id:
            note_taken(
                session, activity.leader_id, "hosted_activity", activity.id, link=activity.link
            )
        cancel_activity(session, activity, "no_leader")
    led = select(Activity).where(Activity.leader_id.in_(member_ids), Activity.status != "held")
    for activity in session.scalars(led.order_by(Activity.id).with_for_update()).all():
        if activity.leader_id:
            answer = {name: getattr(activity, name) for name in LEADER_FIELDS}
            note_taken(session, activity.leader_id, "leader", activity.id, **answer)
    _note_leader_offers(session, member_ids)
    release_leaders(session, member_ids, Activity.status != "held")
    waiting = select(HostOffer).where(
        HostOffer.member_id.in_(member_ids), HostOffer.answer.is_(None)
    )
    for offer in session.scalars(waiting.order_by(HostOffer.id).with_for_update()).all():
        note_taken(session, offer.member_id, "host_offer", offer.id)
        offer.answer = "left"


def _note_leader_offers(session: Session, member_ids: Collection[UUID]) -> None:
    """A merged duplicate's offer stays under its own id, which is therefore the `record_id`."""
    if session.scalar(select(LeaderOffer.member_id).limit(1)) is None:
        return
    for member_id in member_ids:
        own_condition = LeaderOffer.member_id.in_(with_merged_ids(session, [member_id]))
        for offer in session.scalars(select(LeaderOffer).where(own_condition)).all():
            note_taken(session, member_id, "leader_offer", offer.member_id, topics=offer.topics)


def restore_duties(session: Session, member_ids: Collection[UUID]) -> None:
    """Give back what `release_duties` took, as far as nobody else has got it."""
    for taken in find_taken(session, member_ids, "area"):
        if reopen_assignment(session, taken.record_id) == "taken":
            note_taken(session, taken.recorded_for, "lost_area", taken.record_id)
    for taken in find_taken(session, member_ids, "leader"):
        _restore_leader(session, taken)
    for taken in find_taken(session, member_ids, "hosted_activity"):
        _restore_hosted(session, taken)
    restore_signups(session, member_ids)
    for taken in find_taken(session, member_ids, "host_offer"):
        offer = update(HostOffer).filter_by(id=taken.record_id, answer="left")
        session.execute(offer.values(answer=None))
    for taken in find_taken(session, member_ids, "leader_offer"):
        if session.get(LeaderOffer, taken.record_id) is None:
            session.add(LeaderOffer(member_id=taken.record_id, **taken.former_values))
    delete_taken(session, member_ids, *get_args(DepartureKind))


def _restore_leader(session: Session, taken: TakenRecord) -> None:
    activity = get_activity(session, taken.record_id, lock=True)
    if activity.leader_id is None:
        activity.leader_id = taken.recorded_for
        for name, value in taken.former_values.items():
            setattr(activity, name, value)
    elif activity.leader_id != taken.recorded_for:
        note_taken(session, taken.recorded_for, "lost_leader", activity.id)


def _restore_hosted(session: Session, taken: TakenRecord) -> None:
    activity = get_activity(session, taken.record_id, lock=True)
    is_unchanged = (
        activity.leader_id == taken.recorded_for and activity.cancel_reason == "no_leader"
    )
    if not is_unchanged or activity.starts_at <= clock.now():
        return
    try:
        with session.begin_nested():
            activity.link = taken.former_values["link"]
            restore_activity(session, activity)
    except Problem:  # For example, an officer has taken the activity down.
        note_taken(session, taken.recorded_for, "lost_leader", activity.id)


def make_departure_final(session: Session, member_ids: Collection[UUID]) -> None:
    """Forget what was taken from members who have joined again, and so get nothing back."""
    make_cancellations_final(session, member_ids)
    session.execute(
        delete(HostOffer).where(HostOffer.member_id.in_(member_ids), HostOffer.answer == "left")
    )
    delete_taken(session, member_ids, *get_args(DepartureKind))

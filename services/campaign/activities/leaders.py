"""Asks a member to lead an activity, and updates the leader after a departure, erasure or merge.

An officer can ask any confirmed member of the organising unit, or a member who holds public office
and has offered to lead activities (see `leader_offers.py`). The member accepts or declines, and
chooses whether to be named on the public page.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import ColumnElement, update
from sqlalchemy.orm import Session

from infra.core.errors import invalid, recheck_after_pending_events
from infra.programme.tree import Tree
from services.campaign.activities.announcements import announce
from services.campaign.activities.events import LeaderAsked
from services.campaign.activities.leader_offers import delete_offers, get_offer
from services.campaign.activities.models import Activity
from services.campaign.known_members import find_current_member

NOT_PUBLIC = {"leader_is_public": False, "leader_notice_version": None}


def check_leader(session: Session, tree: Tree, activity: Activity) -> None:
    """Raise Invalid unless the chosen leader may be asked to lead the activity.

    The error does not reveal whether the member exists. Call `lock_merges` first.
    """
    member_id = activity.leader_id
    if member_id is None:
        return
    if activity.board_only:
        raise invalid("leader_id", "A board meeting has no leader. Leave the field out.")
    unit = unit_if_confirmed(session, member_id)
    offer = get_offer(session, member_id)
    is_confirmed_member = unit is not None
    is_unit_member = unit is not None and tree.within(unit, activity.unit)
    has_valid_offer = is_confirmed_member and offer.is_offered and offer.can_offer
    if not (is_unit_member or has_valid_offer):
        text = "Choose a confirmed member of the unit, or a representative who has offered to lead."
        raise recheck_after_pending_events(invalid("leader_id", text))


def unit_if_confirmed(session: Session, member_id: UUID) -> str | None:
    """Return the unit of a current, confirmed member who has not been merged into another."""
    member = find_current_member(session, member_id)
    if member is None or member.id != member_id or member.confirmed_at is None:
        return None
    return member.unit


def ask_leader(session: Session, activity: Activity) -> None:
    """Publish that the activity's leader, if it has one, is asked to lead it."""
    if activity.leader_id:
        event = LeaderAsked(activity_id=activity.id, member_id=activity.leader_id)
        announce(session, activity, event)


def release_leaders(
    session: Session, member_ids: Collection[UUID], *conditions: ColumnElement[bool]
) -> None:
    """Delete the members' offers to lead, and remove them from activities meeting `conditions`."""
    led = update(Activity).where(Activity.leader_id.in_(member_ids), *conditions)
    session.execute(led.values(leader_id=None, leader_answer=None, **NOT_PUBLIC))
    delete_offers(session, member_ids)


def reassign_leader(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Move the activities that a merged member leads to member `into_id`.

    Member `into_id` must accept each upcoming activity again, so that a mistaken merge cannot
    publish their name as its leader.
    """
    led = update(Activity).filter_by(leader_id=member_id)
    coming = led.filter_by(leader_answer="accepted").where(Activity.status != "held")
    session.execute(coming.values(leader_answer="asked", **NOT_PUBLIC))
    session.execute(led.values(leader_id=into_id))

"""Decides who may know an activity's leader.

The names are in the membership service, which asks here which of them it may show to a reader.
"""

from enum import Enum, auto

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.leaders import Leader, LeadersRequest
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.activities.leaders import unit_if_confirmed
from services.campaign.activities.models import Activity


class _Visibility(Enum):
    HIDDEN = auto()
    NAME = auto()
    NAME_AND_DETAILS = auto()


def list_leaders(session: Session, tree: Tree, request: LeadersRequest) -> list[Leader]:
    """Return the leaders of the requested activities, if the reader may see the leaders' names."""
    reader_unit = unit_if_confirmed(session, request.reader_id) if request.reader_id else None
    leaders = []
    for activity in session.scalars(select(Activity).where(Activity.id.in_(request.activity_ids))):
        if activity.leader_id is None:
            continue
        visibility = _leader_visibility(tree, activity, reader_unit, request.officer_unit)
        if visibility is not _Visibility.HIDDEN:
            leader = Leader(
                activity_id=activity.id,
                member_id=activity.leader_id,
                has_accepted=activity.has_leader,
                shows_details=visibility is _Visibility.NAME_AND_DETAILS,
            )
            leaders.append(leader)
    return leaders


def _leader_visibility(
    tree: Tree, activity: Activity, reader_unit: str | None, officer_unit: str | None
) -> _Visibility:
    """Return how much a reader may know about the activity's leader.

    `reader_unit` is the reader's unit if they are a confirmed member. `officer_unit` is the unit
    whose calendar they manage, if any. A visitor to the public page has neither.
    """
    is_organiser = officer_unit is not None and tree.within(activity.unit, officer_unit)
    is_upcoming = activity.status == "planned" and activity.ends_at > clock.now()
    has_accepted = activity.has_leader
    if not (has_accepted and is_upcoming):
        return _Visibility.NAME if is_organiser else _Visibility.HIDDEN

    is_unit_member = reader_unit is not None and tree.within(reader_unit, activity.unit)
    if is_organiser or is_unit_member:
        return _Visibility.NAME_AND_DETAILS

    is_party_member = reader_unit is not None
    if activity.open and (is_party_member or activity.leader_is_public):
        return _Visibility.NAME
    return _Visibility.HIDDEN

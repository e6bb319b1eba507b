"""Moves a unit's unfinished work to the unit that it is merged into.

Campaigns, consultations and everything that was reported remain with the closed unit, because
their results count there.
"""

from collections.abc import Iterable

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.units import UnitMergeData, load_tree
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity
from services.campaign.activities.publishing import publish_new_version
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.annual_plans.templates.models import Template
from services.campaign.areas.election_districts import ElectionDistrict
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.names import AreaNames
from services.campaign.areas.use_cases import lock_unit
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.conversations.workplaces.use_cases import Workplace
from services.campaign.hosting.offers import HostOffer
from services.campaign.proposals.models import Proposal
from services.campaign.proposals.upkeep import hand_over_proposals


def hand_over(session: Session, merge: UnitMergeData) -> None:
    for model in (Workplace, Template):
        session.execute(update(model).filter_by(unit=merge.code).values(unit=merge.into))
    Activity.before_lock(session)
    session.execute(update(HostOffer).filter_by(unit=merge.code).values(unit=merge.into))
    _hand_over_activities(session, merge)
    _hand_over_areas(session, merge)
    hand_over_proposals(session, merge.code, merge.into)
    for column in (Proposal.unit, Proposal.to_unit):
        session.execute(update(Proposal).where(column == merge.code).values({column: merge.into}))


def _hand_over_activities(session: Session, merge: UnitMergeData) -> None:
    """Move the activities that are coming, under way or unreported."""
    planned = select(Activity).filter_by(unit=merge.code, status="planned")
    activities = session.scalars(planned.order_by(Activity.id).with_for_update()).all()
    _move(session, [activity for activity in activities if not activity.board_only], merge.into)
    with grouped_announcements(session):
        for activity in activities:
            if not activity.board_only:
                publish_new_version(session, activity)
            elif activity.held_on >= merge.merged_on:
                # The merged unit's board no longer exists, and the successor's board must not read
                # its agenda.
                cancel_activity(session, activity, "other")


def _hand_over_areas(session: Session, merge: UnitMergeData) -> None:
    """Move the areas, their current assignments and the election districts."""
    lock_unit(session, merge.into)
    query = select(Area).filter_by(unit=merge.code).order_by(Area.id).with_for_update()
    areas = session.scalars(query).all()
    names = AreaNames(session, merge.into)
    for area in areas:
        area.name = names.take(area.name)
    _move(session, areas, merge.into)
    current = select(AreaAssignment).filter_by(unit=merge.code, ended_at=None)
    _move(session, session.scalars(current).all(), merge.into)
    taken = session.scalars(select(ElectionDistrict.code).filter_by(unit=merge.into)).all()
    districts = update(ElectionDistrict).filter_by(unit=merge.code).values(unit=merge.into)
    session.execute(districts.where(ElectionDistrict.code.not_in(taken)))


def _move(session: Session, rows: Iterable[Activity | Area | AreaAssignment], into: str) -> None:
    """Give the rows to `into`, and take them out of any campaign that does not include it."""
    shared = select(Campaign.id).where(Campaign.unit.in_(load_tree(session).path(into)))
    campaign_ids = set(session.scalars(shared))
    for row in rows:
        row.unit = into
        if row.campaign_id not in campaign_ids:
            row.campaign_id = None

"""Moves a unit's upcoming activities, workplaces and proposals to the unit it is merged into.

Areas, election districts, campaigns and consultations remain with the closed unit, because their
results count there. Moved activities lose their areas and campaign. Board meetings are cancelled.
"""

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.units import UnitMergeData
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity
from services.campaign.activities.use_cases import cancel_activity, publish_activity
from services.campaign.conversations.workplaces import Workplace
from services.campaign.hosting.offers import HostOffer
from services.campaign.proposals.models import Proposal
from services.campaign.proposals.outcomes import hand_over_proposals


def hand_over(session: Session, merge: UnitMergeData) -> None:
    session.execute(update(Workplace).where(Workplace.unit == merge.code).values(unit=merge.into))
    Activity.before_lock(session)
    session.execute(update(HostOffer).filter_by(unit=merge.code).values(unit=merge.into))
    coming = select(Activity).where(
        Activity.unit == merge.code,
        Activity.status == "planned",
        Activity.held_on >= merge.merged_on,
    )
    with grouped_announcements(session):
        for activity in session.scalars(coming.order_by(Activity.id).with_for_update()).all():
            if activity.board_only:
                # The merged unit's board no longer exists, and the successor's board must not read
                # its agenda.
                cancel_activity(session, activity, "other")
            else:
                activity.unit, activity.areas, activity.campaign_id = merge.into, [], None
                publish_activity(session, activity)
    hand_over_proposals(session, merge.code, merge.into)
    for column in (Proposal.unit, Proposal.to_unit):
        session.execute(update(Proposal).where(column == merge.code).values({column: merge.into}))

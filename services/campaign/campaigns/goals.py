from collections.abc import Collection
from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant, upsert_all
from infra.errors import invalid
from infra.organisation.tree import Tree
from services.campaign.campaigns.models import Campaign
from services.campaign.campaigns.schemas import CampaignGoalResponse


class CampaignGoal(Base):
    """A campaign's target number of conversations for a unit and its descendants."""

    __tablename__ = "campaign_goal"

    campaign_id: Mapped[UUID] = mapped_column(ForeignKey("campaign.id"), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    target: Mapped[int]
    set_at: Mapped[datetime] = mapped_column(Instant)


def set_campaign_goal(
    session: Session, tree: Tree, campaign: Campaign, unit: str, target: int | None
) -> CampaignGoalResponse:
    tree.check_active_on(unit, clock.today())
    if not campaign.includes(tree, unit):
        raise invalid(
            "unit", "The campaign does not include the unit. Use a unit that takes part in it."
        )
    row = {"campaign_id": campaign.id, "unit": unit, "target": target, "set_at": clock.now()}
    if target is None:
        session.execute(delete(CampaignGoal).filter_by(campaign_id=campaign.id, unit=unit))
    else:
        upsert_all(session, CampaignGoal, [row], "target", "set_at")
    return CampaignGoalResponse(campaign_id=campaign.id, unit=unit, target=target)


def targets_by_unit(session: Session, campaign_id: UUID, units: Collection[str]) -> dict[str, int]:
    query = select(CampaignGoal.unit, CampaignGoal.target).where(
        CampaignGoal.campaign_id == campaign_id, CampaignGoal.unit.in_(units)
    )
    return dict(session.execute(query).all())

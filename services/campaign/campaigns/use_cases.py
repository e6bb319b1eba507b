from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import is_related, matches
from infra.errors import Conflict, invalid
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_before
from infra.validation.schema import provided_fields
from services.campaign.campaigns.models import REQUEST_FIELDS, Campaign
from services.campaign.campaigns.schemas import CampaignChange, CampaignRequest, CampaignsQuery
from services.campaign.topics.use_cases import check_topics


def create_campaign(
    session: Session, tree: Tree, request: CampaignRequest
) -> tuple[Campaign, bool]:
    check_topics(session, request.topics)
    request_digest = digest(request, REQUEST_FIELDS)
    campaign = Campaign(**vars(request), digest=request_digest)
    return create_one(
        session,
        campaign,
        check=lambda: _check_period(tree, request.unit, request.starts_on, request.ends_on),
        is_replay=lambda stored: stored.digest == campaign.digest,
    )


def change_campaign(
    session: Session, tree: Tree, campaign: Campaign, request: CampaignChange
) -> None:
    changes = provided_fields(request)
    if all(getattr(campaign, name) == value for name, value in changes.items()):
        return
    if campaign.ended_on is not None:
        raise Conflict("The campaign has ended. Create a new one.")
    check_topics(session, changes.get("topics", campaign.topics))
    ends_on = changes.get("ends_on", campaign.ends_on)
    _check_period(tree, campaign.unit, campaign.starts_on, ends_on)
    for name, value in changes.items():
        setattr(campaign, name, value)


def _check_period(tree: Tree, unit: str, starts_on: date, ends_on: date | None) -> None:
    tree.check_active_on(unit, starts_on)
    check_not_before("ends_on", ends_on, starts_on, "the campaign starts")


def check_unit_in_campaign(tree: Tree, campaign: Campaign, unit: str) -> None:
    """Raise Invalid unless the unit or one of its descendants takes part in the campaign."""
    tree.check_known(unit)
    if not (campaign.includes(tree, unit) or tree.within(campaign.unit, unit)):
        raise invalid(
            "unit", "The campaign does not include the unit. Use a unit that takes part in it."
        )


def check_campaign(session: Session, tree: Tree, campaign_id: UUID, unit: str) -> None:
    """Raise Invalid unless the campaign exists, includes the unit and has not ended."""
    campaign = session.get(Campaign, campaign_id)
    if campaign is None:
        raise invalid("campaign_id", "There is no such campaign.")
    if not campaign.includes(tree, unit):
        raise invalid(
            "campaign_id",
            "The campaign does not include the unit. Use a unit that takes part in it.",
        )
    if campaign.is_over(clock.today()):
        message = f"The campaign ended on {campaign.last_day}. Name another, or none."
        raise invalid("campaign_id", message)


def list_campaigns(session: Session, tree: Tree, query: CampaignsQuery) -> Page[Campaign]:
    """The campaigns of a unit and the units above and below it, latest start first."""
    statement = select(Campaign).where(
        is_related(Campaign.unit, tree, query.unit), *matches(Campaign, query, "method")
    )
    return page(session, statement, (Campaign.starts_on, Campaign.id), query)

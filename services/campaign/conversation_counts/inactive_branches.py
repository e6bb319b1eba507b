"""Branches without recent conversations in a campaign."""

from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.organisation.units import Unit
from services.campaign.campaigns.models import Campaign
from services.campaign.campaigns.use_cases import check_unit_in_campaign
from services.campaign.conversation_counts.schemas import SilentResponse
from services.campaign.conversations.models import Conversation


def list_inactive_branches(
    session: Session, tree: Tree, campaign: Campaign, unit: str, days: int
) -> list[SilentResponse]:
    """Return a unit's open branches that have had no recent conversation in the campaign.

    `days` is the minimum number of days without a conversation. For a campaign that has ended, days
    are counted only up to its last day.

    Branches with no conversations at all count from the campaign's start. The branch that has been
    inactive longest comes first.
    """
    check_unit_in_campaign(tree, campaign, unit)
    today = min(clock.today(), campaign.last_day or date.max)
    last_days = _last_conversations(session, tree, campaign, unit)
    branches = []
    for node in tree:
        is_open_branch = node.kind == "branch" and node.open and tree.within(node.code, unit)
        if is_open_branch and campaign.includes(tree, node.code):
            last_day = last_days.get(node.code)
            inactive_days = (today - (last_day or campaign.starts_on)).days
            if inactive_days >= days:
                branches.append(
                    SilentResponse(
                        unit=node.code, name=node.name, since=last_day, days=inactive_days
                    )
                )
    return sorted(branches, key=lambda each: (each.since is not None, -each.days, each.unit))


def _last_conversations(
    session: Session, tree: Tree, campaign: Campaign, unit: str
) -> dict[str, date]:
    """Return the date of the latest conversation per unit, including its descendants."""
    # This subquery reads one index entry per unit, regardless of the number of conversations.
    last_day = (
        select(Conversation.held_on)
        .where(
            Conversation.campaign_id == campaign.id,
            Conversation.unit == Unit.code,
            Conversation.voided_at.is_(None),
        )
        .order_by(Conversation.held_on.desc())
        .limit(1)
        .scalar_subquery()
    )
    query = select(Unit.code, last_day).where(is_within(Unit.code, tree, unit))
    last_days: dict[str, date] = {}
    for code, day in session.execute(query):
        if day is not None:
            for ancestor in tree.path(code):
                last_days[ancestor] = max(last_days.get(ancestor, day), day)
    return last_days

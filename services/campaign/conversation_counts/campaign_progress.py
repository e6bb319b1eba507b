"""Computes the progress of a campaign for a unit and its direct children."""

from collections import Counter
from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.database.queries import is_within
from infra.organisation.tree import Node, Tree
from infra.validation.schema import from_attributes
from services.campaign.campaigns.goals import targets_by_unit
from services.campaign.campaigns.models import Campaign
from services.campaign.campaigns.use_cases import check_unit_in_campaign
from services.campaign.conversation_counts.schemas import (
    CampaignChildResponse,
    CampaignProgressResponse,
)
from services.campaign.conversations.models import UNNAMED, Conversation, Participation


def campaign_progress(
    session: Session, tree: Tree, campaign: Campaign, unit: str
) -> CampaignProgressResponse:
    check_unit_in_campaign(tree, campaign, unit)
    sums = _sum_conversations(session, tree, campaign, unit)
    nodes = [tree.check_known(unit), *_children(tree, campaign, unit, sums)]
    targets = targets_by_unit(session, campaign.id, [node.code for node in nodes])
    own, *children = [
        _unit_response(node, sums[node.code], targets.get(node.code)) for node in nodes
    ]
    volunteers = select(Participation.volunteer).where(
        Participation.campaign_id == campaign.id,
        Participation.volunteer != UNNAMED,
        Participation.conversations > 0,
        is_within(Participation.unit, tree, unit),
    )
    workplaces = select(Conversation.workplace).where(
        Conversation.campaign_id == campaign.id,
        Conversation.workplace.is_not(None),
        Conversation.voided_at.is_(None),
        is_within(Conversation.unit, tree, unit),
    )
    return from_attributes(
        CampaignProgressResponse,
        own,
        campaign_id=campaign.id,
        volunteers=_count_distinct(session, volunteers),
        workplaces=_count_distinct(session, workplaces),
        children=children,
    )


def _sum_conversations(session: Session, tree: Tree, campaign: Campaign, unit: str) -> Counter[str]:
    """Return the conversation count per unit, including its descendants."""
    query = select(Participation.unit, func.sum(Participation.conversations)).where(
        Participation.campaign_id == campaign.id, is_within(Participation.unit, tree, unit)
    )
    sums: Counter[str] = Counter()
    for code, count in session.execute(query.group_by(Participation.unit)):
        for ancestor in tree.path(code):
            sums[ancestor] += count
    return sums


def _children(tree: Tree, campaign: Campaign, unit: str, sums: Counter[str]) -> list[Node]:
    children = []
    for code in tree.children(unit):
        node = tree.check_known(code)
        is_in_campaign = campaign.includes(tree, code) or tree.within(campaign.unit, code)
        if is_in_campaign and (node.open or sums[code]):
            children.append(node)
    return children


def _unit_response(node: Node, conversations: int, target: int | None) -> CampaignChildResponse:
    return CampaignChildResponse(
        unit=node.code,
        name=node.name,
        target=target,
        conversations=conversations,
        share=None if target is None else conversations / target,
    )


def _count_distinct(session: Session, query: Select[Any]) -> int:
    # PostgreSQL sorts the rows for count(DISTINCT …), so counting a DISTINCT subquery is faster.
    return session.scalar(select(func.count()).select_from(query.distinct().subquery())) or 0

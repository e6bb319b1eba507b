"""Shows a campaign's conversations against its targets, for a unit and each of its children."""

from collections import Counter
from dataclasses import dataclass
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.programme.tree import Node, Tree
from infra.validation.fields import StrictInt, UnitCode
from infra.validation.schema import from_attributes
from services.campaign.campaigns.campaigns import (
    Campaign,
    check_campaign_touches_unit,
    targets_by_unit,
)
from services.campaign.conversations.models import UNNAMED, Conversation, Participation


@dataclass(frozen=True, kw_only=True)
class CampaignChildResponse:
    """One unit's progress towards its campaign target.

    `share` is `conversations` divided by `target`, and can exceed 1.
    """

    unit: UnitCode
    name: str
    target: Annotated[int | None, StrictInt(1)]
    conversations: int
    share: float | None


@dataclass(frozen=True, kw_only=True)
class CampaignProgressResponse(CampaignChildResponse):
    campaign_id: UUID
    volunteers: int
    workplaces: int
    children: list[CampaignChildResponse]


def campaign_progress(
    session: Session, tree: Tree, campaign: Campaign, unit: str
) -> CampaignProgressResponse:
    check_campaign_touches_unit(tree, campaign, unit)
    conversations_by_unit = _sum_conversations(session, tree, campaign, unit)
    nodes = [
        tree.check_known(unit),
        *_children_to_show(tree, campaign, unit, conversations_by_unit),
    ]
    # A unit that closed during the campaign keeps its conversations, but has no target to miss.
    as_of = campaign.latest_day_so_far
    open_units = [node.code for node in nodes if not tree.is_closed_on(node.code, as_of)]
    targets = targets_by_unit(session, campaign.id, open_units)
    own, *children = [
        _unit_response(node, conversations_by_unit[node.code], targets.get(node.code))
        for node in nodes
    ]
    volunteers = select(Participation.volunteer).where(
        Participation.campaign_id == campaign.id,
        Participation.volunteer != UNNAMED,
        Participation.conversations > 0,
        subtree_condition(Participation.unit, tree, unit),
    )
    workplaces = select(Conversation.workplace).where(
        Conversation.campaign_id == campaign.id,
        Conversation.workplace.is_not(None),
        Conversation.voided_at.is_(None),
        subtree_condition(Conversation.unit, tree, unit),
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
        Participation.campaign_id == campaign.id, subtree_condition(Participation.unit, tree, unit)
    )
    conversations_by_unit: Counter[str] = Counter()
    for code, count in session.execute(query.group_by(Participation.unit)):
        for ancestor in tree.path(code):
            conversations_by_unit[ancestor] += count
    return conversations_by_unit


def _children_to_show(
    tree: Tree, campaign: Campaign, unit: str, conversations_by_unit: Counter[str]
) -> list[Node]:
    children = []
    for code in tree.children(unit):
        node = tree.check_known(code)
        is_in_campaign = campaign.includes(tree, code) or tree.within(campaign.unit, code)
        if is_in_campaign and (node.open or conversations_by_unit[code]):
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

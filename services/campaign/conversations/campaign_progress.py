"""Shows a campaign's progress by unit, finds inactive branches and deletes unused campaigns."""

from collections import Counter
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import Select, delete, exists, func, or_, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.queries import subtree_condition
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.tree import Node, Tree
from infra.validation.fields import QueryInt, StrictInt, UnitCode
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.campaigns.campaigns import (
    Campaign,
    CampaignGoal,
    check_unit_in_campaign,
    targets_by_unit,
)
from services.campaign.conversations.models import UNNAMED, Conversation, Participation

MAX_INACTIVE_DAYS = 3660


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


@dataclass(frozen=True, kw_only=True)
class SilentQuery(UnitQuery):
    days: Annotated[int, QueryInt(1, MAX_INACTIVE_DAYS)] = 14


@dataclass(frozen=True, kw_only=True)
class SilentResponse:
    """A branch with no recent conversations in a campaign.

    `since` is the date of its last conversation, or null if there was none.
    """

    unit: UnitCode
    name: str
    since: date | None
    days: int


def campaign_progress(
    session: Session, tree: Tree, campaign: Campaign, unit: str
) -> CampaignProgressResponse:
    check_unit_in_campaign(tree, campaign, unit)
    sums = _sum_conversations(session, tree, campaign, unit)
    nodes = [tree.check_known(unit), *_children(tree, campaign, unit, sums)]
    # A unit that closed during the campaign keeps its conversations, but has no target to miss.
    as_of = min(clock.today(), campaign.last_day or date.max)
    open_units = [node.code for node in nodes if not tree.is_closed_on(node.code, as_of)]
    targets = targets_by_unit(session, campaign.id, open_units)
    own, *children = [
        _unit_response(node, sums[node.code], targets.get(node.code)) for node in nodes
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


def list_inactive_branches(
    session: Session, tree: Tree, campaign: Campaign, unit: str, days: int
) -> list[SilentResponse]:
    """Return a unit's branches that have had no conversation in the campaign for `days` days.

    Closed branches are left out. A branch without any conversations has been inactive since the
    campaign started. Days after the campaign ended do not count. Branches without conversations
    come first, followed by the branches that have been inactive longest.
    """
    check_unit_in_campaign(tree, campaign, unit)
    as_of = min(clock.today(), campaign.last_day or date.max)
    last_days = _last_conversations(session, tree, campaign, unit)
    branches = []
    for node in tree:
        is_open_branch = node.kind == "branch" and node.open and tree.within(node.code, unit)
        if is_open_branch and campaign.includes(tree, node.code):
            last_day = last_days.get(node.code)
            inactive_days = (as_of - (last_day or campaign.starts_on)).days
            if inactive_days >= days:
                branches.append(
                    SilentResponse(
                        unit=node.code, name=node.name, since=last_day, days=inactive_days
                    )
                )
    return sorted(
        branches, key=lambda branch: (branch.since is not None, -branch.days, branch.unit)
    )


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
    query = select(Unit.code, last_day).where(subtree_condition(Unit.code, tree, unit))
    last_days: dict[str, date] = {}
    for code, day in session.execute(query):
        if day is not None:
            for ancestor in tree.path(code):
                last_days[ancestor] = max(last_days.get(ancestor, day), day)
    return last_days


def delete_unused_campaign(session: Session, campaign: Campaign) -> None:
    """Delete a campaign with its goals. Raises Conflict if anything else refers to it."""
    models = (Participation, Area, AreaAssignment, Activity)
    used_condition = or_(*(exists().where(model.campaign_id == campaign.id) for model in models))
    if session.scalar(select(used_condition)):
        raise Conflict(
            "campaign_in_use",
            "The campaign has conversations, areas or activities. End it instead.",
        )
    session.execute(delete(CampaignGoal).filter_by(campaign_id=campaign.id))
    session.delete(campaign)

"""Finds the branches without recent conversations in a campaign. The API calls them silent."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.domain.organisation.units import Unit
from infra.programme.tree import Tree
from infra.validation.fields import QueryInt, UnitCode
from infra.validation.query_strings import UnitQuery
from services.campaign.campaigns.campaigns import Campaign, check_campaign_touches_unit
from services.campaign.conversations.models import Conversation

MAX_INACTIVE_DAYS = 3660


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


def list_inactive_branches(
    session: Session, tree: Tree, campaign: Campaign, unit: str, days: int
) -> list[SilentResponse]:
    """Return a unit's branches that have had no conversation in the campaign for `days` days.

    Closed branches are left out. A branch without any conversations has been inactive since the
    campaign started. Days after the campaign ended do not count. Branches without conversations
    come first, followed by the branches that have been inactive longest.
    """
    check_campaign_touches_unit(tree, campaign, unit)
    as_of = campaign.latest_day_so_far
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

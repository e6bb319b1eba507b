"""Lists the areas that a volunteer holds, with the doors to knock on, for the volunteer's phone.

An assignment's `mode` says whether the volunteer reports each door (`visits`) or totals (`tally`).
"""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, StrictInt, UnitCode
from infra.validation.schema import from_attributes
from services.campaign.areas.doors import list_next_doors
from services.campaign.areas.events import MODES
from services.campaign.areas.models import RELEASE_REASONS, Area, AreaAssignment
from services.campaign.areas.queries import active_assignment_condition, campaigns_of
from services.campaign.areas.schemas import MAX_LISTED_DOORS, DoorResponse, Entrances, GeoPolygon
from services.campaign.areas.summaries import AreaSummary
from services.campaign.campaigns.topics import known_topics, offered_topics
from services.campaign.fields import ImpersonalText

MAX_DOORS_IN_TALLY_MODE = 200
"""The maximum number of an area's next doors to list for a volunteer who reports only totals.

No volunteer visits this many doors in one canvass.
"""


@dataclass(frozen=True, kw_only=True)
class HeldCampaign:
    """The campaign of an area or a canvass. `text` is shown to the door-knocking volunteers."""

    id: UUID
    name: str
    text: str | None


@dataclass(frozen=True, kw_only=True)
class HeldAreaResponse:
    """An area that is currently assigned to a volunteer. The assignment expires at `until`.

    `doors` lists the next doors to visit. `topics` lists the topics allowed in a conversation
    report. `polygon` is the area's outline, and is given only if no building entrances are listed.
    """

    area_id: UUID
    assignment_id: UUID
    unit: UnitCode
    name: str
    mode: Annotated[str, ChoiceField(*MODES)]
    until: datetime
    round: Annotated[int, StrictInt(1)]
    door_count: Annotated[int | None, StrictInt(1)]
    polygon: GeoPolygon | None
    entrances: Entrances = field(default_factory=list)
    doors: list[DoorResponse]
    campaign: HeldCampaign | None
    topics: list[str]


@dataclass(frozen=True, kw_only=True)
class HeldAreasQuery:
    """Selects the volunteer whose areas are listed. The default is the token's subject."""

    assignee: Annotated[str | None, ImpersonalText(max_length=64)] = None


@dataclass(frozen=True, kw_only=True)
class EndedAssignment:
    """An assignment that was released early. `release_reason` is null if it was taken back."""

    id: UUID
    release_reason: Annotated[str | None, ChoiceField(*RELEASE_REASONS)]


def list_ended_assignments(session: Session, assignee: str) -> list[EndedAssignment]:
    """Return the volunteer's assignments that have ended, although their time has not run out."""
    query = select(AreaAssignment.id, AreaAssignment.release_reason).where(
        AreaAssignment.assignee == assignee,
        AreaAssignment.ended_at.is_not(None),
        AreaAssignment.until > clock.now(),
    )
    rows = session.execute(query.order_by(AreaAssignment.id))
    return [from_attributes(EndedAssignment, row) for row in rows]


def list_held_areas(
    session: Session, tree: Tree, unit: str, assignee: str
) -> list[HeldAreaResponse]:
    """Return the areas currently assigned to a volunteer, most recently assigned first.

    Only areas in `unit` and its descendants are included.
    """
    query = (
        select(AreaAssignment, Area.name, Area.door_count, Area.entrances, Area.polygon)
        .join(Area, Area.id == AreaAssignment.area_id)
        .where(
            AreaAssignment.assignee == assignee,
            active_assignment_condition(clock.now()),
            subtree_condition(AreaAssignment.unit, tree, unit),
        )
        .order_by(AreaAssignment.assigned_at.desc(), AreaAssignment.id)
    )
    rows = session.execute(query).all()
    campaigns = campaigns_of(session, [row.AreaAssignment for row in rows])
    party_topics = offered_topics(session)
    areas = []
    for assignment, name, door_count, entrances, polygon in rows:
        campaign = campaigns.get(assignment.campaign_id)
        campaign_topics = _still_known(session, campaign.topics if campaign else [])
        area = AreaSummary(assignment.area_id, assignment.unit, door_count, assignment.round)
        areas.append(
            from_attributes(
                HeldAreaResponse,
                assignment,
                assignment_id=assignment.id,
                name=name,
                door_count=door_count,
                entrances=entrances,
                polygon=polygon if polygon and not entrances else None,
                doors=_next_doors(session, area, assignment.mode),
                campaign=from_attributes(HeldCampaign, campaign) if campaign else None,
                topics=campaign_topics or party_topics,
            )
        )
    return areas


def _still_known(session: Session, topics: list[str]) -> list[str]:
    """Return those of the topics that are on the party's list, in the same order."""
    known = known_topics(session, topics)
    return [topic for topic in topics if topic in known]


def _next_doors(session: Session, area: AreaSummary, mode: str) -> list[DoorResponse]:
    # In `visits` mode the phone reports each door, so it needs the full list.
    limit = MAX_DOORS_IN_TALLY_MODE if mode == "tally" else MAX_LISTED_DOORS
    return [
        from_attributes(DoorResponse, door, door=door.reference)
        for door in list_next_doors(session, area, limit)
    ]

"""Lists a volunteer's assigned areas, with the data that the phone app needs."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import is_within
from infra.organisation.topics import ALIASES
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.areas.household_schemas import MAX_LISTED_HOUSEHOLDS, DoorResponse
from services.campaign.areas.households import AreaSummary, list_next_doors
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.queries import campaigns_of, is_active
from services.campaign.hand_outs.schemas import HeldAreaResponse, HeldCampaign
from services.campaign.topics.models import Topic

MAX_DOORS = 200
"""The maximum number of doors listed for an area in `tally` mode.

No volunteer visits this many doors in one evening.
"""


def list_held_areas(
    session: Session, tree: Tree, unit: str, assignee: str
) -> list[HeldAreaResponse]:
    """Return the areas currently assigned to a volunteer, most recently assigned first.

    Only areas in `unit` and its descendants are included.
    """
    query = (
        select(AreaAssignment, Area.name, Area.households, Area.entrances)
        .join(Area, Area.id == AreaAssignment.area_id)
        .where(
            AreaAssignment.assignee == assignee,
            is_active(clock.now()),
            is_within(AreaAssignment.unit, tree, unit),
        )
        .order_by(AreaAssignment.assigned_at.desc(), AreaAssignment.id)
    )
    rows = session.execute(query).all()
    campaigns = campaigns_of(session, [row.AreaAssignment for row in rows])
    topics = (
        select(Topic.word).where(Topic.word.not_in(ALIASES), ~Topic.retired).order_by(Topic.word)
    )
    party_topics = session.scalars(topics).all()
    areas = []
    for assignment, name, households, entrances in rows:
        campaign = campaigns.get(assignment.campaign_id)
        area = AreaSummary(assignment.area_id, assignment.unit, households, assignment.round)
        areas.append(
            from_attributes(
                HeldAreaResponse,
                assignment,
                assignment_id=assignment.id,
                name=name,
                households=households,
                entrances=entrances,
                # In `visits` mode the phone reports each door, so it needs the full list.
                doors=_next_doors(
                    session,
                    area,
                    MAX_DOORS if assignment.mode == "tally" else MAX_LISTED_HOUSEHOLDS,
                ),
                campaign=campaign and from_attributes(HeldCampaign, campaign),
                topics=(campaign and campaign.topics) or party_topics,
            )
        )
    return areas


def _next_doors(session: Session, area: AreaSummary, limit: int) -> list[DoorResponse]:
    return [
        from_attributes(DoorResponse, each, household=each.reference)
        for each in list_next_doors(session, area, limit)
    ]

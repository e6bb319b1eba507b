"""Turns the conversations in a visit or a tally into conversation reports.

Visits and tallies are together called door reports. They count only doors, so their conversations
are also logged as ordinary conversation reports, which the goals and campaigns count. The area's
assignment supplies those reports' unit, campaign, canvass and volunteer.
"""

from datetime import date
from uuid import UUID, uuid5

from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.areas.models import AreaAssignment
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.conversations.refusals import ReportRefused
from services.campaign.conversations.schemas import DoorConversations
from services.campaign.conversations.use_cases import log_conversations

VISIT_SEED = "conversation"
"""Together with a visit's id, this gives the id of the visit's conversation report."""


def check_campaign_day(
    tree: Tree, assignment: AreaAssignment, campaign: Campaign | None, field: str, day: date
) -> None:
    """Raise Invalid if the area was assigned for a campaign that cannot count a report on `day`.

    The campaign must be running on that day, and the area's unit must still lie in or below the
    campaign's unit. `field` is the name of the request field that the error refers to.
    """
    if campaign is None:
        return
    if campaign.includes(tree, assignment.unit) and campaign.is_open(day):
        return
    last = f" to {campaign.last_day}" if campaign.last_day else ""
    period = f"The area is for a campaign from {campaign.starts_on}{last}."
    message = f"{period} After the campaign, release the area and get it again."
    raise ReportRefused("campaign_ended", field, message)


def conversation_report(
    assignment: AreaAssignment,
    door_report_id: UUID,
    day: date,
    *,
    count: int,
    topics: list[str],
    id_seed: str = VISIT_SEED,
) -> DoorConversations:
    """Build the report of the conversations in the visit or tally with the id `door_report_id`.

    The report's id is derived from `door_report_id` and `id_seed`. A large tally is split into
    several reports, so each of those needs its own seed.
    """
    # Topics are not stored with a report, since they would reveal what one household said. They
    # are summed over all reports with the same `topic_group`, and the sums are shown from the next
    # day. A report that arrives on a later day begins a new group, so that it does not change a
    # sum that is already shown.
    topic_group = uuid5(assignment.id, f"held on {day}, logged on {clock.today()}")
    return DoorConversations(
        id=uuid5(door_report_id, id_seed),
        area_id=assignment.area_id,
        round=assignment.round,
        door_report_id=door_report_id,
        topic_group=topic_group,
        canvass_started_at=assignment.canvass_started_at,
        unit=assignment.unit,
        arena="door",
        held_on=day,
        count=count,
        campaign_id=assignment.campaign_id,
        topics=topics,
        logged_by=assignment.assignee,
        workplace=None,
    )


def log_door_conversations(session: Session, tree: Tree, reports: list[DoorConversations]) -> None:
    """Log the reports. If one is refused, raise its problem, which rolls the transaction back."""
    for logged in log_conversations(session, tree, reports):
        logged.result()

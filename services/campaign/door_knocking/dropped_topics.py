from collections.abc import Iterable
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.queries import rows_by_id
from services.campaign.areas.models import AreaAssignment, Visit
from services.campaign.areas.queries import campaigns_of
from services.campaign.campaigns.topics import known_topics
from services.campaign.conversations.use_cases import allowed_topics
from services.campaign.door_knocking.schemas import TallyRequest, VisitRequest
from services.campaign.door_knocking.tallies import Tally


def find_dropped_topics(
    session: Session, reports: Iterable[tuple[VisitRequest | TallyRequest, Visit | Tally | None]]
) -> dict[UUID, list[str]]:
    """Map the id of each door-knocking report to its conversation topics that were not counted.

    A topic is not counted if the party or campaign does not list it, or if the report has no
    conversation. `reports` pairs each request with its stored row, or with None if it was rejected.
    Reports whose topics were all counted are left out.
    """
    with_topics = [
        (request.topics, stored) for request, stored in reports if stored and request.topics
    ]
    if not with_topics:
        return {}
    known = known_topics(session, {topic for topics, _ in with_topics for topic in topics})
    assignments = rows_by_id(
        session, AreaAssignment, {stored.assignment_id for _, stored in with_topics}
    )
    campaigns = campaigns_of(session, assignments.values())
    dropped = {}
    for topics, stored in with_topics:
        campaign = campaigns.get(assignments[stored.assignment_id].campaign_id)
        counted = allowed_topics(known, campaign, topics) if _has_conversation(stored) else []
        if words := [topic for topic in topics if topic not in counted]:
            dropped[stored.id] = words
    return dropped


def _has_conversation(report: Visit | Tally) -> bool:
    return (
        report.outcome == "conversation" if isinstance(report, Visit) else report.conversation > 0
    )

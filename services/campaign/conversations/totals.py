"""Keeps the running totals of conversations, for campaigns and for door-knocking areas.

A campaign has one `Participation` row for each unit and volunteer, where the volunteer UNNAMED
stands for all anonymous reports. An area has one total for each round.
"""

from collections import Counter
from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import increment_all
from services.campaign.areas.progress import RoundProgress, add_progress
from services.campaign.conversations.models import UNNAMED, Conversation, Participation


def add_to_totals(session: Session, reports: Collection[Conversation], sign: int) -> None:
    """Add reported conversations to campaign and area totals, or subtract them if `sign` is -1."""
    sums: Counter[tuple[UUID, str, str]] = Counter()
    for report in reports:
        if report.campaign_id is not None:
            volunteer = report.logged_by or UNNAMED
            sums[report.campaign_id, report.unit, volunteer] += sign * report.count
    add_participation(session, sums)
    at_doors = [
        RoundProgress(
            report.area_id, report.round, doors=0, reached=0, conversations=sign * report.count
        )
        for report in reports
        if report.area_id is not None and report.round is not None
    ]
    if at_doors:
        add_progress(session, at_doors)


def add_participation(session: Session, sums: Mapping[tuple[UUID, str, str], int]) -> None:
    """Increment the conversation totals by campaign, unit and volunteer."""
    rows = [
        {"campaign_id": campaign_id, "unit": unit, "volunteer": volunteer, "conversations": count}
        for (campaign_id, unit, volunteer), count in sums.items()
    ]
    increment_all(session, Participation, rows, "conversations")

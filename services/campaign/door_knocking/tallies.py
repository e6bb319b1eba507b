"""Logs tallies: the number of doors with each outcome, for one area and day."""

from datetime import date, datetime
from uuid import UUID

from sqlalchemy import ForeignKey, String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Invalid
from infra.database import Created, UtcDateTime
from infra.database.idempotent_create import Replayable, create_one, matches_request
from infra.domain.date_checks import check_not_future
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.areas.models import OUTCOMES, Area, AreaAssignment
from services.campaign.areas.progress import RoundProgress, add_progress
from services.campaign.areas.queries import campaigns_of
from services.campaign.areas.summaries import AreaSummary
from services.campaign.conversations.events import MAX_COUNT
from services.campaign.conversations.refusals import ReportRefused
from services.campaign.door_knocking.assignment_history import assignment_on, assignments_of_areas
from services.campaign.door_knocking.door_conversations import (
    check_campaign_day,
    conversation_report,
    log_door_conversations,
)
from services.campaign.door_knocking.events import VisitsLogged
from services.campaign.door_knocking.schemas import TallyRequest


class Tally(Replayable):
    """The number of doors with each outcome, for one area and day."""

    __tablename__ = "tally"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    area_id: Mapped[UUID] = mapped_column(ForeignKey(Area.id))
    assignment_id: Mapped[UUID] = mapped_column(ForeignKey(AreaAssignment.id))
    unit: Mapped[str] = mapped_column(String(64))
    round: Mapped[int]
    on: Mapped[date]
    no_answer: Mapped[int]
    declined: Mapped[int]
    return_later: Mapped[int]
    conversation: Mapped[int]
    logged_at: Mapped[datetime] = mapped_column(UtcDateTime)
    voided_at: Mapped[datetime | None] = mapped_column(UtcDateTime)


def log_tally(
    session: Session, tree: Tree, area: AreaSummary, request: TallyRequest
) -> Created[Tally]:
    """Log an area's door totals for a day, with their conversations, and update its progress.

    The caller must have locked the area.
    """
    values = {name: value for name, value in vars(request).items() if name != "topics"}
    tally = Tally(**values, area_id=area.id, logged_at=clock.now())
    created = create_one(
        session,
        tally,
        check=lambda: _validate_and_link(session, tree, area, tally),
        # The topics are not compared, so that nobody can find them out by sending guesses.
        is_replay=lambda stored: matches_request(
            stored, request, without=["topics"], if_sent=["assignment_id"], area_id=area.id
        ),
    )
    if created.is_new:
        _report_conversations(session, tree, tally, request.topics)
        reached = tally.declined + tally.return_later + tally.conversation
        doors = tally.no_answer + reached
        # Conversations are counted from their own reports, so 0 is added here.
        add_progress(session, [RoundProgress(area.id, tally.round, doors, reached, 0)])
        event = from_attributes(VisitsLogged, tally, visited_on=tally.on)
        outbox.append(session, event)
    return created


def _validate_and_link(session: Session, tree: Tree, area: AreaSummary, tally: Tally) -> None:
    """Validate an area's door totals for a day, and link them to that day's area assignment."""
    check_not_future("on", tally.on)
    tree.check_active_on(area.unit, tally.on, "on")
    assignments = assignments_of_areas(session, [area.id]).get(area.id, [])
    candidates = [candidate for candidate in assignments if candidate.mode == "tally"]
    if tally.assignment_id is not None:
        candidates = [candidate for candidate in candidates if candidate.id == tally.assignment_id]
    assignment = assignment_on(candidates, tally.on)
    if assignment is None:
        field = "on" if tally.assignment_id is None else "assignment_id"
        message = "The area was not assigned for tallies on that day. Use a day of its assignment."
        raise ReportRefused("taken_back", field, message)
    campaign = campaigns_of(session, [assignment]).get(assignment.campaign_id)
    check_campaign_day(tree, assignment, campaign, "on", tally.on)
    excessive = [name for name in OUTCOMES if getattr(tally, name) > area.max_door_count]
    if excessive:
        message = f"The area has at most {area.max_door_count} doors. Send at most as many."
        raise Invalid(message, {name: [message] for name in excessive})
    tally.assignment_id = assignment.id
    tally.unit = assignment.unit
    tally.round = assignment.round


def _report_conversations(session: Session, tree: Tree, tally: Tally, topics: list[str]) -> None:
    """Log the conversations in a day's door totals, as reports of at most `MAX_COUNT` each."""
    assignment = session.get_one(AreaAssignment, tally.assignment_id)
    reports = []
    for part, start in enumerate(range(0, tally.conversation, MAX_COUNT)):
        count = min(MAX_COUNT, tally.conversation - start)
        report = conversation_report(
            assignment,
            tally.id,
            tally.on,
            count=count,
            topics=topics,
            id_seed=f"conversation {part}",
        )
        reports.append(report)
    log_door_conversations(session, tree, reports)

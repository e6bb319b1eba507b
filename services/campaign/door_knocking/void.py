"""Voids visits and tallies, together with their conversations.

A visit or a tally is a *door report*. Its conversations are stored as conversation reports, whose
`door_report_id` refers to it. Voiding such a conversation report voids its visit, but not a tally.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from datetime import date
from typing import TypeVar
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.queries import get_row
from infra.events import outbox
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.campaign.areas.models import OUTCOMES, AreaAssignment, Visit
from services.campaign.areas.progress import RoundProgress, add_progress
from services.campaign.areas.summaries import AreaSummary, area_summaries
from services.campaign.conversations.corrections import (
    void_conversation,
    void_conversations_of_door_reports,
)
from services.campaign.conversations.models import Conversation
from services.campaign.door_knocking.door_states import DoorStates
from services.campaign.door_knocking.events import VisitsVoided
from services.campaign.door_knocking.tallies import Tally

DoorReport = TypeVar("DoorReport", Visit, Tally)


def lock_report(
    session: Session, model: type[DoorReport], report_id: UUID
) -> tuple[DoorReport, AreaSummary]:
    """Lock and return a door-knocking report and its area.

    An area is always locked before its reports, so the report is first read without a lock.
    """
    report = get_row(session, model, report_id)
    assignment = session.get_one(AreaAssignment, report.assignment_id)
    areas = area_summaries(session, [assignment.area_id], lock=True)
    return get_row(session, model, report_id, lock=True), areas[assignment.area_id]


def void_visits(
    session: Session, areas: Mapping[UUID, AreaSummary], visits: Sequence[Visit], reason: str | None
) -> None:
    """Void visits and their conversations. The caller must have locked the areas."""
    to_void = [visit for visit in visits if visit.voided_at is None]
    void_doors_of_visits(session, areas, to_void)
    void_conversations_of_door_reports(session, [visit.id for visit in to_void], reason)


def void_doors_of_visits(
    session: Session, areas: Mapping[UUID, AreaSummary], to_void: Sequence[Visit]
) -> None:
    """Void valid visits, and undo their effect on the doors and the rounds' progress."""
    doors = DoorStates(session, areas, {visit.door_id for visit in to_void})
    progress = []
    visits_by_area: defaultdict[UUID, list[Visit]] = defaultdict(list)
    for visit in to_void:
        change = doors.remove_visit(visit)
        progress.append(change)
        # A visit does not store its area, but the change of progress names it.
        visits_by_area[change.area_id].append(visit)
        visit.voided_at = clock.now()
    doors.save()
    add_progress(session, progress)
    for area_id, area_visits in visits_by_area.items():
        outbox.append(session, *_count_in_events(area_id, area_visits))


def _count_in_events(area_id: UUID, visits: list[Visit]) -> list[VisitsVoided]:
    """Return one event for each unit and day, with the number of voided visits by outcome."""
    counts: defaultdict[tuple[str, date], Counter[str]] = defaultdict(Counter)
    for visit in visits:
        # A visit from a phone whose clock is fast was counted on the day when it arrived.
        day = clock.day_of(min(visit.visited_at, visit.logged_at))
        counts[visit.unit, day][visit.outcome] += 1
    return [
        VisitsVoided(
            area_id=area_id,
            unit=unit,
            visited_on=day,
            **{outcome: by_outcome[outcome] for outcome in OUTCOMES},
        )
        for (unit, day), by_outcome in counts.items()
    ]


def void_tally(session: Session, tally: Tally, reason: str | None) -> None:
    """Void an area's door totals for a day. The caller must have locked the area."""
    if tally.voided_at is not None:
        return
    void_doors_of_tally(session, tally)
    void_conversations_of_door_reports(session, [tally.id], reason)


def void_doors_of_tally(session: Session, tally: Tally) -> None:
    """Void a valid tally, and undo its doors' effect on the round's progress."""
    tally.voided_at = clock.now()
    reached = tally.declined + tally.return_later + tally.conversation
    doors = tally.no_answer + reached
    # The conversations are subtracted from the round when their reports are voided.
    progress = RoundProgress(
        tally.area_id, tally.round, doors=-doors, reached=-reached, conversations=0
    )
    add_progress(session, [progress])
    event = from_attributes(VisitsVoided, tally, visited_on=tally.on)
    outbox.append(session, event)


def void_conversation_and_visit(
    session: Session, conversation_id: UUID, reason: str | None, revision: str | None = None
) -> Conversation:
    """Void a conversation report and, if it came from a visit, the visit too."""
    # This locks the area before the report, in the same order as `lock_report`.
    voided = void_conversation(session, conversation_id, reason, revision)
    conversation = voided.value
    if voided.has_changed and conversation.door_report_id is not None:
        # There is no visit if the door report is a tally, which stays, or if the visit has been
        # deleted at the end of its retention period.
        visit = session.get(Visit, conversation.door_report_id)
        if visit is not None and conversation.area_id is not None:
            areas = area_summaries(session, [conversation.area_id], lock=True)
            void_visits(session, areas, [visit], reason)
    return conversation

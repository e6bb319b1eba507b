"""Limits how much volunteers who signed in with a link can report, and what areas they can take.

Volunteer links are shared openly, so their users are not fully trusted.
"""

from collections import Counter
from collections.abc import Iterable
from datetime import date, datetime, timedelta
from uuid import UUID

from sqlalchemy import case, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, invalid
from infra.database.idempotent_create import HasId
from infra.localisation import clock
from infra.security.caller import Caller
from services.campaign.areas.models import OUTCOMES, AreaAssignment, Visit
from services.campaign.areas.progress import AreaRound
from services.campaign.areas.queries import active_assignment_condition
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.permissions import check_day, lock_phone, phone_session
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.door_knocking.assignment_history import CLOCK_TOLERANCE
from services.campaign.door_knocking.hand_outs import HandOutRequest
from services.campaign.door_knocking.schemas import TallyRequest, VisitRequest
from services.campaign.door_knocking.tallies import Tally

MAX_CONVERSATIONS_PER_DAY = 300
"""The daily limit on conversations reported from one volunteer's phone.

A report that was voided as a `mistake` or `duplicate` does not count, but a `withdrawn` one does.
"""

MAX_REPORTS_PER_DAY = 1000
"""The daily limit on reports from one phone. Each door counts as one report.

Voided reports also count, so that a phone cannot add and void reports endlessly.
"""
MAX_AREAS_HELD = 2
MAX_AREAS_PER_DAY = 10
MAX_HOURS_HELD = 24
"""The maximum number of hours that an area stays assigned to a volunteer's phone.

The limit is needed because this service is not notified when a volunteer's sign-in link is revoked.
"""


class DailyLimits:
    """Enforces the daily reporting limits for volunteers' phones, raising Invalid.

    Create one instance per transaction, before locking any rows. Replayed requests are not counted.
    """

    def __init__(
        self,
        session: Session,
        caller: Caller,
        model: type[Conversation | Visit | Tally],
        requests: Iterable[HasId],
    ) -> None:
        self._session = session
        self._caller = caller
        self._link = phone_session(caller)
        self._counted: set[UUID] = set()
        self._used: dict[date, Counter[str]] = {}
        if self._link is not None:
            lock_phone(session, caller.subject)
            stored = select(model.id).where(model.id.in_([request.id for request in requests]))
            self._counted.update(session.scalars(stored))

    def add_conversations(self, report: ConversationRequest) -> None:
        if self._is_limited(report):
            check_day(self._caller, "held_on", report.held_on)
            self._add(report, report.held_on, "count", conversations=report.count, reports=1)

    def add_visit(self, visit: VisitRequest) -> None:
        if self._link is not None and self._is_limited(visit):
            if visit.visited_at > self._link.until + CLOCK_TOLERANCE:
                raise invalid("visited_at", "Your access had ended then. Ask for a new link.")
            day = clock.day_of(min(visit.visited_at, clock.now()))
            check_day(self._caller, "visited_at", min(day, clock.day_of(self._link.until)))
            conversations = int(visit.outcome == "conversation")
            self._add(visit, day, "outcome", conversations=conversations, reports=1)

    def add_tally(self, tally: TallyRequest) -> None:
        if self._is_limited(tally):
            check_day(self._caller, "on", tally.on)
            doors = {outcome: getattr(tally, outcome) for outcome in OUTCOMES}
            field = "conversation" if tally.conversation else max(doors, key=doors.__getitem__)
            reports = max(1, sum(doors.values()))
            self._add(tally, tally.on, field, conversations=tally.conversation, reports=reports)

    def _is_limited(self, request: HasId) -> bool:
        return self._link is not None and request.id not in self._counted

    def _add(
        self, request: HasId, day: date, field: str, *, conversations: int, reports: int
    ) -> None:
        if day not in self._used:
            self._used[day] = _read_usage(self._session, self._caller.subject, day)
        used = self._used[day]
        for name, amount, limit in (
            ("conversations", conversations, MAX_CONVERSATIONS_PER_DAY),
            ("reports", reports, MAX_REPORTS_PER_DAY),
        ):
            if amount and used[name] + amount > limit:
                left = max(0, limit - used[name])
                raise invalid(
                    field,
                    f"A phone can send {limit} {name} a day, and has {left} left for that day. "
                    "Ask an officer to report the rest.",
                )
        used.update(conversations=conversations, reports=reports)
        self._counted.add(request.id)


def _read_usage(session: Session, subject: str, day: date) -> Counter[str]:
    """Return how many conversations and reports a phone has logged for a day.

    Each door visited counts as one report.
    """
    counted_condition = Conversation.voided_at.is_(None) | (Conversation.void_reason == "withdrawn")
    query = select(
        func.coalesce(func.sum(Conversation.count).filter(counted_condition), 0),
        func.count().filter(Conversation.door_report_id.is_(None)),
    ).where(Conversation.logged_by == subject, Conversation.held_on == day)
    conversations, reports = session.execute(query).one()
    doors = _count_doors(session, subject, day)
    return Counter(conversations=conversations, reports=reports + doors)


def instants_of_day(day: date) -> tuple[datetime, datetime]:
    """Return the first and last instant of a day in local time."""
    start = clock.local_midnight(day)
    end = clock.local_midnight(day + timedelta(days=1))
    return start, end - timedelta(microseconds=1)


def _count_doors(session: Session, subject: str, day: date) -> int:
    assignments = select(AreaAssignment.id).where(AreaAssignment.assignee == subject)
    # Use the earlier time, because a fast phone clock can put a visit on the next day.
    instant = case((Visit.visited_at < Visit.logged_at, Visit.visited_at), else_=Visit.logged_at)
    visits = select(func.count()).where(
        Visit.assignment_id.in_(assignments), instant.between(*instants_of_day(day))
    )
    doors = Tally.no_answer + Tally.declined + Tally.return_later + Tally.conversation
    tallies = select(func.sum(case((doors > 0, doors), else_=1))).where(
        Tally.assignment_id.in_(assignments), Tally.on == day
    )
    return (session.scalar(visits) or 0) + (session.scalar(tallies) or 0)


def check_hand_out(session: Session, caller: Caller, request: HandOutRequest) -> None:
    """Raise an error unless the volunteer's phone is allowed to take an area.

    Call this before locking any rows.
    """
    link = phone_session(caller)
    now = clock.now()
    if link is None:
        return
    if link.until <= now:
        raise Forbidden("Your access has ended. Ask for a new link.", code="access_ended")
    if request.until > link.until:
        raise invalid("until", f"Your link ends at {clock.rfc3339(link.until)}. End by then.")
    if request.until > now + timedelta(hours=MAX_HOURS_HELD):
        raise invalid("until", f"A phone has an area for {MAX_HOURS_HELD} hours. End by then.")
    for field in ("assigned_at", "mode"):
        if getattr(request, field) is not None:
            raise invalid(field, "Only officers can choose this. Leave it out.")
    lock_phone(session, caller.subject)
    if session.get(AreaAssignment, request.id) is None:
        _check_area_count(session, caller.subject)


def _check_area_count(session: Session, subject: str) -> None:
    now = clock.now()
    query = select(
        func.count().filter(active_assignment_condition(now)),
        func.count().filter(AreaAssignment.assigned_at > now - timedelta(days=1)),
    ).where(AreaAssignment.assignee == subject)
    held, recent = session.execute(query).one()
    if held >= MAX_AREAS_HELD:
        message = f"A phone can have {MAX_AREAS_HELD} areas at a time. Release one first."
        raise Conflict("too_many_areas", message, {"assignee": [message]})
    if recent >= MAX_AREAS_PER_DAY:
        message = f"A phone gets {MAX_AREAS_PER_DAY} areas in 24 hours. Ask an officer for more."
        raise Conflict("too_many_areas", message, {"assignee": [message]})


def check_done(session: Session, caller: Caller, assignment: AreaAssignment) -> None:
    """Raise Invalid if a volunteer marks an area as done before any door is reported.

    This applies only to volunteers who signed in with a link.
    """
    if phone_session(caller) is None or assignment.release_reason != "done":
        return
    progress = session.get(AreaRound, (assignment.area_id, assignment.round))
    if progress is None or progress.doors == 0:
        raise invalid("reason", "No door of the area is reported. Release it as `unfinished`.")

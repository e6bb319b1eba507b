"""Limits how many conversations and reports a volunteer's phone can send for one day.

A phone is a caller that signed in with a canvass's link, and the caller's `subject` identifies it.
Anybody may have seen the link, so a phone is not fully trusted. It can report only for the days on
which its link is valid, and all that it sends for a day counts towards two limits:

    what is sent                                        conversations   reports
    a conversation report of 12 conversations           12              1
    a visit that ended in a conversation                1               1
    a tally of one unanswered door                      0               1
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Self
from uuid import UUID

from sqlalchemy import case, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Problem
from infra.database.idempotent_create import HasId
from infra.database.revoked_tokens import check_phone_not_voided
from infra.localisation import clock
from infra.security.caller import Caller
from services.campaign.areas.models import OUTCOMES, AreaAssignment, Visit
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.permissions import check_day, lock_phone, phone_session
from services.campaign.conversations.refusals import ReportRefused
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.door_knocking.assignment_history import CLOCK_TOLERANCE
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


@dataclass
class _Usage:
    """An amount that counts towards a phone's two daily limits."""

    conversations: int
    reports: int


class DailyLimits:
    """Counts one transaction's requests towards the caller's daily limits.

    Get an instance from `lock`, and pass each request to a `check_and_count_` method before storing
    it. Those methods raise Invalid if the request is over a limit, or is for a day outside the
    link's period. They do nothing if the caller is not a phone.
    """

    def __init__(self, session: Session, caller: Caller, stored_ids: Iterable[UUID]) -> None:
        self._session = session
        self._caller = caller
        self._link = phone_session(caller)  # None if the caller is not a phone.
        # A request with one of these ids is a replay, which must not count twice.
        self._counted_ids = set(stored_ids)
        self._usage_by_day: dict[date, _Usage] = {}

    @classmethod
    def lock(
        cls,
        session: Session,
        caller: Caller,
        model: type[Conversation | Visit | Tally],
        requests: Iterable[HasId],
    ) -> Self:
        """Lock the caller's phone, and look up which requests are already stored as `model` rows.

        Without the lock, two concurrent transactions could both use what is left of a limit. Call
        this before locking any rows.
        """
        if phone_session(caller) is None:
            return cls(session, caller, stored_ids=[])
        lock_phone(session, caller.subject)
        check_phone_not_voided(session, caller)  # The request may have begun before the void.
        stored = select(model.id).where(model.id.in_([request.id for request in requests]))
        return cls(session, caller, stored_ids=session.scalars(stored))

    def check_and_count_conversations(self, report: ConversationRequest) -> None:
        if self._link is None or report.id in self._counted_ids:
            return
        check_day(self._caller, "held_on", report.held_on)
        usage = _Usage(conversations=report.count, reports=1)
        self._count(report.id, report.held_on, usage, error_field="count")

    def check_and_count_visit(self, visit: VisitRequest) -> None:
        if self._link is None or visit.id in self._counted_ids:
            return
        if visit.visited_at > self._link.until + CLOCK_TOLERANCE:
            message = "Your access had ended then. Ask for a new link."
            raise ReportRefused("outside_link", "visited_at", message)
        # A fast phone clock can show tomorrow just before midnight.
        day = clock.day_of(min(visit.visited_at, clock.now()))
        # If the link ends at 23:55, the tolerance above accepts a visit at 00:02. That visit is
        # checked as if it were on the link's last day.
        last_day_of_link = clock.day_of(self._link.until)
        check_day(self._caller, "visited_at", min(day, last_day_of_link))
        usage = _Usage(conversations=1 if visit.outcome == "conversation" else 0, reports=1)
        self._count(visit.id, day, usage, error_field="outcome")

    def check_and_count_tally(self, tally: TallyRequest) -> None:
        if self._link is None or tally.id in self._counted_ids:
            return
        check_day(self._caller, "on", tally.on)
        doors = sum(getattr(tally, outcome) for outcome in OUTCOMES)
        usage = _Usage(conversations=tally.conversation, reports=doors)
        self._count(tally.id, tally.on, usage, error_field="outcome")

    def _count(self, request_id: UUID, day: date, added: _Usage, *, error_field: str) -> None:
        if day not in self._usage_by_day:
            self._usage_by_day[day] = _read_usage(self._session, self._caller.subject, day)
        used = self._usage_by_day[day]
        conversations_left = max(0, MAX_CONVERSATIONS_PER_DAY - used.conversations)
        if added.conversations > conversations_left:
            raise _over_limit(
                error_field, f"{MAX_CONVERSATIONS_PER_DAY} conversations", conversations_left
            )
        reports_left = max(0, MAX_REPORTS_PER_DAY - used.reports)
        if added.reports > reports_left:
            raise _over_limit(error_field, f"{MAX_REPORTS_PER_DAY} reports", reports_left)
        used.conversations += added.conversations
        used.reports += added.reports
        self._counted_ids.add(request_id)


def _over_limit(field: str, limit: str, left: int) -> Problem:
    return ReportRefused(
        "daily_limit",
        field,
        f"A phone can send {limit} a day, and has {left} left for that day. "
        "Ask an officer to report the rest.",
    )


def _read_usage(session: Session, subject: str, day: date) -> _Usage:
    """Return how many conversations and reports a phone has already stored for a day."""
    counted_condition = Conversation.voided_at.is_(None) | (Conversation.void_reason == "withdrawn")
    # A visit or a tally stores its conversations as conversation reports too. Those are left out of
    # the number of reports, because their doors are counted below.
    standalone_condition = Conversation.door_report_id.is_(None)
    query = select(
        func.coalesce(func.sum(Conversation.count).filter(counted_condition), 0),
        func.count().filter(standalone_condition),
    ).where(Conversation.logged_by == subject, Conversation.held_on == day)
    conversations, standalone_reports = session.execute(query).one()
    doors = _count_doors(session, subject, day)
    return _Usage(conversations=conversations, reports=standalone_reports + doors)


def instants_of_day(day: date) -> tuple[datetime, datetime]:
    """Return the first and last instant of a day in local time."""
    start = clock.local_midnight(day)
    end = clock.local_midnight(day + timedelta(days=1))
    return start, end - timedelta(microseconds=1)


def _count_doors(session: Session, subject: str, day: date) -> int:
    """Count the doors in a phone's visits and tallies for a day."""
    assignments = select(AreaAssignment.id).where(AreaAssignment.assignee == subject)
    # Use the earlier time, because a fast phone clock can put a visit on the next day.
    instant = case((Visit.visited_at < Visit.logged_at, Visit.visited_at), else_=Visit.logged_at)
    visits = select(func.count()).where(
        Visit.assignment_id.in_(assignments), instant.between(*instants_of_day(day))
    )
    doors = Tally.no_answer + Tally.declined + Tally.return_later + Tally.conversation
    tallies = select(func.sum(doors)).where(Tally.assignment_id.in_(assignments), Tally.on == day)
    return (session.scalar(visits) or 0) + (session.scalar(tallies) or 0)

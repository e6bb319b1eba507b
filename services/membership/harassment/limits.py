"""Keeps one member from burying the recipients in reports."""

from collections import Counter
from datetime import date
from uuid import UUID

from infra import clock
from infra.errors import TooManyRequests

MAX_DAILY_REPORTS = 10


class DailyReports:
    """Counts today's reports in this process's memory, since no sender may be stored."""

    def __init__(self) -> None:
        self._day = date.min
        self._sent: Counter[UUID] = Counter()

    def count(self, member_id: UUID) -> None:
        """Count a new report. Raises TooManyRequests if the member has sent too many."""
        if self._day != clock.today():
            self._day, self._sent = clock.today(), Counter()
        if self._sent[member_id] >= MAX_DAILY_REPORTS:
            raise TooManyRequests("You have sent many reports today. Send this one tomorrow.")
        self._sent[member_id] += 1

"""What the officer's links allow each phone, from which follows when it may lose its access."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta

LATE_REPORT_PERIOD = timedelta(days=7)


@dataclass(eq=False)
class Link:
    """One code of a canvass."""

    id: str
    token: str
    campaign_id: str | None
    until: datetime
    """The planned end, or the instant when the officer ended the canvass."""
    is_ended_early: bool = False
    subjects: set[str] = field(default_factory=set)
    """The phones that have joined."""
    withdrawn: set[str] = field(default_factory=set)

    def admit(self, subject: str, now: datetime) -> None:
        assert subject in self.subjects or now < self.until, "A phone has joined an ended canvass."
        self.subjects.add(subject)

    def withdraw(self, subject: str) -> None:
        if subject in self.subjects:
            self.withdrawn.add(subject)

    def expected_token_status(self, subject: str, now: datetime) -> int:
        """Return the status with which the server must answer a phone's request for a token."""
        if now >= self.until + LATE_REPORT_PERIOD:
            return 401
        return 403 if subject in self.withdrawn else 200

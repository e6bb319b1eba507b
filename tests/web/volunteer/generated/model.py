"""What the volunteers have done, from which follows what the page and the server must say.

A `Report` is made for each door or form that a volunteer saves, and follows her later taps. The
server's replies tell the model only whether a report has arrived and whether it was refused. What
a report counts for always comes from the screen.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any, Literal

from infra.localisation import clock

Verdict = Literal["stored", "stored_without_door", "refused"]


@dataclass(eq=False)
class Report:
    """One door, or conversations outside any area. A door of a tally has no `door`."""

    phone: str
    step: int
    made_at: datetime
    conversations: int
    outcome: str | None = None
    assignment_id: str | None = None
    area: str | None = None
    door: str | None = None
    replaces: "Report | None" = None
    """The report that this one corrected."""

    taken_back_at: datetime | None = None
    """When the volunteer undid or corrected the report."""
    is_voided_by_officer: bool = False
    is_corrected: bool = False
    row_voided_at: datetime | None = None
    """When the officer voided it along with the phone's other reports of the day."""
    may_be_lost: bool = False
    """The page has admitted that it may never send the report, or its void."""
    is_forgotten: bool = False
    """The phone has been emptied since, so the page no longer shows the report."""

    id: str | None = None
    subject: str | None = None
    arena: str = "door"
    campaign_id: str | None = None
    verdict: Verdict | None = None
    has_void_arrived: bool = False
    causes: set[str] = field(default_factory=set)
    """Why the server refused the report, its door or its void. A retry may meet a new cause."""
    is_cause_shown: bool = False

    @property
    def day(self) -> date:
        return clock.day_of(self.made_at)

    @property
    def is_stored(self) -> bool:
        return self.verdict in ("stored", "stored_without_door")

    @property
    def is_standing(self) -> bool:
        """Whether the volunteer still means the report."""
        return self.taken_back_at is None

    @property
    def waits_since(self) -> datetime | None:
        """When the volunteer did what the server has yet to hear of, if anything."""
        if self.may_be_lost:
            return None
        if self.is_standing:
            return None if self.verdict else self.made_at
        return self.taken_back_at if self.is_stored and not self.has_void_arrived else None

    @property
    def counts_now(self) -> bool:
        return self.is_stored and not self.has_void_arrived and not self.is_voided_by_officer

    @property
    def must_count(self) -> bool:
        """Whether the report must count once its phone has sent all that it can."""
        if self.may_be_lost:
            return self.counts_now
        return self.is_standing and not self.is_voided_by_officer and self.verdict != "refused"


def sum_conversations(reports: Iterable[Report]) -> int:
    return sum(report.conversations for report in reports)


@dataclass
class Model:
    """All reports of a sequence, with each phone's last tap, which "Undo" takes back."""

    reports: list[Report] = field(default_factory=list)
    last_taps: dict[str, list[Report]] = field(default_factory=dict)

    def on_phone(self, phone: str) -> list[Report]:
        return [
            report for report in self.reports if report.phone == phone and not report.is_forgotten
        ]

    def at_door(self, area: str | None, door: str | None) -> list[Report]:
        return [report for report in self.reports if (report.area, report.door) == (area, door)]

    def standing_at_doors(self, phone: str, assignment_id: str | None) -> list[Report]:
        return [
            report
            for report in self.on_phone(phone)
            if report.is_standing and report.area and report.assignment_id == assignment_id
        ]

    def tap(self, reports: list[Report]) -> None:
        """Add the reports of one tap."""
        self.reports += reports
        self.last_taps[reports[0].phone] = reports

    def correct(self, report: Report) -> None:
        """Let a report replace the phone's latest one at its door, if it has one."""
        standing = self.standing_at_doors(report.phone, report.assignment_id)
        at_door = [earlier for earlier in standing if earlier.door == report.door]
        if at_door:
            report.replaces = at_door[-1]
            report.replaces.taken_back_at = report.made_at

    def undo(self, phone: str, step: int, now: datetime) -> None:
        """Take back the last tap. A door that it corrected gets its earlier outcome again."""
        for report in self.last_taps.pop(phone):
            report.taken_back_at = now
            if old := report.replaces:
                place = (old.assignment_id, old.area, old.door)
                self.reports.append(
                    Report(phone, step, now, old.conversations, old.outcome, *place)
                )

    def unsent(self, phone: str) -> list[Report]:
        """The phone's reports that have not reached the server, or whose void has not."""
        return [
            report
            for report in self.reports
            if report.phone == phone and (report.waits_since or not report.verdict)
        ]

    def forget(self, phone: str) -> None:
        for report in self.on_phone(phone):
            report.is_forgotten = True

    def void_rows(self, subject: str, first: date, last: date, now: datetime) -> int:
        """Void what has arrived of a phone's reports on some days. Returns their conversations."""
        reports = [
            report
            for report in self.reports
            if report.counts_now and report.subject == subject and first <= report.day <= last
        ]
        for report in reports:
            report.is_voided_by_officer = True
            report.row_voided_at = now
        return sum_conversations(reports)

    def note_result(self, item: dict[str, Any], result: dict[str, Any]) -> Report:
        """Note what the server said of an item in a phone's request. Returns the item's report."""
        is_rejected = result["status"] == "rejected"
        if "voids" in item:
            report = self._find(item["voids"], door=None)
            report.has_void_arrived |= not is_rejected
            if is_rejected:
                report.taken_back_at = None
                report.causes.add(result["cause"])
            return report
        report = self._find(item["id"], item.get("door"))
        if "cause" in result:
            report.causes.add(result["cause"])
        if report.is_stored:
            assert not is_rejected, f"The server refused what it had stored: {report}"
            return report
        report.id = item["id"]
        report.arena = item.get("arena", "door")
        if is_rejected:
            assert "cause" in result, f"The server names no cause for {item}: {result}"
            report.verdict = "refused"
        else:
            report.verdict = "stored_without_door" if "cause" in result else "stored"
            # A void that came while the report was refused had nothing to act on.
            report.has_void_arrived = False
        return report

    def _find(self, report_id: str, door: str | None) -> Report:
        """Return the report with an id. `surroundings.js` begins each id with its step's number."""
        step = int(report_id[:2], 16)
        known = [report for report in self.reports if report.id == report_id]
        new = [report for report in self.reports if (report.step, report.door) == (step, door)]
        assert known or new, f"The phone sent a report that nobody made, in step {step}."
        assert known or not new[0].id, f"The phone sent two reports for one tap, in step {step}."
        return (known or new)[0]

"""Compares what the phones show and are told with the model of what was tapped."""

import re
from datetime import datetime, timedelta

from infra.localisation import clock
from tests.web.phone import ALL_SENT
from tests.web.volunteer.generated.links import Link
from tests.web.volunteer.generated.model import Model, Report, sum_conversations
from tests.web.volunteer.generated.officer import Officer
from tests.web.volunteer.generated.phones import Exchange, Phone, Screen

MAX_WAIT = timedelta(seconds=30)
MAX_CONVERSATIONS_PER_DAY = 300

CAUSES = {
    "area_changed": "Området har ändrats",
    "campaign_ended": "kampanj pågår inte",
    "daily_limit": "högst 300 samtal",
    "door_counted": "hade redan varit vid dörren",
    "outside_link": "Din länk gäller inte",
    "taken_back": "Området var återlämnat",
    "unit_closed": "nedlagd eller sammanslagen",
}
"""The words by which the page tells each cause of a refusal."""

UNSENT_ARE_LOST = re.compile("Rapporter som inte (hade|har) skickats räknas inte")
COUNTS_ALL_THE_SAME = "räknas ändå"
COUNT_IS_UNCERTAIN = "Dagens antal uppdateras"


class Oracle:
    """Watches the phones as their `Observer`. Each `check_` method raises AssertionError."""

    def __init__(self, model: Model, officer: Officer, now: datetime) -> None:
        self.now = now
        self.step = 0
        self.days = {clock.day_of(now)}
        """The days on which anything has happened."""
        self._model = model
        self._officer = officer
        self._subjects: dict[str, str] = {}
        self._links: dict[str, Link] = {}
        """By phone, the link for which it has a cookie."""
        self._signed_out: set[str] = set()
        self._withdrawn: set[str] = set()
        self._token_refused: set[str] = set()
        """The voided phones that cannot send until they have a new token."""
        self._warned_of: dict[str, list[Report]] = {}
        """By phone, the reports that were unsent when it last warned against signing out."""
        self._assignments: dict[tuple[str, str], str] = {}
        """The id of the latest assignment, by phone and area."""
        self._links_by_code: dict[str, Link] = {}
        self._canvass_campaigns: dict[str, str | None] = {}
        """By phone, the campaign of the canvass that it joined last."""
        self._area_campaigns: dict[str | None, str | None] = {}
        """By assignment, the campaign for which its area was handed out."""

    def link_of(self, phone: Phone) -> Link | None:
        return self._links.get(phone.name)

    def note_pairing_code(self, code: str, phone: Phone) -> None:
        self._links_by_code[code] = self._links[phone.name]

    def assignment_of(self, phone: Phone) -> str | None:
        return self._assignments.get((phone.name, phone.screen.area))

    def is_signed_out(self, phone: Phone) -> bool:
        return phone.name in self._signed_out

    def note_exchange(self, phone: Phone, exchange: Exchange) -> None:
        assert exchange.status < 500, exchange
        if exchange.path == "/campaign/phone-reports":
            self._token_refused.discard(phone.name)
            is_voided = self._subjects[phone.name] in self._officer.voided_subjects
            if exchange.status == 401 and is_voided:
                self._token_refused.add(phone.name)
        if exchange.path.startswith("/access/"):
            self._note_access(phone, exchange)
        elif exchange.status < 400:
            self._note_door_knocking(phone, exchange)

    def _note_access(self, phone: Phone, exchange: Exchange) -> None:
        if exchange.path == "/access/token":
            self._check_access(phone, exchange.status)
        match exchange.path, exchange.status:
            case "/access/sessions", 200 | 201:
                self._note_joining(phone, exchange.body["token"], exchange.reply["subject"])
            case ("/access/leave", 200) | ("/access/token", 401):
                self._links.pop(phone.name, None)
                self._signed_out.add(phone.name)
            case "/access/token", 403:
                # This reply makes the browser delete what it stores, even if the page misses it.
                self._signed_out.add(phone.name)
                self._withdrawn.add(phone.name)
                self._model.forget(phone.name)

    def _note_joining(self, phone: Phone, secret: str, subject: str) -> None:
        links = {link.token: link for link in self._officer.links} | self._links_by_code
        link = links[secret]
        link.admit(subject, self.now)
        self._links[phone.name] = link
        self._canvass_campaigns[phone.name] = link.campaign_id
        self._subjects[phone.name] = subject
        self._officer.subjects.append(subject)
        self._signed_out.discard(phone.name)
        self._withdrawn.discard(phone.name)

    def _note_door_knocking(self, phone: Phone, exchange: Exchange) -> None:
        if exchange.path == "/campaign/areas/held":
            for area in exchange.reply["items"]:
                self._area_campaigns[area["assignment_id"]] = (area["campaign"] or {}).get("id")
                if not phone.screen.area:
                    self._assignments[phone.name, area["name"]] = area["assignment_id"]
        elif exchange.path == "/campaign/areas/hand-out":
            self._check_one_area_each(phone)
        elif exchange.path.endswith("/release"):
            # Another phone of the same volunteer may still show the area.
            self._officer.causes.add("taken_back")
        elif exchange.path == "/campaign/phone-reports":
            for item, result in zip(exchange.body["items"], exchange.reply["results"], strict=True):
                report = self._model.note_result(item, result)
                if report.is_stored and not report.subject:
                    report.subject = self._subjects[phone.name]
                    report.campaign_id = self._expected_campaign(phone, report)
                self._check_cause_is_real(report)

    def _expected_campaign(self, phone: Phone, report: Report) -> str | None:
        """Return the canvass's campaign. Without one, a door counts for its area's campaign."""
        campaign_id = self._canvass_campaigns[phone.name]
        if not campaign_id and report.area and report.verdict == "stored":
            campaign_id = self._area_campaigns[report.assignment_id]
        return self._officer.if_open(campaign_id, report.day)

    def note_question(self, phone: Phone, question: str) -> None:
        if "Logga ut ändå?" in question:
            self._warned_of[phone.name] = self._model.unsent(phone.name)

    def note_emptied(self, phone: Phone) -> None:
        for report in self._warned_of.pop(phone.name, []):
            report.may_be_lost = True
        self._model.forget(phone.name)

    def note_screen(self, phone: Phone, screen: Screen) -> None:
        if any(map(UNSENT_ARE_LOST.search, screen.notices)):
            for report in self._model.unsent(phone.name):
                report.may_be_lost = True
        for report in self._model.on_phone(phone.name):
            if any(screen.says(CAUSES[cause]) for cause in report.causes):
                report.is_cause_shown = True

    # What must hold after every step

    def check_phone(self, phone: Phone) -> None:
        if not phone.is_on_page or phone.name in self._withdrawn:
            return
        self._check_count_of_today(phone)
        self._check_door_marks(phone)
        self._check_refusals_are_admitted(phone)
        if phone.screen.queue == ALL_SENT:
            waiting = [report for report in self._model.on_phone(phone.name) if report.waits_since]
            assert not waiting, f"{phone.name} says that all is sent, but has not sent {waiting}."
        if self.now - phone.line_since >= MAX_WAIT:
            self.check_sent(phone, before=self.now - MAX_WAIT)

    def _check_access(self, phone: Phone, status: int) -> None:
        """Only a withdrawal, or a week after the canvass, keeps a phone from sending."""
        if link := self.link_of(phone):
            expected = link.expected_token_status(self._subjects[phone.name], self.now)
            assert status == expected, f"{phone.name} gets {status} for a token, not {expected}."

    def check_sent(self, phone: Phone, before: datetime) -> None:
        """With coverage and access, the server has heard of all that was tapped before a time."""
        if phone.line != "good" or self.is_signed_out(phone) or phone.name in self._token_refused:
            return
        for report in self._model.on_phone(phone.name):
            is_overdue = report.waits_since is not None and report.waits_since <= before
            assert not is_overdue, f"{phone.name} has coverage, but keeps {report}."

    def _check_count_of_today(self, phone: Phone) -> None:
        if phone.screen.says(COUNT_IS_UNCERTAIN):
            return
        reports = [
            report
            for report in self._model.on_phone(phone.name)
            if report.is_standing and report.day == clock.day_of(self.now)
        ]
        saved = sum_conversations(reports)
        refused = sum_conversations(report for report in reports if report.verdict == "refused")
        # The officer's voids reach a phone with some reply, also those of a phone paired with it.
        voided = sum_conversations(
            report
            for report in self._model.reports
            if report.is_voided_by_officer and report.subject == self._subjects[phone.name]
        )
        least = saved - refused - voided
        most = saved
        # Until all is sent, the replies with some refusals may not have reached the page.
        if phone.screen.queue == ALL_SENT:
            most -= refused + self._count_voids_told(reports)
        shown = int("".join(filter(str.isdigit, phone.screen.heading)))
        assert least <= shown <= most, (
            f"{phone.name} shows {shown} conversations, "
            f"of {saved} saved, {refused} refused and {voided} voided."
        )

    @staticmethod
    def _count_voids_told(reports: list[Report]) -> int:
        """Return the conversations whose row was voided before the phone's latest report."""
        sent_times = [report.made_at for report in reports if report.verdict]
        return sum_conversations(
            report
            for report in reports
            if report.row_voided_at and report.row_voided_at < max(sent_times)
        )

    def _check_door_marks(self, phone: Phone) -> None:
        for report in self._model.standing_at_doors(phone.name, self.assignment_of(phone)):
            mark = phone.screen.doors.get(report.door or "")
            if mark and report.verdict != "refused":
                expected = "later" if report.outcome == "return_later" else "done"
                assert mark == expected, f"{phone.name} marks the door as {mark}: {report}"

    def _check_refusals_are_admitted(self, phone: Phone) -> None:
        reports = self._model.on_phone(phone.name)
        if phone.screen.says(COUNTS_ALL_THE_SAME):
            is_true = any(report.verdict == "stored_without_door" for report in reports)
            assert is_true, f"{phone.name} says that refused conversations count, but none does."
        if phone.screen.queue == ALL_SENT:
            for report in reports:
                is_hidden = report.causes and report.is_standing and not report.is_cause_shown
                assert not is_hidden, f"{phone.name} has not told why it was refused: {report}"

    def _check_cause_is_real(self, report: Report) -> None:
        if not report.causes:
            return
        causes = set(self._officer.causes)
        at_door = self._model.at_door(report.area, report.door)
        if any(other.conversations for other in at_door if other is not report):
            causes.add("door_counted")
        if sum_conversations(self._model.reports) > MAX_CONVERSATIONS_PER_DAY:
            causes.add("daily_limit")
        if any(link.is_ended_early and link.until < report.made_at for link in self._officer.links):
            causes.add("taken_back")
        # An earlier day's report must count, unless the phone has since joined a later canvass.
        link = self._links.get(report.phone)
        if not link or clock.day_of(link.until) != report.day:
            causes.add("outside_link")
        assert report.causes <= causes, f"The real cause is among {causes}: {report}"

    def _check_one_area_each(self, phone: Phone) -> None:
        subject = self._subjects[phone.name]
        held = self._officer.call("GET", "campaign", f"/areas/held?assignee={subject}")["items"]
        phones = list(self._subjects.values()).count(subject)
        allowed = phones + self._officer.assigned_to[subject]
        assert len(held) <= allowed, f"{phone.name} has got {len(held)} areas."

    # What must hold once the phones have had coverage

    def check_doors_on_server(self, phone: Phone) -> None:
        """The server has the marks that the phone shows, at the doors that only it reported."""
        screen = phone.screen
        if not screen.doors:
            return
        area = self._officer.read_area(screen.area)
        if (area["assignment"] or {}).get("id") != self.assignment_of(phone):
            return  # The doors may have been changed, or be in their next round.
        listed = self._officer.call("GET", "campaign", f"/areas/{area['id']}/next")["doors"]
        marks = {
            door["door"]: "later" if door["round"] == area["round"] else "open" for door in listed
        }
        for door, mark in screen.doors.items():
            if self._is_only_reporter(phone, screen.area, door):
                on_server = marks.get(door, "done")
                assert mark == on_server, f"Door {door} is {mark} here, {on_server} on the server."

    def _is_only_reporter(self, phone: Phone, area: str, door: str) -> bool:
        """Whether nobody else has reported the door or voided it, and the server has the door."""
        return all(
            report.phone == phone.name
            and not report.is_voided_by_officer
            and report.verdict != "stored_without_door"
            for report in self._model.at_door(area, door)
        )

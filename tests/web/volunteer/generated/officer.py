"""The officer who runs canvasses in a new unit, and can interfere with them in every way.

Where a page has a button for what she does, she sends that button's requests.
"""

from collections import Counter
from collections.abc import Callable
from datetime import date, datetime, timedelta
from random import Random
from typing import Any
from uuid import UUID, uuid4, uuid5

from infra.localisation import clock
from services.campaign.door_knocking.door_conversations import VISIT_SEED
from tests.access.client import ok
from tests.conftest import System
from tests.web.volunteer.generated.links import Link
from tests.web.volunteer.generated.model import Model, Report

BRANCHES = ("1280", "1281")
CANVASS_LENGTH = timedelta(minutes=90)
OWN_SUBJECT = "officer"
TOKEN_SECONDS = 100 * 365 * 24 * 3600


def _entrances(area_name: str) -> list[dict[str, Any]]:
    return [
        {"label": f"{area_name} A", "floors": 2, "doors": 2},
        {"label": f"{area_name} B", "floors": 1, "doors": 1},
    ]


class Officer:
    """Her actions may be refused, as when she deletes an area that somebody has had.

    `causes` collects the causes for which her actions allow the server to refuse a report.
    """

    def __init__(
        self, system: System, random: Random, model: Model, now: Callable[[], datetime]
    ) -> None:
        self._system = system
        self._random = random
        self._model = model
        self._now = now
        self._token = system.token(subject=OWN_SUBJECT, seconds=TOKEN_SECONDS)
        self.causes: set[str] = set()
        self.voided_subjects: set[str] = set()
        self.subjects: list[str] = []
        """The subjects of the phones that have joined, by which she knows them."""
        self.assigned_to: Counter[str] = Counter()
        self.units: list[str] = []
        """The canvass's unit, and any that it has been merged into."""
        self.unit = self._register_unit()
        self.links: list[Link] = []
        self.campaigns: dict[str, date] = {}
        """The last day of each campaign, by its id."""
        self._campaign_id = self._start_campaign()
        self._has_chosen_areas = random.random() < 0.3
        modes = random.choice([("visits",), ("tally",), ("visits", "tally"), ("visits",) * 3])
        self.area_ids = {
            f"Område {number}": self._create_area(f"Område {number}", mode)
            for number, mode in enumerate(modes, start=1)
        }
        self._choose_campaign()
        self.show_new_code()

    def call(self, method: str, service: str, path: str, body: object = None) -> Any:
        return ok(self._system.call(method, service, path, body, self._token))

    def _attempt(self, method: str, service: str, path: str, body: object = None) -> bool:
        response = self._system.call(method, service, path, body, self._token)
        assert response.ok or response.status_code in (404, 409, 422), response.text
        return response.ok

    def wait_for(self, *services: str) -> None:
        for service in services:
            self._system.running[service].wait_for_events(service, self._token)

    def _day(self, days_ago: int = 0) -> date:
        return clock.day_of(self._now()) - timedelta(days=days_ago)

    def _register_unit(self) -> str:
        code = f"club-{uuid4().hex[:8]}"
        unit = {"code": code, "name": code, "kind": "association", "parent": BRANCHES[0]}
        self.call("POST", "membership", "/units", {**unit, "on": str(self._day(7))})
        self.wait_for("access", "campaign")
        self.units.append(code)
        return code

    def _start_campaign(self) -> str:
        campaign = {"unit": self.unit, "name": "Våren", "method": "door_knocking"}
        campaign |= {"starts_on": str(self._day(7)), "text": "Fråga om skolan."}
        campaign_id = str(self.call("POST", "campaign", "/campaigns", campaign)["id"])
        self.campaigns[campaign_id] = date.max
        return campaign_id

    def _create_area(self, name: str, mode: str) -> str:
        area = {"unit": self.unit, "name": name, "mode": mode, "entrances": _entrances(name)}
        if self._has_chosen_areas:
            area["campaign_id"] = self._campaign_id
        return str(self.call("POST", "campaign", "/areas", area)["id"])

    def _some_area(self) -> str:
        """Return the path of one of the areas."""
        return f"/areas/{self._random.choice(list(self.area_ids.values()))}"

    def read_area(self, name: str) -> Any:
        return self.call("GET", "campaign", f"/areas/{self.area_ids[name]}")

    def read_results(self, unit: str, day: date) -> Any:
        return self.call("GET", "campaign", f"/door-results?unit={unit}&on={day}")

    # The canvass

    @property
    def link(self) -> Link:
        """The code that she showed last."""
        return self.links[-1]

    def begin_second_evening(self) -> None:
        if "unit_closed" not in self.causes and self._random.random() < 0.3:
            self._campaign_id = self._start_campaign()
        self._choose_campaign()
        self.show_new_code()

    def _choose_campaign(self) -> None:
        """Decide whether this evening's canvasses belong to her latest campaign."""
        self._is_for_campaign = self._random.random() < 0.8

    def show_new_code(self) -> None:
        """Add a code to the canvass that is on, or else start a canvass."""
        if self.links and self._now() < self.link.until:
            until = self.link.until
            campaign_id = self.link.campaign_id
        else:
            until = self._now() + CANVASS_LENGTH
            chosen = self._campaign_id if self._is_for_campaign else None
            campaign_id = self.if_open(chosen, self._day())
        body = {"unit": self.unit, "until": clock.rfc3339(until), "devices": 20}
        body["campaign_id"] = campaign_id
        response = self._system.call("POST", "access", "/canvass-links", body, self._token)
        if "unit_closed" not in self.causes or response.ok:
            created = ok(response)
            self.links.append(Link(created["id"], created["token"], campaign_id, until))

    def end_canvass(self) -> None:
        running = [link for link in self.links if self._now() < link.until]
        if not running:
            return
        ended = self.call("POST", "access", f"/canvass-links/{self.link.id}/end-canvass", {})
        if ended["phones"]:
            body = {"unit": self.unit, "assignees": ended["phones"]}
            self.call("POST", "campaign", "/areas/take-back", body)
        for link in running:
            link.until = self._now()
            link.is_ended_early = True

    def withdraw_phone(self) -> None:
        """Withdraw a phone by any of its rows in the list of phones."""
        sessions = self.call("GET", "access", f"/sessions?unit={self.unit}")["items"]
        if not sessions:
            return
        session = self._random.choice(sessions)
        subject = session["subject"]
        phones = {
            "unit": self.unit,
            "phones": [{"subject": subject, "since": session["opened_at"]}],
        }
        preview = self.call("POST", "campaign", "/phones/clear-up/preview", phones)
        self.call("POST", "access", f"/sessions/{session['id']}/revoke", {})
        # A row that is withdrawn already only clears up, and leaves any later access alone.
        if session["state"] != "revoked":
            for link in self.links:
                link.withdraw(subject)
        voids_reports = self._random.random() < 0.5
        choices = {"voids_reports": voids_reports, "frees_areas": True, "as_of": preview["as_of"]}
        confirmed = self.call("POST", "campaign", "/phones/clear-up", phones | choices)
        self.causes.add("taken_back")
        if voids_reports:
            first_day = clock.day_of(datetime.fromisoformat(session["opened_at"]))
            self._note_void(subject, first_day, self._day(), preview, confirmed)

    # The reports

    def void_row(self) -> None:
        """Void a phone's row in the results of any day."""
        days = sorted({report.day for report in self._stored_reports()})
        if not days:
            return
        day = self._random.choice(days)
        results = self.read_results(self.unit, day)
        rows = [row for row in results["reporters"] if row["logged_by"] in self.subjects]
        if not rows:
            return
        # The server's order is by random ids, which the seed does not decide.
        rows.sort(key=lambda row: self.subjects.index(row["logged_by"]))
        row = self._random.choice(rows)
        body = {"unit": self.unit, "logged_by": row["logged_by"], "reason": "withdrawn"}
        body |= {"on": results["on"], "as_of": results["as_of"]}
        confirmed = self.call("POST", "campaign", "/conversations/void", body)
        self._note_void(row["logged_by"], day, day, row, confirmed)

    def _note_void(self, subject: str, first: date, last: date, asked: Any, confirmed: Any) -> None:
        """Her question and its confirmation must both give the conversations that go."""
        self.voided_subjects.add(subject)
        expected = self._model.void_rows(subject, first, last, self._now())
        for name, figures in {"question": asked, "confirmation": confirmed}.items():
            shown = figures["conversations"]
            assert shown == expected, f"The {name} has {shown} conversations, not {expected}."
        self.causes.add("taken_back")

    def void_report(self) -> None:
        reports = [report for report in self._stored_reports() if report.conversations]
        reports = [report for report in reports if not report.row_voided_at]
        if not reports:
            return
        report = self._random.choice(reports)
        report_id = UUID(report.id)
        if report.area and report.verdict == "stored":
            # A door's conversation has a report of its own, whose id is derived from the door's.
            report_id = uuid5(report_id, VISIT_SEED if report.door else "conversation 0")
        void = ("POST", "campaign", f"/conversations/{report_id}/void", {"reason": "mistake"})
        if report.is_corrected:
            assert not self._attempt(*void), "Its replacement counts, so the void must be refused."
            return
        self.call(*void)
        report.is_voided_by_officer = True

    def correct_report(self) -> None:
        reports = [report for report in self._stored_reports() if not report.area]
        if not reports:
            return
        report = self._random.choice(reports)
        correction = self._new_report(7, subject=report.subject, arena=report.arena)
        correction.made_at = report.made_at
        correction.campaign_id = report.campaign_id
        body = {"id": correction.id, "unit": self.unit, "arena": report.arena, "count": 7}
        body |= {"held_on": str(report.day), "logged_by": report.subject}
        body["campaign_id"] = report.campaign_id
        if self._attempt("POST", "campaign", f"/conversations/{report.id}/correct", body):
            report.is_voided_by_officer = True
            report.is_corrected = True
            self._model.reports.append(correction)

    def _stored_reports(self) -> list[Report]:
        return [report for report in self._model.reports if report.is_stored]

    # The areas

    def take_back_area(self) -> None:
        path = self._some_area()
        if assignment := self._find_assignment(path):
            self.call("POST", "campaign", f"{path}/release", {"assignment_id": assignment["id"]})
            self.causes.add("taken_back")

    def _find_assignment(self, area_path: str) -> Any:
        """Return None if the area is free or deleted."""
        area = self._system.call("GET", "campaign", area_path, None, self._token)
        return area.json().get("assignment")

    def take_back_areas_of_phone(self) -> None:
        body = {"unit": self.unit, "assignees": [self._random.choice(self.subjects)]}
        self.call("POST", "campaign", "/areas/take-back", body)
        self.causes.add("taken_back")

    def assign_area(self) -> None:
        subject = self._random.choice(self.subjects)
        body = {"assignee": subject, "until": clock.rfc3339(self.link.until)}
        if self._attempt("POST", "campaign", f"{self._some_area()}/assignments", body):
            self.assigned_to[subject] += 1

    def begin_next_round(self) -> None:
        self._attempt("POST", "campaign", f"{self._some_area()}/rounds", {"round": 2})

    def reopen_area(self) -> None:
        self._attempt("POST", "campaign", f"{self._some_area()}/reopen", {})

    def change_way_of_reporting(self) -> None:
        mode = self._random.choice(["visits", "tally"])
        self._attempt("PATCH", "campaign", self._some_area(), {"mode": mode})

    def remove_doors(self) -> None:
        name = self._random.choice(list(self.area_ids))
        body = {"entrances": [{**entrance, "doors": 1} for entrance in _entrances(name)]}
        if self._attempt("PATCH", "campaign", f"/areas/{self.area_ids[name]}", body):
            self.causes.add("area_changed")

    def delete_area(self) -> None:
        self._attempt("DELETE", "campaign", self._some_area())

    def report_door(self) -> None:
        """Report a door for whoever has the area. The server regards the report as theirs."""
        name = self._random.choice(list(self.area_ids))
        door = self._random.choice(["1.1.1", "1.1.2", "1.2.1"])
        outcome = self._random.choice(["conversation", "return_later"])
        assignment = self._find_assignment(f"/areas/{self.area_ids[name]}")
        if not assignment:
            return
        report = self._new_report(
            int(outcome == "conversation"), outcome=outcome, area=name, door=door
        )
        visit = {
            "id": report.id,
            "unit": assignment["unit"],
            "made_at": clock.rfc3339(self._now()),
            "area_id": self.area_ids[name],
            "assignment_id": assignment["id"],
            "door": door,
            "outcome": outcome,
        }
        [result] = self.call("POST", "campaign", "/phone-reports", {"items": [visit]})["results"]
        if result["status"] == "rejected":
            return
        if "cause" in result:
            report.verdict = "stored_without_door"
            report.subject = OWN_SUBJECT
        else:
            report.subject = assignment["assignee"]
            report.campaign_id = self.if_open(assignment["campaign_id"], report.day)
        self._model.reports.append(report)

    def _new_report(self, conversations: int, **details: Any) -> Report:
        report = Report("Officer", 0, self._now(), conversations, id=str(uuid4()), **details)
        report.verdict = "stored"
        return report

    # The campaign

    def if_open(self, campaign_id: str | None, day: date) -> str | None:
        """Return the id, unless the campaign was over before that day."""
        return campaign_id if campaign_id and day <= self.campaigns[campaign_id] else None

    def end_campaign(self) -> None:
        """End it today, as the button does, or else yesterday."""
        last_day = self._day(self._random.choice([0, 1]))
        body = {"ended_on": str(last_day)}
        if self._attempt("POST", "campaign", f"/campaigns/{self._campaign_id}/end", body):
            self.campaigns[self._campaign_id] = last_day
            self.causes.add("campaign_ended")

    def change_topics(self) -> None:
        self._attempt("PATCH", "campaign", f"/campaigns/{self._campaign_id}", {"topics": ["skola"]})

    def take_area_out_of_campaign(self) -> None:
        self._choose_area(None)

    def choose_area_for_campaign(self) -> None:
        self._choose_area(self._campaign_id)

    def _choose_area(self, campaign_id: str | None) -> None:
        area_id = self._random.choice(list(self.area_ids.values()))
        body = {"unit": self.unit, "moves": [{"area_id": area_id, "campaign_id": campaign_id}]}
        self._attempt("POST", "campaign", "/areas/campaigns", body)

    # The unit

    def rename_and_move_unit(self) -> None:
        self._change_unit(name=f"{self.unit} Norra", parent=BRANCHES[1])

    def close_unit(self) -> None:
        self._change_unit(open=False)
        self.causes.add("unit_closed")

    def merge_unit(self) -> None:
        body = {"into": self._register_unit()}
        self._attempt("POST", "membership", f"/units/{self.unit}/merge", body)
        self.wait_for("access", "campaign")
        self.causes.add("unit_closed")

    def _change_unit(self, **changes: object) -> None:
        body = {"on": str(self._day()), **changes}
        self._attempt("PATCH", "membership", f"/units/{self.unit}", body)
        self.wait_for("access", "campaign")

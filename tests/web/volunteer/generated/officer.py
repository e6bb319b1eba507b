"""The officer who prepares a canvass in a new unit, and can interfere with it in every way."""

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
from tests.web.volunteer.generated.model import Model, Report

BRANCHES = ("1280", "1281")
CANVASS_LENGTH = timedelta(minutes=90)
TOKEN_SECONDS = 100 * 365 * 24 * 3600
ENTRANCES = [
    {"label": "Storgatan 1", "floors": 2, "doors": 2},
    {"label": "Storgatan 3", "floors": 1, "doors": 1},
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
        self._token = system.token(seconds=TOKEN_SECONDS)
        self.causes: set[str] = set()
        self.subjects: list[str] = []
        """The subjects of the phones that have joined, by which she knows them."""
        self.assigned_to: Counter[str] = Counter()
        self.units: list[str] = []
        """The canvass's unit, and any that it has been merged into."""
        self.unit = self._register_unit()
        self._campaign_id = self._start_campaign()
        modes = random.choice([("visits",), ("tally",), ("visits", "tally"), ("visits",) * 3])
        self.area_ids = {
            f"Område {number}": self._create_area(f"Område {number}", mode)
            for number, mode in enumerate(modes, start=1)
        }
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
        return str(self.call("POST", "campaign", "/campaigns", campaign)["id"])

    def _create_area(self, name: str, mode: str) -> str:
        area = {"unit": self.unit, "name": name, "mode": mode, "entrances": ENTRANCES}
        area["campaign_id"] = self._campaign_id
        return str(self.call("POST", "campaign", "/areas", area)["id"])

    def _some_area(self) -> str:
        """Return the path of one of the areas."""
        return f"/areas/{self._random.choice(list(self.area_ids.values()))}"

    def read_area(self, name: str) -> Any:
        return self.call("GET", "campaign", f"/areas/{self.area_ids[name]}")

    # The canvass

    def show_new_code(self) -> None:
        until = clock.rfc3339(self._now() + CANVASS_LENGTH)
        link = {"unit": self.unit, "until": until, "devices": 20}
        response = self._system.call("POST", "access", "/canvass-links", link, self._token)
        if "unit_closed" not in self.causes or response.ok:
            self.link = ok(response)

    def end_canvass(self) -> None:
        self.call("POST", "access", f"/canvass-links/{self.link['id']}/revoke", {})

    def withdraw_phone(self) -> None:
        subject = self._random.choice(self.subjects)
        for session in self.call("GET", "access", f"/sessions?unit={self.unit}")["items"]:
            if session["subject"] == subject:
                self.call("POST", "access", f"/sessions/{session['id']}/revoke", {})

    def void_reports_of_phone(self) -> None:
        subject = self._random.choice(self.subjects)
        reports = [report for report in self._stored_reports() if report.subject == subject]
        for day in sorted({clock.day_of(report.made_at) for report in reports}):
            body = {"unit": self.unit, "logged_by": subject, "on": str(day)}
            self.call("POST", "campaign", "/conversations/void", {**body, "reason": "withdrawn"})
        for report in reports:
            report.is_voided_by_officer = True

    def void_report(self) -> None:
        reports = [report for report in self._stored_reports() if report.conversations]
        if not reports:
            return
        report = self._random.choice(reports)
        report_id = UUID(report.id)
        if report.area and report.verdict == "stored":
            # A door's conversation has a report of its own, whose id is derived from the door's.
            report_id = uuid5(report_id, VISIT_SEED if report.door else "conversation 0")
        self.call("POST", "campaign", f"/conversations/{report_id}/void", {"reason": "mistake"})
        report.is_voided_by_officer = True

    def correct_report(self) -> None:
        reports = [report for report in self._stored_reports() if not report.area]
        if not reports:
            return
        report = self._random.choice(reports)
        correction = self._new_report(7)
        body = {"id": correction.id, "unit": self.unit, "arena": "door", "count": 7}
        body["held_on"] = str(self._day())
        if self._attempt("POST", "campaign", f"/conversations/{report.id}/correct", body):
            report.is_voided_by_officer = True
            self._model.reports.append(correction)

    def _stored_reports(self) -> list[Report]:
        return [report for report in self._model.reports if report.is_stored]

    # The areas

    def take_back_area(self) -> None:
        self._attempt("POST", "campaign", f"{self._some_area()}/release", {})
        self.causes.add("taken_back")

    def take_back_areas_of_phone(self) -> None:
        body = {"unit": self.unit, "assignees": [self._random.choice(self.subjects)]}
        self.call("POST", "campaign", "/areas/take-back", body)
        self.causes.add("taken_back")

    def assign_area(self) -> None:
        subject = self._random.choice(self.subjects)
        body = {"assignee": subject, "until": self.link["until"]}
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
        entrances = [{**entrance, "doors": 1} for entrance in ENTRANCES]
        if self._attempt("PATCH", "campaign", self._some_area(), {"entrances": entrances}):
            self.causes.add("area_changed")

    def delete_area(self) -> None:
        self._attempt("DELETE", "campaign", self._some_area())

    def report_door(self) -> None:
        """Report a door for whoever has the area. The server regards the report as theirs."""
        name = self._random.choice(list(self.area_ids))
        door = self._random.choice(["1.1.1", "1.1.2", "1.2.1"])
        outcome = self._random.choice(["conversation", "return_later"])
        area = self._system.call(
            "GET", "campaign", f"/areas/{self.area_ids[name]}", None, self._token
        )
        assignment = area.json().get("assignment")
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
        else:
            report.subject = assignment["assignee"]
        self._model.reports.append(report)

    def _new_report(self, conversations: int, **details: Any) -> Report:
        report = Report("Officer", 0, self._now(), conversations, id=str(uuid4()), **details)
        report.verdict = "stored"
        report.arrived_on = self._day()
        return report

    # The campaign

    def end_campaign(self) -> None:
        body = {"ended_on": str(self._day(self._random.choice([0, 1, 1])))}
        self._attempt("POST", "campaign", f"/campaigns/{self._campaign_id}/end", body)
        self.causes.add("campaign_ended")

    def change_topics(self) -> None:
        self._attempt("PATCH", "campaign", f"/campaigns/{self._campaign_id}", {"topics": ["skola"]})

    def take_area_out_of_campaign(self) -> None:
        self._attempt("PATCH", "campaign", self._some_area(), {"campaign_id": None})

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

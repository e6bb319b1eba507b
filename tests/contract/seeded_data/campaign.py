"""A valid request for each route of campaign, and the data that it needs."""

from __future__ import annotations

from base64 import b64encode
from datetime import timedelta
from itertools import count
from random import choices
from string import ascii_lowercase
from typing import TYPE_CHECKING, Any
from uuid import UUID, uuid4, uuid5

from infra.localisation import clock
from infra.security.caller import Person
from infra.security.encryption import Cipher
from services.campaign.door_knocking.door_conversations import VISIT_SEED
from tests.contract.seeded_data.base import Example, Factory, PathValues, empty
from tests.contract.seeded_data.values import (
    EARLIER,
    LONG_AGO,
    RECENT,
    SOON,
    TODAY,
    TOMORROW,
    Body,
    letters_only,
)
from tests.support.process import DATA_KEY
from tests.support.table_uploads import KEY, upload_file

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData

ONLINE_TEXTS = {"share_texts": ["Vad tycker du?"], "arguments": ["Alla får svar."]}
ADDRESS_LIST = "Adress\nÅgatan 4".encode()


class CampaignFactory(Factory):
    service = "campaign"

    def set_up(self) -> None:
        self.campaign_id = self.campaign(unit="SE", starts_on=str(LONG_AGO))
        named = {**_workplace(self.seeded), "unit": "SE"}
        self.workplace = self.write("POST", "/workplaces", named)["name"]
        self.wait_for_home("POST /conversations")
        self.counter_report()
        self.template_id = self.template()
        self.plan_id = self.annual_plan()
        self.entry_id = self.entry()
        # Sign-up requests use this activity, so tests must never cancel it.
        self.activity_id = self.activity()
        self.series_id = self.activity()
        self.conference_id = self.conference()
        self.consultation()
        self.proposal()
        self.write("PATCH", f"/campaigns/{self.campaign_id}", ONLINE_TEXTS)
        self.write("POST", f"/annual-plans/{self.plan_id}/publish", {})
        self.calendar()
        self.area()
        self.visited = self.large_area()

    def upload(self) -> str:
        """Upload an address list, and return the upload's id."""
        return upload_file(self.api.system, ADDRESS_LIST, self.seeded.home)

    def conversation(self) -> str:
        """Log a new conversation report."""
        return str(self.write("POST", "/conversations", _conversation(self.seeded))["id"])

    def counter_report(self) -> str:
        return str(self.write("POST", "/counter-reports", _counter_report(self.seeded))["id"])

    def visit(self) -> str:
        """Create a visit that ended in a conversation, and return its id."""
        batch = {"items": [_phone_report(self.seeded)]}
        (result,) = self.write("POST", "/phone-reports", batch)["results"]
        assert result["status"] == "created", result
        return str(result["id"])

    def voided_visit(self) -> None:
        """Create a visit, and void it through its conversation report."""
        conversation_id = uuid5(UUID(self.visit()), VISIT_SEED)
        self.write("POST", f"/conversations/{conversation_id}/void", {"reason": "mistake"})

    def conference(self) -> str:
        """Return the id of the year's conference, creating the conference if needed."""
        existing = self.api.system.call("GET", "campaign", f"/conferences/{RECENT.year}")
        if existing.ok:
            return str(existing.json()["activity_id"])
        body = {**_activity(self.seeded), "unit": "SE", "kind": "conference"}
        return str(self.write("POST", "/activities", body)["id"])

    def consultation(self, **changes: Any) -> str:
        """Create an open consultation and return its id."""
        body = {**_consultation(self.seeded), **changes}
        consultation_id = str(self.write("POST", "/consultations", body)["id"])
        self.api.respondents[consultation_id] = self.seeded.member_id
        return consultation_id

    def draft(self) -> str:
        """Create a draft with three statements and return its id. Sets `statement_id`."""
        body = {"unit": self.seeded.home, "question": "Vad?", "statements": ["A", "B", "C"]}
        draft = self.write("POST", "/consultations", body)
        self.statement_id = draft["statements"][0]["id"]
        return str(draft["id"])

    def closed_consultation(self) -> str:
        consultation_id = self.consultation()
        self.write("POST", f"/consultations/{consultation_id}/close", {})
        return consultation_id

    def proposal(self) -> str:
        """Create a waiting proposal and return its id."""
        return str(self.write("POST", "/door-proposals", _door_proposal(self.seeded))["id"])

    def own_proposal(self) -> str:
        op = self.api.operation("campaign POST /me/proposals")
        return str(self.api.send(op, body=_proposal(self.seeded)).json()["id"])

    def activity(self, **changes: Any) -> str:
        """Create an ongoing activity and return its id."""
        return str(self.write("POST", "/activities", _activity(self.seeded) | changes)["id"])

    def held_activity(self) -> str:
        """Create an activity with recorded attendance and return its id."""
        activity_id = self.activity()
        path = f"/activities/{activity_id}/attendance"
        self.write("POST", path, _attendance(self.seeded))
        return activity_id

    def signup(self) -> str:
        """Sign up a new member for the shared activity and return the sign-up's id."""
        path = f"/activities/{self.activity_id}/signups"
        return str(self.write("POST", path, _signup(self.seeded))["id"])

    def own_signup(self) -> str:
        """Sign the officer up for a new activity, and return the sign-up's id."""
        op = self.api.operation("campaign POST /me/signups")
        return str(self.api.send(op, body=self.seeded.body(op)).json()["id"])

    def led_activity(self) -> str:
        """Create an activity that the officer has led. It is over, so nobody else is offered it."""
        leader_id = str(self.api.person.member_id)
        ends_at = f"{TODAY - timedelta(days=1)}T12:00:00Z"
        activity_id = self.activity(unit="SE", leader_id=leader_id, ends_at=ends_at)
        op = self.api.operation("campaign POST /me/led-activities/{activity_id}/answer")
        assert self.api.send(op, {"activity_id": activity_id}, {"accepts": True}).ok
        return activity_id

    def host_offer_body(self) -> Body:
        """Return an offer to host, and make room for it among the officer's waiting offers."""
        own = self.api.send(self.api.operation("campaign GET /me/hosting")).json()
        for offer in own["offers"][:-1]:
            self.write("POST", f"/host-offers/{offer['id']}/answer", {"answer": "declined"})
        start = clock.now() + timedelta(days=8)
        return {
            "id": str(uuid4()),
            "template_id": self.template_id,
            "starts_at": clock.rfc3339(start),
            "ends_at": clock.rfc3339(start + timedelta(hours=1)),
            "place": "Biblioteket",
            "leader_is_public": True,
        }

    def host_offer(self) -> str:
        op = self.api.operation("campaign POST /me/host-offers")
        return str(self.api.send(op, body=self.host_offer_body()).json()["id"])

    def hosted_activity(self) -> str:
        self.write("POST", f"/host-offers/{self.host_offer()}/answer", {"answer": "accepted"})
        op = self.api.operation("campaign GET /me/led-activities")
        led = self.api.send(op, query={"limit": "500"}).json()["items"]
        return str([activity for activity in led if activity["is_hosted"]][-1]["id"])

    def leader_offer(self) -> Person:
        """Give a new member a public office, and let them offer to lead activities."""
        member_id = self.seeded.membership.member()
        office = {"role": "elected_office", "sphere": "public", "title": letters_only()}
        office |= {"member_id": member_id, "unit": self.seeded.home, "started_on": str(TODAY)}
        self.seeded.membership.write("POST", "/roles", office)
        self.api.system.settle()
        op = self.api.operation("campaign PUT /me/leader-offer")
        self.api.stand_ins[str(op)] = Person(UUID(member_id), uuid4())
        assert self.api.send(op, body={"is_offered": True, "topics": []}).ok
        return self.api.stand_ins.pop(str(op))

    def own_conversation(self) -> str:
        """Report a conversation as the officer, and return the report's id."""
        op = self.api.operation("campaign POST /me/conversations")
        return str(self.api.send(op, body=self.seeded.body(op)).json()["id"])

    def template(self) -> str:
        """Create a private activity template and return its id."""
        return str(self.write("POST", "/templates", _template(self.seeded))["id"])

    def annual_plan(self) -> str:
        """Create an empty annual plan and return its id."""
        return str(self.write("POST", "/annual-plans", _annual_plan(self.seeded))["id"])

    def entry(self) -> str:
        """Add an entry to the shared annual plan and return its id."""
        path = f"/annual-plans/{self.plan_id}/entries"
        return str(self.write("POST", path, _entry(self.seeded))["id"])

    def calendar(self) -> str:
        """Create a calendar feed for the unit `seeded.home` and return its id."""
        path = f"/units/{self.seeded.home}/calendar"
        return str(self.write("POST", path, _calendar(self.seeded))["id"])

    def area(self) -> str:
        """Create an unassigned area and return its id."""
        return str(self.write("POST", "/areas", _area(self.seeded))["id"])

    def assigned_area(self) -> str:
        """Create an area, assign it, and return the area's id."""
        area_id = self.area()
        self.write("POST", f"/areas/{area_id}/assignments", _area_assignment(self.seeded))
        return area_id

    def large_area(self) -> Body:
        """Create and assign an area of 100,000 doors, and return the assignment."""
        area = {**_area(self.seeded), "door_count": 100_000}
        path = f"/areas/{self.write('POST', '/areas', area)['id']}/assignments"
        return self.write("POST", path, _area_assignment(self.seeded))

    def own_workplace(self) -> str:
        return str(self.write("POST", "/workplaces", _workplace(self.seeded))["id"])

    def campaign(self, **changes: Any) -> str:
        """Create a campaign and return its id."""
        body = {**_campaign(self.seeded), **changes}
        return str(self.write("POST", "/campaigns", body)["id"])


def _counter_report(seeded: SeededData) -> Body:
    report = {"counter": "leaflets", "unit": seeded.home, "day": str(RECENT), "count": 400}
    return {"id": str(uuid4()), **report}


def _conversation(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
        "arena": "door",
        "held_on": str(RECENT),
        "count": 3,
        "campaign_id": seeded.campaign.campaign_id,
        "topics": ["skola"],
        "logged_by": "test",
        "workplace": seeded.campaign.workplace,
    }


def _activity(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
        "kind": "campaign_week",
        "title": "Kampanjvecka",
        "mode": "hybrid",
        "place": "Folkets hus",
        "link": "https://mote.example.se/kampanj",
        **_times(seeded),
        "open": True,
        "capacity": 1000,
        "entry_id": seeded.campaign.entry_id,
        "template_id": seeded.campaign.template_id,
        "partners": ["lo"],
        "other_partners": ["Idrottsföreningen"],
    }


def _activity_change(seeded: SeededData) -> Body:
    fixed = ("id", "unit", "kind", "template_id")
    changed = {name: value for name, value in _activity(seeded).items() if name not in fixed}
    return {**changed, "title": "Valvecka", "ends_at": f"{TOMORROW}T20:00:00Z"}


def _times(_: SeededData) -> Body:
    return {"starts_at": f"{RECENT}T16:00:00Z", "ends_at": f"{TOMORROW}T19:00:00Z"}


def _signup(seeded: SeededData) -> Body:
    return {"id": str(uuid4()), "member_id": seeded.membership.known_member(), "remote": False}


def _guest_token(seeded: SeededData) -> Body:
    path = f"/activities/{seeded.campaign.activity_id}/signups"
    signup = seeded.campaign.write("POST", path, {"prospect_id": str(uuid4())})
    return {"token": Cipher([DATA_KEY]).encrypt({"signup": signup["id"]}).decode()}


def _attendance(seeded: SeededData) -> Body:
    return {"member_ids": [seeded.member_id], "guests": 3, "held_on": str(RECENT)}


def _template(seeded: SeededData) -> Body:
    return {
        "unit": seeded.home,
        "kind": "theme_meeting",
        "members_may_host": True,
        "id": str(uuid4()),
        **_texts(),
    }


def _texts() -> Body:
    return {
        "title": "Öppet möte om skolan",
        "material": "# Så gör ni",
        "links": [{"title": "Affisch", "url": "https://example.se/affisch"}],
    }


def _review(seeded: SeededData) -> Body:
    fields = {"version": 1, "grade": 4, "text": "Många kom.", "tried_on": str(RECENT)}
    return {"unit": seeded.home, **fields}


def _annual_plan(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.district,
        "title": "Årshjul",
        "starts_on": str(RECENT),
        "ends_on": str(TOMORROW),
        "phases": [{"name": "Lyssna", "from": str(RECENT), "to": str(TODAY)}],
    }


def _entry_change(seeded: SeededData) -> Body:
    days = {"from": str(RECENT), "to": str(TODAY)}
    return {"title": "Temakväll", "template_version": 1, "withdrawn": False, **days}


def _entry(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "template_id": seeded.campaign.template_id,
        "template_version": 1,
        "title": "Temamöte",
        "phase": "Lyssna",
        "from": str(RECENT),
        "to": str(TODAY),
        "units": [seeded.branch],
    }


def _adaptation(_: SeededData) -> Body:
    return {**_texts(), "from": str(RECENT), "to": str(TODAY), "dropped": True}


def _calendar(_: SeededData) -> Body:
    return {"id": str(uuid4())}


def _topics(_: SeededData) -> Body:
    return {"words": ["".join(choices(ascii_lowercase, k=20))]}


def _consultation(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
        "question": "Vad är viktigast?",
        "options": ["Skolan", "Vården"],
        "units": [seeded.home],
        "opens_at": f"{RECENT}T10:00:00Z",
        "closes_at": f"{TODAY + timedelta(days=30)}T10:00:00Z",
    }


def _consultation_answer(_: SeededData) -> Body:
    return {"option": 0}


def _proposal(_: SeededData) -> Body:
    return {"retry_id": str(uuid4()), "topic": "skola", "text": "Mindre klasser."}


def _door_proposal(seeded: SeededData) -> Body:
    return {**_proposal(seeded), "unit": seeded.home}


def _selection(seeded: SeededData) -> Body:
    return {"ids": [seeded.campaign.proposal()]}


def _inclusion(seeded: SeededData) -> Body:
    return {**_selection(seeded), "consultation_id": seeded.campaign.draft(), "text": "Högst 24."}


def _proposal_draft(seeded: SeededData) -> Body:
    draft = {"id": str(uuid4()), "unit": seeded.home, "question": "Vad ska vi driva?"}
    return {**_selection(seeded), **draft, "text": "Högst 24."}


STREET_NUMBERS = count(1)
"""An import leaves out an address that the unit has, so every area gets another."""


def _area(seeded: SeededData) -> Body:
    ring = [[13.0, 55.59], [13.01, 55.59], [13.01, 55.6], [13.0, 55.59]]
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
        "name": "Rosengård",
        "polygon": {"type": "Polygon", "coordinates": [ring]},
        "door_count": 200,
        "entrances": [{"label": f"{next(STREET_NUMBERS)} A", "floors": 3, "doors": 4}],
        "exclusive": False,
        "campaign_id": seeded.campaign.campaign_id,
        "mode": "tally",
        "district": DISTRICT["code"],
    }


DISTRICT = {"code": "12800101", "name": "Möllevången N"}


def _election_districts(seeded: SeededData) -> Body:
    ring = [[374000, 6163000], [375000, 6163000], [375000, 6164000], [374000, 6163000]]
    geometry = {"type": "Polygon", "coordinates": [ring]}
    return {"unit": seeded.home, "districts": [{**DISTRICT, "geometry": geometry}]}


def _election_results(seeded: SeededData) -> Body:
    seeded.campaign.write("PUT", "/election-districts", _election_districts(seeded))
    votes = {"eligible": 1200, "voted": 900, "valid": 890, "party": 300}
    return {"unit": seeded.home, "election": "Valet", "results": [{**DISTRICT, "votes": votes}]}


def _area_assignment(_: SeededData) -> Body:
    return {"id": str(uuid4()), "assignee": "test", "until": SOON, "mode": "visits"}


def _hand_out(seeded: SeededData) -> Body:
    seeded.campaign.area()
    return {**_area_assignment(seeded), "unit": seeded.home}


def _phone_report(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.campaign.visited["unit"],
        "area_id": seeded.campaign.visited["area_id"],
        "assignment_id": seeded.campaign.visited["id"],
        "arena": "door",
        "count": 1,
        "door": str(uuid4()),
        "made_at": clock.rfc3339(clock.now()),
        "outcome": "conversation",
        "topics": ["skola"],
    }


def _existing_area(seeded: SeededData) -> Body:
    area = _area(seeded)
    change = {name: area[name] for name in ("name", "polygon", "entrances", "door_count", "mode")}
    return {"area_id": seeded.campaign.area(), **change}


def _area_import(seeded: SeededData) -> Body:
    area = _area(seeded)
    return {
        **{name: area[name] for name in ("unit", "district", "campaign_id")},
        "areas": [{name: area[name] for name in ("id", "name", "mode", "entrances", "polygon")}],
        "existing": _existing_area(seeded),
    }


def _area_moves(seeded: SeededData) -> Body:
    move = {"earlier_campaign_id": seeded.campaign.campaign_id, "campaign_id": None}
    return {"unit": seeded.home, "moves": [{"area_id": seeded.campaign.area(), **move}]}


def _campaign(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
        "name": "Höstens samtal",
        "method": "door_knocking",
        "starts_on": str(EARLIER),
        "ends_on": str(TOMORROW),
        "topics": ["skola", "vård"],
        "text": "Fråga vad som är viktigt.",
        "target": 100,
    }


def _workplace(seeded: SeededData) -> Body:
    return {"id": str(uuid4()), "unit": seeded.home, "name": f"Sjukhuset {letters_only()}"}


def _own_conversation(_: SeededData) -> Body:
    report = {"arena": "own_network", "held_on": str(TODAY), "count": 1, "topics": ["skola"]}
    return {"id": str(uuid4()), **report}


IN_PATHS: PathValues = {
    "word": lambda _: "mentor",
    "activity_id": lambda seeded: seeded.campaign.activity(),
    "area_id": lambda seeded: seeded.campaign.area(),
    "upload_id": lambda seeded: seeded.campaign.upload(),
    "calendar_id": lambda seeded: seeded.campaign.calendar(),
    "campaign_id": lambda seeded: seeded.campaign.campaign(),
    "consultation_id": lambda seeded: seeded.campaign.consultation(),
    "conversation_id": lambda seeded: seeded.campaign.conversation(),
    "report_id": lambda seeded: seeded.campaign.counter_report(),
    "entry_id": lambda seeded: seeded.campaign.entry_id,
    "offer_id": lambda seeded: seeded.campaign.host_offer(),
    "proposal_id": lambda seeded: seeded.campaign.own_proposal(),
    "signup_id": lambda seeded: seeded.campaign.signup(),
    "statement_id": lambda seeded: seeded.campaign.statement_id,
    "template_id": lambda seeded: seeded.campaign.template(),
    "plan_id": lambda seeded: seeded.campaign.plan_id,
    "workplace_id": lambda seeded: seeded.campaign.own_workplace(),
}

IN_DRAFT: PathValues = {"consultation_id": lambda seeded: seeded.campaign.draft()}


def _undo_of_edit(seeded: SeededData) -> Body:
    edit = {"edit_id": str(uuid4())}
    path = f"/activities/{seeded.campaign.series_id}/series"
    seeded.campaign.write("PATCH", path, edit | {"title": "".join(choices(ascii_lowercase, k=12))})
    return edit


EXAMPLES = {
    "campaign POST /activities": Example(_activity, conflict={"title": "En annan"}),
    "campaign POST /activities/series": Example(
        lambda seeded: _activity(seeded) | {"every": "week", "count": 2}, conflict={"count": 3}
    ),
    "campaign PATCH /activities/{activity_id}": Example(_activity_change, replay="harmless"),
    "campaign POST /activities/{activity_id}/attendance": Example(_attendance, replay="harmless"),
    "campaign POST /activities/{activity_id}/attendance/void": Example(
        empty,
        path={"activity_id": lambda seeded: seeded.campaign.held_activity()},
        replay="harmless",
    ),
    "campaign POST /activities/{activity_id}/cancel": Example(
        lambda _: {"reason": "weather"}, conflict={"reason": "other"}
    ),
    "campaign POST /activities/{activity_id}/evaluation": Example(
        lambda _: {
            "grade": 4,
            "worked": "Att bjuda in grannarna.",
            "improve": "Fler stolar.",
        },
        path={"activity_id": lambda seeded: seeded.campaign.held_activity()},
        replay="harmless",
    ),
    "campaign POST /activities/{activity_id}/restore": Example(empty, replay="harmless"),
    "campaign POST /activities/{activity_id}/take-down": Example(replay="harmless"),
    "campaign POST /consultations/{consultation_id}/take-down": Example(
        lambda _: {"part": "all"}, replay="harmless"
    ),
    "campaign PATCH /activities/{activity_id}/series": Example(_activity_change, replay="harmless"),
    "campaign POST /activities/{activity_id}/series/revert": Example(
        _undo_of_edit,
        path={"activity_id": lambda seeded: seeded.campaign.series_id},
        replay="harmless",
    ),
    "campaign GET /activities/series/days": Example(
        query={"first_day": str(TODAY), "every": "month", "count": "3"}
    ),
    "campaign POST /activities/{activity_id}/series/cancel": Example(
        lambda _: {"edit_id": str(uuid4()), "reason": "weather"}, conflict={"reason": "other"}
    ),
    "campaign POST /activities/{activity_id}/signups": Example(_signup, conflict={"remote": True}),
    "campaign POST /activities/{activity_id}/signups/{signup_id}/cancel": Example(
        empty, path={"activity_id": lambda seeded: seeded.campaign.activity_id}, replay="harmless"
    ),
    "campaign POST /activity-kinds": Example(
        lambda _: {
            "word": letters_only(),
            "label": "Ett nytt slag",
        },
        conflict={"label": "Ett annat slag"},
    ),
    "campaign POST /areas": Example(_area, conflict={"name": "Ett annat"}),
    "campaign POST /areas/campaigns": Example(_area_moves, replay="harmless"),
    "campaign POST /areas/import": Example(_area_import, replay="harmless"),
    "campaign POST /areas/import/void": Example(
        lambda seeded: {
            "unit": seeded.home,
            "area_ids": [seeded.campaign.area()],
            "existing": _existing_area(seeded),
        },
        replay="harmless",
    ),
    "campaign POST /phones/clear-up": Example(
        lambda seeded: {
            "unit": seeded.home,
            "phones": [{"subject": "v-lost", "since": f"{RECENT}T10:00:00Z"}],
            "voids_reports": True,
            "frees_areas": True,
        },
        replay="harmless",
    ),
    "campaign POST /phones/clear-up/preview": Example(
        lambda seeded: {
            "unit": seeded.home,
            "phones": [{"subject": "v-lost", "since": f"{RECENT}T10:00:00Z"}],
        },
        replay="differs",
    ),
    "campaign POST /areas/hand-out": Example(_hand_out, conflict={"mode": "tally"}),
    "campaign POST /areas/take-back": Example(
        lambda seeded: {"unit": seeded.home, "assignees": ["v-lost"]}, replay="harmless"
    ),
    "campaign DELETE /areas/{area_id}": Example(replay="differs"),
    "campaign PATCH /areas/{area_id}": Example(
        lambda seeded: {
            "name": "Herrgården",
            "polygon": _area(seeded)["polygon"],
            "door_count": 150,
            "entrances": [{"label": "14 B", "floors": 3, "doors": 4}],
            "campaign_id": seeded.campaign.campaign_id,
            "mode": "tally",
        },
        replay="harmless",
    ),
    "campaign POST /areas/{area_id}/assignments": Example(
        _area_assignment, conflict={"assignee": "2"}
    ),
    "campaign POST /areas/{area_id}/release": Example(
        lambda _: {"reason": "done"},
        path={"area_id": lambda seeded: seeded.campaign.assigned_area()},
        conflict={"reason": "unfinished"},
    ),
    "campaign POST /areas/{area_id}/reopen": Example(empty, replay="harmless"),
    "campaign POST /areas/{area_id}/rounds": Example(lambda _: {"round": 2}, conflict={"round": 5}),
    "campaign POST /calendars/{calendar_id}/revoke": Example(empty, replay="harmless"),
    "campaign POST /campaigns": Example(_campaign, conflict={"method": "listen"}),
    "campaign DELETE /campaigns/{campaign_id}": Example(replay="differs"),
    "campaign PATCH /campaigns/{campaign_id}": Example(
        lambda _: {
            "name": "Vinterns samtal",
            **ONLINE_TEXTS,
            "ends_on": str(TOMORROW),
            "topics": ["skola"],
        },
        samples={"earlier": {"topics": ["skola"], **ONLINE_TEXTS}},
        replay="harmless",
    ),
    "campaign POST /campaigns/{campaign_id}/end": Example(
        lambda _: {"ended_on": str(TODAY)}, conflict={"ended_on": str(RECENT)}
    ),
    "campaign PUT /campaigns/{campaign_id}/goals/{unit}": Example(
        lambda _: {"target": 5}, replay="harmless"
    ),
    "campaign POST /conferences/{activity_id}/attendance": Example(
        lambda seeded: {"units": [seeded.branch]},
        path={"activity_id": lambda seeded: seeded.campaign.conference_id},
        replay="harmless",
    ),
    "campaign GET /conferences/{year}": Example(path={"year": lambda _: RECENT.year}),
    "campaign POST /consultations": Example(
        _consultation, conflict={"question": "Vad är minst viktigt?"}
    ),
    "campaign POST /consultations/{consultation_id}/answers": Example(
        _consultation_answer, replay="differs"
    ),
    "campaign PATCH /consultations/{consultation_id}": Example(
        lambda _: {"question": "Vad mer?"}, path=IN_DRAFT, replay="harmless"
    ),
    "campaign POST /consultations/{consultation_id}/statements": Example(
        lambda _: {"id": str(uuid4()), "text": "Fler bussar."},
        path=IN_DRAFT,
        conflict={"text": "Fler tåg."},
    ),
    "campaign PATCH /consultations/{consultation_id}/statements/{statement_id}": Example(
        lambda _: {"text": "Fler tåg."}, path=IN_DRAFT, replay="harmless"
    ),
    "campaign DELETE /consultations/{consultation_id}/statements/{statement_id}": Example(
        path=IN_DRAFT, replay="differs"
    ),
    "campaign POST /consultations/{consultation_id}/open": Example(
        lambda seeded: {name: _consultation(seeded)[name] for name in ("opens_at", "closes_at")},
        path=IN_DRAFT,
        conflict={"opens_at": f"{RECENT}T11:00:00Z"},
    ),
    "campaign POST /consultations/{consultation_id}/board-answer": Example(
        lambda _: {"text": "Vi driver skolan."},
        path={"consultation_id": lambda seeded: seeded.campaign.closed_consultation()},
        conflict={"text": "Vi driver vården."},
    ),
    "campaign POST /consultations/{consultation_id}/extend": Example(
        lambda _: {"closes_at": f"{TODAY + timedelta(days=40)}T10:00:00Z"},
        conflict={"closes_at": f"{TODAY + timedelta(days=41)}T10:00:00Z"},
    ),
    "campaign POST /consultations/{consultation_id}/close": Example(empty, replay="harmless"),
    "campaign POST /consultations/{consultation_id}/withdraw": Example(
        lambda _: {"reason": "Frågan var felstavad."}, conflict={"reason": "Något annat."}
    ),
    "campaign POST /conversations": Example(_conversation, conflict={"count": 4}),
    "campaign POST /conversations/batch": Example(
        lambda seeded: {"items": [_conversation(seeded)]}, replay="harmless"
    ),
    "campaign POST /conversations/void": Example(
        lambda seeded: {
            "unit": seeded.home,
            "logged_by": "v-lost",
            "on": str(TODAY),
            "reason": "withdrawn",
        },
        replay="harmless",
    ),
    "campaign POST /conversations/{conversation_id}/correct": Example(
        _conversation, conflict={"count": 4}
    ),
    "campaign POST /conversations/{conversation_id}/void": Example(
        lambda _: {"reason": "mistake"}, conflict={"reason": "duplicate"}
    ),
    "campaign POST /counter-reports": Example(_counter_report, conflict={"count": 4}),
    "campaign POST /counter-reports/batch": Example(
        lambda seeded: {"items": [_counter_report(seeded)]}, replay="harmless"
    ),
    "campaign POST /counter-reports/{report_id}/void": Example(empty, replay="harmless"),
    "campaign PUT /election-districts": Example(_election_districts, replay="harmless"),
    "campaign PUT /election-results": Example(_election_results, replay="harmless"),
    "campaign POST /uploads": Example(
        lambda seeded: {"id": str(uuid4()), "unit": seeded.home, "size": 100}, conflict={"size": 99}
    ),
    "campaign POST /uploads/{upload_id}/parts": Example(
        lambda _: {"key": KEY, "offset": 0, "content": b64encode(ADDRESS_LIST).decode()},
        replay="harmless",
    ),
    "campaign POST /uploads/{upload_id}/table": Example(
        lambda _: {
            "key": KEY,
            "headers": ["Adress"],
            "prefixes": ["Å"],
            "sheet": "Adresser",
            "encoding": "utf-8-sig",
        },
        replay="harmless",
    ),
    "campaign PATCH /guides/{word}": Example(
        lambda _: {
            "title": {"sv": "Mentor", "en": "Mentor"},
            "text": {"sv": "Du följer en ny medlem.", "en": "You accompany a new member."},
        },
        replay="harmless",
    ),
    "campaign POST /guest-signups/lookup": Example(_guest_token, replay="harmless"),
    "campaign POST /guest-signups/withdraw": Example(_guest_token, replay="harmless"),
    "campaign POST /me/consultation-answers": Example(
        lambda seeded: {
            **_consultation_answer(seeded),
            "consultation_id": seeded.campaign.consultation(),
        },
        replay="differs",
    ),
    "campaign POST /me/conversations": Example(_own_conversation, conflict={"count": 4}),
    "campaign POST /me/conversations/{conversation_id}/void": Example(
        empty,
        path={"conversation_id": lambda seeded: seeded.campaign.own_conversation()},
        replay="harmless",
    ),
    "campaign POST /me/host-offers": Example(
        lambda seeded: seeded.campaign.host_offer_body(), conflict={"place": "Torget"}
    ),
    "campaign DELETE /me/host-offers/{offer_id}": Example(replay="differs"),
    "campaign POST /host-offers/{offer_id}/answer": Example(
        lambda _: {"answer": "accepted"}, conflict={"answer": "declined"}
    ),
    "campaign POST /me/led-activities/{activity_id}/cancel": Example(
        path={"activity_id": lambda seeded: seeded.campaign.hosted_activity()}, replay="harmless"
    ),
    "campaign PUT /templates/{template_id}/hosting": Example(
        lambda _: {"members_may_host": True}, replay="harmless"
    ),
    "campaign PUT /me/leader-offer": Example(
        lambda _: {"is_offered": False, "topics": ["skola"]}, replay="harmless"
    ),
    "campaign POST /me/led-activities/{activity_id}/answer": Example(
        lambda _: {"accepts": True, "is_public": True, "series": True},
        path={"activity_id": lambda seeded: seeded.campaign.led_activity()},
        replay="harmless",
    ),
    "campaign POST /me/led-activities/{activity_id}/sheet": Example(
        lambda seeded: {"present": [str(seeded.api.person.member_id)], "guests": 3, "version": 1},
        path={"activity_id": lambda seeded: seeded.campaign.led_activity()},
        replay="harmless",
    ),
    "campaign POST /me/led-activities/{activity_id}/proposals": Example(
        _proposal,
        path={"activity_id": lambda seeded: seeded.campaign.led_activity()},
        conflict={"text": "Större klasser."},
    ),
    "campaign POST /me/proposals": Example(_proposal, conflict={"text": "Större klasser."}),
    "campaign DELETE /me/proposals/{proposal_id}": Example(replay="differs"),
    "campaign POST /me/signups": Example(
        lambda seeded: {"activity_id": seeded.campaign.activity(), "remote": False},
        replay="harmless",
    ),
    "campaign POST /me/signups/{signup_id}/cancel": Example(
        empty, path={"signup_id": lambda seeded: seeded.campaign.own_signup()}, replay="harmless"
    ),
    "campaign POST /activities/{activity_id}/proposals": Example(
        _proposal, conflict={"text": "Större klasser."}
    ),
    "campaign POST /door-proposals": Example(_door_proposal, conflict={"text": "Större klasser."}),
    "campaign POST /proposals/answer": Example(
        lambda seeded: {
            **_selection(seeded),
            "text": "Det står i programmet.",
            "is_declined": False,
        },
        conflict={"text": "Ett annat svar."},
    ),
    "campaign POST /proposals/delete": Example(_selection, replay="harmless"),
    "campaign POST /proposals/draft": Example(_proposal_draft, replay="harmless"),
    "campaign POST /proposals/include": Example(_inclusion, replay="harmless"),
    "campaign POST /proposals/classify": Example(
        lambda seeded: {**_selection(seeded), "topic": "bostad"}, replay="harmless"
    ),
    "campaign POST /proposals/join": Example(
        lambda seeded: {**_selection(seeded), "original_id": seeded.campaign.proposal()},
        replay="harmless",
    ),
    "campaign POST /proposals/pass": Example(
        lambda seeded: {**_selection(seeded), "to_unit": seeded.branch}, replay="harmless"
    ),
    "campaign POST /templates": Example(_template, conflict={"title": "En annan"}),
    "campaign POST /templates/{template_id}/reviews": Example(_review, replay="harmless"),
    "campaign POST /templates/{template_id}/share": Example(empty, replay="harmless"),
    "campaign POST /templates/{template_id}/take-down": Example(
        lambda _: {"part": "all"}, replay="harmless"
    ),
    "campaign POST /templates/{template_id}/unshare": Example(empty, replay="harmless"),
    "campaign POST /templates/{template_id}/versions": Example(
        lambda _: {**_texts(), "title": "Ett bättre möte"}, replay="harmless"
    ),
    "campaign POST /topics": Example(_topics, replay="harmless"),
    "campaign PATCH /topics": Example(
        lambda _: {"topics": [{"word": "skola", "retired": False}]}, replay="harmless"
    ),
    "campaign POST /units/{code}/calendar": Example(
        _calendar, path={"code": lambda seeded: seeded.home}, replay="differs"
    ),
    "campaign GET /units/{code}/calendar.ics": Example(path={"code": lambda seeded: seeded.home}),
    "campaign POST /phone-reports": Example(
        lambda seeded: {"items": [_phone_report(seeded)]}, replay="harmless"
    ),
    "campaign POST /annual-plans": Example(_annual_plan, conflict={"title": "Ett annat"}),
    "campaign POST /annual-plans/{plan_id}/entries": Example(
        _entry, conflict={"title": "En annan"}
    ),
    "campaign DELETE /annual-plans/{plan_id}/entries/{entry_id}": Example(
        path={"entry_id": lambda seeded: seeded.campaign.entry()}, replay="differs"
    ),
    "campaign PATCH /annual-plans/{plan_id}/entries/{entry_id}": Example(
        _entry_change, path={"entry_id": lambda seeded: seeded.campaign.entry()}, replay="harmless"
    ),
    "campaign PATCH /annual-plans/{plan_id}/entries/{entry_id}/adaptations/{unit}": Example(
        _adaptation, replay="harmless"
    ),
    "campaign POST /annual-plans/{plan_id}/next": Example(
        lambda _: {
            "id": str(uuid4()),
            "title": "Nästa",
            "years": 1,
        },
        conflict={"years": 2},
    ),
    "campaign POST /annual-plans/{plan_id}/publish": Example(empty, replay="harmless"),
    "campaign POST /annual-plans/{plan_id}/unpublish": Example(
        empty, path={"plan_id": lambda seeded: seeded.campaign.annual_plan()}, replay="harmless"
    ),
    "campaign POST /workplaces": Example(_workplace, conflict={"name": "En annan"}),
    "campaign DELETE /workplaces/{workplace_id}": Example(replay="differs"),
    "campaign PATCH /workplaces/{workplace_id}": Example(
        lambda seeded: {"name": _workplace(seeded)["name"]}, replay="harmless"
    ),
}

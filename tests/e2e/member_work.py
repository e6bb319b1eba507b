"""A small party, and random requests about its members, for `test_undone_actions.py`.

A request carries its own ids, so it can be sent in several runs. It need not be valid.
"""

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date, timedelta
from random import Random
from typing import Any
from uuid import UUID

from infra.localisation import clock

BRANCHES = ("1280", "1281")
NAMES = ("Anna Alm", "Bo Berg", "Cia Carlsson", "Dan Dahl")


@dataclass(frozen=True)
class Request:
    """`line` is such as "training POST /sessions". `member` sends it from their own pages."""

    line: str
    body: dict[str, Any] = field(default_factory=dict)
    member: str | None = None


class Party:
    """Has the ids of all that the requests name. Anna and Bo get most of the work."""

    def __init__(self, chance: Random) -> None:
        self.chance = chance
        self.today = clock.today()
        self.members = [self.new_id() for _ in NAMES]
        self.anna, self.bo = self.members[:2]
        self.course, self.self_paced, self.template, self.campaign = self._new_ids(4)
        self.sessions = self._new_ids(2)
        self.activities = self._new_ids(2)
        self.areas = self._new_ids(3)
        self.invoices = Counter[str]()
        self.signups: list[tuple[str, str]] = []

    def new_id(self) -> str:
        return str(UUID(int=self.chance.getrandbits(128), version=4))

    def _new_ids(self, count: int) -> list[str]:
        return [self.new_id() for _ in range(count)]

    def day(self, days: int) -> str:
        return str(self.today + timedelta(days=days))

    def evening(self, days: int) -> dict[str, str]:
        day = self.day(days)
        return {"starts_at": f"{day}T16:00:00Z", "ends_at": f"{day}T18:00:00Z"}

    def founding(self) -> list[Request]:
        """No seat is scarce, since one that is given away stays with its new holder."""
        home = {"unit": BRANCHES[0]}
        requests = []
        for index, (member, name) in enumerate(zip(self.members, NAMES, strict=True)):
            joined_on = self.day(-self.chance.choice((20, 400)))
            body = {"id": member, "name": name, "joined_on": joined_on, "source": "digital"}
            body["member_number"] = str(7000 + index)
            if self.chance.random() < 0.5:
                body["email"] = f"member{index}@example.se"
            requests.append(Request("membership POST /members", home | body))
        for course in (self.course, self.self_paced):
            about = {"id": course, "kind": "member_education", "title": f"Kurs {course[:2]}"}
            rules = {"always_open": course == self.self_paced, "link": "https://example.se/kurs"}
            requests.append(Request("training POST /courses", home | about | rules))
        for session in self.sessions:
            about = {"id": session, "course_id": self.course, "starts_on": self.day(9)}
            place = {"mode": "physical", "municipality": "1280", "address": "Folkets hus"}
            requests.append(Request("training POST /sessions", home | about | place))
        requests += [self._activity(activity, 10) for activity in self.activities]
        for index, area in enumerate(self.areas):
            about = {"id": area, "name": f"Område {index}", "door_count": 20}
            requests.append(Request("campaign POST /areas", home | about))
        template = {"id": self.template, "kind": "theme_meeting", "members_may_host": True}
        campaign = {"id": self.campaign, "name": "Samtal", "method": "door_knocking"}
        period = {"starts_on": self.day(-5), "ends_on": self.day(30)}
        return [
            *requests,
            Request("campaign POST /templates", home | template | {"title": "Studiekväll"}),
            Request("campaign POST /campaigns", home | campaign | period),
        ]

    def _activity(self, activity: str, days: int, **more: Any) -> Request:
        about = {"id": activity, "unit": BRANCHES[0], "kind": "theme_meeting", "title": "Möte"}
        place = {"mode": "physical", "place": "Folkets hus"}
        return Request("campaign POST /activities", about | place | self.evening(days) | more)

    def work(self, count: int, kinds: "tuple[Work, ...]") -> list[Request]:
        requests = []
        for kind in self.chance.choices(kinds, k=count):
            [member] = self.chance.choices(self.members, (4, 4, 1, 1))
            requests += kind(self, member)
        return requests

    # The kinds of work.

    def pay(self, member: str) -> list[Request]:
        """Pay the member's next invoice. Bo is ahead of the others, so a merge hides Anna's."""
        self.invoices[member] += 1
        years = min(self.invoices[member], 4) + (4 if member == self.bo else 0)
        paid_until = date(self.today.year - 1 + years, 12, 31)
        return [Request(f"membership PUT /members/{member}/fee", {"paid_until": str(paid_until)})]

    def appoint(self, member: str) -> list[Request]:
        title = self.chance.choice(("Ledamot", "Ersättare", "Nämndeman"))
        title += f" {self.members.index(member) + 1}"  # Two holders of one office cannot be merged.
        office = {"role": "elected_office", "sphere": "public", "title": title}
        seat = {"role": "treasurer" if member == self.bo else "secretary"}
        role = self.chance.choice((office, office, seat))
        about = {"id": self.new_id(), "member_id": member, "unit": BRANCHES[0]}
        return [
            Request("membership POST /roles", about | role | {"started_on": self.day(-10)}),
            Request("campaign PUT /me/leader-offer", {"is_offered": True, "topics": []}, member),
        ]

    def give_mentor(self, member: str) -> list[Request]:
        mentor = self.chance.choice([other for other in self.members if other != member])
        pair = {"id": self.new_id(), "mentor_id": mentor, "mentee_id": member}
        start = {"unit": BRANCHES[0], "started_on": self.day(-8)}
        role = {"id": self.new_id(), "member_id": mentor, "role": "mentor"}
        return [
            Request("membership POST /roles", role | start),
            Request("membership POST /mentorships", pair | start),
        ]

    def phone(self, member: str) -> list[Request]:
        call = {"id": self.new_id(), "called_on": self.day(0), "answer": "reached"}
        return [Request(f"membership POST /members/{member}/call-notes", {"call": call})]

    def edit(self, member: str) -> list[Request]:
        phone = f"+467017406{self.members.index(member) + 1}{self.chance.randrange(10)}"
        return [Request(f"membership PATCH /members/{member}", {"phone": phone})]

    def consent(self, member: str) -> list[Request]:
        consent_at = f"{self.day(-self.chance.randrange(1, 9))}T10:00:00Z"
        body = {"tasks": True, "offices": self.chance.random() < 0.5, "consent_at": consent_at}
        return [Request(f"membership PATCH /members/{member}/willingness", body)]

    def enrol(self, member: str) -> list[Request]:
        session = self.chance.choice(self.sessions)
        return [Request(f"training POST /sessions/{session}/enrolments", {"member_ids": [member]})]

    def withdraw(self, member: str) -> list[Request]:
        session = self.chance.choice(self.sessions)
        return [Request(f"training POST /sessions/{session}/enrolments/{member}/withdraw")]

    def complete(self, member: str) -> list[Request]:
        body = {"id": self.new_id(), "member_id": member, "completed_on": self.day(0)}
        return [Request(f"training POST /sessions/{self.self_paced}/completions", body)]

    def sign_up(self, member: str) -> list[Request]:
        activity, signup = self.chance.choice(self.activities), self.new_id()
        self.signups.append((activity, signup))
        body = {"id": signup, "member_id": member}
        return [Request(f"campaign POST /activities/{activity}/signups", body)]

    def cancel_signup(self, _: str) -> list[Request]:
        if not self.signups:
            return []
        activity, signup = self.chance.choice(self.signups)
        return [Request(f"campaign POST /activities/{activity}/signups/{signup}/cancel")]

    def attend(self, member: str) -> list[Request]:
        activity = self.new_id()
        attendance = {"member_ids": sorted({member, self.chance.choice(self.members)})}
        return [
            self._activity(activity, -2),
            Request(f"campaign POST /activities/{activity}/attendance", attendance),
        ]

    def lead(self, member: str) -> list[Request]:
        activity = self.new_id()
        answer = {"accepts": True, "is_public": True}
        return [
            self._activity(activity, 12, leader_id=member, open=True),
            Request(f"campaign POST /me/led-activities/{activity}/answer", answer, member),
        ]

    def host(self, member: str) -> list[Request]:
        offer = self.new_id()
        place = self.chance.choice(({"place": "Biblioteket"}, {"link": "https://example.se/m"}))
        body = {"id": offer, "template_id": self.template, "leader_is_public": True}
        requests = [
            Request("campaign POST /me/host-offers", body | place | self.evening(14), member),
            Request(f"campaign POST /host-offers/{offer}/answer", {"answer": "accepted"}),
        ]
        return requests[: self.chance.choice((1, 2))]

    def take_area(self, member: str) -> list[Request]:
        body = {"id": self.new_id(), "assignee": member, "until": f"{self.day(3)}T18:00:00Z"}
        return [Request(f"campaign POST /areas/{self.chance.choice(self.areas)}/assignments", body)]

    def talk(self, member: str) -> list[Request]:
        about = {"id": self.new_id(), "unit": BRANCHES[0], "arena": "door", "logged_by": member}
        report = {"held_on": self.day(0), "count": 3, "campaign_id": self.campaign}
        return [Request("campaign POST /conversations", about | report)]

    def move(self, member: str) -> list[Request]:
        body = {"unit": BRANCHES[1], "on": self.day(0)}
        return [Request(f"membership POST /members/{member}/transfer", body)]

    def leave(self, member: str) -> list[Request]:
        body = {"left_on": self.day(0), "reason": "own_request"}
        return [Request(f"membership POST /members/{member}/leave", body)]


Work = Callable[[Party, str], list[Request]]

DAILY_WORK: tuple[Work, ...] = (
    *(Party.pay, Party.enrol, Party.sign_up) * 3,
    Party.appoint,
    Party.give_mentor,
    Party.phone,
    Party.edit,
    Party.consent,
    Party.withdraw,
    Party.complete,
    Party.cancel_signup,
    Party.attend,
    Party.lead,
    Party.host,
    Party.take_area,
    Party.talk,
)
ALL_WORK: tuple[Work, ...] = (*DAILY_WORK, Party.move, Party.leave)

"""A valid request for each route of training, and the data that it needs."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Any
from uuid import uuid4

from tests.contract.seeded_data.base import Example, Factory, PathValues, empty
from tests.contract.seeded_data.values import RECENT, TODAY, TOMORROW, Body

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData


class TrainingFactory(Factory):
    service = "training"

    def set_up(self) -> None:
        self.required: list[str] = []
        self.wait_for_home("POST /courses")
        self.course_id = self.course()
        self.session_id = self.session()
        introduction = self.course(kind="digital_introduction")
        self.offered_id = self.upcoming_session(course_id=introduction)
        self.required.append(self.course_id)

    def offer(self, **changes: Any) -> str:
        """Offer a training course to `seeded.member_id` and return the offer's id."""
        body = {**_offer(self.seeded), **changes}
        return str(self.write("POST", "/offers", {"offers": [body]})["offers"][0]["id"])

    def course(self, **changes: Any) -> str:
        """Create a course and return its id."""
        return str(self.write("POST", "/courses", _course(self.seeded) | changes)["id"])

    def session(self) -> str:
        """Create a course session that started ten days ago, and return its id."""
        return str(self.write("POST", "/sessions", _session(self.seeded))["id"])

    def upcoming_session(self, **changes: Any) -> str:
        """Create a course session that starts tomorrow, and return its id."""
        times = {"starts_at": f"{TOMORROW}T16:00:00Z", "ends_at": f"{TOMORROW}T19:00:00Z"}
        body = {**_session(self.seeded), **times, "starts_on": str(TOMORROW), "open": False}
        return str(self.write("POST", "/sessions", body | changes)["id"])

    def own_session(self, session_id: str) -> str:
        """Enrol the signed-in member in the session, and return its id."""
        body = {"member_ids": [self.seeded.officer.member_id]}
        self.write("POST", f"/sessions/{session_id}/enrolments", body)
        return session_id

    def participant(self) -> str:
        """Enrol a new member in the shared course session and return the member's id."""
        body = _enrolment(self.seeded)
        path = f"/sessions/{self.session_id}/enrolments"
        return str(self.write("POST", path, body)["items"][0]["member_id"])

    def completion(self) -> str:
        """Record that `seeded.member_id` completed a new course. Return the completion's id."""
        course = {**_course(self.seeded), "required": [], "always_open": True}
        path = f"/sessions/{self.write('POST', '/courses', course)['id']}/completions"
        body = {"id": str(uuid4()), "member_id": self.seeded.member_id, "completed_on": str(TODAY)}
        return str(self.write("POST", path, body)["id"])


def _offer(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "member_id": seeded.member_id,
        "session_id": seeded.training.offered_id,
        "offered_on": str(TODAY),
        "via": "phone",
    }


def _course(seeded: SeededData) -> Body:
    about = {
        "kind": "academy",
        "title": "Akademi",
        "unit": seeded.home,
        "link": "https://example.se/kurs",
    }
    return {"id": str(uuid4()), **about, "required": seeded.training.required, "always_open": False}


def _session(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "course_id": seeded.training.course_id,
        "unit": seeded.home,
        "starts_on": str(RECENT),
        "starts_at": f"{RECENT}T16:00:00Z",
        "ends_at": f"{RECENT}T19:00:00Z",
        "mode": "hybrid",
        "municipality": "1280",
        "address": "Folkets hus, Norra Skolgatan 10",
        "link": "https://example.se/kurs",
        "capacity": 10_000,
    }


def _enrolment(seeded: SeededData) -> Body:
    return {"member_ids": [seeded.membership.known_member()]}


def _completion(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "member_id": seeded.training.participant(),
        "completed_on": str(TODAY),
    }


def _report(seeded: SeededData) -> Body:
    """The member has not enrolled, so the report enrols them."""
    return {"completions": [_completion(seeded) | {"member_id": seeded.membership.known_member()}]}


def _completions(seeded: SeededData) -> Body:
    return {"items": [{**_completion(seeded), "session_id": seeded.training.session_id}]}


def _voided_completion(seeded: SeededData) -> str:
    completion_id = seeded.training.completion()
    seeded.training.write("POST", f"/completions/{completion_id}/void", {})
    return completion_id


IN_PATHS: PathValues = {
    "completion_id": lambda seeded: seeded.training.completion(),
    "course_id": lambda seeded: seeded.training.course(),
    "session_id": lambda seeded: seeded.training.session_id,
}

EXAMPLES = {
    "training POST /completions/batch": Example(_completions, replay="harmless"),
    "training POST /completions/{completion_id}/void": Example(empty, replay="harmless"),
    "training POST /completions/{completion_id}/restore": Example(
        empty, path={"completion_id": _voided_completion}, replay="harmless"
    ),
    "training POST /completions/void": Example(
        lambda seeded: {"completion_ids": [seeded.training.completion()]}, replay="harmless"
    ),
    "training POST /courses": Example(_course, conflict={"title": "En annan"}),
    "training PATCH /courses/{course_id}": Example(
        lambda seeded: {
            "required": [seeded.training.course_id],
            "earlier_required": [],
            "title": "En annan kurs",
            "description": "Fem kvällar om kommunen.",
            "partner_names": ["Studieförbundet"],
            "link": "https://example.se/annan-kurs",
            "always_open": True,
        },
        replay="harmless",
    ),
    "training PATCH /introduction": Example(
        lambda _: {"texts": {"sv": "# Hej\nVälkommen.", "en": "# Hi\nWelcome."}}, replay="harmless"
    ),
    "training POST /me/enrolments/{session_id}": Example(
        empty,
        path={"session_id": lambda seeded: seeded.training.upcoming_session(open=True)},
        replay="harmless",
    ),
    "training POST /me/enrolments/{session_id}/withdraw": Example(
        lambda _: {"mistake": True},
        path={
            "session_id": lambda seeded: seeded.training.own_session(
                seeded.training.upcoming_session(unit="1281")
            )
        },
        replay="harmless",
    ),
    "training PUT /me/introduction": Example(lambda _: {"is_completed": True}, replay="harmless"),
    "training GET /members/{member_id}/courses": Example(
        path={"member_id": lambda seeded: seeded.member_id}
    ),
    "training POST /members/{member_id}/offers/withdraw": Example(
        lambda _: {"kind": "member_education"},
        path={"member_id": lambda seeded: seeded.member_id},
        replay="harmless",
    ),
    "training POST /obligations/open": Example(
        lambda seeded: {
            "unit": seeded.home,
            "kind": "digital_introduction",
            "joined_before": str(RECENT),
            "most": 1000,
        },
        replay="harmless",
    ),
    "training POST /offers": Example(
        lambda seeded: {"offers": [_offer(seeded)]},
        samples={"replaces": [str(uuid4())]},
        replay="harmless",
    ),
    "training POST /offers/batch": Example(
        lambda seeded: {"items": [_offer(seeded)]}, replay="harmless"
    ),
    "training POST /offers/withdraw": Example(
        lambda seeded: {"offer_ids": [seeded.training.offer()]}, replay="harmless"
    ),
    "training POST /sessions": Example(_session, conflict={"capacity": 5}),
    "training PATCH /sessions/{session_id}": Example(
        lambda _: {
            "starts_at": f"{RECENT}T17:00:00Z",
            "ends_at": f"{RECENT}T20:00:00Z",
            "municipality": "1281",
            "address": "Stadsbiblioteket",
            "link": "https://example.se/annan",
            "capacity": 9_000,
        },
        path={"session_id": lambda seeded: seeded.training.session()},
        replay="harmless",
    ),
    "training POST /sessions/{session_id}/cancel": Example(
        lambda _: {"reason": "illness"},
        path={"session_id": lambda seeded: seeded.training.session()},
        conflict={"reason": "weather"},
    ),
    "training POST /sessions/{session_id}/completions": Example(
        _completion, conflict={"completed_on": str(TODAY - timedelta(days=1))}
    ),
    "training POST /sessions/{session_id}/nobody-completed": Example(
        lambda _: {"nobody_completed": True},
        path={"session_id": lambda seeded: seeded.training.session()},
        replay="harmless",
    ),
    "training POST /sessions/{session_id}/report": Example(_report, replay="harmless"),
    "training POST /sessions/{session_id}/enrolments": Example(_enrolment, replay="harmless"),
    "training POST /sessions/{session_id}/enrolments/{member_id}/withdraw": Example(
        lambda _: {"mistake": True},
        path={"member_id": lambda seeded: seeded.training.participant()},
        replay="harmless",
    ),
}

"""One valid request for each route, and the test data that those requests need.

When you add a route, add its body to `BODIES` and any new path parameter to `IN_PATHS`. The
contract tests then cover the route automatically, and they fail if an entry is missing.
"""

from base64 import b64encode
from collections.abc import Callable
from dataclasses import asdict
from datetime import timedelta
from functools import cached_property, partial
from random import choices
from string import ascii_lowercase
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra import clock
from infra.config import SERVICES
from infra.security.auth import Tokens
from infra.security.caller import Person
from infra.security.secrets import Secrets
from services.membership.units.organisation_file import reference_units
from tests.access.authenticator import Authenticator
from tests.access.conftest import Device
from tests.access.people import Member, ok, signed_in
from tests.attacks.officers import other_browser
from tests.contract.api import HEADERS, Api, Operation
from tests.mail.stored import key_sent_to
from tests.support import people
from tests.support.answer_links import consultation_key, panel_tokens
from tests.support.process import TOKEN_KEY, eventually
from tests.support.secret_mail import address_code_sent_to, code_sent_to, joining_code_sent_to
from tests.support.uploads import BUSY, WAIT_SECONDS, Uploader

TODAY = clock.today()
TOMORROW = TODAY + timedelta(days=1)
RECENT = TODAY - timedelta(days=10)
EARLIER = TODAY - timedelta(days=20)
LONG_AGO = TODAY - timedelta(days=400)
SOON = clock.rfc3339(clock.now() + timedelta(hours=12))

UNKNOWN_MEMBER = b"Medlemsnr;Betald till\nfinns-inte;2030-12-31\n"
"""A file whose only row is rejected, so that importing it changes nothing in the background."""

Body = dict[str, Any]


class Given:
    """Creates and holds the test data that the contract tests share.

    Most data belongs to `self.home`, a new unit under `self.branch`. The yearly wheel (an annual
    activity plan) belongs to `self.district`.
    """

    def __init__(self, api: Api, branch: str = "1280", district: str = "skane") -> None:
        self.api = api
        self.branch, self.district = branch, district
        self.required: list[str] = []
        self._unsent: dict[str, tuple[dict[str, str], Body | None]] = {}
        self.closed = self.unit()
        path = f"/units/{self.closed}"
        self._done("PATCH", "membership", path, {"on": str(EARLIER), "open": False})
        # Create this unit last. Events arrive in order, so a service that knows this unit also
        # knows that the other one is closed.
        self.home = self.unit()
        self.campaign_id = self.campaign(unit="SE", starts_on=str(LONG_AGO))
        named = {**_workplace(self), "unit": "SE"}
        self.workplace = self._done("POST", "campaign", "/workplaces", named)["name"]
        for op in (op for op in api.operations if str(op) in ASKED_FOR_HOME):
            asked = partial(api.send, op, {"key": "conversations"}, self.body(op))
            eventually(lambda asked=asked: asked().ok, f"{op.service} knows the unit")
        self.member_id = self.member()
        self.officer = self.holder()
        api.person = _person_of(self.officer)
        export = api.operation("membership GET /members/{member_id}/export")
        assert api.send(export, {"member_id": self.officer.member_id}).ok
        self.prospect()
        # The training service marks this member's obligations as overdue within a minute.
        self.overdue_id = self.member(joined_on=str(LONG_AGO))
        self.alike = [self.member(email="familjen@example.se") for _ in range(2)]
        self.task()
        self.mentor_id = self.member()
        mentor = {"member_id": self.mentor_id, "unit": self.home, "role": "mentor"}
        self._done("POST", "membership", "/assignments", {**mentor, "started_on": str(RECENT)})
        willing = {"tasks": True, "posts": True, "consent_at": f"{RECENT}T10:00:00Z"}
        self._done("PUT", "membership", f"/members/{self.mentor_id}/willingness", willing)
        agreed = {"agreed": True}
        self._done("PUT", "membership", f"/members/{self.mentor_id}/union-contact", agreed)
        self.assignment()
        contacts = {"members": [self.member_id, self.mentor_id]}
        self._done("PUT", "membership", f"/units/{district}/harassment-contacts", contacts)
        self.mentorship()
        api.system.settle()
        self.course_id = self.course()
        self.session_id = self.session()
        introduction = self.course(kind="digital_introduction")
        self.offered_id = self.upcoming_session(course_id=introduction)
        self.required.append(self.course_id)
        self.wave()
        self.template_id = self.template()
        self.wheel_id = self.wheel()
        self.entry_id = self.entry()
        # Sign-up requests use this activity, so tests must never cancel it.
        self.activity_id = self.activity()
        self.conference_id = self.conference()
        self.consultation()
        self.policy_input()
        assert api.send(
            api.operation("campaign POST /me/policy-inputs"), body=_own_policy_input(self)
        ).ok
        self._done("POST", "campaign", f"/wheels/{self.wheel_id}/publish", {})
        self.calendar()
        self.area()
        self.visited = self.large_area("visits")
        self.tallied = self.large_area("tally")

    def body(self, op: Operation) -> Body:
        """Return a valid, fully populated request body for the route, with fresh ids."""
        if str(op) not in BODIES:
            pytest.fail(f"Write one good body for {op} into BODIES in {__file__}.")
        return BODIES[str(op)](self)

    def path_values(self, op: Operation) -> dict[str, str]:
        """Return valid path parameters for the route, to be used with `body`."""
        values = IN_PATHS | IN_PATHS_OF.get(str(op), {})
        missing = set(op.in_path) - set(values)
        if missing:
            pytest.fail(f"Write a good value for {missing} of {op} into IN_PATHS in {__file__}.")
        return {name: str(values[name](self)) for name in op.in_path}

    def unsent(self, op: Operation) -> tuple[dict[str, str], Body | None]:
        """Return cached valid path parameters and a body, for building invalid requests.

        The server rejects those requests without storing anything, so the values can be reused.
        """
        if str(op) not in self._unsent:
            body = None if op.body is None else self.body(op)
            self._unsent[str(op)] = self.path_values(op), body
        return self._unsent[str(op)]

    def query(self, op: Operation) -> dict[str, str]:
        """Return valid query parameters for the route. `unit` defaults to `self.home`."""
        good = {"unit": self.home, "goal": "conversations"} | QUERY_OF.get(str(op), {})
        if op.path == "/unsubscribe":
            good["key"] = self.unsubscribe_key
        return {name: value for name, value in good.items() if name in op.query}

    def unit(self) -> str:
        """Create an association and return its code."""
        body = {**_unit(self), "on": str(EARLIER)}
        return str(self._done("POST", "membership", "/units", body)["code"])

    def member(self, **changes: Any) -> str:
        """Create a member in the unit `self.home` and return the member's id."""
        body = {**_member(self), **changes}
        return str(self._done("POST", "membership", "/members", body)["id"])

    def known_member(self) -> str:
        """Create a member, wait until all services know about them, and return their id."""
        member_id = self.member()
        self.api.system.settle()
        return member_id

    def former_member(self) -> str:
        """Create a member who has left the party, and return the member's id."""
        member_id = self.member()
        body = {"left_on": str(TODAY), "reason": "own_request"}
        self._done("POST", "membership", f"/members/{member_id}/leave", body)
        return member_id

    def former_mentee(self) -> str:
        """Create a mentee who then leaves the party, and return the member's id."""
        body = _mentorship(self)
        self._done("POST", "membership", "/mentorships", body)
        leaving = {"left_on": str(TODAY), "reason": "own_request"}
        self._done("POST", "membership", f"/members/{body['mentee_id']}/leave", leaving)
        return str(body["mentee_id"])

    def merged_member(self) -> str:
        """Create two members and merge them. Return the id of the merged-away duplicate."""
        member_id = self.member()
        self._done("POST", "membership", f"/members/{member_id}/merge", {"into": self.member()})
        return member_id

    def prospect(self) -> str:
        """Register a new prospect."""
        return str(self._done("POST", "membership", "/prospects", _prospect(self))["id"])

    def ask(self) -> str:
        """Ask a new prospect to join, and return the ask's id."""
        path = f"/prospects/{self.prospect()}/asks"
        return str(self._done("POST", "membership", path, _ask(self))["id"])

    def member_call(self) -> str:
        """Record a call to `self.member_id`, and return the call's id."""
        path = f"/members/{self.member_id}/calls"
        return str(self._done("POST", "membership", path, _member_call(self))["id"])

    def joining_code(self, **changes: Any) -> Body:
        """Send the form for joining, and return the request that confirms it."""
        form = _joining(self) | changes
        assert self.api.system.call("POST", "membership", "/joining", form).ok
        return {"key": form["key"], "code": joining_code_sent_to(self.api.system, form["email"])}

    def application(self) -> str:
        """Apply with a member's address, so that a registrar must decide. Return the id."""
        address = f"{uuid4().hex}@example.se"
        self.member(email=address)
        self._done("POST", "membership", "/joining/confirm", self.joining_code(email=address))
        path = f"/applications?unit={self.home}&limit=500"
        return str(ok(self.api.system.call("GET", "membership", path))["items"][-1]["id"])

    def interest_key(self) -> str:
        """Submit the public interest form and return the key for withdrawing the submission."""
        body = _interest(self)
        assert self.api.system.call("POST", "membership", "/interest", body).ok
        return str(body["key"])

    @cached_property
    def unsubscribe_key(self) -> str:
        """The key of a mailing that has reached the local mailbox."""
        unit, address = self.unit(), f"{uuid4().hex}@example.se"
        self.member(unit=unit, email=address, joined_on=str(RECENT))
        self.api.system.settle()
        self._done("POST", "mail", "/mailings", {"unit": unit, "subject": "Nytt", "text": "Hej."})
        return key_sent_to(self.api.system, address)

    def curious_prospect(self) -> str:
        """Register one prospect via both the public form and the API, and return the id."""
        form = _interest(self) | {"phone": None}
        assert self.api.system.call("POST", "membership", "/interest", form).ok
        person = {name: form[name] for name in ("unit", "name", "phone", "email")}
        return str(self._done("POST", "membership", "/prospects", _prospect(self) | person)["id"])

    def new_import(self) -> str:
        """Announce a file, with a token for `self.home`, and return the import's id."""
        return self._uploader.announce(UNKNOWN_MEMBER, self.home)

    @cached_property
    def reread_import(self) -> str:
        """An import for requests that read its file again."""
        return self._uploader.upload(UNKNOWN_MEMBER, self.home)

    @cached_property
    def read_import(self) -> str:
        """An import for requests that preview it."""
        return self._uploader.upload(UNKNOWN_MEMBER, self.home)

    @cached_property
    def previewed_import(self) -> str:
        import_id = self._uploader.upload(UNKNOWN_MEMBER, self.home)
        self._uploader.preview(import_id)
        return import_id

    def settle_imports(self) -> None:
        """Wait until no job works on an import."""
        op = self.api.operation("membership GET /imports")
        eventually(
            lambda: all(each["status"] not in BUSY for each in self.api.listed(op)),
            "imports rest",
            WAIT_SECONDS,
        )

    @property
    def _uploader(self) -> Uploader:
        return Uploader(self.api.system.running["membership"], self.api.token(unit=self.home))

    def task(self) -> str:
        """Create an unassigned task and return its id."""
        return str(self._done("POST", "membership", "/tasks", _task(self))["id"])

    def own_task(self) -> str:
        """Let the officer take a new task, and return the assignment's id."""
        op, task_id = self.api.operation("membership POST /me/tasks"), self.task()
        held = self.api.send(op, body={"task_id": task_id}).json()["held"]
        return str(next(each["id"] for each in held if each["task_id"] == task_id))

    def assignment(self) -> str:
        """Assign an elected role to `self.member_id` and return the assignment's id."""
        return str(self._done("POST", "membership", "/assignments", _assignment(self))["id"])

    def mentorship(self) -> str:
        """Create a mentorship and return its id."""
        return str(self._done("POST", "membership", "/mentorships", _mentorship(self))["id"])

    def wave(self) -> str:
        """Create an open survey round (a panel wave) and return its id."""
        return str(self._done("POST", "membership", "/panel/waves", _wave(self))["id"])

    def token(self, wave_id: str) -> str:
        """Invite one member to a survey round and return the invitation token."""
        path = f"/panel/waves/{wave_id}/invitations"
        self._done("POST", "membership", path, {"seed": 1, "size": 1})
        (token,) = panel_tokens(self.api.system.running["membership"], wave_id).values()
        return token

    def follow_up(self) -> str:
        """Create a follow-up agreement and return its id."""
        return str(self._done("POST", "membership", "/follow-ups", _follow_up(self))["id"])

    def conversation(self) -> str:
        """Log a new conversation report."""
        return str(self._done("POST", "campaign", "/conversations", _conversation(self))["id"])

    def visit(self) -> str:
        """Create a visit and return its id."""
        return str(self._done("POST", "campaign", "/visits", _visit(self))["id"])

    def tally(self) -> str:
        """Create a tally and return its id."""
        path = f"/areas/{self.tallied['area_id']}/tallies"
        return str(self._done("POST", "campaign", path, _tally(self))["id"])

    def offer(self, **changes: Any) -> str:
        """Offer a training course to `self.member_id` and return the offer's id."""
        body = {**_offer(self), **changes}
        return str(self._done("POST", "training", "/offers", body)["id"])

    def course(self, **changes: Any) -> str:
        """Create a course and return its id."""
        return str(self._done("POST", "training", "/courses", _course(self) | changes)["id"])

    def session(self) -> str:
        """Create a course session that started ten days ago, and return its id."""
        return str(self._done("POST", "training", "/sessions", _session(self))["id"])

    def upcoming_session(self, **changes: Any) -> str:
        """Create a course session that starts tomorrow, and return its id."""
        times = {"starts_at": f"{TOMORROW}T16:00:00Z", "ends_at": f"{TOMORROW}T19:00:00Z"}
        body = {**_session(self), **times, "starts_on": str(TOMORROW), "open": False}
        return str(self._done("POST", "training", "/sessions", body | changes)["id"])

    def own_session(self, session_id: str) -> str:
        """Enrol the signed-in member in the session, and return its id."""
        body = {"member_ids": [self.officer.member_id]}
        self._done("POST", "training", f"/sessions/{session_id}/enrolments", body)
        return session_id

    def participant(self) -> str:
        """Enrol a new member in the shared course session and return the member's id."""
        body, path = _enrolment(self), f"/sessions/{self.session_id}/enrolments"
        return str(self._done("POST", "training", path, body)["items"][0]["member_id"])

    def completion(self) -> str:
        """Record that `self.member_id` completed a new course. Return the completion's id."""
        course = {**_course(self), "required": [], "always_open": True}
        path = f"/sessions/{self._done('POST', 'training', '/courses', course)['id']}/completions"
        body = {"id": str(uuid4()), "member_id": self.member_id, "completed_on": str(TODAY)}
        return str(self._done("POST", "training", path, body)["id"])

    def conference(self) -> str:
        """Return the id of the year's conference, creating the conference if needed."""
        found = self.api.system.call("GET", "campaign", f"/conferences/{RECENT.year}")
        if found.ok:
            return str(found.json()["activity_id"])
        body = {**_activity(self), "unit": "SE", "kind": "conference"}
        return str(self._done("POST", "campaign", "/activities", body)["id"])

    def consultation(self, **changes: Any) -> str:
        """Create an open consultation and return its id."""
        body = {**_consultation(self), **changes}
        consultation_id = str(self._done("POST", "campaign", "/consultations", body)["id"])
        self.api.respondents[consultation_id] = self.member_id
        return consultation_id

    def policy_input(self) -> str:
        """Create a policy input and return its id."""
        return str(self._done("POST", "campaign", "/policy-inputs", _policy_input(self))["id"])

    def activity(self, **changes: Any) -> str:
        """Create an ongoing activity and return its id."""
        return str(self._done("POST", "campaign", "/activities", _activity(self) | changes)["id"])

    def held_activity(self) -> str:
        """Create an activity with recorded attendance and return its id."""
        activity_id = self.activity()
        path = f"/activities/{activity_id}/attendance"
        self._done("POST", "campaign", path, _attendance(self))
        return activity_id

    def signup(self) -> str:
        """Sign up a new member for the shared activity and return the sign-up's id."""
        path = f"/activities/{self.activity_id}/signups"
        return str(self._done("POST", "campaign", path, _signup(self))["id"])

    def own_signup(self) -> str:
        """Sign the officer up for a new activity, and return the sign-up's id."""
        op = self.api.operation("campaign POST /me/signups")
        return str(self.api.send(op, body=self.body(op)).json()["id"])

    def own_conversation(self) -> str:
        """Report a conversation as the officer, and return the report's id."""
        op = self.api.operation("campaign POST /me/conversations")
        return str(self.api.send(op, body=self.body(op)).json()["id"])

    @cached_property
    def evening_id(self) -> str:
        return str(self.link()["id"])

    def template(self) -> str:
        """Create a private activity template and return its id."""
        return str(self._done("POST", "campaign", "/templates", _template(self))["id"])

    def wheel(self) -> str:
        """Create an empty yearly wheel and return its id."""
        return str(self._done("POST", "campaign", "/wheels", _wheel(self))["id"])

    def entry(self) -> str:
        """Add an entry to the shared yearly wheel and return its id."""
        path = f"/wheels/{self.wheel_id}/entries"
        return str(self._done("POST", "campaign", path, _entry(self))["id"])

    def calendar(self) -> str:
        """Create a calendar feed for the unit `self.home` and return its id."""
        path = f"/units/{self.home}/calendar"
        return str(self._done("POST", "campaign", path, _calendar(self))["id"])

    def link(self) -> Body:
        """Create a volunteer link and return it, including its key."""
        return self._done("POST", "access", "/links", _link(self))

    def key_to_answer(self) -> str:
        """Create a link that lets `self.member_id` answer a consultation. Return its key."""
        access = self.api.system.running["access"]
        return consultation_key(access, self.consultation(), self.member_id)

    def cookie(self) -> str:
        """Sign in with a new volunteer link and return the session cookie."""
        body = {"key": self.link()["key"], "id": str(uuid4())}
        response = self.api.system.call("POST", "access", "/sessions", body)
        return str(response.headers["Set-Cookie"].partition(";")[0])

    def device(self) -> str:
        """Sign in with a new volunteer link and return the id of a sign-in session."""
        self.cookie()
        devices = self.api.system.call("GET", "access", f"/sessions?unit={self.home}").json()
        return str(devices["items"][0]["id"])

    def holder(self) -> Member:
        """Return a new study organiser in `self.home`, who has signed in with a passkey."""
        return signed_in(self.api.system, "study_organiser", self.home)

    def setup_key(self) -> str:
        """Return the key of a new member's invitation."""
        body = {"member_id": self.member()}
        return str(self._done("POST", "access", "/invitations/setup", body)["key"])

    def other_session(self) -> str:
        """Sign the officer in from another browser, and return the session's id."""
        browser = other_browser(self.officer)
        ok(browser.use_passkey())
        return str(_person_of(browser).session_id)

    def other_passkey(self) -> str:
        """Register another passkey for the officer, and return its id."""
        op = self.api.operation("access POST /me/passkeys")
        return str(self.api.send(op, body=self.body(op)).json()["id"])

    def area(self) -> str:
        """Create an unassigned area and return its id."""
        return str(self._done("POST", "campaign", "/areas", _area(self))["id"])

    def assigned_area(self) -> str:
        """Create an area, assign it, and return the area's id."""
        area_id = self.area()
        self._done("POST", "campaign", f"/areas/{area_id}/assignments", _area_assignment(self))
        return area_id

    def large_area(self, mode: str) -> Body:
        """Create and assign an area of 100,000 households, and return the assignment."""
        area = {**_area(self), "households": 100_000}
        path = f"/areas/{self._done('POST', 'campaign', '/areas', area)['id']}/assignments"
        return self._done("POST", "campaign", path, {**_area_assignment(self), "mode": mode})

    def own_workplace(self) -> str:
        return str(self._done("POST", "campaign", "/workplaces", _workplace(self))["id"])

    def campaign(self, **changes: Any) -> str:
        """Create a campaign and return its id."""
        body = {**_campaign(self), **changes}
        return str(self._done("POST", "campaign", "/campaigns", body)["id"])

    def aim(self) -> None:
        """Set a conversation target for the branch, so that tests can split the target."""
        self._done("PUT", "metrics", f"/targets/conversations/2031/{self.branch}", {"target": 1000})

    def target_change(self) -> None:
        """Leave a change in the party's history, and the targets as they were."""
        path = f"/targets/members_welcomed/{TODAY.year}/SE"
        self._done("PUT", "metrics", path, {"target": 1, "local": True})
        assert self.api.system.call("DELETE", "metrics", f"{path}?local=true").ok

    def invitation(self) -> str:
        """Invite `self.member_id` to a meeting, and return the message's id."""
        return str(self._done("POST", "mail", "/invitations", _invitation(self))["id"])

    def snapshot(self, **changes: object) -> str:
        """Create a snapshot and return its id."""
        return str(self._done("POST", "metrics", "/snapshots", _snapshot(self) | changes)["id"])

    def _done(self, method: str, service: str, path: str, body: Body) -> Body:
        response = self.api.system.call(method, service, path, body)
        assert response.status_code in (200, 201), response.text
        found: Body = response.json()
        return found


def _draft(given: Given) -> Body:
    return {"unit": given.home, "subject": "Höstens program", "text": "Kom på torsdag."}


def _mailing(given: Given) -> Body:
    return {"id": str(uuid4()), **_draft(given), "member_list": "new"}


def _invitation(given: Given) -> Body:
    about = {"kind": "meeting", "about_id": given.activity_id, "text": "Ta med en vän."}
    audience = {"unit": given.home, "member_list": "all", "member_ids": [given.member_id]}
    return {"id": str(uuid4()), **about, **audience}


def _mail_template(_: Given) -> Body:
    return {"subject": "Snart: {{ title }}", "text": "{{ details }}"}


def _unit(given: Given) -> Body:
    code = f"{given.branch}-{uuid4().hex[:12]}"
    return {
        "code": code,
        "name": "Kontraktet",
        "kind": "association",
        "parent": given.branch,
        "population": 10,
        "on": str(RECENT),
    }


def _word(_: Given) -> Body:
    return {"kind": "interest", "word": uuid4().hex, "label": "Ett nytt ord"}


def _edition(_: Given) -> Body:
    return {"national": True, "units": [asdict(unit) for unit in reference_units()]}


def _member(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "joined_on": str(RECENT),
        "source": "digital",
        "recruited_by": "m-1",
        **people.somebody(),
        "birth_date": "1980-01-02",
        "union": {
            "organisation": "Kommunal",
            "official": True,
            "consent_at": f"{RECENT}T10:00:00Z",
        },
        "interests": ["skola"],
        "competences": ["ekonomi"],
        "affiliations": ["s-kvinnor"],
        "paid_until": str(TODAY),
    }


def _prospect(given: Given) -> Body:
    person = people.somebody()
    consent = {"consent_at": f"{RECENT}T10:00:00Z"}
    return {
        "id": str(uuid4()),
        "unit": given.home,
        **consent,
        "source": "conversation",
        "interests": ["skola"],
        "conversation_id": str(uuid4()),
        "activity_id": str(uuid4()),
        "name": "Nyfiken Nilsson",
        "email": person["email"],
        "phone": person["phone"],
        "union": {"organisation": "Kommunal", "official": True, **consent},
        "birth_year": {"year": 1990, **consent},
    }


def _ask(_: Given) -> Body:
    return {"id": str(uuid4()), "asked_on": str(TODAY), "by": "v-1", "answer": "later"}


def _member_call(_: Given) -> Body:
    return {"id": str(uuid4()), "called_on": str(TODAY), "answer": "will_pay"}


def _assignment(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "member_id": given.member_id,
        "unit": given.home,
        "role": "elected_post",
        "title": _letters_only(),
        "sphere": "party",
        "area": "Rosengård",
        "question": "skola",
        "started_on": str(RECENT),
        "mandate_until": str(TOMORROW),
    }


def _mentorship(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "mentor_id": given.mentor_id,
        "mentee_id": given.member(),
        "unit": given.home,
        "started_on": str(RECENT),
    }


def _task(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "title": "Språkkafé",
        "interests": ["skola"],
    }


def _wave(_: Given) -> Body:
    return {
        "id": str(uuid4()),
        "name": "Våren",
        "opens_on": str(RECENT),
        "closes_on": str(TOMORROW),
        "sample": 1000,
    }


def _panel_answer(given: Given) -> Body:
    return {
        "token": given.token(given.wave()),
        "participated": True,
        "rewarding": 4,
        "voice_matters": 5,
        "influence_local": 3,
        "influence_regional": 2,
        "influence_national": 1,
    }


def _follow_up(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "agreed_on": str(RECENT),
        "until": str(TOMORROW),
        "text": "Två besök i höst.",
    }


def _conversation(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "arena": "door",
        "held_on": str(RECENT),
        "count": 3,
        "campaign_id": given.campaign_id,
        "topics": ["skola"],
        "logged_by": "test",
        "workplace": given.workplace,
    }


def _activity(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "kind": "campaign_week",
        "title": "Kampanjvecka",
        "mode": "hybrid",
        "place": "Folkets hus",
        "link": "https://mote.example.se/kampanj",
        **_times(given),
        "open": True,
        "limit": 1000,
        "entry_id": given.entry_id,
        "template_id": given.template_id,
        "leader": {"group": "parliament"},
        "partners": ["lo"],
        "other_partners": ["Idrottsföreningen"],
    }


def _activity_change(given: Given) -> Body:
    fixed = ("id", "unit", "kind", "template_id")
    changed = {name: value for name, value in _activity(given).items() if name not in fixed}
    return {**changed, "title": "Valvecka", "ends_at": f"{TOMORROW}T20:00:00Z"}


def _times(_: Given) -> Body:
    return {"starts_at": f"{RECENT}T16:00:00Z", "ends_at": f"{TOMORROW}T19:00:00Z"}


def _signup(given: Given) -> Body:
    return {"id": str(uuid4()), "member_id": given.known_member(), "remote": False}


def _attendance(given: Given) -> Body:
    return {"members": [given.member_id], "guests": 3, "held_on": str(RECENT)}


def _template(given: Given) -> Body:
    return {"unit": given.home, "kind": "theme_meeting", **_version(given)}


def _version(_: Given) -> Body:
    return {
        "id": str(uuid4()),
        "title": "Öppet möte om skolan",
        "material": "# Så gör ni",
        "links": [{"title": "Affisch", "url": "https://example.se/affisch"}],
    }


def _review(given: Given) -> Body:
    fields = {"version": 1, "grade": 4, "text": "Många kom.", "tried_on": str(RECENT)}
    return {"unit": given.home, **fields}


def _wheel(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "unit": given.district,
        "title": "Årshjul",
        "starts_on": str(RECENT),
        "ends_on": str(TOMORROW),
        "phases": [{"name": "Lyssna", "from": str(RECENT), "to": str(TODAY)}],
    }


def _entry_change(given: Given) -> Body:
    days = {"from": str(RECENT), "to": str(TODAY)}
    return {"title": "Temakväll", "version": 1, "withdrawn": False, **days}


def _entry(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "template_id": given.template_id,
        "version": 1,
        "title": "Temamöte",
        "phase": "Lyssna",
        "from": str(RECENT),
        "to": str(TODAY),
        "units": [given.branch],
    }


def _adaptation(given: Given) -> Body:
    texts = {name: value for name, value in _version(given).items() if name != "id"}
    return {**texts, "from": str(RECENT), "to": str(TODAY), "dropped": True}


def _calendar(_: Given) -> Body:
    return {"id": str(uuid4())}


def _topics(_: Given) -> Body:
    return {"words": ["".join(choices(ascii_lowercase, k=20))]}


def _consultation(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "question": "Vad är viktigast?",
        "options": ["Skolan", "Vården"],
        "units": [given.home],
        "opens_at": f"{RECENT}T10:00:00Z",
        "closes_at": f"{TODAY + timedelta(days=30)}T10:00:00Z",
    }


def _consultation_answer(_: Given) -> Body:
    return {"id": str(uuid4()), "option": 0}


def _own_policy_input(_: Given) -> Body:
    return {"id": str(uuid4()), "topic": "skola", "text": "Mindre klasser."}


def _policy_input(given: Given) -> Body:
    units = {"unit": given.home, "to_unit": given.home}
    return {**_own_policy_input(given), **units, "from": "conversation"}


def _area(given: Given) -> Body:
    ring = [[13.0, 55.59], [13.01, 55.59], [13.01, 55.6], [13.0, 55.59]]
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "name": "Rosengård",
        "polygon": {"type": "Polygon", "coordinates": [ring]},
        "households": 200,
        "entrances": [{"label": "12 A", "floors": 3, "doors": 4}],
        "exclusive": False,
        "campaign_id": given.campaign_id,
        "mode": "tally",
    }


def _election_district(given: Given) -> Body:
    ring = [[374000, 6163000], [375000, 6163000], [375000, 6164000], [374000, 6163000]]
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "name": "Möllevången N",
        "households": 800,
        "geometry": {"type": "Polygon", "coordinates": [ring]},
    }


def _area_assignment(_: Given) -> Body:
    return {"id": str(uuid4()), "assignee": "test", "until": SOON, "mode": "visits"}


def _hand_out(given: Given) -> Body:
    given.area()
    return {**_area_assignment(given), "unit": given.home}


def _visit(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "area_id": given.visited["area_id"],
        "assignment_id": given.visited["id"],
        "household": str(uuid4()),
        "visited_at": clock.rfc3339(clock.now()),
        "outcome": "conversation",
        "topics": ["skola"],
    }


def _tally(_: Given) -> Body:
    numbers = {"no_answer": 4, "declined": 3, "return_later": 2, "conversation": 1}
    return {"id": str(uuid4()), "on": str(TODAY), **numbers, "topics": ["skola"]}


def _campaign(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "unit": given.home,
        "name": "Höstens samtal",
        "method": "door_knocking",
        "starts_on": str(EARLIER),
        "ends_on": str(TOMORROW),
        "topics": ["skola", "vård"],
        "text": "Fråga vad som är viktigt.",
    }


def _workplace(given: Given) -> Body:
    return {"id": str(uuid4()), "unit": given.home, "name": f"Sjukhuset {_letters_only()}"}


def _offer(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "member_id": given.member_id,
        "session_id": given.offered_id,
        "offered_on": str(TODAY),
        "via": "telefon",
    }


def _course(given: Given) -> Body:
    about = {
        "kind": "academy",
        "title": "Akademi",
        "unit": given.home,
        "link": "https://example.se/kurs",
    }
    return {"id": str(uuid4()), **about, "required": given.required, "always_open": False}


def _session(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "course_id": given.course_id,
        "unit": given.home,
        "starts_on": str(RECENT),
        "starts_at": f"{RECENT}T16:00:00Z",
        "ends_at": f"{RECENT}T19:00:00Z",
        "mode": "hybrid",
        "place": "1280",
        "address": "Folkets hus, Norra Skolgatan 10",
        "link": "https://example.se/kurs",
        "capacity": 10_000,
    }


def _enrolment(given: Given) -> Body:
    return {"member_ids": [given.known_member()]}


def _completion(given: Given) -> Body:
    return {"id": str(uuid4()), "member_id": given.participant(), "completed_on": str(TODAY)}


def _completions(given: Given) -> Body:
    return {"items": [{**_completion(given), "session_id": given.session_id}]}


def _snapshot(given: Given) -> Body:
    return {"id": str(uuid4()), "unit": given.home, "year": LONG_AGO.year}


def _letters_only() -> str:
    """Return a unique string without digits, so that it cannot look like a phone number."""
    return uuid4().hex.translate(str.maketrans("0123456789", "ghijklmnop"))


def _letters(_: Given) -> Body:
    return {"ids": [str(uuid4())]}


def _break_down(given: Given) -> Body:
    given.aim()
    return {"by": "even", "fixed": [{"unit": given.home, "target": 5}], "preview": False}


def _interest(given: Given) -> Body:
    return {
        "id": str(uuid4()),
        "key": uuid4().hex,
        "unit": given.home,
        "wish": "know_more",
        "name": "Kim Öst",
        "phone": f"+4670{uuid4().int % 10**7:07}",
        "email": f"{uuid4().hex}@example.se",
        "consent": True,
        "activity_id": given.activity_id,
    }


def _joining(given: Given) -> Body:
    return {
        "key": uuid4().hex,
        "unit": given.home,
        "name": "Kim Väst",
        "email": f"{uuid4().hex}@example.se",
        "phone": f"+4670{uuid4().int % 10**7:07}",
        "language": "sv",
        "protected": False,
        "consent": True,
        "source": "digital",
        "interest_key": uuid4().hex,
    }


def _link(given: Given) -> Body:
    until = f"{TODAY + timedelta(days=30)}T20:00:00Z"
    about = {"unit": given.home, "until": until, "devices": 3}
    return {"id": str(uuid4()), **about}


def _own_evening(given: Given) -> Body:
    """A member can add only a few phones, so this is always the same one."""
    return {"link_id": given.evening_id, "device_id": given.campaign_id}


def _own_conversation(_: Given) -> Body:
    report = {"arena": "own_network", "held_on": str(TODAY), "count": 1, "topics": ["skola"]}
    return {"id": str(uuid4()), **report}


def _signed_in(path: str, given: Given) -> Body:
    HEADERS[f"access POST {path}"] = {"Cookie": given.cookie()}
    return {}


def _person_of(member: Member) -> Person:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    return tokens.caller(f"Bearer {member.session()['token']}").require_person()


def _own_leave(given: Given) -> Body:
    given.api.stand_ins["membership POST /me/leave"] = Person(UUID(given.member()), uuid4())
    return {}


def _new_address(given: Given) -> Body:
    given.api.stand_ins["membership POST /me/address"] = Person(UUID(given.member()), uuid4())
    return {"email": f"{uuid4().hex}@example.se"}


def _address_code(given: Given) -> Body:
    api, name, body = given.api, "membership POST /me/address", _new_address(given)
    assert api.send(api.operation(name), body=body).ok
    api.stand_ins[f"{name}/confirm"] = api.stand_ins[name]
    return {"code": address_code_sent_to(api.system, body["email"])}


def _send_cookies(path: str, browser: Device) -> None:
    cookies = "; ".join(f"{each.name}={each.value}" for each in browser.http.cookies)
    HEADERS[f"access POST {path}"] = {"Cookie": cookies}


def _person_token(given: Given) -> Body:
    _send_cookies("/me/token", given.officer)
    return {"unit": given.home, "is_active": True}


def _mailed_code(given: Given) -> Body:
    member = Member(given.api.system, given.home)
    ok(member.post("/access/sign-in/code", {"email": member.email}))
    _send_cookies("/sign-in/code/verify", member)
    return {"code": code_sent_to(member.system, member.email), "member_id": member.member_id}


def _passkey_answer(given: Given) -> Body:
    options = ok(given.officer.post("/access/sign-in/passkey/options"))["options"]
    return {"credential": given.officer.authenticator.get(options), "is_own_device": True}


def _new_passkey(given: Given, path: str, body: Body) -> Body:
    options = given.api.send(given.api.operation(f"access POST {path}"), body=body).json()
    authenticator = Authenticator(given.officer.authenticator.origin)
    return {**body, "credential": authenticator.create(options["options"])}


def _acceptance(given: Given) -> Body:
    invitation = {"key": given.setup_key()}
    return {**_new_passkey(given, "/invitations/preview", invitation), "is_own_device": True}


BODIES: dict[str, Callable[[Given], Body]] = {
    **{
        f"{service} POST /dead-letters/{verb}": _letters
        for service in SERVICES
        for verb in ("retry", "discard")
    },
    **{
        f"{service} POST /events/revoke": lambda _: {
            "subscriber": "former",
            "issued_before": "2024-05-06T10:00:00Z",
        }
        for service in SERVICES
    },
    "membership POST /units": _unit,
    "membership PATCH /units/{code}": lambda given: {
        "on": str(RECENT),
        "name": "Nytt namn",
        "parent": given.branch,
        "open": False,
    },
    "membership POST /units/editions": _edition,
    "membership POST /vocabulary": _word,
    "membership POST /imports": lambda given: {
        "id": str(uuid4()),
        "unit": given.home,
        "name": "medlemmar.csv",
        "size": len(UNKNOWN_MEMBER),
    },
    "membership POST /imports/{import_id}/parts": lambda _: {
        "offset": 0,
        "content": b64encode(UNKNOWN_MEMBER).decode(),
    },
    "membership POST /imports/{import_id}/read": lambda _: {
        "sheet": "Medlemmar",
        "header_row": 1,
        "encoding": "utf-8-sig",
    },
    "membership POST /imports/{import_id}/preview": lambda _: {
        "fields": ["member_number", "paid_until"],
        "date_order": "dmy",
    },
    "membership POST /imports/{import_id}/apply": lambda _: {"ended": 0},
    "membership POST /members": _member,
    "membership POST /members/batch": lambda given: {"items": [_member(given)]},
    "membership POST /members/search": lambda given: {"name": "Öberg", "unit": given.home},
    "membership POST /names/search": lambda given: {
        "unit": given.home,
        "members": [given.member_id],
    },
    "membership POST /member-list/search": lambda given: {"name": "Öberg", "unit": given.home},
    "membership POST /call-list/search": lambda given: {"name": "Öberg", "unit": given.home},
    "membership PATCH /members/{member_id}": lambda _: {
        "interests": ["vård"],
        "competences": ["juridik"],
        "recruited_by": "m-2",
        "paid_until": str(TOMORROW),
    },
    "membership POST /members/{member_id}/rejoin": lambda given: {
        "unit": given.home,
        "joined_on": str(TODAY),
        "source": "digital",
    },
    "membership POST /members/{member_id}/leave": lambda _: {
        "left_on": str(TODAY),
        "reason": "unpaid",
    },
    "membership POST /members/{member_id}/leave/void": lambda _: {"left_on": str(TODAY)},
    "membership POST /members/{member_id}/correct": lambda given: {
        "unit": given.home,
        "joined_on": str(EARLIER),
        "source": "union",
        "left_on": str(RECENT),
        "reason": "unpaid",
    },
    "membership POST /members/{member_id}/erase": lambda _: {},
    "membership POST /members/{member_id}/transfer": lambda given: {
        "unit": given.branch,
        "on": str(TODAY),
    },
    "membership POST /members/{member_id}/merge": lambda given: {"into": given.member()},
    "membership POST /members/{member_id}/merge/void": lambda _: {},
    "membership POST /duplicates/dismiss": lambda given: {
        "first": given.member(),
        "second": given.member(),
    },
    "membership POST /duplicates/dismiss/void": lambda given: {
        "first": given.member(),
        "second": given.member(),
    },
    "membership POST /prospects": _prospect,
    "membership PATCH /prospects/{prospect_id}": lambda _: {"interests": ["skola"]},
    "membership POST /prospects/{prospect_id}/asks": _ask,
    "membership POST /prospects/{prospect_id}/erase": lambda _: {},
    "membership POST /assignments": _assignment,
    "membership POST /assignments/{assignment_id}/end": lambda _: {"ended_on": str(TODAY)},
    "membership POST /assignments/{assignment_id}/void": lambda _: {},
    "membership POST /mentorships": _mentorship,
    "membership POST /mentorships/{mentorship_id}/end": lambda _: {"ended_on": str(TODAY)},
    "membership PATCH /me": lambda _: {
        "phone": "070-174 06 05",
        "street": "Provgatan 1",
        "postal_code": "211 20",
        "city": "Malmö",
        "language": "sv",
        "interests": ["vård"],
        "competences": ["juridik"],
    },
    "membership PUT /me/willingness": lambda _: {"tasks": True, "posts": True},
    "membership POST /me/tasks": lambda given: {"task_id": given.task()},
    "membership POST /me/tasks/{assignment_id}/end": lambda _: {},
    "membership POST /me/address": _new_address,
    "membership POST /me/address/confirm": _address_code,
    "membership POST /me/leave": _own_leave,
    "membership POST /tasks": _task,
    "membership PATCH /tasks/{task_id}": lambda _: {"title": "Läxhjälp", "interests": ["studier"]},
    "membership POST /tasks/{task_id}/withdraw": lambda _: {},
    "membership PUT /assignments/{assignment_id}/evaluation": lambda _: {
        "grade": 4,
        "experience": "Två timmar i veckan räckte.",
    },
    "membership POST /members/{member_id}/calls": _member_call,
    "membership POST /member-calls/{call_id}/void": lambda _: {},
    "membership POST /asks/{ask_id}/void": lambda _: {},
    "training POST /members/{member_id}/offers/withdraw": lambda _: {"kind": "member_education"},
    "membership PUT /members/{member_id}/gender": lambda _: {"gender": "woman"},
    "membership PUT /units/{code}/harassment-contacts": lambda given: {
        "members": [given.member_id, given.mentor_id]
    },
    "membership POST /me/harassment-reports": lambda given: {
        "id": str(uuid4()),
        "unit": given.district,
        "text": "Det som hände.",
    },
    "membership PUT /members/{member_id}/willingness": lambda _: {
        "tasks": True,
        "posts": True,
        "consent_at": f"{RECENT}T10:00:00Z",
    },
    "membership POST /panel/waves": _wave,
    "membership POST /panel/waves/{wave_id}/invitations": lambda _: {"seed": 1, "size": 1},
    "membership POST /panel/waves/{wave_id}/close": lambda _: {},
    "membership POST /panel/answers": _panel_answer,
    "membership POST /units/{code}/commitments/{commitment}": lambda _: {
        "fulfilled_on": str(RECENT)
    },
    "membership POST /units/{code}/commitments/{commitment}/void": lambda _: {
        "fulfilled_on": str(RECENT)
    },
    "membership POST /follow-ups": _follow_up,
    "membership POST /follow-ups/{follow_up_id}/reopen": lambda _: {},
    "membership POST /follow-ups/{follow_up_id}/void": lambda _: {},
    "membership POST /follow-ups/{follow_up_id}/end": lambda _: {"ended_on": str(TODAY)},
    "campaign POST /campaigns": _campaign,
    "campaign PATCH /campaigns/{campaign_id}": lambda _: {
        "name": "Vinterns samtal",
        "ends_on": str(TOMORROW),
        "topics": ["skola"],
    },
    "campaign POST /campaigns/{campaign_id}/end": lambda _: {"ended_on": str(TODAY)},
    "campaign PUT /campaigns/{campaign_id}/goals/{unit}": lambda _: {"target": 5},
    "campaign PUT /guides/{word}": lambda _: {
        "title": "Mentor",
        "text": "Du följer en ny medlem.",
        "title_en": "Mentor",
        "text_en": "You accompany a new member.",
    },
    "campaign POST /workplaces": _workplace,
    "campaign PATCH /workplaces/{workplace_id}": lambda given: {"name": _workplace(given)["name"]},
    "campaign PATCH /topics/{word}": lambda _: {"retired": False},
    "membership PUT /members/{member_id}/union-contact": lambda _: {"agreed": False},
    "membership PUT /me/union-contact": lambda _: {"agreed": True},
    "campaign POST /conversations": _conversation,
    "campaign POST /conversations/batch": lambda given: {"items": [_conversation(given)]},
    "campaign POST /conversations/{conversation_id}/void": lambda _: {"reason": "mistake"},
    "campaign POST /activity-kinds": lambda _: {
        "word": uuid4().hex.translate(str.maketrans("0123456789", "ghijklmnop")),
        "label": "Ett nytt slag",
    },
    "campaign POST /activities": _activity,
    "campaign PATCH /activities/{activity_id}": _activity_change,
    "campaign POST /activities/series": lambda given: (
        _activity(given) | {"every": "week", "count": 2}
    ),
    "campaign PATCH /activities/{activity_id}/series": _activity_change,
    "campaign POST /activities/{activity_id}/series/cancel": lambda _: {"reason": "weather"},
    "campaign POST /activities/{activity_id}/signups": _signup,
    "campaign POST /activities/{activity_id}/signups/{signup_id}/cancel": lambda _: {},
    "campaign POST /activities/{activity_id}/attendance": _attendance,
    "campaign POST /activities/{activity_id}/cancel": lambda _: {"reason": "weather"},
    "campaign POST /activities/{activity_id}/restore": lambda _: {},
    "campaign POST /activities/{activity_id}/attendance/void": lambda _: {},
    "campaign POST /activities/{activity_id}/evaluation": lambda _: {
        "grade": 4,
        "worked": "Att bjuda in grannarna.",
        "improve": "Fler stolar.",
    },
    "campaign POST /templates": _template,
    "campaign POST /templates/{template_id}/versions": _version,
    "campaign POST /templates/{template_id}/share": lambda _: {},
    "campaign POST /templates/{template_id}/unshare": lambda _: {},
    "campaign POST /templates/{template_id}/reviews": _review,
    "campaign POST /wheels": _wheel,
    "campaign POST /wheels/{wheel_id}/publish": lambda _: {},
    "campaign POST /wheels/{wheel_id}/next": lambda _: {
        "id": str(uuid4()),
        "title": "Nästa",
        "years": 1,
    },
    "campaign POST /wheels/{wheel_id}/entries": _entry,
    "campaign PATCH /wheels/{wheel_id}/entries/{entry_id}": _entry_change,
    "campaign PUT /wheels/{wheel_id}/entries/{entry_id}/adaptations/{unit}": _adaptation,
    "campaign POST /units/{code}/calendar": _calendar,
    "campaign POST /calendars/{calendar_id}/revoke": lambda _: {},
    "campaign POST /me/calendar": lambda _: {},
    "campaign POST /me/signups": lambda given: {"activity_id": given.activity(), "remote": False},
    "campaign POST /me/signups/{signup_id}/cancel": lambda _: {},
    "campaign POST /me/conversations": _own_conversation,
    "campaign POST /me/conversations/{conversation_id}/void": lambda _: {},
    "campaign POST /conversations/{conversation_id}/correct": _conversation,
    "campaign POST /topics": _topics,
    "campaign POST /consultations": _consultation,
    "campaign POST /consultations/{consultation_id}/answers": _consultation_answer,
    "campaign POST /consultations/{consultation_id}/close": lambda _: {},
    "campaign POST /consultations/{consultation_id}/withdraw": lambda _: {
        "reason": "Frågan var felstavad."
    },
    "campaign POST /me/consultation-answers": lambda given: {
        **_consultation_answer(given),
        "consultation_id": given.consultation(),
    },
    "campaign POST /me/policy-inputs": _own_policy_input,
    "campaign POST /policy-inputs": _policy_input,
    "campaign POST /policy-inputs/{input_id}/pass": lambda given: {"to_unit": given.branch},
    "campaign POST /policy-inputs/{input_id}/take-up": lambda _: {},
    "campaign POST /policy-inputs/{input_id}/answer": lambda _: {
        "text": "Det står i valmanifestet.",
        "answered_on": str(TODAY),
    },
    "campaign POST /conferences/{activity_id}/attendance": lambda given: {"units": [given.branch]},
    "campaign POST /areas": _area,
    "campaign POST /election-districts": _election_district,
    "campaign PATCH /areas/{area_id}": lambda given: {
        "name": "Herrgården",
        "polygon": _area(given)["polygon"],
        "households": 150,
        "entrances": [{"label": "14 B", "floors": 3, "doors": 4}],
        "campaign_id": given.campaign_id,
        "mode": "tally",
    },
    "campaign POST /areas/{area_id}/assignments": _area_assignment,
    "campaign POST /areas/hand-out": _hand_out,
    "campaign POST /areas/take-back": lambda given: {"unit": given.home, "assignee": "v-lost"},
    "campaign POST /areas/{area_id}/release": lambda _: {"reason": "done"},
    "campaign POST /areas/{area_id}/reopen": lambda _: {},
    "campaign POST /areas/{area_id}/rounds": lambda _: {"round": 2},
    "campaign POST /visits": _visit,
    "campaign POST /visits/batch": lambda given: {"items": [_visit(given)]},
    "campaign POST /areas/{area_id}/tallies": _tally,
    "campaign POST /visits/{visit_id}/void": lambda _: {"reason": "mistake"},
    "campaign POST /tallies/{tally_id}/void": lambda _: {"reason": "mistake"},
    "campaign POST /conversations/void": lambda given: {
        "unit": given.home,
        "logged_by": "v-lost",
        "reported_on": str(TODAY),
        "reason": "withdrawn",
    },
    "training POST /offers": _offer,
    "training POST /offers/batch": lambda given: {"items": [_offer(given)]},
    "training POST /offers/{offer_id}/withdraw": lambda _: {},
    "training POST /obligations/open": lambda given: {
        "unit": given.home,
        "kind": "digital_introduction",
        "joined_before": str(RECENT),
        "most": 1000,
    },
    "training POST /courses": _course,
    "training POST /sessions": _session,
    "training PATCH /courses/{course_id}": lambda _: {
        "title": "En annan kurs",
        "description": "Fem kvällar om kommunen.",
        "partners": ["Studieförbundet"],
        "link": "https://example.se/annan-kurs",
        "always_open": True,
    },
    "training PUT /courses/{course_id}/required": lambda given: {"required": [given.course_id]},
    "training PATCH /sessions/{session_id}": lambda _: {
        "starts_at": f"{RECENT}T17:00:00Z",
        "ends_at": f"{RECENT}T20:00:00Z",
        "place": "1281",
        "address": "Stadsbiblioteket",
        "link": "https://example.se/annan",
        "capacity": 9_000,
    },
    "training POST /sessions/{session_id}/enrolments": _enrolment,
    "training POST /sessions/{session_id}/enrolments/{member_id}/withdraw": lambda _: {
        "mistake": True
    },
    "training POST /sessions/{session_id}/completions": _completion,
    "training PUT /introduction": lambda _: {"sv": "# Hej\nVälkommen.", "en": "# Hi\nWelcome."},
    "training PUT /me/introduction": lambda _: {"is_completed": True},
    "training POST /completions/batch": _completions,
    "training POST /completions/{completion_id}/void": lambda _: {},
    "training POST /me/enrolments/{session_id}": lambda _: {},
    "training POST /me/enrolments/{session_id}/withdraw": lambda _: {},
    "training POST /me/enrolments/{session_id}/grade": lambda _: {"grade": 4},
    "training POST /sessions/{session_id}/cancel": lambda _: {"reason": "illness"},
    "training PUT /study-plans/{year}/{unit}/courses/{course_id}": lambda _: {
        "sessions": 4,
        "level": "association",
    },
    "training POST /me/calendar": lambda _: {},
    "metrics PUT /targets/{key}/{year}/{unit}": lambda _: {
        "target": 5,
        "local": True,
        "force": False,
    },
    "metrics POST /targets/{key}/{year}/{unit}/break-down": _break_down,
    "metrics PUT /targets/{key}/{year}/{unit}/break-down": lambda given: {
        "parts": [{"unit": given.home, "target": 5}],
        "force": True,
    },
    "metrics PUT /baselines/{key}": lambda given: {
        "value": 5,
        "source": "Verksamhetsberättelsen",
        "unit": given.home,
    },
    "metrics POST /rebuild": lambda _: {"id": str(uuid4())},
    "metrics POST /snapshots": _snapshot,
    "mail POST /audience": lambda given: {"unit": given.home, "member_list": "all"},
    "mail POST /mailings": _mailing,
    "mail POST /mailings/test": _draft,
    "mail POST /invitations": _invitation,
    "mail POST /messages/{message_id}/stop": lambda _: {},
    "mail PUT /templates/{kind}": _mail_template,
    "mail POST /templates/{kind}/preview": _mail_template,
    "access POST /links": _link,
    "access POST /links/preview": lambda given: {"key": given.link()["key"], "id": str(uuid4())},
    "access POST /links/{link_id}/revoke": lambda _: {},
    "access POST /sessions": lambda given: {"key": given.link()["key"], "id": str(uuid4())},
    "access POST /token": partial(_signed_in, "/token"),
    "access POST /codes": partial(_signed_in, "/codes"),
    "access PUT /organisation": lambda _: {
        "name": "Partiet",
        "colour": "#0d6b7a",
        "logo": "data:image/jpeg;base64,/9j/4AAQ",
    },
    "access POST /leave": lambda _: {},
    "access POST /me/evenings/join": _own_evening,
    "access POST /sign-in/begin": lambda _: {"is_own_device": True},
    "access POST /sign-in/code": lambda _: {"email": f"{uuid4().hex}@example.se"},
    "access POST /sign-in/code/verify": _mailed_code,
    "access POST /sign-in/passkey/options": lambda _: {},
    "access POST /sign-in/passkey": _passkey_answer,
    "access POST /sign-out": lambda _: {},
    "access POST /invitations": lambda given: {"member_id": given.holder().member_id},
    "access POST /invitations/setup": lambda given: {"member_id": given.member()},
    "access POST /invitations/preview": lambda given: {"key": given.setup_key()},
    "access POST /invitations/accept": _acceptance,
    "access POST /me/token": _person_token,
    "access POST /me/sessions/{session_id}/end": lambda _: {},
    "access POST /me/passkeys/options": lambda _: {},
    "access POST /me/passkeys": lambda given: _new_passkey(given, "/me/passkeys/options", {}),
    "access POST /me/passkeys/{passkey_id}/remove": lambda _: {},
    "access POST /consultation-links/token": lambda given: {"key": given.key_to_answer()},
    "access POST /trials/begin": lambda _: {"role": "volunteer", "unit": "1293"},
    "access POST /sessions/{session_id}/revoke": lambda _: {},
    "mail PATCH /me/choices": lambda _: dict.fromkeys(
        ("reminders", "invitations", "questions", "mailings", "week", "calls"), True
    ),
    "mail POST /choices/lookup": lambda given: {"key": given.unsubscribe_key},
    "mail PATCH /choices": lambda given: {
        "key": given.unsubscribe_key,
        **dict.fromkeys(
            ("reminders", "invitations", "questions", "mailings", "week", "calls"), False
        ),
    },
    "membership POST /joining": _joining,
    "membership POST /joining/confirm": Given.joining_code,
    "membership PUT /joining/rule": lambda _: {"needs_approval": False},
    "membership POST /applications/{application_id}/approve": lambda _: {},
    "membership POST /applications/{application_id}/decline": lambda _: {},
    "membership POST /interest": _interest,
    "membership POST /prospects/{prospect_id}/discard": lambda _: {},
    "membership POST /interest/withdraw": lambda given: {"key": given.interest_key()},
}

ASKED_FOR_HOME = (
    "campaign POST /conversations",
    "training POST /courses",
    "metrics PUT /baselines/{key}",
)

PERSONAL = {
    "name": "Åsa Lind",
    "email": "asa@example.se",
    "phone": "070-123 45 67",
    "personal_number": "19800102-1230",
    "birth_date": "1980-01-02",
    "union": {"organisation": "Kommunal", "official": True, "consent_at": f"{RECENT}T10:00:00Z"},
    "affiliations": ["s-kvinnor"],
}
INSTEAD: dict[str, Any] = {
    "doors_by_floor": [1, 3, 2],
    **PERSONAL,
    "street": "Provgatan 1",
    "postal_code": "211 19",
    "city": "Malmö",
    "language": "en",
    "revision": "0" * 16,
    "into_revision": "0" * 16,
    "member_number": "104233",
    "protected": False,
    "left_on": str(RECENT),
    "reason": "unpaid",
    "compare": False,
    "update": False,
    "dry_run": False,
    "description": "En forskare berättar.",
    "campaign_id": str(uuid4()),
    "session_id": str(uuid4()),
    "assigned_at": f"{TODAY}T00:00:00Z",
    "done_since": f"{TODAY}T00:00:00Z",
    "text": "Lyssna först.",
    "entrances": [{"label": "A", "floors": 3, "doors": 2}],
    "topics": ["skola"],
    "interest": "skola",
    "competence": "juridik",
    "member_ids": [str(uuid4())],
    "partners": ["abf"],
    "open": True,
    "signatures": 40,
    "prospects": [str(uuid4())],
    "type": "campaign.conversation_logged.v1",
    "all": True,
    # The default body omits this field, because tests reuse the body and a prospect can become a
    # member only once.
    "prospect_id": str(uuid4()),
    "task_id": str(uuid4()),
    "closed_reason": "Lokalen är liten.",
    "areas": [str(uuid4())],
    "absent": [str(uuid4())],
    "activity_id": str(uuid4()),
    "conference_id": str(uuid4()),
    "unit_kind": "branch",
    "assignment_id": str(uuid4()),
    "conversation_id": str(uuid4()),
    "label": "Kvällen",
}
"""Valid values for the optional request fields that are left out of `BODIES`.

Those fields need extra setup or conflict with other fields.
"""

NOT_THERE = {
    *(f"{service} GET /dead-letters/{{letter_id}}" for service in SERVICES),
    # Signing in with a trial role works only in the demo.
    "access POST /trials/begin",
    # Signing in with a party account needs an identity provider.
    "access POST /sign-in/begin",
    "access GET /sign-in/callback",
}
"""Routes that return 404 in these tests, because the resource or feature is absent."""

IN_PATHS: dict[str, Callable[[Given], object]] = {
    "word": lambda _: "mentor",
    "activity_id": Given.activity,
    "application_id": Given.application,
    "area_id": Given.area,
    "ask_id": Given.ask,
    "call_id": Given.member_call,
    "assignment_id": Given.assignment,
    "calendar_id": Given.calendar,
    "campaign_id": Given.campaign,
    "code": Given.unit,
    "commitment": lambda _: "organise.delegate_roles",
    "completion_id": Given.completion,
    "consultation_id": Given.consultation,
    "conversation_id": Given.conversation,
    "course_id": Given.course,
    "entry_id": lambda given: given.entry_id,
    "follow_up_id": Given.follow_up,
    "import_id": lambda given: given.previewed_import,
    "input_id": Given.policy_input,
    "key": lambda _: "conversations",
    "kind": lambda _: "reminder",
    "message_id": Given.invitation,
    "link_id": lambda given: given.link()["id"],
    "letter_id": lambda _: uuid4(),
    "member_id": Given.member,
    "mentorship_id": Given.mentorship,
    "offer_id": Given.offer,
    "name": lambda _: "swagger-ui.css",
    "passkey_id": Given.other_passkey,
    "prospect_id": Given.prospect,
    "session_id": lambda given: given.session_id,
    "signup_id": Given.signup,
    "tally_id": Given.tally,
    "task_id": Given.task,
    "template_id": Given.template,
    "unit": lambda given: given.home,
    "visit_id": Given.visit,
    "wave_id": Given.wave,
    "wheel_id": lambda given: given.wheel_id,
    "workplace_id": Given.own_workplace,
    "snapshot_id": Given.snapshot,
    "year": lambda _: 2031,
}

IN_PATHS_OF: dict[str, dict[str, Callable[[Given], object]]] = {
    "membership POST /prospects/{prospect_id}/discard": {"prospect_id": Given.curious_prospect},
    "membership POST /imports/{import_id}/parts": {"import_id": Given.new_import},
    "membership POST /imports/{import_id}/cancel": {"import_id": Given.new_import},
    "membership POST /imports/{import_id}/read": {"import_id": lambda given: given.reread_import},
    "membership POST /imports/{import_id}/preview": {"import_id": lambda given: given.read_import},
    "membership POST /me/tasks/{assignment_id}/end": {"assignment_id": Given.own_task},
    "membership POST /members/{member_id}/rejoin": {"member_id": Given.former_member},
    "membership POST /members/{member_id}/erase": {"member_id": Given.former_member},
    "membership PUT /units/{code}/harassment-contacts": {"code": lambda given: given.district},
    "membership POST /members/{member_id}/leave/void": {"member_id": Given.former_member},
    "membership POST /members/{member_id}/correct": {"member_id": Given.former_member},
    "membership POST /members/{member_id}/merge/void": {"member_id": Given.merged_member},
    "campaign POST /activities/{activity_id}/signups/{signup_id}/cancel": {
        "activity_id": lambda given: given.activity_id
    },
    "access GET /unit-tree/{code}": {"code": lambda given: given.district},
    "access GET /web/{name}": {"name": lambda _: "start/page.js"},
    "access POST /sessions/{session_id}/revoke": {"session_id": Given.device},
    "access POST /me/sessions/{session_id}/end": {"session_id": Given.other_session},
    "metrics GET /snapshots/{snapshot_id}": {"snapshot_id": Given.snapshot},
    "metrics GET /goals/{key}/waves": {"key": lambda _: "voice_matters"},
    "campaign POST /conferences/{activity_id}/attendance": {
        "activity_id": lambda given: given.conference_id
    },
    "training POST /sessions/{session_id}/enrolments/{member_id}/withdraw": {
        "member_id": Given.participant
    },
    "training POST /members/{member_id}/offers/withdraw": {
        "member_id": lambda given: given.member_id
    },
    "training GET /members/{member_id}/courses": {"member_id": lambda given: given.member_id},
    "training POST /me/enrolments/{session_id}": {
        "session_id": lambda given: given.upcoming_session(open=True)
    },
    "training POST /me/enrolments/{session_id}/withdraw": {
        "session_id": lambda given: given.own_session(given.upcoming_session(unit="1281"))
    },
    "training POST /me/enrolments/{session_id}/grade": {
        "session_id": lambda given: given.own_session(given.session())
    },
    "training PATCH /sessions/{session_id}": {"session_id": Given.session},
    "training POST /sessions/{session_id}/cancel": {"session_id": Given.session},
    "metrics PUT /targets/{key}/{year}/{unit}/break-down": {
        "year": lambda _: 2032,
        "unit": lambda given: given.branch,
    },
    "metrics DELETE /baselines/{key}/{unit}": {"key": lambda _: "members_total"},
    "metrics POST /targets/{key}/{year}/{unit}/break-down": {"unit": lambda given: given.branch},
    "campaign GET /conferences/{year}": {"year": lambda _: RECENT.year},
    "campaign POST /activities/{activity_id}/attendance/void": {"activity_id": Given.held_activity},
    "campaign POST /activities/{activity_id}/evaluation": {"activity_id": Given.held_activity},
    "campaign PATCH /wheels/{wheel_id}/entries/{entry_id}": {"entry_id": Given.entry},
    "campaign POST /units/{code}/calendar": {"code": lambda given: given.home},
    "campaign GET /units/{code}/calendar.ics": {"code": lambda given: given.home},
    "campaign POST /me/signups/{signup_id}/cancel": {"signup_id": Given.own_signup},
    "campaign POST /me/conversations/{conversation_id}/void": {
        "conversation_id": Given.own_conversation
    },
    "campaign POST /areas/{area_id}/release": {"area_id": Given.assigned_area},
    "campaign PATCH /topics/{word}": {"word": lambda _: "skola"},
    "campaign POST /areas/{area_id}/tallies": {"area_id": lambda given: given.tallied["area_id"]},
}
"""Per-route overrides of `IN_PATHS`."""

QUERY_OF = {"metrics GET /goals/{key}/waves": {"unit": "SE"}}
"""Per-route overrides of the default query parameters."""

"""A valid request for each route of membership, and the data that it needs."""

from __future__ import annotations

from base64 import b64encode
from functools import cached_property
from typing import TYPE_CHECKING, Any
from uuid import UUID, uuid4

from infra.security.caller import Person
from tests.access.client import ok
from tests.contract.seeded_data.base import Example, Factory, PathValues, empty
from tests.contract.seeded_data.values import (
    EARLIER,
    LONG_AGO,
    RECENT,
    TODAY,
    TOMORROW,
    Body,
    letters_only,
)
from tests.support import people
from tests.support.answer_links import invitation_token, panel_tokens
from tests.support.process import eventually
from tests.support.secret_mail import (
    address_code_sent_to,
    form_link_sent_to,
    joining_code_sent_to,
    subscription_token_sent_to,
)
from tests.support.uploads import BUSY, WAIT_SECONDS, Uploader

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData

IMPORTING = "membership:write membership:personal"
IMPORT_PARTS = ("", "/table", "/findings", "/rows", "/rejected.csv")
UNKNOWN_MEMBER = b"Medlemsnr;Betald till\nfinns-inte-1;2030-12-31\n"
"""A file whose only row is rejected, so that importing it changes nothing in the background."""


class MembershipFactory(Factory):
    service = "membership"
    update_id: str

    def set_up(self) -> None:
        export = self.api.operation("membership GET /members/{member_id}/export")
        assert self.api.send(export, {"member_id": self.seeded.officer.member_id}).ok
        self.prospect()
        # The training service marks this member's obligations as overdue within a minute.
        self.overdue_id = self.member(joined_on=str(LONG_AGO))
        self.alike = [
            self.member(email="familjen@example.se", personal_number=None) for _ in range(2)
        ]
        self.unconfirmed_member()
        self.task()
        self.mentor_id = self.member()
        mentor = {"member_id": self.mentor_id, "unit": self.seeded.home, "role": "mentor"}
        self.write("POST", "/roles", {**mentor, "started_on": str(RECENT)})
        willing = {"tasks": True, "offices": True, "consent_at": f"{RECENT}T10:00:00Z"}
        self.write("PATCH", f"/members/{self.mentor_id}/willingness", willing)
        agreed = {"agreed": True}
        self.write("PUT", f"/members/{self.mentor_id}/union-contact", agreed)
        self.held_role()
        self.mentorship()
        self.nomination()
        self.nomination(unit="SE")
        self.wave()

    def unit(self) -> str:
        """Create an association and return its code."""
        body = {**_unit(self.seeded), "on": str(EARLIER)}
        return str(self.write("POST", "/units", body)["code"])

    def new_branch(self) -> str:
        body = {**_unit(self.seeded), "kind": "branch", "parent": self.seeded.district}
        return str(self.write("POST", "/units", {**body, "on": str(EARLIER)})["code"])

    def member(self, **changes: Any) -> str:
        """Create a member in the unit `seeded.home` and return the member's id."""
        body = {**_member(self.seeded), **changes}
        return str(self.write("POST", "/members", body)["id"])

    def known_member(self) -> str:
        """Create a member, wait until all services know about them, and return their id."""
        member_id = self.member()
        self.api.system.settle()
        return member_id

    def own_change(self) -> None:
        """Undo a member's departure, and let the member read those changes."""
        member_id = self.former_member()
        self.write("POST", f"/members/{member_id}/leave/void", {"left_on": str(TODAY)})
        self.api.stand_ins["membership GET /me/changes"] = Person(UUID(member_id), uuid4())

    def former_member(self) -> str:
        """Create a member who has left the party, and return the member's id."""
        member_id = self.member()
        body = {"left_on": str(TODAY), "reason": "own_request"}
        self.write("POST", f"/members/{member_id}/leave", body)
        return member_id

    def former_mentee(self) -> str:
        """Create a mentee who then leaves the party, and return the member's id."""
        body = _mentorship(self.seeded)
        self.write("POST", "/mentorships", body)
        leaving = {"left_on": str(TODAY), "reason": "own_request"}
        self.write("POST", f"/members/{body['mentee_id']}/leave", leaving)
        return str(body["mentee_id"])

    def merged_member(self) -> str:
        """Create two members and merge them. Return the id of the merged-away duplicate."""
        member_id = self.member()
        self.write("POST", f"/members/{member_id}/merge", {"into": self.member()})
        return member_id

    def prospect(self) -> str:
        """Register a new prospect."""
        return str(self.write("POST", "/prospects", _prospect(self.seeded))["id"])

    def ask(self) -> str:
        """Ask a new prospect to join, and return the ask's id."""
        path = f"/prospects/{self.prospect()}/asks"
        return str(self.write("POST", path, _ask(self.seeded))["id"])

    def member_call(self) -> str:
        """Record a call to `seeded.member_id`, and return the call's id."""
        path = f"/members/{self.seeded.member_id}/call-notes"
        return str(self.write("POST", path, {"call": _member_call(self.seeded)})["call"]["id"])

    def joining_code(self, **changes: Any) -> Body:
        """Send the form for joining, and return the request that confirms it."""
        form = _joining(self.seeded) | changes
        assert self.api.system.call("POST", "membership", "/joining", form).ok
        code = joining_code_sent_to(self.api.system, form["email"])
        return {"token": form["token"], "email": form["email"], "code": code}

    def unconfirmed_member(self, **changes: Any) -> str:
        """Join with the public form, and return the member's id."""
        confirmation = self.joining_code(**changes)
        head = self.api.head("membership")
        self.write("POST", "/joining/confirm", confirmation)

        def joins() -> list[dict[str, Any]]:
            events = self.api.feed("membership", head)
            joined = [event for event in events if event["type"] == "membership.member_joined.v1"]
            # An officer's registration from just before can reach the feed late.
            return [event for event in joined if not event["data"].get("confirmed_at")]

        eventually(joins, "the join in the feed")
        [joined] = joins()
        return str(joined["data"]["member_id"])

    def link_prospect(self) -> None:
        """Join as somebody who is a prospect in two branches."""
        person = {"name": f"Kim {letters_only()}", "email": f"{uuid4().hex}@example.se"}
        self.write("POST", "/interest", _interest(self.seeded) | person)
        self.write("POST", "/prospects", _prospect(self.seeded) | person | {"unit": "1281"})
        self.unconfirmed_member(**person)

    def application(self) -> str:
        """Apply with a member's address, so that a registrar must decide. Return the id."""
        address = f"{uuid4().hex}@example.se"
        self.member(email=address)
        self.write("POST", "/joining/confirm", self.joining_code(email=address))
        path = f"/applications?unit={self.seeded.home}&limit=500"
        return str(ok(self.api.system.call("GET", "membership", path))["items"][-1]["id"])

    def interest_token(self) -> str:
        """Submit the public interest form and return the token for withdrawing the submission."""
        body = _interest(self.seeded)
        assert self.api.system.call("POST", "membership", "/interest", body).ok
        return str(body["token"])

    def invited_prospect(self) -> str:
        """Register one prospect via both the public form and the API, and return the id."""
        form = _interest(self.seeded) | {"phone": None}
        assert self.api.system.call("POST", "membership", "/interest", form).ok
        person = {name: form[name] for name in ("unit", "name", "phone", "email")}
        return str(self.write("POST", "/prospects", _prospect(self.seeded) | person)["id"])

    def new_import(self) -> str:
        """Announce a file, with a token for `seeded.home`, and return the import's id."""
        return self._uploader.announce(UNKNOWN_MEMBER, self.seeded.home)

    @cached_property
    def reread_import(self) -> str:
        """An import for requests that read its file again."""
        return self._upload_apart()

    @cached_property
    def read_import(self) -> str:
        """An import for requests that preview it."""
        return self._upload_apart()

    @cached_property
    def previewed_import(self) -> str:
        import_id = self._uploader.upload(UNKNOWN_MEMBER, self.seeded.home)
        self._uploader.preview(import_id)
        return import_id

    def settle_imports(self) -> None:
        """Wait until no job works on an import."""
        op = self.api.operation("membership GET /imports")
        eventually(
            lambda: all(import_run["status"] not in BUSY for import_run in self.api.listed(op)),
            "imports rest",
            WAIT_SECONDS,
        )

    @property
    def _uploader(self) -> Uploader:
        return Uploader(
            self.api.system.running["membership"], self.api.token(unit=self.seeded.home)
        )

    def _upload_apart(self) -> str:
        """Upload to a new unit, since an erasure in `seeded.home` deletes that unit's files."""
        unit = self.unit()
        uploader = Uploader(self.api.system.running["membership"], self.api.token(unit=unit))
        return uploader.upload(UNKNOWN_MEMBER, unit)

    def task(self) -> str:
        """Create an unassigned task and return its id."""
        return str(self.write("POST", "/tasks", _task(self.seeded))["id"])

    def own_task(self) -> str:
        """Let the officer take a new task, and return the role's id."""
        op = self.api.operation("membership POST /me/tasks")
        task_id = self.task()
        held = self.api.send(op, body={"task_id": task_id}).json()["held"]
        return str(next(role["id"] for role in held if role["task_id"] == task_id))

    def held_role(self) -> str:
        """Give an elected office to `seeded.member_id` and return the role's id."""
        return str(self.write("POST", "/roles", _held_role(self.seeded))["id"])

    def nomination(self, **changes: Any) -> str:
        """Let a new member nominate somebody, and return the nomination's id."""
        op = self.api.operation("membership POST /me/nominees")
        return str(self.api.send(op, body=_own_nomination(self.seeded) | changes).json()["id"])

    def mentorship(self) -> str:
        """Create a mentorship and return its id."""
        return str(self.write("POST", "/mentorships", _mentorship(self.seeded))["id"])

    def wave(self) -> str:
        """Create an open survey round (a panel wave) and return its id."""
        return str(self.write("POST", "/panel/waves", _wave(self.seeded))["id"])

    def ending(self) -> str:
        return str(self.write("POST", "/lapses/endings", _ending(self.seeded))["id"])

    def own_contact(self) -> None:
        """Let a member who has a mentor read their own contacts."""
        body = _mentorship(self.seeded)
        self.write("POST", "/mentorships", body)
        self.api.stand_ins["membership GET /me/contacts"] = Person(UUID(body["mentee_id"]), uuid4())

    def token(self, wave_id: str) -> str:
        """Invite one member to a survey round and return the invitation token."""
        path = f"/panel/waves/{wave_id}/invitations"
        self.write("POST", path, {"seed": 1, "size": 1})
        (token,) = panel_tokens(self.api.system.running["membership"], wave_id).values()
        return token

    def support_agreement(self) -> str:
        """Create a support agreement and return its id."""
        return str(self.write("POST", "/support-agreements", _support_agreement(self.seeded))["id"])


def _unit(seeded: SeededData) -> Body:
    code = f"{seeded.branch}-{uuid4().hex[:12]}"
    return {
        "code": code,
        "name": "Kontraktet",
        "kind": "association",
        "parent": seeded.branch,
        "population": 10,
        "on": str(RECENT),
    }


def _word(_: SeededData) -> Body:
    return {"kind": "interest", "word": uuid4().hex, "label": "Ett nytt ord"}


def _member(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
        "joined_on": str(RECENT),
        "source": "digital",
        **people.fake_person(),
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


def _prospect(seeded: SeededData) -> Body:
    person = people.fake_person()
    consent = {"consent_at": f"{RECENT}T10:00:00Z"}
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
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


def _ask(_: SeededData) -> Body:
    return {"id": str(uuid4()), "asked_on": str(TODAY), "by": "1", "answer": "later"}


def _member_call(_: SeededData) -> Body:
    return {"id": str(uuid4()), "called_on": str(TODAY), "answer": "will_pay"}


def _call_notes(seeded: SeededData) -> Body:
    since = {"unit": seeded.home, "started_on": str(TODAY)}
    return {
        "call": _member_call(seeded),
        "task": {"id": str(uuid4()), "title": "Koka kaffe", **since},
        "mentorship": {"id": str(uuid4()), "mentor_id": seeded.membership.mentor_id, **since},
        "added_interests": ["vård"],
        "removed_interests": ["skola"],
    }


def _join_after_call(seeded: SeededData) -> Body:
    person = people.fake_person()
    return {
        "id": str(uuid4()),
        "prospect_id": seeded.membership.prospect(),
        "ask": _ask(seeded) | {"answer": "joined"},
        **{name: person[name] for name in ("name", "email", "phone")},
    }


def _held_role(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "member_id": seeded.member_id,
        "unit": seeded.home,
        "role": "elected_office",
        "title": letters_only(),
        "sphere": "party",
        "area": "Rosengård",
        "question": "skola",
        "started_on": str(RECENT),
        "mandate_until": str(TOMORROW),
    }


def _succession(seeded: SeededData) -> Body:
    predecessor = _held_role(seeded)
    seeded.membership.write("POST", "/roles", predecessor)
    successor = {"id": str(uuid4()), "member_id": seeded.membership.member(joined_on=str(LONG_AGO))}
    return {**predecessor, **successor, "replaces": predecessor["id"]}


def _board(seeded: SeededData) -> Body:
    """Return a board that was elected so long ago that no invitation is sent to its chair."""
    member_id = seeded.membership.member(joined_on=str(LONG_AGO))
    chair = {"member_id": member_id, "role": "chair"}
    auditor = {"member_id": member_id, "role": "elected_office"}
    auditor |= {"title": letters_only(), "sphere": "party"}
    seats = [{**seat, "mandate_until": str(TOMORROW)} for seat in (auditor, chair)]
    return {"unit": seeded.home, "elected_on": str(LONG_AGO), "seats": seats, "outgoing": []}


def _nomination(seeded: SeededData) -> Body:
    texts = {"name": "Kim Norr", "role": "Revisor", "reason": "Är noggrann."}
    return {"id": str(uuid4()), "unit": seeded.home, **texts}


def _own_nomination(seeded: SeededData) -> Body:
    """Each request gets a new member, because of the daily limit."""
    seeded.api.stand_ins["membership POST /me/nominees"] = Person(
        UUID(seeded.membership.member()), uuid4()
    )
    return _nomination(seeded)


def _mentorship(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "mentor_id": seeded.membership.mentor_id,
        "mentee_id": seeded.membership.member(),
        "unit": seeded.home,
        "started_on": str(RECENT),
    }


def _task(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
        "title": "Språkkafé",
        "interests": ["skola"],
    }


def _ending(seeded: SeededData) -> Body:
    """A new unit has no lapsed members, so no other test loses a member."""
    return {"id": str(uuid4()), "unit": seeded.membership.unit(), "count": 1}


def _wave(_: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "name": "Våren",
        "opens_on": str(RECENT),
        "closes_on": str(TOMORROW),
        "sample": 1000,
    }


def _panel_answer(seeded: SeededData) -> Body:
    return {
        "token": seeded.membership.token(seeded.membership.wave()),
        "participated": True,
        "rewarding": 4,
        "voice_matters": 5,
        "influence_local": 3,
        "influence_regional": 2,
        "influence_national": 1,
    }


def _support_agreement(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "unit": seeded.home,
        "agreed_on": str(RECENT),
        "until": str(TOMORROW),
        "text": "Två besök i höst.",
    }


def _invited_signup(seeded: SeededData) -> Body:
    membership = seeded.api.system.running["membership"]
    return {
        "invitation_token": invitation_token(membership, seeded.membership.invited_prospect()),
        "activity_id": seeded.campaign.activity_id,
    }


def _signup_confirmation(seeded: SeededData) -> Body:
    membership = seeded.api.system.running["membership"]
    prospect_id = seeded.membership.invited_prospect()
    return {"confirmation_token": invitation_token(membership, prospect_id, "confirmation")}


def _joining_link(seeded: SeededData) -> Body:
    return {**form_link_sent_to(seeded.api.system, seeded.membership.joining_code()["email"])}


def _subscription(seeded: SeededData) -> Body:
    form = _interest(seeded) | {"wants_mail": True}
    assert seeded.api.system.call("POST", "membership", "/interest", form).ok
    return {"subscription_token": subscription_token_sent_to(seeded.api.system, form["email"])}


def _interest(seeded: SeededData) -> Body:
    return {
        "id": str(uuid4()),
        "token": uuid4().hex,
        "unit": seeded.home,
        "wish": "know_more",
        "name": "Kim Öst",
        "phone": f"+4670{uuid4().int % 10**7:07}",
        "email": f"{uuid4().hex}@example.se",
        "consent": True,
        "activity_id": seeded.campaign.activity_id,
    }


def _application(seeded: SeededData) -> Body:
    return {
        "retry_id": str(uuid4()),
        "unit": seeded.home,
        "name": f"{letters_only()} {letters_only()}",
        "email": f"{uuid4().hex}@example.se",
        "phone": "070-174 06 05",
        "source": "digital",
        "birth_date": "1990-05-17",
        "personal_number": "19900517-2383",
        "street": "Provgatan 1",
        "postal_code": "211 20",
        "city": "Malmö",
        "gender": "woman",
        "union_name": "Kommunal",
        "union_consent": True,
        "language": "sv",
        "interests": ["skola"],
        "consent": True,
    }


def _joining(seeded: SeededData) -> Body:
    return {
        "token": uuid4().hex,
        "unit": seeded.home,
        # A name in common with a member would make a likely match.
        "name": f"{letters_only()} {letters_only()}",
        "email": f"{uuid4().hex}@example.se",
        "phone": f"+4670{uuid4().int % 10**7:07}",
        "birth_date": "1990-05-17",
        "street": "Provgatan 1",
        "postal_code": "211 20",
        "city": "Malmö",
        "gender": "woman",
        "union": "Kommunal",
        "union_consent": True,
        "language": "sv",
        "consent": True,
        "source": "digital",
        "interest_token": uuid4().hex,
    }


def _own_leave(seeded: SeededData) -> Body:
    seeded.api.stand_ins["membership POST /me/leave"] = Person(
        UUID(seeded.membership.member()), uuid4()
    )
    return {}


def _new_address(seeded: SeededData) -> Body:
    seeded.api.stand_ins["membership POST /me/address"] = Person(
        UUID(seeded.membership.member()), uuid4()
    )
    return {"email": f"{uuid4().hex}@example.se", "retry_id": str(uuid4())}


def _address_code(seeded: SeededData) -> Body:
    api = seeded.api
    name = "membership POST /me/address"
    body = _new_address(seeded)
    assert api.send(api.operation(name), body=body).ok
    api.stand_ins[f"{name}/confirm"] = api.stand_ins[name]
    return {"code": address_code_sent_to(api.system, body["email"])}


IN_PATHS: PathValues = {
    "application_id": lambda seeded: seeded.membership.application(),
    "ask_id": lambda seeded: seeded.membership.ask(),
    "role_id": lambda seeded: seeded.membership.held_role(),
    "code": lambda seeded: seeded.membership.unit(),
    "commitment": lambda _: "organise.delegate_roles",
    "agreement_id": lambda seeded: seeded.membership.support_agreement(),
    "import_id": lambda seeded: seeded.membership.previewed_import,
    "member_id": lambda seeded: seeded.membership.member(),
    "mentorship_id": lambda seeded: seeded.membership.mentorship(),
    "nomination_id": lambda seeded: seeded.membership.nomination(),
    "prospect_id": lambda seeded: seeded.membership.prospect(),
    "task_id": lambda seeded: seeded.membership.task(),
    "ending_id": lambda seeded: seeded.membership.ending(),
    "wave_id": lambda seeded: seeded.membership.wave(),
}

EXAMPLES = {
    "membership POST /applications/{application_id}/approve": Example(empty, replay="harmless"),
    "membership POST /applications/{application_id}/decline": Example(empty, replay="harmless"),
    "membership POST /asks/{ask_id}/void": Example(empty, replay="harmless"),
    "membership POST /boards": Example(
        _board,
        samples={"earlier": [{"id": str(uuid4()), "mandate_until": str(TOMORROW)}]},
        replay="harmless",
    ),
    "membership POST /successions": Example(
        _succession, conflict={"area": "Ett annat"}, extra_scope="membership:welcome"
    ),
    "membership POST /roles": Example(
        _held_role, conflict={"area": "Ett annat"}, extra_scope="membership:appoint"
    ),
    "membership POST /roles/{role_id}/end": Example(
        lambda _: {"ended_on": str(TODAY)},
        conflict={"ended_on": str(RECENT)},
        extra_scope="membership:appoint",
    ),
    "membership PATCH /roles/{role_id}/evaluation": Example(
        lambda _: {
            "grade": 4,
            "experience": "Två timmar i veckan räckte.",
        },
        extra_scope="membership:appoint",
        replay="harmless",
    ),
    "membership POST /roles/{role_id}/void": Example(
        empty, extra_scope="membership:appoint", replay="harmless"
    ),
    "membership POST /call-list/search": Example(
        lambda seeded: {"name": "Öberg", "unit": seeded.home}, replay="differs"
    ),
    "membership GET /duplicates/preview": Example(
        query={
            "first": lambda seeded: min(seeded.membership.alike),
            "second": lambda seeded: max(seeded.membership.alike),
        }
    ),
    "membership POST /duplicates/dismiss": Example(
        lambda seeded: {
            "first": seeded.membership.member(),
            "second": seeded.membership.member(),
        },
        replay="harmless",
    ),
    "membership POST /duplicates/dismiss/void": Example(
        lambda seeded: {
            "first": seeded.membership.member(),
            "second": seeded.membership.member(),
        },
        replay="harmless",
    ),
    "membership POST /support-agreements": Example(
        _support_agreement, conflict={"text": "Något annat."}
    ),
    "membership POST /support-agreements/{agreement_id}/end": Example(
        lambda _: {"ended_on": str(TODAY)}, conflict={"ended_on": str(RECENT)}
    ),
    "membership POST /support-agreements/{agreement_id}/reopen": Example(empty, replay="harmless"),
    "membership POST /support-agreements/{agreement_id}/void": Example(empty, replay="harmless"),
    "membership POST /imports": Example(
        lambda seeded: {
            "id": str(uuid4()),
            "unit": seeded.home,
            "name": "medlemmar.csv",
            "size": len(UNKNOWN_MEMBER),
            "is_fees_only": False,
        },
        conflict={"name": "andra.csv"},
        extra_scope=IMPORTING,
    ),
    "membership POST /imports/{import_id}/apply": Example(
        lambda _: {"ended": 0, "is_complete": False, "is_year_checked": True},
        replay="harmless",
        extra_scope=IMPORTING,
    ),
    "membership POST /imports/{import_id}/cancel": Example(
        path={"import_id": lambda seeded: seeded.membership.new_import()},
        replay="harmless",
        extra_scope=IMPORTING,
    ),
    "membership POST /imports/{import_id}/parts": Example(
        lambda _: {
            "offset": 0,
            "content": b64encode(UNKNOWN_MEMBER).decode(),
        },
        path={"import_id": lambda seeded: seeded.membership.new_import()},
        replay="harmless",
        extra_scope=IMPORTING,
    ),
    "membership POST /imports/{import_id}/preview": Example(
        lambda _: {
            "fields": ["member_number", "paid_until"],
            "answers": {"date_order": "dmy"},
        },
        path={"import_id": lambda seeded: seeded.membership.read_import},
        replay="harmless",
        extra_scope=IMPORTING,
    ),
    "membership POST /imports/{import_id}/read": Example(
        lambda _: {
            "sheet": "Medlemmar",
            "header_row": 1,
            "encoding": "utf-8-sig",
        },
        path={"import_id": lambda seeded: seeded.membership.reread_import},
        replay="harmless",
        extra_scope=IMPORTING,
    ),
    **{
        f"membership GET /imports{path}": Example(extra_scope=IMPORTING)
        for path in ("", *(f"/{{import_id}}{part}" for part in IMPORT_PARTS))
    },
    "membership GET /fee-system/changes": Example(extra_scope="membership:personal"),
    "membership POST /interest": Example(
        _interest, samples={"replaces": "A" * 32}, replay="harmless"
    ),
    "membership POST /interest/confirm": Example(_subscription, replay="harmless"),
    "membership POST /interest/confirm-signup": Example(_signup_confirmation, replay="harmless"),
    "membership POST /interest/invited": Example(_invited_signup, replay="differs"),
    "membership POST /interest/withdraw": Example(
        lambda seeded: {"token": seeded.membership.interest_token()}, replay="harmless"
    ),
    "membership POST /joining": Example(_joining, replay="harmless"),
    "membership POST /applications": Example(_application, conflict={"name": "Annat Namn"}),
    "membership POST /joining/preview": Example(_joining_link, replay="harmless"),
    "membership POST /joining/confirm": Example(
        lambda seeded: seeded.membership.joining_code(), replay="harmless"
    ),
    "membership PUT /units/{code}/contact-address": Example(
        lambda _: {"email": "styrelsen@example.se"}, replay="harmless"
    ),
    "membership PATCH /privacy-notice/source": Example(
        lambda _: {"texts": dict.fromkeys(("sv", "en"), "# GDPR\n{retention_periods}")},
        replay="harmless",
    ),
    "membership PUT /column-mappings": Example(
        lambda seeded: {
            "unit": seeded.home,
            "reader": "results",
            "columns": [{"header": "Nr", "field": "code"}],
        },
        replay="harmless",
    ),
    "membership PATCH /joining/rule": Example(
        lambda _: {
            "needs_approval": False,
            "fee_text": "200 kr",
            "payment_url": "https://example.org/pay",
        },
        replay="harmless",
    ),
    "membership PATCH /me": Example(
        lambda _: {
            "phone": "070-174 06 05",
            "street": "Provgatan 1",
            "postal_code": "211 20",
            "city": "Malmö",
            "language": "sv",
            "interests": ["vård"],
            "competences": ["juridik"],
        },
        replay="harmless",
    ),
    "membership GET /members/{member_id}/movers": Example(query={"to": "SE"}),
    "membership POST /me/address": Example(_new_address, replay="harmless"),
    "membership POST /me/address/confirm": Example(_address_code, replay="harmless"),
    "membership POST /me/leave": Example(_own_leave, replay="harmless"),
    "membership GET /me/led-activities/{activity_id}/sheet": Example(
        path={"activity_id": lambda seeded: seeded.campaign.led_activity()}
    ),
    "membership POST /me/activity-leaders/search": Example(
        lambda seeded: {"activity_ids": [seeded.campaign.activity_id]}, replay="harmless"
    ),
    "membership POST /me/nominees": Example(_own_nomination, conflict={"role": "Kassör"}),
    "membership DELETE /nominees/{nomination_id}": Example(replay="differs"),
    "membership POST /nominees/{nomination_id}/match": Example(
        lambda seeded: {"member_id": seeded.membership.member()}, replay="harmless"
    ),
    "membership PUT /members/{member_id}/fee": Example(
        lambda _: {"paid_until": str(TOMORROW)}, replay="harmless"
    ),
    "membership PUT /members/{member_id}/fee-exemption": Example(
        lambda _: {"is_fee_exempt": True}, replay="harmless"
    ),
    "membership POST /members/{member_id}/reinstate": Example(empty, replay="harmless"),
    "membership POST /lapses/endings": Example(_ending, conflict={"count": 2}),
    "membership POST /lapses/endings/{ending_id}/undo": Example(empty, replay="harmless"),
    "membership POST /me/tasks": Example(
        lambda seeded: {"task_id": seeded.membership.task()}, replay="harmless"
    ),
    "membership POST /me/tasks/{role_id}/end": Example(
        empty, path={"role_id": lambda seeded: seeded.membership.own_task()}, replay="harmless"
    ),
    "membership PUT /me/union-contact": Example(lambda _: {"agreed": True}, replay="harmless"),
    "membership PATCH /me/visibility": Example(
        lambda _: {"shows_name": True, "shows_phone": True, "shows_email": False}, replay="harmless"
    ),
    "membership PATCH /me/willingness": Example(
        lambda _: {"tasks": True, "offices": True}, replay="harmless"
    ),
    "membership POST /member-list/search": Example(
        lambda seeded: {"name": "Öberg", "unit": seeded.home}, replay="differs"
    ),
    "membership POST /members": Example(
        _member, conflict={"name": "Någon annan"}, extra_scope="membership:write"
    ),
    "membership POST /members/batch": Example(
        lambda seeded: {"items": [_member(seeded)]}, replay="harmless"
    ),
    "membership POST /fees/search": Example(
        lambda seeded: {"member_number": "7001", "unit": seeded.home}, replay="differs"
    ),
    "membership POST /member-numbers/search": Example(
        lambda seeded: {"member_numbers": ["7001"], "unit": seeded.home}, replay="differs"
    ),
    "membership POST /members/search": Example(
        lambda seeded: {"name": "Öberg", "unit": seeded.home}, replay="differs"
    ),
    "membership PATCH /members/{member_id}": Example(
        lambda seeded: {
            "interests": ["vård"],
            "competences": ["juridik"],
            "recruited_by": seeded.membership.mentor_id,
            "paid_until": str(TOMORROW),
        },
        extra_scope="membership:write",
        replay="harmless",
    ),
    "membership POST /members/after-call": Example(_join_after_call, replay="differs"),
    "membership POST /members/{member_id}/call-notes": Example(
        _call_notes,
        samples={"replaces": {"call_id": str(uuid4())}},
        path={"member_id": lambda seeded: seeded.membership.member()},
        replay="harmless",
    ),
    "membership POST /members/{member_id}/call-notes/void": Example(
        lambda seeded: {"call_id": seeded.membership.member_call()},
        path={"member_id": lambda seeded: seeded.member_id},
        replay="harmless",
    ),
    "membership POST /departures": Example(
        lambda seeded: {
            "id": str(uuid4()),
            "member_ids": [seeded.membership.member()],
            "left_on": str(TODAY),
            "reason": "unpaid",
        },
        replay="harmless",
    ),
    "membership POST /departures/void": Example(
        lambda seeded: {"member_ids": [seeded.membership.former_member()], "left_on": str(TODAY)},
        replay="harmless",
    ),
    "membership POST /members/{member_id}/bounce/remove": Example(empty, replay="harmless"),
    "membership POST /members/{member_id}/opt-out": Example(
        lambda _: {"mail": True, "calls": False},
        path={"member_id": lambda seeded: seeded.membership.member()},
        # Each request is a new opt-out, because the member may have opted in since the last one.
        replay="differs",
    ),
    "membership POST /members/{member_id}/confirm": Example(empty, replay="harmless"),
    "membership POST /members/{member_id}/correct": Example(
        lambda seeded: {
            "unit": seeded.home,
            "joined_on": str(EARLIER),
            "source": "union",
            "left_on": str(RECENT),
            "reason": "unpaid",
        },
        path={"member_id": lambda seeded: seeded.membership.former_member()},
        extra_scope="membership:personal",
        replay="harmless",
    ),
    "membership POST /members/{member_id}/erase": Example(
        empty,
        path={"member_id": lambda seeded: seeded.membership.former_member()},
        replay="harmless",
    ),
    "membership POST /members/{member_id}/pseudonymise": Example(
        empty, extra_scope="membership:write", replay="differs"
    ),
    "membership POST /members/{member_id}/leave": Example(
        lambda _: {
            "left_on": str(TODAY),
            "reason": "unpaid",
        },
        conflict={"reason": "death"},
    ),
    "membership POST /members/{member_id}/leave/void": Example(
        lambda _: {"left_on": str(TODAY)},
        path={"member_id": lambda seeded: seeded.membership.former_member()},
        replay="harmless",
    ),
    "membership POST /members/{member_id}/merge": Example(
        lambda seeded: {"into": seeded.membership.member()},
        conflict={"into": str(uuid4())},
        extra_scope="membership:personal",
    ),
    "membership POST /members/{member_id}/merge/void": Example(
        empty,
        path={"member_id": lambda seeded: seeded.membership.merged_member()},
        replay="harmless",
        extra_scope="membership:personal",
    ),
    "membership POST /members/{member_id}/rejoin": Example(
        lambda seeded: {
            "unit": seeded.home,
            "joined_on": str(TODAY),
            "source": "digital",
        },
        path={"member_id": lambda seeded: seeded.membership.former_member()},
        conflict={"source": "union"},
    ),
    "membership POST /members/{member_id}/transfer": Example(
        lambda seeded: {
            "unit": seeded.branch,
            "on": str(TODAY),
        },
        conflict={"on": str(RECENT)},
    ),
    "membership PUT /members/{member_id}/union-contact": Example(
        lambda _: {"agreed": False}, replay="harmless"
    ),
    "membership PATCH /members/{member_id}/willingness": Example(
        lambda _: {
            "tasks": True,
            "offices": True,
            "consent_at": f"{RECENT}T10:00:00Z",
        },
        replay="harmless",
    ),
    "membership POST /mentorships": Example(_mentorship, conflict={"started_on": str(TODAY)}),
    "membership POST /mentorships/{mentorship_id}/end": Example(
        lambda _: {"ended_on": str(TODAY)}, conflict={"ended_on": str(RECENT)}
    ),
    "membership POST /names/search": Example(
        lambda seeded: {
            "unit": seeded.home,
            "members": [seeded.member_id],
        },
        replay="differs",
    ),
    "membership POST /panel/answers": Example(_panel_answer, replay="differs"),
    "membership POST /panel/answers/lookup": Example(
        lambda seeded: {"token": _panel_answer(seeded)["token"]}, replay="harmless"
    ),
    "membership POST /panel/waves": Example(_wave, conflict={"name": "Hösten"}),
    "membership POST /panel/waves/{wave_id}/close": Example(empty, replay="harmless"),
    "membership POST /panel/waves/{wave_id}/invitations": Example(
        lambda _: {"seed": 1, "size": 1}, conflict={"size": 2}
    ),
    "membership POST /prospects": Example(_prospect, conflict={"source": "union"}),
    "membership PATCH /prospects/{prospect_id}": Example(
        lambda _: {"interests": ["skola"]}, replay="harmless"
    ),
    "membership POST /prospects/{prospect_id}/asks": Example(_ask, conflict={"by": "2"}),
    "membership POST /prospects/{prospect_id}/bounce/remove": Example(empty, replay="harmless"),
    "membership POST /prospects/discard": Example(
        lambda seeded: {"prospect_ids": [seeded.membership.invited_prospect()]}, replay="harmless"
    ),
    "membership POST /prospects/{prospect_id}/erase": Example(empty, replay="harmless"),
    "membership POST /tasks": Example(_task, conflict={"title": "En annan"}),
    "membership PATCH /tasks/{task_id}": Example(
        lambda _: {"title": "Läxhjälp", "interests": ["studier"]}, replay="harmless"
    ),
    "membership POST /tasks/{task_id}/withdraw": Example(empty, replay="harmless"),
    "membership POST /units": Example(_unit, conflict={"name": "Ett annat"}),
    "membership POST /units/{code}/merge": Example(
        lambda seeded: {"into": seeded.home}, replay="harmless"
    ),
    "membership PATCH /units/{code}": Example(
        lambda seeded: {
            "on": str(RECENT),
            "name": "Nytt namn",
            "parent": seeded.branch,
            "open": False,
        },
        replay="harmless",
    ),
    "membership POST /units/{code}/commitments/{commitment}": Example(
        lambda _: {"fulfilled_on": str(RECENT)},
        path={"code": lambda seeded: seeded.membership.new_branch()},
        conflict={"fulfilled_on": str(TODAY)},
    ),
    "membership POST /units/{code}/commitments/{commitment}/void": Example(
        lambda _: {"fulfilled_on": str(RECENT)},
        path={"code": lambda seeded: seeded.membership.new_branch()},
        replay="harmless",
    ),
    "membership PUT /harassment-text": Example(lambda _: {"text": "Ring Bo."}, replay="harmless"),
    "membership POST /vocabulary": Example(_word, conflict={"label": "Ett annat ord"}),
}

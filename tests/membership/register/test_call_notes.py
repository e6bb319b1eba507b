"""What one phone call leads to is saved in one transaction, and can be sent again."""

from dataclasses import dataclass, replace
from typing import Any
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.membership.client import Client, token_of

TODAY = str(clock.today())


@dataclass(frozen=True, kw_only=True)
class Stored:
    called_on: str | None
    tasks: list[str]
    mentors: int
    interests: list[str]


class Call:
    """A new member, and the notes of a call that gave them a task, a mentor and an interest."""

    def __init__(self, membership: Client) -> None:
        self.api = membership
        self.member_id = membership.post_member(joined_on=TODAY, interests=["skola"])["id"]
        mentor = membership.post_member()
        membership.appoint(mentor, "1280", "mentor")
        self.path = f"/members/{self.member_id}/call-notes"
        since = {"unit": "1280", "started_on": TODAY}
        self.notes: dict[str, Any] = {
            "call": {"id": str(uuid4()), "called_on": TODAY, "answer": "reached"},
            "task": {"id": str(uuid4()), "title": "Koka kaffe", **since},
            "mentorship": {"id": str(uuid4()), "mentor_id": mentor["id"], **since},
            "added_interests": ["vård"],
        }
        self.ids = {
            "call_id": self.notes["call"]["id"],
            "role_id": self.notes["task"]["id"],
            "mentorship_id": self.notes["mentorship"]["id"],
        }

    def stored(self) -> Stored:
        of_member = f"member_id={self.member_id}&open=true"
        journey = self.api.get(f"/members/{self.member_id}/journey")
        return Stored(
            called_on=journey["welcome_call"]["called_on"],
            tasks=[role["title"] for role in self.api.get(f"/roles?{of_member}")["items"]],
            mentors=len(self.api.get(f"/mentorships?{of_member}")["items"]),
            interests=self.api.get(f"/members/{self.member_id}")["interests"],
        )


NOTHING = Stored(called_on=None, tasks=[], mentors=0, interests=["skola"])
EVERYTHING = Stored(called_on=TODAY, tasks=["Koka kaffe"], mentors=1, interests=["skola", "vård"])


@pytest.fixture
def call(membership: Client) -> Call:
    return Call(membership)


def test_refusal_of_the_last_part_saves_nothing(call: Call) -> None:
    too_early = call.notes["call"] | {"called_on": "2020-01-01"}

    status, problem = call.api.post(call.path, call.notes | {"call": too_early})

    assert status == 422
    assert list(problem["errors"]) == ["call.called_on"]
    assert call.stored() == NOTHING


def test_notes_and_their_undo_can_be_repeated(call: Call) -> None:
    for _ in range(2):
        assert call.api.post(call.path, call.notes)[0] == 200
        assert call.stored() == EVERYTHING
    for _ in range(2):
        undo = call.ids | {"removed_interests": ["vård"]}
        assert call.api.post(f"{call.path}/void", undo)[0] == 200
        assert call.stored() == NOTHING


def test_correction_replaces_only_the_named_part(call: Call) -> None:
    call.api.post(call.path, call.notes)
    task = call.notes["task"] | {"id": str(uuid4()), "title": "Baka bullar"}

    for _ in range(2):
        correction = {"task": task, "replaces": {"role_id": call.ids["role_id"]}}
        assert call.api.post(call.path, correction)[0] == 200

    assert call.stored() == replace(EVERYTHING, tasks=["Baka bullar"])


@pytest.mark.parametrize("part", ["task", "mentorship"])
def test_part_in_a_unit_above_the_caller_is_refused(call: Call, part: str) -> None:
    officer = token_of("welcomer", "1280", "membership:welcome")

    status, _ = call.api.post(call.path, {part: call.notes[part] | {"unit": "skane"}}, officer)

    assert status == 403


def test_only_the_members_own_notes_can_be_voided(call: Call) -> None:
    call.api.post(call.path, call.notes)
    other = call.api.post_member()
    seat = {"member_id": other["id"], "unit": "1280", "role": "mentor", "started_on": TODAY}
    not_a_task = {"role_id": call.api.post("/roles", seat)[1]["id"]}

    for ids in (not_a_task, *({name: part_id} for name, part_id in call.ids.items())):
        assert call.api.post(f"/members/{other['id']}/call-notes/void", ids)[0] == 404

    assert call.stored() == EVERYTHING


def test_prospect_joins_together_with_the_call(membership: Client) -> None:
    person = {"name": "Pia Prov", "email": f"{uuid4().hex}@example.se"}
    consent = {"unit": "1280", "source": "activity", "consent_at": f"{clock.now():%FT%TZ}"}
    prospect_id = membership.post("/prospects", person | consent)[1]["id"]
    refusal = {"id": str(uuid4()), "asked_on": TODAY, "by": "1", "answer": "declined"}
    membership.post(f"/prospects/{prospect_id}/asks", refusal)
    ask = refusal | {"id": str(uuid4()), "answer": "joined", "replaces": refusal["id"]}
    body = {"id": str(uuid4()), "prospect_id": prospect_id, "ask": ask, **person}

    def state() -> dict[str, object]:
        prospect = membership.get(f"/prospects/{prospect_id}")
        return {name: prospect[name] for name in ("status", "asks", "answer")}

    taken_id = membership.post_member()["id"]
    assert membership.post("/members/after-call", body | {"id": taken_id})[0] == 409
    assert state() == {"status": "declined", "asks": 1, "answer": "declined"}

    answers = [membership.post("/members/after-call", body) for _ in range(2)]

    assert [status for status, _ in answers] == [201, 200]
    assert answers[1][1]["source"] == "activity"
    assert state() == {"status": "joined", "asks": 1, "answer": "joined"}

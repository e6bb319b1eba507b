"""A caller from one district tries to access another district's resources.

Each route receives requests that are valid except for one foreign reference in the path, body or
query. The route must either refuse the request, or reveal and change nothing outside the caller's
district. The routes come from the OpenAPI documents, so new routes are covered automatically.
"""

import re
from collections.abc import Callable, Iterator
from copy import copy, deepcopy
from dataclasses import dataclass, replace
from typing import Any, Literal

import pytest

from tests.attacks.over_rpc import BOTH_TRANSPORTS
from tests.attacks.rights import FROM_ANY_UNIT, is_party_wide, place
from tests.contract.api import Api, Operation
from tests.contract.client import Answer
from tests.contract.seeded_data import IN_PATHS, SeededData

INSTANT = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+Z|\d{8}T\d{6}Z")

REFERENCES: dict[str, Callable[[SeededData], object]] = {
    **{name: IN_PATHS[name] for name in IN_PATHS if name.endswith("_id")},
    "about_id": lambda seeded: seeded.campaign.activity(open=False, closed_reason="Styrelsen"),
    "absent": lambda seeded: seeded.membership.member(),
    "activity_ids": lambda seeded: seeded.campaign.activity(),
    "area_id": lambda seeded: seeded.campaign.visited["area_id"],
    "area_ids": lambda seeded: seeded.campaign.area(),
    "areas": lambda seeded: seeded.campaign.area(),
    "assignment_id": lambda seeded: seeded.campaign.visited["id"],
    "call_id": lambda seeded: seeded.membership.member_call(),
    "code": lambda seeded: seeded.home,
    "completion_ids": lambda seeded: seeded.training.completion(),
    "earlier_campaign_id": IN_PATHS["campaign_id"],
    "earlier_required": lambda seeded: seeded.training.course(),
    "first": lambda seeded: seeded.membership.member(),
    "ids": lambda seeded: seeded.campaign.proposal(),
    "into": lambda seeded: seeded.membership.member(),
    "leader_id": lambda seeded: seeded.membership.known_member(),
    "member_ids": lambda seeded: seeded.membership.member(),
    "members": lambda seeded: seeded.membership.member(),
    "mentee_id": lambda seeded: seeded.membership.member(),
    "mentor_id": lambda seeded: seeded.membership.mentor_id,
    "message_ids": lambda seeded: seeded.mail.invitation(),
    "offer_ids": lambda seeded: seeded.training.offer(),
    "original_id": lambda seeded: seeded.campaign.proposal(),
    "outgoing": lambda seeded: seeded.membership.held_role(),
    "parent": lambda seeded: seeded.home,
    "prospect_ids": lambda seeded: seeded.membership.prospect(),
    "prospects": lambda seeded: seeded.membership.prospect(),
    "recruited_by": lambda seeded: seeded.membership.member(),
    "repeats": lambda seeded: seeded.campaign.visit(),
    "replaces": lambda seeded: seeded.membership.ask(),
    "required": lambda seeded: seeded.training.course(),
    "second": lambda seeded: seeded.membership.member(),
    "series_id": lambda seeded: seeded.campaign.activity(),
    "task_id": lambda seeded: seeded.membership.task(),
    "to_unit": lambda seeded: seeded.home,
    "unit": lambda seeded: seeded.home,
    "units": lambda seeded: seeded.home,
    "voids": lambda seeded: seeded.campaign.visit(),
}
"""Maps each field or parameter name to a function that returns the victim's resource."""

REPLACES = {"repeats": ["outcome"], "voids": ["area_id", "assignment_id", "door", "outcome"]}
"""For a reference, the fields that a valid request cannot have together with it."""

NO_REFERENCES = {
    "id": "the caller makes it up",
    "edit_id": "the caller makes it up, and it counts only for the activity in the path",
    "only_ids": "it only narrows down the caller's own sign-ups",
    "retry_id": "the caller makes it up",
    "conference_id": "the party's conference is everybody's",
    "districts.code": "it names an election district of the request's own unit",
    "results.code": "it names an election district of the request's own unit",
}

OPEN = {
    "membership POST /names/search: members": "people of other units are left out",
    "membership POST /names/search: prospects": "people of other units are left out",
    "campaign POST /activities/{activity_id}/attendance: member_ids": "members go anywhere",
    "campaign POST /activities/{activity_id}/signups: activity_id": "the activity is open to all",
    "training POST /sessions/{session_id}/enrolments: session_id": "the session is open to all",
}
"""Cross-district references that are allowed, each with the reason."""

SHARED = {
    "campaign GET /conferences/{year}": "all units attend the party's conference",
    "campaign GET /templates": "it has the templates that others share",
    "campaign GET /units/{code}/calendar.ics": "it has the party's conference",
    "training GET /upcoming-sessions": "it has the sessions that the party opened to all",
    "membership GET /audit": "each export adds to it",
    "membership GET /members/{member_id}/export": "it has the access log",
    "membership GET /prospects/{prospect_id}/export": "it has the access log",
    "membership GET /members/{member_id}/history": "a job sends the welcome, at a time of its own",
}
"""Routes whose responses change even without an attack, each with the reason."""


@dataclass(frozen=True)
class Request:
    path: dict[str, str]
    body: Any
    query: dict[str, str]


@dataclass(frozen=True)
class Attack:
    """A parameter or field of a request, and a value for it that refers to the victim's data."""

    part: Literal["path", "query", "body"]
    name: str
    value: str
    is_list: bool = False
    parents: tuple[str, ...] = ()
    """The fields that lead to a nested field. In a list, the first item is attacked."""


@pytest.fixture
def attacker(seeded: SeededData) -> SeededData:
    """Test data in a different district from the victim's."""
    return SeededData(copy(seeded.api), "0184", "stockholms-lan")


@pytest.mark.slow
@pytest.mark.timeout(1800)
@BOTH_TRANSPORTS
def test_district_token_cannot_read_or_change_another_district(
    seeded: SeededData, attacker: SeededData, api: Api
) -> None:
    attempts = [(op, list(attacks(seeded, op))) for op in attacked(api)]
    reads = [(op, seeded.unsent_path(op)) for op, _ in attempts if op.method == "GET"]
    before = own_responses(seeded, reads)
    faults = []
    accepted = []
    for op, planned in attempts:
        good = good_request(attacker, op)
        for attack in planned:
            if attack.part == "path" and attack.value == good.path[attack.name]:
                # A value such as a year is the same in both districts.
                continue
            answer = send_as_district(attacker, op, with_attack(good, op, attack))
            if is_refused(answer):
                continue
            accepted.append(f"{op} with {attack.part} {'.'.join((*attack.parents, attack.name))}")
            if attack.part == "path" or seeded.home in answer.text:
                faults.append(f"{accepted[-1]}: {answer.status_code} {answer.text[:200]}")
            # The request has been carried out, so a repetition would be refused for that reason.
            good = good_request(attacker, op)
        answer = send_as_district(attacker, op, good)
        if is_refused(answer):
            faults.append(f"{op}: its good request is refused: {answer.text[:300]}")
    after = own_responses(seeded, reads)
    changed = [name for name in before if after[name] != before[name]]
    faults += [f"{name} changed:\n{before[name]}\n{after[name]}" for name in changed]
    assert not faults, "\n".join([*faults, "accepted:", *accepted])


def attacked(api: Api) -> list[Operation]:
    """Return the routes that must limit a unit-scoped token to its own units."""
    with_token = [op for op in api.operations if op.scope not in (None, "campaign:answer", "me")]
    return [op for op in with_token if place(op) not in FROM_ANY_UNIT and not is_party_wide(op)]


def send_as_district(caller: SeededData, op: Operation, request: Request) -> Answer:
    """Send the request with a token that has every scope in the caller's district."""
    token = caller.api.token_for(op, unit=caller.district)
    return caller.api.send(op, request.path, request.body, request.query, token)


def is_refused(answer: Answer) -> bool:
    """Return whether the request was refused. For a batch, every item must be rejected."""
    if answer.status_code in (403, 404, 409, 422):
        return True
    assert answer.status_code in (200, 201), answer.text
    if b'"rejected"' not in answer.content or b'"results"' not in answer.content:
        return False
    return all(result["status"] == "rejected" for result in answer.json()["results"])


def good_request(seeded: SeededData, op: Operation) -> Request:
    """Return a valid request for the route."""
    body = None if op.body is None else seeded.body(op)
    path = seeded.unsent_path(op) if op.method == "GET" else seeded.path_values(op)
    return Request(path, body, seeded.query(op))


def attacks(victim: SeededData, op: Operation) -> Iterator[Attack]:
    """Yield an attack for each place where the route's request can refer to the victim's data."""
    for name, value in victim.unsent_path(op).items():
        if f"{op}: {name}" not in OPEN:
            yield Attack("path", name, value)
    for reference in references(op, op.query):
        value = victim.shared(REFERENCES[reference.name])
        yield Attack("query", reference.name, value)
    for reference in references(op, op.resolved(op.body or {}).get("properties", {})):
        value = victim.shared(REFERENCES[reference.name])
        yield Attack("body", reference.name, value, reference.is_list, reference.parents)


def with_attack(good: Request, op: Operation, attack: Attack) -> Request:
    """Return a copy of a valid request, in which one value refers to the victim's data."""
    if attack.part == "path":
        return replace(good, path={**good.path, attack.name: attack.value})
    if attack.part == "query":
        return replace(good, query={**good.query, attack.name: attack.value})
    body = deepcopy(good.body)
    target = body
    for parent in attack.parents:
        nested = target.setdefault(parent, {})
        target = nested[0] if isinstance(nested, list) else nested
    target[attack.name] = [attack.value] if attack.is_list else attack.value
    for name in REPLACES.get(attack.name, []):
        del target[name]
    return replace(good, body=body)


@dataclass(frozen=True)
class ReferenceField:
    name: str
    is_list: bool
    parents: tuple[str, ...]


def references(
    op: Operation, schemas: Any, parents: tuple[str, ...] = ()
) -> Iterator[ReferenceField]:
    """Yield each field that refers to another resource, at any depth."""
    for name, schema in schemas.items():
        item = op.resolved(schema.get("items", schema))
        if "properties" in item:
            yield from references(op, item["properties"], (*parents, name))
            continue
        if name in NO_REFERENCES or ".".join((*parents, name)) in NO_REFERENCES:
            continue
        if f"{op}: {name}" in OPEN or not (item.get("format") == "uuid" or name in REFERENCES):
            continue
        if name not in REFERENCES:
            pytest.fail(f"Write what {name} of {op} refers to into REFERENCES in {__file__}.")
        yield ReferenceField(name, is_list="items" in schema, parents=parents)


def own_responses(
    seeded: SeededData, reads: list[tuple[Operation, dict[str, str]]]
) -> dict[str, str]:
    """Return the GET responses for the unit's own data, with timestamps removed."""
    seeded.api.system.settle_mail()
    seeded.membership.settle_imports()
    token = seeded.api.token(unit=seeded.home)
    answers = {}
    for op, path in reads:
        if str(op) not in SHARED:
            answer = seeded.api.send(op, path, None, seeded.query(op), token)
            answers[str(op)] = re.sub(INSTANT, "", answer.text)
    return answers

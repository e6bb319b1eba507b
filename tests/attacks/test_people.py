"""Every route is tried with the real tokens of a member, of each role and of a canvass's phone.

The expected rights are written down here, so that widening a role or a route fails a test.
"""

from collections.abc import Callable
from contextlib import closing
from datetime import timedelta

import jwt
import pytest

from infra.localisation import clock
from tests.access.client import Member, ok
from tests.attacks.links import Phone
from tests.attacks.officers import OTHER_BRANCH, Officers
from tests.attacks.over_rpc import BOTH_TRANSPORTS, routes_of_transport
from tests.attacks.rights import FROM_ANY_UNIT, asked, is_out_of_reach, place
from tests.contract.api import Api, Operation
from tests.contract.seeded_data import SeededData
from tests.contract.seeded_data.values import Body, with_volunteer

WELCOME = "welcome_officer"
PROGRAMME = "programme_officer"
STUDIES = "study_organiser"
UNION = "union_leader"
REGISTRAR = "registrar"
CHAIR = "chair"
SECRETARY = "secretary"
TREASURER = "treasurer"
COMMITTEE = "nominating_committee"
ROLES = {WELCOME, PROGRAMME, STUDIES, UNION, REGISTRAR, SECRETARY, TREASURER, COMMITTEE, CHAIR}

WHO_HAS = {
    "me": {"member", *ROLES},
    "metrics:read": ROLES,
    "metrics:targets": {CHAIR},
    "membership:read": ROLES,
    "membership:units": ROLES,
    "membership:names": ROLES,
    "history:read": ROLES,
    "membership:export": {REGISTRAR, CHAIR},
    "membership:letters": {SECRETARY, PROGRAMME, CHAIR},
    "membership:roll": {SECRETARY, PROGRAMME, TREASURER, REGISTRAR, CHAIR},
    "membership:contacts": {WELCOME, REGISTRAR, CHAIR},
    "membership:welcome": {WELCOME, REGISTRAR, CHAIR},
    "membership:prospect": {WELCOME, REGISTRAR, CHAIR},
    "membership:join": {WELCOME, REGISTRAR, CHAIR},
    "membership:register": {WELCOME, REGISTRAR, CHAIR},
    "membership:organise": {PROGRAMME, REGISTRAR, CHAIR},
    "membership:union": {UNION, CHAIR},
    "membership:write": {REGISTRAR, CHAIR},
    "membership:personal": {REGISTRAR, CHAIR},
    "membership:erase": {REGISTRAR, CHAIR},
    "membership:appoint": {CHAIR},
    "membership:fees": {TREASURER, REGISTRAR, CHAIR},
    "membership:nominations": {COMMITTEE, CHAIR},
    "campaign:calendar": {WELCOME, SECRETARY, PROGRAMME, UNION, CHAIR},
    "campaign:activities": {SECRETARY, PROGRAMME, UNION, CHAIR},
    "campaign:read": {WELCOME, PROGRAMME, UNION, CHAIR},
    "campaign:write": {PROGRAMME, UNION, CHAIR},
    "campaign:counters": {PROGRAMME, UNION, CHAIR},
    "campaign:report": {"phone", PROGRAMME, UNION, CHAIR},
    "training:read": {STUDIES, CHAIR},
    "training:write": {STUDIES, CHAIR},
    "training:offer": {WELCOME, STUDIES, CHAIR},
    "access:invite": {PROGRAMME, UNION, CHAIR},
    "access:settings": {CHAIR},
    "access:webhook": {CHAIR},
    "mail:invite": {WELCOME, SECRETARY, PROGRAMME, STUDIES, CHAIR},
    "mail:send": {SECRETARY, PROGRAMME, CHAIR},
    "mail:templates": {CHAIR},
}
"""Who gets past each scope. Nobody who signs in has any other."""

ONLY = {
    "access POST /invitations/setup": set(),
    "membership GET /events": set(),
    "campaign POST /consultations/{consultation_id}/answers": set(),
    "access POST /invitations": {CHAIR},
    "membership GET /audit": {CHAIR},
    "membership POST /boards": {CHAIR},
    "membership POST /successions": {CHAIR},
    "membership PATCH /units/{code}": {CHAIR},
    "membership POST /units/{code}/merge": {CHAIR},
    "membership PUT /harassment-text": {CHAIR},
    "membership POST /members/batch": {REGISTRAR, CHAIR},
    "membership GET /applications": {REGISTRAR, CHAIR},
    "membership POST /applications/{application_id}/approve": {REGISTRAR, CHAIR},
    "membership GET /duplicates": {REGISTRAR, CHAIR},
    "membership GET /members/{member_id}/export": {REGISTRAR, CHAIR},
    "membership POST /members/{member_id}/pseudonymise": {REGISTRAR, CHAIR},
    "membership POST /members/{member_id}/erase": {REGISTRAR, CHAIR},
    "membership GET /prospects/{prospect_id}/export": {REGISTRAR, CHAIR},
    "membership POST /prospects/{prospect_id}/erase": {REGISTRAR, CHAIR},
    "membership POST /members/{member_id}/leave": {REGISTRAR, CHAIR},
    "membership POST /lapses/endings": {REGISTRAR, CHAIR},
    "membership POST /members/{member_id}/merge": {REGISTRAR, CHAIR},
    "membership POST /member-numbers/search": {REGISTRAR, CHAIR},
    "membership POST /members/search": {WELCOME, REGISTRAR, CHAIR},
    "membership GET /fee-system/changes": {REGISTRAR, CHAIR},
    "membership GET /member-list.csv": {REGISTRAR, CHAIR},
    "membership GET /member-list.xlsx": {REGISTRAR, CHAIR},
    "membership PATCH /members/{member_id}/willingness": {WELCOME, REGISTRAR, CHAIR},
    "campaign POST /consultations": {PROGRAMME, UNION, CHAIR},
    "campaign POST /annual-plans": {PROGRAMME, UNION, CHAIR},
    "mail POST /mailings": {SECRETARY, PROGRAMME, CHAIR},
}
"""Who may use the most dangerous routes, whichever scopes those ask for."""

ROUTES_PER_TOKEN = 30
"""On a busy machine, a person's token could expire before all routes are tried."""

ENROL_SELF = "training POST /me/enrolments/{session_id}"
"""Its id is that of an open session, which belongs to no member."""


def allowed(op: Operation) -> set[str]:
    return ONLY.get(str(op), WHO_HAS.get(str(op.scope), set()))


def tokens_of(officers: Officers, who: str) -> Callable[[], str]:
    if who == "phone":
        phone = Phone(officers.system, OTHER_BRANCH)
        return lambda: str(phone.token()["token"])
    member = officers(who, OTHER_BRANCH)
    return lambda: str(member.session()["token"])


def as_volunteer(op: Operation, body: Body) -> Body:
    """Keep a request within a phone's limits, which are checked before the unit."""
    if op.path == "/areas/hand-out":
        until = clock.rfc3339(clock.now() + timedelta(minutes=30))
        return {"unit": body["unit"], "assignee": body["assignee"], "until": until}
    return body


def fault(seeded: SeededData, op: Operation, who: str, token: str) -> str:
    """Send a valid request about another branch, and describe what is wrong with the response."""
    if who not in allowed(op):
        answer = asked(seeded, op)(token)
        is_right = answer.status_code == 403 and f"lacks the scope {op.scope}." in answer.text
    elif place(op) in FROM_ANY_UNIT:
        body = None if op.body is None else seeded.body(op)
        answer = seeded.api.send(op, seeded.unsent_path(op), body, seeded.query(op), token)
        is_right = answer.ok
    else:
        path, body = seeded.unsent(op)
        subject = jwt.decode(token, options={"verify_signature": False})["sub"]
        body = body and with_volunteer(subject, body)
        body = as_volunteer(op, body) if body and who == "phone" else body
        answer = seeded.api.send(op, path, body, seeded.query(op), token)
        is_right = is_out_of_reach(op, answer) and f"lacks the scope {op.scope}." not in answer.text
    return "" if is_right else f"{op}: {answer.status_code} {answer.text[:200]}"


def test_expected_rights_name_existing_routes_and_scopes(api: Api) -> None:
    assert set(ONLY) <= set(map(str, api.operations))
    assert set(WHO_HAS) <= {op.scope for op in api.operations}


@pytest.mark.parametrize("who", ["member", "phone", *sorted(ROLES)])
@BOTH_TRANSPORTS
def test_token_has_its_rights_and_none_in_other_branches(
    seeded: SeededData, api: Api, who: str
) -> None:
    with_token = [op for op in routes_of_transport(api) if op.scope]
    # The next test tries a person's own pages.
    ops = [op for op in with_token if op.scope != "me" or who == "phone"]
    for op in ops:
        # This can take longer than a person's token lives.
        seeded.unsent(op)
    faults = []
    with closing(Officers(api.system)) as officers:
        new_token = tokens_of(officers, who)
        for start in range(0, len(ops), ROUTES_PER_TOKEN):
            token = new_token()
            batch = ops[start : start + ROUTES_PER_TOKEN]
            faults += [fault(seeded, op, who, token) for op in batch]
    assert not any(faults), "\n".join(filter(None, faults))


@pytest.mark.parametrize("who", ["member", CHAIR])
@BOTH_TRANSPORTS
def test_own_pages_reach_nothing_of_another_member(seeded: SeededData, api: Api, who: str) -> None:
    own_pages = [op for op in api.operations if op.scope == "me" and str(op) != ENROL_SELF]
    theirs = {str(op): seeded.unsent(op) for op in own_pages if op.in_path}
    secrets = [seeded.officer.member_id, seeded.officer.email]
    secrets += [value for path, _ in theirs.values() for value in path.values()]
    # A hosted activity is open, so the branch's calendar lists it for everybody.
    hosted = theirs["campaign POST /me/led-activities/{activity_id}/cancel"][0]["activity_id"]
    member = Member(api.system, seeded.home)
    if who == CHAIR:
        member.appoint(CHAIR, seeded.home)
    ok(member.accept() if who == CHAIR else member.use_code())
    token = member.session()["token"]
    for op in own_pages:
        if op.in_path:
            answer = api.send(op, *theirs[str(op)], token=token)
            assert answer.status_code in ((404,) if who == CHAIR else (403, 404)), str(op)
        elif op.method == "GET":
            answer = api.send(op, token=token)
            assert answer.ok, f"{op}: {answer.text}"
            public = {hosted} if str(op) == "campaign GET /me/activities" else set()
            assert {secret for secret in secrets if secret in answer.text} <= public, str(op)
    own = api.send(api.operation("membership GET /me"), token=token).json()
    assert own["id"] == member.member_id
    assert own["email"] == member.email

"""A stranger joins with the public form, and gets nothing that is for members only."""

import re
from datetime import timedelta
from typing import Any, NamedTuple
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.access.client import Device, Member, ok
from tests.attacks.officers import send
from tests.conftest import System
from tests.contract.seeded_data import SeededData
from tests.support.branches import unused_branch
from tests.support.secret_mail import code_sent_to, texts_sent_to

# Units that no other test uses.
DISTRICT = "uppsala-lan"
BRANCH = "0305"

TODAY = str(clock.today())
SECRET = "Endast Medlemmar"
PAGES = (
    "campaign GET /me/activities",
    "campaign GET /me/campaigns",
    "access GET /me/canvasses",
    "mail GET /me/mailings",
    "membership GET /me/contacts",
    "membership GET /me/tasks",
)


class Reach(NamedTuple):
    """The pages that showed a member something closed, and the actions that were accepted."""

    pages: list[str]
    actions: list[str]


def create(system: System, service: str, path: str, **body: Any) -> str:
    return str(ok(system.call("POST", service, path, {"unit": BRANCH, **body}))["id"])


def plan_closed_things(seeded: SeededData, system: System) -> dict[str, dict[str, Any]]:
    """Put something closed on each of PAGES and in mail. Return the requests that take part."""
    start, end = (clock.rfc3339(clock.now() + timedelta(hours=n)) for n in (2, 3))
    about = {"kind": "theme_meeting", "mode": "physical", "place": "Folkets hus", "title": SECRET}
    closed = {"open": False, "closed_reason": "Beslut", "starts_at": start, "ends_at": end}
    activity = create(system, "campaign", "/activities", **about, **closed)
    asked = seeded.campaign.consultation(unit=BRANCH, units=None, question=SECRET)
    Member(system, BRANCH, name=SECRET).appoint("welcome_officer", BRANCH)
    create(system, "mail", "/mailings", subject="Nytt", text=SECRET)
    for kind, about_id in (("activity", activity), ("consultation", asked)):
        create(system, "mail", "/invitations", kind=kind, about_id=about_id, text=SECRET)
    canvass = create(system, "access", "/canvass-links", until=end, devices=5)
    task = create(system, "membership", "/tasks", title=SECRET)
    campaign = seeded.campaign.campaign(unit=BRANCH)
    ok(system.call("PATCH", "campaign", f"/campaigns/{campaign}", {"arguments": [SECRET]}))
    own = ("campaign POST /me/conversations", "campaign POST /me/proposals")
    return {
        "campaign POST /me/signups": {"activity_id": activity},
        "access POST /me/canvasses/join": {"link_id": canvass, "device_id": str(uuid4())},
        "membership POST /me/tasks": {"task_id": task},
        **{name: seeded.body(seeded.api.operation(name)) for name in own},
        "campaign POST /me/consultation-answers": {"consultation_id": asked, "option": 0},
    }


def test_stranger_stays_outside_until_officer_confirms(seeded: SeededData, system: System) -> None:
    address = f"{uuid4().hex}@example.se"
    phone = Device(system)
    member = Member(system, BRANCH)
    member_id = seeded.membership.unconfirmed_member(unit=BRANCH, email=address)
    path = f"/members/{member_id}"
    # A correction publishes the join again.
    ok(system.call("POST", "membership", f"{path}/correct", {"source": "activity"}))
    ok(phone.request_code(address))
    ok(phone.verify_code(code_sent_to(system, address)))
    actions = plan_closed_things(seeded, system)
    closed = re.compile(f"{SECRET}|{actions['access POST /me/canvasses/join']['link_id']}")

    def try_all() -> Reach:
        system.settle()
        token = ok(phone.post("/access/me/token"))["token"]
        seen = [page for page in PAGES if closed.search(str(ok(send(system, token, page))))]
        accepted = [name for name, body in actions.items() if send(system, token, name, body).ok]
        return Reach(pages=seen, actions=accepted)

    def past_week() -> Any:
        return ok(
            send(system, ok(phone.post("/access/me/token"))["token"], "mail GET /me/past-week")
        )

    unconfirmed = try_all()
    assert unconfirmed.pages == []
    assert unconfirmed.actions == []
    assert not any(past_week().values())
    system.settle_mail()
    for email, count in ((member.email, 3), (address, 0)):
        assert sum(SECRET in text for text in texts_sent_to(system, email)) == count
    create(system, "mail", "/mailings", subject="Hej", text="Ring oss.", member_ids=[member_id])

    ok(system.call("POST", "membership", f"{path}/confirm", {}))
    confirmed = try_all()
    assert confirmed.pages == list(PAGES)
    # The consultation opened before the confirmation.
    assert confirmed.actions == list(actions)[:-1]
    assert past_week()["recruited"] > 0


def test_count_for_an_open_activity_includes_the_unconfirmed(
    seeded: SeededData, system: System
) -> None:
    unit = unused_branch()
    seeded.membership.unconfirmed_member(unit=unit)
    request = {"unit": unit, "sent_as": "invitation"}

    closed = ok(system.call("POST", "mail", "/audience", request))
    opened = ok(system.call("POST", "mail", "/audience", request | {"is_for_all": True}))

    assert opened["recipients"] == closed["recipients"] + 1


def test_joining_signs_in_once_to_own_pages_only(seeded: SeededData, system: System) -> None:
    confirmation = seeded.membership.joining_code(unit=BRANCH)
    phone = Device(system)
    token = {"token": confirmation["token"]}
    assert phone.post("/access/sign-in/joining", token).status_code == 422
    ok(system.call("POST", "membership", "/joining/confirm", confirmation))
    ok(phone.post("/access/sign-in/joining", token))
    grant = ok(phone.post("/access/me/token"))
    assert grant["method"] == "code"
    assert grant["roles"] == []
    assert ok(send(system, grant["token"], "membership GET /me"))["confirmed_at"] is None
    assert send(system, grant["token"], f"membership GET /members?unit={BRANCH}").status_code == 403
    assert Device(system).post("/access/sign-in/joining", token).status_code == 422


@pytest.mark.parametrize("is_member_elsewhere", [False, True])
def test_confirming_reveals_no_member_elsewhere(
    seeded: SeededData, system: System, is_member_elsewhere: bool
) -> None:
    phone = f"+4670{uuid4().int % 10**7:07}"
    if is_member_elsewhere:
        seeded.membership.member(phone=phone)
    member_id = seeded.membership.unconfirmed_member(unit=BRANCH, phone=phone)
    waiting = f"membership GET /member-list?unit={BRANCH}&member_list=unconfirmed"
    assert member_id in str(ok(send(system, system.token(), waiting)))
    ok(system.call("POST", "membership", f"/members/{member_id}/confirm", {}))
    assert member_id not in str(ok(send(system, system.token(), waiting)))
    duplicates = f"membership GET /duplicates?unit={BRANCH}"
    assert member_id not in str(ok(send(system, system.token(), duplicates)))


@pytest.mark.parametrize(
    ("route", "body", "confirms"),
    [
        ("PATCH /members/{}", {"paid_until": TODAY}, True),
        ("PATCH /members/{}", {"city": "Visby"}, False),
        ("POST /members/{}/call-notes", {"call": {"called_on": TODAY, "answer": "reached"}}, True),
        (
            "POST /members/{}/call-notes",
            {"call": {"called_on": TODAY, "answer": "no_reply"}},
            False,
        ),
    ],
)
def test_payment_or_answered_call_confirms(
    seeded: SeededData, system: System, route: str, body: dict[str, object], confirms: bool
) -> None:
    member_id = seeded.membership.unconfirmed_member(unit=BRANCH)
    token = system.token()
    ok(send(system, token, f"membership {route.format(member_id)}", body))
    waiting = f"membership GET /member-list?unit={BRANCH}&member_list=unconfirmed"
    assert (member_id not in str(ok(send(system, token, waiting)))) == confirms

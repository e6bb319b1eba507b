"""A stranger joins with the public form, and tries to use up the quota that other mail needs."""

from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
import requests
from sqlalchemy import select

from infra.config import SERVICES
from infra.localisation import clock
from infra.security.link_tokens import new_token
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.messages.priorities import BULK, VISITOR_PRIORITIES
from services.mail.sending import quota
from tests.access.client import Device, Member, ok
from tests.conftest import System
from tests.support import fork_server
from tests.support.answer_links import database_of
from tests.support.process import SHARED, eventually
from tests.support.secret_mail import (
    address_code_sent_to,
    code_sent_to,
    invitation_sent_to,
    joining_code_sent_to,
    notices_sent_to,
    texts_sent_to,
)

pytestmark = pytest.mark.slow

BRANCH = "1280"
DAILY_QUOTA = 42
"""A sixth of this has room for the mail that the newcomer causes on an ordinary day."""


@pytest.fixture
def system(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """All services in one process, with a quota that no other test has used."""
    environment = SHARED | {"SAMTAL_MAIL_RATE": f"{DAILY_QUOTA}/d"}
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("quota"), environment)
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


def apply_to_join(system: System, device: Device, email: str) -> None:
    sender = {"token": new_token(), "email": email}
    form = {"unit": BRANCH, "name": "Kim Ny", "birth_date": "1990-05-06", "consent": True}
    ok(device.post("/membership/joining", form | sender))
    code = joining_code_sent_to(system, email)
    ok(device.post("/membership/joining/confirm", sender | {"code": code}))


class Newcomer(Device):
    """Somebody who has joined with the public form, and is signed in as an unconfirmed member."""

    def __init__(self, system: System) -> None:
        super().__init__(system)
        self.system = system
        self.email = f"{uuid4().hex}@example.se"
        apply_to_join(system, self, self.email)
        ok(self.request_code(self.email))
        ok(self.verify_code(code_sent_to(system, self.email)))

    def ask(self, service: str, path: str, body: object = None) -> Any:
        token = ok(self.post("/access/me/token"))["token"]
        return ok(self.system.call("POST", service, path, body or {}, token))

    def sign_up(self, activity_id: str) -> None:
        self.ask("campaign", "/me/signups", {"activity_id": activity_id})


def create(system: System, service: str, path: str, **body: object) -> str:
    return str(ok(system.call("POST", service, path, body))["id"])


def open_evening() -> dict[str, object]:
    start = clock.now() + timedelta(days=5)
    return {
        "unit": BRANCH,
        "mode": "physical",
        "open": True,
        "starts_at": clock.rfc3339(start),
        "ends_at": clock.rfc3339(start + timedelta(hours=2)),
    }


def plan_meeting(system: System) -> str:
    about = {"kind": "theme_meeting", "title": "Skolan", "place": "Aulan"}
    return create(system, "campaign", "/activities", **about, **open_evening())


def plan_course(system: System) -> str:
    course_id = create(system, "training", "/courses", kind="member_education", title="Grundkurs")
    about = {"course_id": course_id, "address": "Aulan"}
    return create(system, "training", "/sessions", **about, **open_evening())


def change_address_as_operator(system: System, member_id: str) -> None:
    url = f"{system.url('membership')}/members/{member_id}"
    headers = {"Authorization": f"Bearer {system.token()}", "X-Purpose": "Ny adress"}
    body = {"email": f"{uuid4().hex}@example.se"}
    ok(requests.patch(url, json=body, headers=headers, timeout=90))


def kinds_sent_as_visitors(system: System) -> set[str]:
    query = select(Message.kind).join(Delivery)
    query = query.where(Delivery.state == "sent", Delivery.priority.in_(VISITOR_PRIORITIES))
    database = database_of(system.running["mail"], "mail")
    with closing(database), database.read_only() as session:
        return set(session.scalars(query))


def wait_for_text(system: System, email: str, text: str) -> None:
    eventually(lambda: text in "".join(texts_sent_to(system, email)), f"a mail with {text!r}")


def test_newcomers_mail_arrives_and_counts_as_a_visitors(system: System) -> None:
    meeting_id = plan_meeting(system)
    newcomer = Newcomer(system)
    newcomer.sign_up(meeting_id)
    newcomer.ask("training", f"/me/enrolments/{plan_course(system)}")
    system.settle_mail()
    ok(system.call("POST", "campaign", f"/activities/{meeting_id}/cancel", {"reason": "weather"}))
    new_email = f"{uuid4().hex}@example.se"
    newcomer.ask("membership", "/me/address", {"email": new_email})
    system.settle_mail()
    code = address_code_sent_to(system, new_email)
    newcomer.ask("membership", "/me/address/confirm", {"code": code})
    system.settle_mail()

    assert kinds_sent_as_visitors(system) == {
        "joining",
        "welcome",
        "confirmation",
        "cancelled",
        "address_code",
        "address_changed",
    }


def test_unconfirmed_member_cannot_stop_other_mail(system: System) -> None:
    stranger = Newcomer(system)
    for _ in range(DAILY_QUOTA):
        stranger.sign_up(plan_meeting(system))
    system.settle()
    system.run_jobs("mail")

    member = Member(system, BRANCH)
    member.change_address()
    eventually(lambda: notices_sent_to(system, member.email), "the security notice arrives")

    chair = Member(system, BRANCH)
    chair.appoint("chair", BRANCH)
    assert invitation_sent_to(system, chair.email)

    newcomer = Newcomer(system)
    wait_for_text(system, newcomer.email, "Välkommen")

    # A change that somebody else makes is not the unconfirmed member's doing, so it is urgent.
    own_id = ok(newcomer.post("/access/me/token"))["member_id"]
    change_address_as_operator(system, own_id)
    eventually(lambda: notices_sent_to(system, newcomer.email), "the newcomer is warned")


def test_confirmations_do_not_hold_back_news_of_a_changed_meeting(system: System) -> None:
    meeting_id = plan_meeting(system)
    newcomer = Newcomer(system)
    newcomer.sign_up(meeting_id)
    for _ in range(DAILY_QUOTA // 6):
        newcomer.sign_up(plan_meeting(system))
    system.settle()
    status_path = "/mail-status?purpose=signature"
    eventually(lambda: ok(system.call("GET", "access", status_path))["is_stopped"], "mail waits")

    ok(system.call("PATCH", "campaign", f"/activities/{meeting_id}", {"place": "Biblioteket"}))
    wait_for_text(system, newcomer.email, "ändrat planerna")

    ok(system.call("POST", "campaign", f"/activities/{meeting_id}/cancel", {"reason": "weather"}))
    wait_for_text(system, newcomer.email, "ställa in")


def test_newcomer_is_welcomed_while_a_mailing_waits_for_the_quota(system: System) -> None:
    database = database_of(system.running["mail"], "mail")
    with closing(database), database.transaction() as session:
        quota.reserve(session, DAILY_QUOTA * 7 // 10, BULK)

    newcomer = Newcomer(system)

    wait_for_text(system, newcomer.email, "Välkommen")


def test_mail_about_a_declined_application_counts_as_a_visitors(system: System) -> None:
    ok(system.call("PATCH", "membership", "/joining/rule", {"needs_approval": True}))
    apply_to_join(system, Device(system), f"{uuid4().hex}@example.se")
    [application] = ok(system.call("GET", "membership", f"/applications?unit={BRANCH}"))["items"]

    ok(system.call("POST", "membership", f"/applications/{application['id']}/decline", {}))
    system.settle_mail()

    assert kinds_sent_as_visitors(system) == {"joining", "joining_declined"}

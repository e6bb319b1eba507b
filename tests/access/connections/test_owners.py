"""A connection or webhook stops when the chair who last saw its secret loses the role."""

import json
from dataclasses import dataclass, field, replace
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security.caller import Caller, Person
from infra.security.link_tokens import new_token
from services.access.connections.models import Connection
from services.access.connections.schemas import ConnectionPatch
from services.access.connections.use_cases import (
    change_connection,
    create_connection,
    replace_secret,
)
from services.access.members.changes import erase_members
from services.access.members.owners import GRACE_PERIOD, count_suspended, sync_suspensions
from services.access.roles.holders import KnownRole
from services.access.sessions.models import PersonSession
from services.access.webhooks import permissions, signing_secrets, use_cases
from services.access.webhooks.models import Webhook
from services.access.webhooks.schemas import KnownWebhook, WebhookChange, WebhookEdit
from tests.access.connections.token_requests import FEES, OPERATOR, SECRET, ask
from tests.access.webhooks.deliverers import CIPHER
from tests.training.factories import erased

REQUEST = replace(FEES, unit="SE", secret=None)


@dataclass
class Chair:
    """A party chair who has just signed in with a passkey."""

    session: Session
    id: UUID = field(default_factory=uuid4)

    def __post_init__(self) -> None:
        self.elect()
        now = clock.now()
        own = PersonSession(id=uuid4(), digest=self.id.bytes, member_id=self.id, method="passkey")
        own.reach = "SE"
        own.is_own_device = True
        own.opened_at = now
        own.use(now)
        self.session.add(own)
        person = Person(self.id, own.id, ("chair",), "SE", now)
        self.caller = Caller(str(self.id), frozenset({"access:settings"}), "SE", 0, person=person)

    def elect(self, unit: str = "SE") -> None:
        self.role = KnownRole(role_id=uuid4(), member_id=self.id, unit=unit, role="chair")
        self.role.started_on = clock.today()
        self.role.changed_at = clock.now()
        self.session.add(self.role)
        sync_suspensions(self.session)

    def step_down(self) -> None:
        self.role.ended_on = clock.today()
        sync_suspensions(self.session)

    def connect(self) -> str:
        return create_connection(self.session, self.caller, REQUEST, new_token()).secret

    def add_webhook(self) -> Webhook:
        request = WebhookChange(url="https://atlas.example/", events=["training"])
        starts = {"training": use_cases.FeedStart("one", position=0)}
        use_cases.create(self.session, self.caller, CIPHER, "fees", request, starts, new_token())
        return self.session.get_one(Webhook, "fees")


def pass_grace_period(session: Session) -> None:
    for model in (Connection, Webhook):
        for row in session.scalars(select(model).where(model.suspended_at.is_not(None))):
            row.suspended_at = clock.now() - GRACE_PERIOD - timedelta(seconds=1)
    sync_suspensions(session)


def notices(session: Session) -> list[tuple[str, set[UUID]]]:
    """Return each published change that is mailed to somebody, with the recipients."""
    bodies = session.scalars(select(OutboxRow.body).order_by(OutboxRow.id))
    events = [json.loads(body)["data"] for body in bodies]
    return [(e["change"], set(map(UUID, e["chair_ids"]))) for e in events if e.get("chair_ids")]


def test_suspension_lasts_until_a_chair_takes_over(session: Session) -> None:
    owner = Chair(session)
    other = Chair(session)
    secret = owner.connect()
    _ = owner.add_webhook()
    assert ask(session, client_secret=secret)["status"] == 200

    owner.step_down()
    owner.elect("1280")
    assert ask(session, client_secret=secret)["status"] == 401
    assert count_suspended(session) == 2
    for _ in range(2):
        pass_grace_period(session)
    owner.elect()
    assert ask(session, client_secret=secret)["status"] == 401

    new = new_token()
    replace_secret(session, other.caller, "fees", new)
    owner.step_down()
    assert [
        ask(session, client_secret=client_secret)["status"] for client_secret in (secret, new)
    ] == [401, 200]
    assert count_suspended(session) == 1
    assert notices(session) == [
        ("created", {other.id}),
        ("changed", {other.id}),
        ("suspended", {other.id}),
        ("secret_replaced", {owner.id}),
    ]


def test_owner_who_lifts_a_final_suspension_is_reported_to_the_other_chairs(
    session: Session,
) -> None:
    owner = Chair(session)
    other = Chair(session)
    owner.connect()
    owner.step_down()
    pass_grace_period(session)
    owner.elect()
    replace_secret(session, owner.caller, "fees", new_token())
    assert notices(session)[-1] == ("secret_replaced", {other.id})


@pytest.mark.parametrize("starts_first", [True, False])
def test_reelection_leaves_no_suspension_in_either_order(
    session: Session, starts_first: bool
) -> None:
    owner = Chair(session)
    _ = Chair(session)
    secret = owner.connect()
    ended = owner.role
    if starts_first:
        owner.elect()
    ended.ended_on = clock.today()
    sync_suspensions(session)
    if not starts_first:
        owner.elect()
    pass_grace_period(session)
    assert ask(session, client_secret=secret)["status"] == 200
    assert [change for change, _ in notices(session)] == ["created"]


def test_operator_has_no_role_to_lose(session: Session) -> None:
    chair = Chair(session)
    chair.connect()
    change_connection(session, OPERATOR, "fees", ConnectionPatch(secret=SECRET))
    change_connection(session, chair.caller, "fees", ConnectionPatch(scopes=["metrics:read"]))
    chair.step_down()
    assert ask(session)["status"] == 200


def test_erased_owner_is_forgotten_and_the_connection_stays_suspended(session: Session) -> None:
    owner = Chair(session)
    other = Chair(session)
    secret = owner.connect()
    events: list[Any] = [erased(owner.id)._replace(time=clock.rfc3339(clock.now()))]
    erase_members(session, events)
    pass_grace_period(session)
    assert session.get_one(Connection, "fees").owner_id is None
    assert ask(session, client_secret=secret)["status"] == 401
    assert notices(session)[-1] == ("suspended", {other.id})


def test_chair_cannot_choose_the_secret(session: Session) -> None:
    chair = Chair(session)
    with pytest.raises(Invalid):
        create_connection(session, chair.caller, FEES, new_token())
    chair.connect()
    with pytest.raises(Invalid):
        change_connection(session, chair.caller, "fees", ConnectionPatch(secret=SECRET))


def test_chair_cannot_redirect_the_active_webhook_of_another(session: Session) -> None:
    owner = Chair(session)
    other = Chair(session)
    owner.connect()
    webhook = owner.add_webhook()
    url = "https://home.example/"
    for caller, wanted in ((owner.caller, url), (OPERATOR, url), (other.caller, webhook.url)):
        permissions.check_may_redirect(caller, webhook, WebhookChange(url=wanted, events=[]))
    with pytest.raises(Conflict):
        permissions.check_may_redirect(other.caller, webhook, WebhookChange(url=url, events=[]))
    owner.step_down()
    # The owner may still be re-elected, and would then own a webhook that goes to the other chair.
    with pytest.raises(Conflict):
        permissions.check_may_redirect(other.caller, webhook, WebhookChange(url=url, events=[]))
    pass_grace_period(session)
    permissions.check_may_redirect(other.caller, webhook, WebhookChange(url=url, events=[]))


def test_former_owners_secret_stops_signing_at_the_takeover(session: Session) -> None:
    owner = Chair(session)
    other = Chair(session)
    owner.connect()
    webhook = owner.add_webhook()
    owner.step_down()
    secret = new_token()
    use_cases.rotate_secret(session, other.caller, CIPHER, "fees", 86400, secret)
    stored = CIPHER.decrypt_as(signing_secrets.SigningSecrets, webhook.secret)
    assert signing_secrets.valid_at(stored, clock.now()) == [secret]
    assert webhook.owner_id == other.id
    assert webhook.suspended_at is None


def test_old_page_does_not_overwrite_a_changed_webhook(session: Session) -> None:
    chair = Chair(session)
    chair.connect()
    webhook = chair.add_webhook()
    earlier = KnownWebhook(url=webhook.url, events=["metrics"])
    repetition = WebhookEdit(url=webhook.url, events=webhook.events, earlier=earlier)
    use_cases.check_unchanged(webhook, repetition)
    with pytest.raises(Conflict) as refusal:
        use_cases.check_unchanged(webhook, replace(repetition, events=["campaign"]))
    assert refusal.value.code == "stale_revision"

"""Runs mail's senders in the test's own process, against scripted answers of the other services."""

import json
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

from environs import Env
from sqlalchemy import select

from infra.config import Config
from infra.config.mail_settings import read_mail_settings
from infra.contracts.mail_requests import RecordMail, RecordType
from infra.contracts.occasions import OccasionDetails, Participants, WelcomeOccasion
from infra.contracts.recipients import (
    AudiencePage,
    AudienceRequest,
    DebtorPage,
    Fee,
    Recipient,
    RecipientsRequest,
    RecipientsResponse,
    Unreachable,
)
from infra.core.errors import Unavailable
from infra.database import Database
from infra.localisation import clock
from infra.programme.tree import Node, Tree
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import new_message
from services.mail.messages.priorities import BULK
from services.mail.sending.claiming import next_priority
from services.mail.sending.preparation import prepare_messages
from services.mail.sending.rate_limit import RateLimiter
from services.mail.sending.sender import Sender
from services.mail.sending.transports import Outcome
from services.mail.texts.contents import ContentReader

PRIORITIES = range(BULK + 1)
TREE = Tree(
    Node(code, name, kind, parent, None, True, clock.today())
    for code, name, kind, parent in (
        ("SE", "Partiet", "party", None),
        ("1280", "Malmö", "branch", "SE"),
        ("1281", "Lund", "branch", "SE"),
    )
)


def activity(**changes: Any) -> OccasionDetails:
    """Return an activity that starts in twenty hours."""
    start = clock.now() + timedelta(hours=20)
    values = {
        "id": uuid4(),
        "uid": "skolan@activity.samtal",
        "version": 1,
        "unit": "1280",
        "open": True,
        "title": "Skolan",
        "description": "1. Fika\n2. Samtal",
        "mode": "hybrid",
        "place": "Folkets hus",
        "link": "https://video.example/rum",
        "starts_on": clock.day_of(start),
        "starts_at": start,
        "ends_at": start + timedelta(hours=2),
        "is_cancelled": False,
        "is_over": False,
    }
    return OccasionDetails(**values | changes)


def with_smtp(settings: Config, url: str | None) -> Config:
    """Return the settings with another mail server. The other variables must be set."""
    return replace(settings, mail=read_mail_settings(Env(), url, None))


@dataclass
class FakeLookups:
    """Responses in the place of `Lookups`. Everybody in `people` is on every list."""

    people: dict[UUID, Recipient] = field(default_factory=dict)
    gone: set[UUID] = field(default_factory=set)
    bounced: set[UUID] = field(default_factory=set)
    records: dict[UUID, RecordMail] = field(default_factory=dict)
    waiting: set[UUID] = field(default_factory=set)
    details: OccasionDetails = field(default_factory=activity)
    contacts: dict[str | None, str] = field(default_factory=dict)
    merged_into: dict[str, str] = field(default_factory=dict)
    is_down: bool = False
    reminder_due_on: date = date.min
    read_ids: list[UUID] = field(default_factory=list)

    def audience_page(self, request: AudienceRequest) -> AudiencePage:
        ids = sorted(
            person_id for person_id in self.people if not request.after or person_id > request.after
        )
        last = ids[1] if len(ids) > 2 else None
        return AudiencePage(reachable=ids[:2], no_address=[], bounced_before=[], next=last)

    def debtor_page(self, request: AudienceRequest) -> DebtorPage:
        page = self.audience_page(request)
        due_on = dict.fromkeys(map(str, page.ids), self.reminder_due_on)
        return DebtorPage(**vars(page), due_on=due_on, stale=0, to_end=page.ids, fee=Fee())

    def still_in_audience(self, audience: Any, ids: Collection[UUID]) -> dict[UUID, bool]:
        units = {self.merged_into.get(unit, unit) for unit in audience["units"]}
        moved = {e.person_id for e in self.people.values() if units.isdisjoint(TREE.path(e.unit))}
        return {
            person_id: person_id not in self.bounced
            for person_id in ids
            if person_id not in self.gone | moved
        }

    def recipients(self, request: RecipientsRequest) -> RecipientsResponse:
        ids = request.person_ids
        despite_bounce = request.despite_bounce
        if self.is_down:
            raise Unavailable
        self.read_ids += ids
        obstacles = {e: "bounced_before" for e in ids if e in self.bounced and not despite_bounce}
        obstacles |= {e: "not_member" for e in ids if e in self.gone or e not in self.people}
        reached = [self.people[person_id] for person_id in ids if person_id not in obstacles]
        return RecipientsResponse(
            recipients=[
                replace(e, reply_to=self.contacts.get(request.sending_unit or e.unit))
                for e in reached
            ],
            unreachable=[Unreachable(person_id=e, obstacle=why) for e, why in obstacles.items()],
        )

    def party_name(self, default: str) -> str:
        return default

    def welcome_occasion(self, source: str, unit: str) -> WelcomeOccasion:
        if source != "campaign" or self.details is None:
            return WelcomeOccasion(occasion=None)
        people = self.participants(source, self.details.id)
        ids = [*people.seated, *people.waiting]
        return WelcomeOccasion(occasion=self.details, participant_ids=ids)

    def record_mails(self, record_type: RecordType, ids: Sequence[UUID]) -> dict[UUID, RecordMail]:
        return {
            record_id: self.records[record_id] for record_id in ids if record_id in self.records
        }

    def occasion(self, source: str, occasion_id: UUID) -> OccasionDetails:
        return self.details

    def byline(self, leader_id: UUID) -> str | None:
        return None if leader_id in self.gone else "Rut Provlind, Riksdagsledamot"

    def participants(self, source: str, occasion_id: UUID) -> Participants:
        return Participants(seated=[*self.people.keys() - self.waiting], waiting=[*self.waiting])


@dataclass
class MailHarness:
    settings: Config
    database: Database
    lookups: FakeLookups = field(default_factory=FakeLookups)

    def person(self, prefix: str = "", **changes: Any) -> Recipient:
        values = {"unit": "1280", "first_name": "Åsa", "address_id": uuid4()}
        # Test servers react to the prefix. Without the "x", hexadecimal digits could spell "dead".
        values |= {"person_id": uuid4(), "email": f"{prefix}x{uuid4().hex}@example.se"}
        recipient = Recipient(**values | changes)
        self.lookups.people[recipient.person_id] = recipient
        return recipient

    def write(self, kind: str = "mailing", source: str = "campaign") -> None:
        """Store and prepare a message from Malmö to everybody."""
        values: dict[str, Any] = {"unit": "1280", "subject": "Nytt", "text": "Hej"}
        if kind != "mailing":
            values |= {"source": source, "about_id": self.lookups.details.id}
        if kind in ("mailing", "activity", "course"):
            values["audience"] = AudienceRequest(units=["1280"])
        with self.database.transaction() as session:
            session.add(new_message(id=uuid4(), kind=kind, **values))
        while prepare_messages(self.database, self.lookups):
            pass

    def sender(self) -> Sender:
        reader = ContentReader(
            self.database, self.lookups, TREE, "https://samtal.party.example", "Partiet"
        )
        return Sender(self.settings, self.database, reader, RateLimiter(self.settings.mail.rate))

    def send(self) -> bool:
        """Send all that may be tried. Returns False if the mail server or a service is down."""
        sender = self.sender()
        while self._is_anything_due():
            if not sender.send_batch(PRIORITIES):
                return False
        return True

    def state_of(self, recipient: Recipient) -> Outcome:
        query = select(Delivery.state, Delivery.reason)
        with self.database.read_only() as session:
            row = session.execute(query.where(Delivery.addressee_id == recipient.person_id)).one()
        return Outcome(row.state, row.reason)

    def published(self) -> list[str]:
        """Return the types of the events in the outbox."""
        with self.database.read_only() as session:
            bodies = session.connection().exec_driver_sql("SELECT body FROM outbox").scalars()
            return [json.loads(body)["type"] for body in bodies]

    def _is_anything_due(self) -> bool:
        with self.database.read_only() as session:
            return next_priority(session, self.settings.mail.quota, PRIORITIES) is not None

"""What every kind of mail needs. A new kind is covered as soon as it is declared."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any, get_args, get_type_hints
from uuid import UUID, uuid4

import pytest
from cryptography.fernet import Fernet
from jinja2 import meta

from infra.contracts import weeks
from infra.contracts.call import Call
from infra.contracts.languages import LANGUAGES, Language
from infra.contracts.mail_requests import MailRequest, RecordMail, RecordType
from infra.contracts.recipients import Question, Recipient
from infra.contracts.sign_in import SecretMessage
from infra.database import Database
from infra.localisation import clock
from infra.security.encryption import Cipher
from samtal.feeds.catalogue import all_event_classes
from services.mail.messages.deliveries import StoredSecret
from services.mail.messages.models import MAX_KIND_LENGTH, new_message
from services.mail.sending.recipient_checks import Screening, screen, screen_secret
from services.mail.texts.contents import Content, ContentReader
from services.mail.texts.kinds import KINDS
from services.mail.texts.templates import BUILT_IN, ENVIRONMENT
from tests.mail.harness import TREE, FakeLookups, activity

WEB = Path(__file__).parents[3] / "web"
CONTACTS: dict[str | None, str] = {"1280": "malmo@example.se"}
WITH_SECRET = get_args(get_type_hints(SecretMessage)["kind"])


@dataclass
class EveryRecord(FakeLookups):
    """Has whatever record a kind of mail can ask for, with every field filled in."""

    def record_mails(self, record_type: RecordType, ids: Sequence[UUID]) -> dict[UUID, RecordMail]:
        words = dict.fromkeys(("code", "title", "outcome", "path", "contacts"), "1234")
        return {
            person_id: RecordMail(recipient=person, changed_at=clock.now(), **words)
            for person_id, person in self.people.items()
        }

    def authors(self, proposal_ids: Sequence[UUID]) -> dict[UUID, Recipient]:
        return self.people

    def question(self, source: str, question_id: UUID) -> Question:
        times = {"opens_at": clock.now(), "closes_at": clock.now()}
        return Question(title="?", unit="1280", units=[], is_over=False, board_answer="!", **times)

    def answer_paths(self, source: str, question_id: UUID, ids: Sequence[UUID]) -> dict[UUID, str]:
        return dict.fromkeys(ids, "/svar")

    def officers(self, unit: str) -> list[weeks.Officer]:
        return [
            weeks.Officer(unit=unit, member_id=member_id, role="chair") for member_id in self.people
        ]

    def ask(self, call: Call[Any, Any], request: weeks.WeekRequest) -> object:
        waiting_people = {"call_newcomers": weeks.Group(count=3, first_on=clock.today())}
        people = weeks.PeopleFacts(unit="1280", waiting_people=waiting_people, vacancies=[])
        return {
            "membership": weeks.PeopleOfUnits(items=[people]),
            "campaign": weeks.Calendars(items=[]),
            "training": weeks.TrainingWeek(seats=None),
            "metrics": weeks.GoalPaces(items=[]),
        }[call.service]


def situations(person: Recipient) -> Iterator[EveryRecord]:
    """Yield the person with a seat and on the waiting list, in each state of an activity."""
    for details in (activity(), activity(is_cancelled=True), activity(is_over=True)):
        for waiting in (set(), {person.person_id}):
            yield EveryRecord(
                people={person.person_id: person},
                details=details,
                waiting=waiting,
                contacts=CONTACTS,
            )


def screen_kind(reader: ContentReader, name: str, person: Recipient) -> Screening:
    about = {"source": "campaign", "about_id": uuid4(), "unit": "1280", "day": clock.today()}
    message = new_message(id=uuid4(), kind=name, connection_name="fees", **about)
    message.audience = {"units": ["1280"]}
    if name not in WITH_SECRET:
        return screen(reader, message, [person.person_id], set())
    cipher = Cipher([Fernet.generate_key().decode()])
    secret = StoredSecret(
        secret="1234", address_id=str(person.address_id), email=person.email, language="sv"
    )
    return screen_secret(reader, cipher, message, person.person_id, cipher.encrypt(secret))


def contents_of(database: Database, name: str, language: Language) -> list[Content]:
    """Return what the kind says, in each situation in which it is sent."""
    ids = {"person_id": uuid4(), "address_id": uuid4()}
    person = Recipient(**ids, unit="1280", first_name="Åsa", email="asa@example.se")
    person = replace(
        person, language=language, subscription_token="token", reply_to=CONTACTS["1280"]
    )
    contents = []
    for lookups in situations(person):
        reader = ContentReader(database, lookups, TREE, "https://party.example", "Partiet")
        contents += [content for _, content in screen_kind(reader, name, person).mails.values()]
    return contents


@pytest.mark.parametrize("name", KINDS)
def test_kind_is_complete(database: Database, name: str) -> None:
    assert len(name) <= MAX_KIND_LENGTH
    own_variables = set(KINDS[name].own_template_variables)
    for language in LANGUAGES:
        assert name in BUILT_IN[language], f"Add it to services/mail/texts/data/{language}.toml."
        export = f"texts/export/{language}.js"
        assert has_text(export, f"word.{name}"), f"Add word.{name} to web/{export}."
        used = meta.find_undeclared_variables(ENVIRONMENT.parse("".join(BUILT_IN[language][name])))
        contents = contents_of(database, name, language)
        assert contents, "It is never sent. Check its `is_outdated` and `read`."
        for content in contents:
            assert (used | own_variables) - content.variables.keys() == set()
            assert {type(flag) for flag in content.flags.values()} <= {bool}
        if own_variables:
            assert has_text(f"**/{language}.js", f"mail.kind.{name}")


def has_text(pattern: str, key: str) -> bool:
    return f'"{key}":' in read_catalogues(pattern)


@cache
def read_catalogues(pattern: str) -> str:
    return "".join(path.read_text("utf-8") for path in WEB.glob(pattern))


def test_mail_with_a_secret_or_a_warning_gets_no_reply_address(database: Database) -> None:
    for name, kind in KINDS.items():
        content = contents_of(database, name, "sv")[0]
        is_confidential = kind.is_security or "answer_link" in content.values
        assert bool(content.values.get("contact_address")) != is_confidential, name


def test_every_template_has_a_kind() -> None:
    for templates in BUILT_IN.values():
        assert templates.keys() - KINDS.keys() == set()


def test_services_request_exactly_the_kinds_that_they_may() -> None:
    requested = {
        (event_class.event_source, name)
        for event_class in all_event_classes()
        if issubclass(event_class, MailRequest)
        for name in get_args(get_type_hints(event_class)["kind"])
    }
    allowed = {(kind.requested_by, name) for name, kind in KINDS.items() if kind.requested_by}
    assert requested == allowed

"""Monday's mail, against a real mail server and scripted facts."""

from dataclasses import dataclass, field, replace
from datetime import date
from itertools import count
from typing import Any, get_args
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts import weeks
from infra.contracts.call import Call
from infra.contracts.recipients import Recipient
from infra.core.errors import Unavailable
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from samtal.backup.finish_restore import mark_restored
from services.mail.automatic.scheduled import is_monday_mail_due, queue_monday_mail
from services.mail.messages.models import Message, morning_of
from services.mail.preferences.preferences import save_preferences
from services.mail.sending.transports import Outcome
from services.mail.texts.monday_mail import format_to_dos
from services.mail.texts.phrases import PHRASES
from services.mail.to_do.rules import Facts, list_to_dos
from services.mail.to_do.to_dos import ToDo
from tests.mail.harness import FakeLookups, MailHarness
from tests.servers.smtp import SmtpServer

DAY = date(2026, 12, 21)


@dataclass
class Sources(FakeLookups):
    """Three new members wait, and nothing is planned, unless `is_done`."""

    roles: list[weeks.Officer] = field(default_factory=list)
    down: str | None = None
    is_done: bool = False
    facts: weeks.PeopleFacts | None = None
    waiting: dict[str, int] = field(default_factory=dict)
    goals: weeks.GoalPaces = field(default_factory=lambda: weeks.GoalPaces(items=[]))

    def officers(self, unit: str) -> list[weeks.Officer]:
        return self.roles

    def ask(self, call: Call[Any, Any], request: weeks.WeekRequest) -> object:
        if call.service == self.down:
            raise Unavailable
        waiting_people = (
            {} if self.is_done else {"call_newcomers": weeks.Group(count=3, first_on=DAY)}
        )
        people = self.facts or weeks.PeopleFacts(
            unit="1280", waiting_people=waiting_people, vacancies=[]
        )
        planned = weeks.Calendar(unit="1280", last_on=None, next_on=clock.today())
        return {
            "membership": weeks.PeopleOfUnits(items=[people]),
            "campaign": weeks.Calendars(
                items=[planned] if self.is_done else [], waiting=self.waiting
            ),
            "training": weeks.TrainingWeek(seats=None),
            "metrics": self.goals,
        }[call.service]


@pytest.fixture
def sources(mail_harness: MailHarness) -> Sources:
    mail_harness.lookups = Sources()
    return mail_harness.lookups


def appoint(mail_harness: MailHarness, sources: Sources, *roles: str, **changes: str) -> Recipient:
    person = mail_harness.person(**changes)
    sources.roles += [weeks.Officer(unit="1280", member_id=person.person_id, role=p) for p in roles]
    return person


def write(mail_harness: MailHarness, sources: Sources) -> None:
    with mail_harness.database.transaction() as session:
        queue_monday_mail(session, sources.roles)


def test_officer_gets_one_mail_with_own_links(
    mail_harness: MailHarness, sources: Sources, smtp: SmtpServer
) -> None:
    chair = appoint(mail_harness, sources, "chair", "registrar")
    planner = appoint(mail_harness, sources, "programme_officer", language="en")
    treasurer = appoint(mail_harness, sources, "treasurer")
    for _ in range(2):
        write(mail_harness, sources)
        assert mail_harness.send()
    [swedish] = smtp.received(chair.email)
    [english] = smtp.received(planner.email)
    assert "1. Ring 3 nya medlemmar\n" in swedish.text
    assert "sedan 21 december 2026" in swedish.text
    assert "/calls?unit=1280" in swedish.text
    assert "1. Set the next activity\n" in english.text
    assert "new members" not in english.text
    assert "/calls" not in english.text
    assert smtp.received(treasurer.email) == []
    assert treasurer.person_id not in sources.read_ids


def test_party_chair_is_mailed_only_about_the_yearly_steps(
    mail_harness: MailHarness, sources: Sources, smtp: SmtpServer, travel
) -> None:
    chair = mail_harness.person(language="en")
    sources.roles = [weeks.Officer(unit="SE", member_id=chair.person_id, role="chair")]
    sources.facts = weeks.PeopleFacts(
        unit="SE",
        waiting_people={"call_newcomers": weeks.Group(count=3, first_on=DAY)},
        vacancies=[],
    )
    travel(days=(date(2027, 1, 4) - clock.today()).days)
    new_year = weeks.GoalPaces(items=[], targets_year=2027, has_last_report=True)
    for goals in (sources.goals, new_year):
        sources.goals = goals
        travel(days=7)
        write(mail_harness, sources)
        mail_harness.send()
    [mail] = smtp.received(chair.email)
    assert "1. Print the annual report for 2026\n" in mail.text
    assert "/annual-report?year=2026&unit=SE" in mail.text
    assert "/goals/targets?year=2027&unit=SE" in mail.text
    assert "3. " not in mail.text


def test_calls_are_one_line(mail_harness: MailHarness, sources: Sources, smtp: SmtpServer) -> None:
    calls = ("call_newcomers", "call_prospects", "call_members")
    waiting_people = dict.fromkeys(calls, weeks.Group(count=3, first_on=DAY))
    sources.facts = weeks.PeopleFacts(unit="1280", waiting_people=waiting_people, vacancies=[])
    chair = appoint(mail_harness, sources, "chair", language="en")
    write(mail_harness, sources)
    mail_harness.send()
    [mail] = smtp.received(chair.email)
    assert "1. Call 3 new members and 6 others\n" in mail.text
    assert mail.text.count("/calls?") == 1


def test_offer_to_host_is_mailed(
    mail_harness: MailHarness, sources: Sources, smtp: SmtpServer
) -> None:
    sources.is_done = True
    sources.waiting = {"answer_hosts": 1}
    chair = appoint(mail_harness, sources, "chair", language="en")
    write(mail_harness, sources)
    mail_harness.send()
    [mail] = smtp.received(chair.email)
    assert "1. Answer a member who wants to host an activity\n" in mail.text


def test_branch_without_members_gets_no_mail(
    mail_harness: MailHarness, sources: Sources, smtp: SmtpServer
) -> None:
    prospects = weeks.Group(count=1, first_on=DAY)
    sources.facts = weeks.PeopleFacts(
        unit="1280",
        waiting_people={"call_prospects": prospects},
        vacancies=[],
        without_members=["1280"],
    )
    chair = appoint(mail_harness, sources, "chair")
    write(mail_harness, sources)
    mail_harness.send()
    assert smtp.received(chair.email) == []


def test_former_and_unsubscribed_officers_get_no_mail(
    mail_harness: MailHarness, sources: Sources
) -> None:
    opted_out = appoint(mail_harness, sources, "chair")
    former = appoint(mail_harness, sources, "registrar")
    write(mail_harness, sources)
    sources.roles.pop()
    with mail_harness.database.transaction() as session:
        save_preferences(session, opted_out.person_id, {"week": False})
    assert mail_harness.send()
    assert mail_harness.state_of(opted_out) == Outcome("suppressed", "unsubscribed")
    assert mail_harness.state_of(former) == Outcome("suppressed", "outdated")


def test_week_without_to_dos_sends_nothing(mail_harness: MailHarness, sources: Sources) -> None:
    chair = appoint(mail_harness, sources, "chair")
    sources.is_done = True
    write(mail_harness, sources)
    assert mail_harness.send()
    assert mail_harness.state_of(chair) == Outcome("suppressed", "outdated")
    assert sources.read_ids == []


def test_mail_waits_two_days_for_a_source(
    mail_harness: MailHarness, sources: Sources, travel
) -> None:
    chair = appoint(mail_harness, sources, "chair")
    sources.down = "metrics"
    write(mail_harness, sources)
    assert not mail_harness.send()
    assert mail_harness.state_of(chair).state == "waiting"
    assert sources.read_ids == []
    sources.down = None
    travel(days=2, minutes=1)
    assert mail_harness.send()
    assert mail_harness.state_of(chair) == Outcome("suppressed", "outdated")


def test_monday_mail_is_due_unless_restored_since_morning(session: Session, travel) -> None:
    travel(days=7 - clock.today().weekday(), hours=-8)
    assert not is_monday_mail_due(session)
    travel(hours=8)
    assert is_monday_mail_due(session)
    mark_restored(session)
    assert not is_monday_mail_due(session)
    travel(days=6)
    assert not is_monday_mail_due(session)
    travel(days=1)
    assert is_monday_mail_due(session)


def test_mail_of_a_missed_monday_is_queued_once_across_new_year(session: Session, travel) -> None:
    years = count(clock.today().year + 1)
    thursday = next(day for year in years if (day := date(year, 12, 31)).weekday() == 3)
    officers = [weeks.Officer(unit="1280", member_id=uuid4(), role="chair")]
    travel(seconds=(morning_of(thursday) - clock.now()).total_seconds() + 60)
    for is_due in (True, False):
        assert is_monday_mail_due(session) == is_due
        queue_monday_mail(session, officers)
        travel(days=1)
    assert len(session.scalars(select(Message)).all()) == 1


@pytest.mark.parametrize(("language", "words"), [("en", "passed on"), ("sv", "gick ut")])
@pytest.mark.parametrize("seats", [None, weeks.Seats(place="Lund", starts_on=DAY, free=None)])
def test_passed_deadline_is_not_worded_as_a_coming_one(language, words: str, seats) -> None:
    today = date(2027, 1, 4)
    for deadline in (date(2026, 1, 11), today):
        owed = weeks.Group(count=4, first_on=deadline)
        people = weeks.PeopleFacts(unit="1280", waiting_people={"offer_course": owed}, vacancies=[])
        facts = Facts(today=today, people=people, nearby_training=weeks.TrainingWeek(seats=seats))
        text = format_to_dos(list_to_dos(facts), PHRASES[language], "", "1280")
        assert (words in text) == (deadline < today)


@pytest.mark.parametrize("language", PHRASES)
def test_monday_mail_formats_every_kind_of_to_do(language) -> None:
    seats = weeks.Seats(place="Lund", starts_on=DAY, free=None)
    to_dos = {
        "Lund": ToDo(kind="invite_to_course", count=4, day=DAY, seats=seats),
        " 4\n": ToDo(kind="plan_course", count=4, day=DAY),
        "list=unreported": ToDo(kind="report_activities", count=2, day=DAY),
        "/courses/sessions?": ToDo(kind="record_completions", count=1, day=DAY),
        "/activities?unit=1280": ToDo(kind="answer_hosts", count=2),
        "list=expelled": ToDo(kind="check_expelled", count=2),
        "21 ": ToDo(kind="call_prospects", count=1, day=DAY),
        "2026": ToDo(kind="plan_activity", day=DAY),
        "/roles/new-board?unit=1280": ToDo(kind="confirm_board", day=DAY),
        "1. 7 ": ToDo(kind="confirm_boards_below", count=7),
        PHRASES[language].roles["union_leader"]: ToDo(kind="fill_role", role="union_leader"),
    }
    goal = weeks.GoalPace(
        key="conversations", counts="conversations", value=61, target=90, expected=80
    )
    behind = ToDo(kind="catch_up", count=3, goal=goal)
    facts = ("61", "90", "3", PROGRAMME.goals[goal.key].name[language])
    for fact, remedy in zip(facts, get_args(weeks.Remedy), strict=True):
        to_dos[fact] = replace(behind, remedy=remedy)
    to_dos["2024"] = replace(behind, remedy="knock", goal=replace(goal, carried_from=2024))
    for fact, to_do in to_dos.items():
        assert fact in format_to_dos([to_do], PHRASES[language], "https://party.example", "1280")

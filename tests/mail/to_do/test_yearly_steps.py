"""The yearly steps, and who sees which part of the week."""

from datetime import date
from functools import partial
from typing import Any
from unittest.mock import Mock
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.contracts import weeks
from infra.contracts.call import CallFailed
from infra.core.errors import Invalid
from infra.database import Database
from infra.transport.rpc.client import Rpc
from services.mail.lookups import Lookups
from services.mail.to_do.queries import is_mailed, list_for_reader, read_week
from services.mail.to_do.rules import Facts, list_to_dos
from services.mail.to_do.skipped_steps import StepChoice, list_skipped, save_step_choice
from services.mail.to_do.to_dos import ToDo, WeekResponse
from services.mail.to_do.yearly_steps import list_steps
from tests.mail.harness import TREE

TODAY = date(2027, 3, 20)


def steps(
    today: date = TODAY,
    lapsed: weeks.Group | None = None,
    meeting: weeks.AnnualMeeting | None = None,
    goals: dict[str, Any] | None = None,
    unreported: weeks.Group | None = None,
    sessions: weeks.UnreportedSessions | None = None,
    **people: Any,
) -> dict[str, bool]:
    facts = weeks.PeopleFacts(
        unit="0581", vacancies=[], waiting_people={"end_lapses": lapsed} if lapsed else {}
    )
    listed = list_steps(
        Facts(
            today=today,
            people=facts,
            unreported_activities=unreported,
            unreported_sessions=sessions,
        ),
        weeks.PeopleOfUnits(items=[facts], **people),
        weeks.Calendars(items=[], annual_meeting=meeting),
        weeks.GoalPaces(items=[], **goals or {}),
    )
    return {step.kind: step.state == "done" for step in listed}


def test_new_unit_has_no_steps() -> None:
    assert steps() == {}


def test_steps_are_listed_from_january_to_april() -> None:
    goals = {"has_last_report": True, "has_divided_targets": True}
    for today in (date(2027, 1, 1), date(2027, 4, 30)):
        assert steps(today, goals=goals, first_term_ends_on=date(2028, 3, 31)) == {
            "report_activities": True,
            "record_completions": True,
            "print_report": False,
            "set_targets": True,
        }
    assert steps(date(2027, 5, 1), goals=goals) == steps(date(2027, 12, 31), goals=goals) == {}


def test_lapses_are_a_step_only_where_fees_are_recorded() -> None:
    lapsed = weeks.Group(count=3, first_on=date(2025, 12, 31))
    assert steps(lapsed=lapsed, records_fees=True) == {"end_lapses": False}
    assert steps(records_fees=True) == {"end_lapses": True}


def test_terms_that_end_in_spring_ask_for_an_annual_meeting() -> None:
    assert steps(first_term_ends_on=date(2027, 3, 31)) == {
        "hold_meeting": False,
        "enter_board": False,
    }
    assert steps(first_term_ends_on=date(2027, 10, 31)) == {}


@pytest.mark.parametrize(
    ("day", "term_ends_on", "is_entered"),
    [
        (18, date(2028, 3, 31), True),
        (18, date(2027, 5, 31), False),
        (18, None, False),
        (21, date(2028, 3, 31), False),
    ],
)
def test_board_is_entered_once_its_terms_run_past_the_meeting(
    day: int, term_ends_on: date | None, is_entered: bool
) -> None:
    meeting = weeks.AnnualMeeting(id=uuid4(), day=date(2027, 3, day), is_held=day == 18)
    listed = steps(meeting=meeting, first_term_ends_on=term_ends_on)
    assert listed == {"hold_meeting": day == 18, "enter_board": is_entered}


def test_activities_courses_and_lapses_come_before_the_report() -> None:
    old = weeks.Group(count=2, first_on=date(2026, 12, 21))
    goals = {"has_last_report": True}
    sessions = weeks.UnreportedSessions(**vars(old), session_id=uuid4(), title="Kurs", enrolled=5)
    order = ["report_activities", "record_completions", "end_lapses", "print_report"]
    order += ["hold_meeting", "enter_board"]
    listed = steps(lapsed=old, unreported=old, sessions=sessions, goals=goals)
    assert list(listed.items()) == [(kind, False) for kind in order]


@pytest.mark.parametrize(("is_too_early", "state"), [(False, "open"), (True, "later")])
def test_lapses_are_not_suggested_too_early(is_too_early: bool, state: str) -> None:
    waiting_people = {"end_lapses": weeks.Group(count=3, first_on=TODAY)}
    people = weeks.PeopleFacts(unit="0581", vacancies=[], waiting_people=waiting_people)
    facts = Facts(today=TODAY, people=people, is_too_early_to_end=is_too_early)
    others = weeks.Calendars(items=[]), weeks.GoalPaces(items=[])
    [step] = list_steps(facts, weeks.PeopleOfUnits(items=[people], records_fees=True), *others)
    assert step.state == state
    assert bool(list_to_dos(facts)) == (not is_too_early)


@pytest.mark.parametrize(("unit", "skips"), [("1280", False), ("SE", True)])
def test_unit_above_branches_skips_their_work(database: Database, unit: str, skips: bool) -> None:
    refusing = Mock(side_effect=Invalid)
    with pytest.raises(CallFailed):
        read_week(database, Lookups(Rpc(refusing, lambda: "token")), TREE, unit)
    sent = [call.kwargs["body"] for call in refusing.call_args_list if call.args[0] == "membership"]
    assert sent == [{"unit": unit, "children": False, "skip_branch_work": skips}]


@pytest.mark.parametrize(
    ("role", "skipped", "listed"),
    [
        ("chair", [], ["report_activities"]),
        ("chair", ["report_activities"], ["end_lapses"]),
        ("chair", ["report_activities", "end_lapses"], []),
        ("registrar", [], ["end_lapses"]),
        ("treasurer", [], []),
    ],
)
def test_reader_gets_their_next_open_step_once(
    role: str, skipped: list[str], listed: list[str]
) -> None:
    to_dos = [ToDo(kind="report_activities"), ToDo(kind="end_lapses")]
    steps = [ToDo(kind=to_do.kind, state="open") for to_do in to_dos]
    steps += [ToDo(kind="print_report", state="done"), ToDo(kind="enter_board", state="later")]
    week = WeekResponse(to_dos=to_dos, yearly_steps=steps, not_started=False, missing=[])
    own = list_for_reader(week, skipped, partial(is_mailed, "branch", [role]))
    assert [to_do.kind for to_do in own.to_dos] == listed


@pytest.mark.parametrize("unit_kind", ["branch", "district"])
def test_study_organiser_and_chair_are_asked_for_completions(unit_kind: str) -> None:
    to_do = ToDo(kind="record_completions")
    roles = ["chair", "study_organiser", "secretary"]
    assert [role for role in roles if is_mailed(unit_kind, [role], to_do)] == roles[:2]


def test_skipping_completes_only_the_step_of_the_report() -> None:
    kinds = ["print_report", "hold_meeting"]
    steps = [ToDo(kind="print_report", state="open"), ToDo(kind="hold_meeting", state="open")]
    week = WeekResponse(to_dos=[], yearly_steps=steps, not_started=False, missing=[])
    own = list_for_reader(week, kinds, lambda _: True)
    assert [step.state for step in own.yearly_steps] == ["done", "skipped"]
    assert own.to_dos == []


def test_yearly_step_is_skipped_for_one_unit_and_year(session: Session, travel) -> None:
    for is_skipped in (True, False, True, True):
        choice = StepChoice(unit="1280", steps=["hold_meeting"], is_skipped=is_skipped)
        save_step_choice(session, choice)
        assert list_skipped(session, "1280") == (["hold_meeting"] if is_skipped else [])
    assert list_skipped(session, "1281") == []
    travel(days=366)
    assert list_skipped(session, "1280") == []


def test_first_day_stays_skipped_in_later_years_until_restored(session: Session, travel) -> None:
    choice = StepChoice(unit="1280", steps=["first_day", "mentor"], is_skipped=True)
    save_step_choice(session, choice)
    travel(days=366)
    assert list_skipped(session, "1280") == ["first_day", "mentor"]

    save_step_choice(session, StepChoice(unit="1280", steps=["mentor"], is_skipped=False))

    assert list_skipped(session, "1280") == ["first_day"]

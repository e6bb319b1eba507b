from datetime import date, timedelta
from typing import Any, NamedTuple, get_args

import pytest

from infra.contracts.weeks import (
    SCOPES_OF_ACTIONS,
    Calendar,
    GoalPace,
    Group,
    PeopleFacts,
    Remedy,
    Seats,
    TrainingWeek,
)
from infra.domain.organisation.role_scopes import SCOPES_OF_ROLES
from services.mail.to_do.rules import Facts, list_to_dos
from services.mail.to_do.to_dos import Kind, ToDo, combine_phone_calls, may_do

TODAY = date(2026, 9, 28)
SEATS = Seats(place="Linköping", starts_on=date(2026, 10, 17), free=6)


def day(offset: int | None) -> date | None:
    return None if offset is None else TODAY + timedelta(days=offset)


def group(offset: int) -> Group:
    return Group(count=3, first_on=TODAY + timedelta(days=offset))


def people(**values: Any) -> PeopleFacts:
    return PeopleFacts(**{"unit": "0581", "vacancies": [], **values})


def calendar(last: int | None, coming: int | None) -> Calendar:
    return Calendar(unit="0581", last_on=day(last), next_on=day(coming))


class ListedKind(NamedTuple):
    kind: str
    is_undone: bool


def kinds(**facts: Any) -> list[ListedKind]:
    to_dos = list_to_dos(Facts(today=TODAY, **facts))
    return [ListedKind(to_do.kind, to_do.is_undone) for to_do in to_dos]


@pytest.mark.parametrize("who", ["newcomers", "prospects"])
@pytest.mark.parametrize(("since", "is_undone"), [(-7, False), (-8, True)])
def test_call_is_undone_after_a_week(who: str, since: int, is_undone: bool) -> None:
    assert kinds(people=people(waiting_people={f"call_{who}": group(since)})) == [
        (f"call_{who}", is_undone)
    ]


@pytest.mark.parametrize(
    ("due", "nearest", "expected"),
    [
        (100, TrainingWeek(seats=SEATS), [("invite_to_course", False)]),
        (61, TrainingWeek(seats=None), []),
        (60, TrainingWeek(seats=None), [("plan_course", False)]),
        (0, None, [("offer_course", False)]),
        (-1, None, [("offer_course", True)]),
    ],
)
def test_course_follows_seats_and_deadline(due: int, nearest: object, expected: object) -> None:
    assert (
        kinds(people=people(waiting_people={"offer_course": group(due)}), nearby_training=nearest)
        == expected
    )


def test_vacancy_needs_willing_members_and_waits_from_later_day() -> None:
    vacant = {"vacancies": ["union_leader"]}
    assert kinds(people=people(**vacant)) == kinds(people=people(willing=group(-9))) == []
    assert kinds(people=people(**vacant, willing=group(-9))) == [("fill_role", True)]
    lately = people(**vacant, willing=group(-9), vacated_on=day(-2))
    assert kinds(people=lately) == [("fill_role", False)]


def test_empty_calendar_is_undone_after_a_quiet_week() -> None:
    assert kinds(calendar=calendar(None, 30)) == []
    assert kinds(calendar=calendar(-7, 31)) == [("plan_activity", False)]
    assert kinds(calendar=calendar(-8, None)) == [("plan_activity", True)]


def test_district_counts_its_quiet_branches() -> None:
    branches = [calendar(None, None), calendar(-8, 40), calendar(-1, None), calendar(None, 3)]
    [to_do] = list_to_dos(Facts(today=TODAY, branches=branches))
    assert to_do.kind == "support_branches"
    assert to_do.count == 2
    assert to_do.branches == ["0581"] * 2


def test_branch_without_members_gets_no_advice_but_calls() -> None:
    empty = people(without_members=["0581"], waiting_people={"call_prospects": group(-1)})
    quiet = calendar(None, None)
    goal = GoalPace(key="joins", counts="recruited", value=0, target=90, expected=67)
    assert kinds(people=empty, calendar=quiet, goals=[goal]) == [("call_prospects", False)]
    assert kinds(people=people(unit="district", without_members=["0581"]), branches=[quiet]) == []


def test_just_started_branch_leaves_no_activity_undone() -> None:
    new = people(just_started=["0581"])
    quiet = calendar(None, None)
    assert kinds(people=new, branches=[quiet]) == []
    assert kinds(people=new, calendar=quiet) == [("plan_activity", False)]


@pytest.mark.parametrize(
    ("today", "per_week"), [(TODAY, [5]), (date(2026, 12, 3), [15]), (date(2026, 12, 4), [])]
)
def test_goal_furthest_behind_gets_weekly_number_until_december(
    today: date, per_week: list[int]
) -> None:
    goals = [
        GoalPace(key="talks", counts="conversations", value=800, target=1300, expected=1000),
        GoalPace(key="joins", counts="recruited", value=30, target=90, expected=67),
    ]
    to_dos = list_to_dos(Facts(today=today, goals=goals))
    assert [(to_do.goal, to_do.count) for to_do in to_dos] == [(goals[1], n) for n in per_week]


@pytest.mark.parametrize(("value", "expected"), [(90, 100), (0, 0)])
def test_goal_near_expected_value_needs_no_catch_up(value: int, expected: int) -> None:
    goal = GoalPace(key="talks", counts="conversations", value=value, target=200, expected=expected)
    assert kinds(goals=[goal]) == []


@pytest.mark.parametrize(
    ("counts", "remedy"),
    [
        ("conversations.door", "knock"),
        ("conversations.phone", "talk"),
        ("courses.academy", "teach"),
    ],
)
def test_remedy_follows_from_the_goals_counter(counts: str, remedy: str) -> None:
    goal = GoalPace(key="new", counts=counts, value=1, target=20, expected=10)
    assert [to_do.remedy for to_do in list_to_dos(Facts(today=TODAY, goals=[goal]))] == [remedy]


def test_chair_is_asked_about_expired_terms() -> None:
    assert kinds(people=people(expired_terms=group(-1))) == [("confirm_board", False)]
    assert kinds(people=people(expired_terms=group(-8))) == [("confirm_board", True)]
    assert kinds(people=people(expired_boards=["0581-a"])) == [("confirm_boards_below", False)]


@pytest.mark.parametrize(
    ("role", "own"),
    [
        ("treasurer", ["reinstate_members"]),
        ("registrar", ["decide_applications", "reinstate_members", "merge_duplicates"]),
        ("secretary", ["report_activities"]),
        ("nominating_committee", ["read_nominations"]),
        ("welcome_officer", ["call_members"]),
        ("study_organiser", []),
    ],
)
def test_each_role_gets_the_counts_that_it_can_act_on(role: str, own: list[str]) -> None:
    waiting_people = dict.fromkeys(
        ("reinstate_members", "decide_applications", "call_members"), group(0)
    )
    facts = Facts(
        today=TODAY,
        people=people(waiting_people=waiting_people),
        unreported_activities=group(-1),
        waiting_counts={"read_nominations": 2, "merge_duplicates": 1},
    )
    assert [
        to_do.kind for to_do in list_to_dos(facts) if may_do(to_do, SCOPES_OF_ROLES[role])
    ] == own


def test_goal_does_not_repeat_the_advice_to_plan() -> None:
    goal = GoalPace(key="new", counts="activities", value=1, target=20, expected=10)
    calendar = Calendar(unit="0581", last_on=TODAY, next_on=None)
    assert kinds(goals=[goal], calendar=calendar) == [("plan_activity", False)]


@pytest.mark.parametrize(("role", "is_told"), [("registrar", True), ("welcome_officer", False)])
def test_match_with_expelled_member_is_only_for_registrars(role: str, is_told: bool) -> None:
    to_dos = list_to_dos(Facts(today=TODAY, people=people(like_expelled=2)))
    to_dos = [to_do for to_do in to_dos if may_do(to_do, SCOPES_OF_ROLES[role])]
    told = [(to_do.kind, to_do.count, to_do.is_undone) for to_do in to_dos]
    assert told == ([("check_expelled", 2, False)] if is_told else [])


@pytest.mark.parametrize(("days_left", "is_undone"), [(0, False), (-1, True)])
def test_unanswered_result_is_undone_after_its_due_day(days_left: int, is_undone: bool) -> None:
    due_on = TODAY + timedelta(days=days_left)
    to_dos = list_to_dos(
        Facts(today=TODAY, unanswered_consultations=Group(count=2, first_on=due_on))
    )
    assert to_dos == [ToDo(kind="answer_consultation", count=2, day=due_on, is_undone=is_undone)]


@pytest.mark.parametrize(("weeks", "is_undone"), [(4, False), (5, True)])
def test_proposals_are_undone_after_the_period_for_an_answer(weeks: int, is_undone: bool) -> None:
    waiting = Group(count=2, first_on=TODAY - timedelta(weeks=weeks))
    to_dos = list_to_dos(Facts(today=TODAY, proposals=waiting))
    assert to_dos == [ToDo(kind="handle_proposals", count=2, is_undone=is_undone)]


def test_every_action_has_scopes_that_a_chair_holds() -> None:
    assert {*SCOPES_OF_ACTIONS, "catch_up"} == {*get_args(Kind), *get_args(Remedy)}
    assert set(" ".join(SCOPES_OF_ACTIONS.values()).split()) <= SCOPES_OF_ROLES["chair"]


def test_most_urgent_calls_stand_for_the_whole_call_list() -> None:
    waiting_people = dict.fromkeys(
        ("call_members", "call_prospects", "reinstate_members"), group(0)
    )
    passed_up = {"call_members": ["0580"], "call_prospects": ["0581"]}
    facts = Facts(
        today=TODAY,
        people=people(waiting_people=waiting_people),
        branches_without_officer=passed_up,
    )
    lines = {
        to_do.kind: (to_do.others, to_do.branches)
        for to_do in combine_phone_calls(list_to_dos(facts))
    }
    assert lines == {"call_prospects": (3, ["0580", "0581"]), "reinstate_members": (0, [])}

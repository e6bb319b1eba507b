"""The chores of the year's turn, and who sees which part of the week."""

from datetime import date
from typing import Any
from unittest.mock import Mock
from uuid import uuid4

import pytest

from infra.domain.correspondence import weeks
from infra.errors import Invalid
from infra.rpc.call import CallFailed
from infra.rpc.client import Rpc
from services.mail.lookups import Lookups
from services.mail.this_week.queries import adapt_week, read_week
from services.mail.this_week.rules import Thing, WeekResponse
from services.mail.this_week.year_turn import Chore, list_chores
from tests.mail.office import TREE

TODAY = date(2027, 3, 20)


def chores(
    today: date = TODAY,
    lapsed: weeks.Group | None = None,
    meeting: weeks.AnnualMeeting | None = None,
    goals: dict[str, Any] | None = None,
    **people: Any,
) -> dict[str, bool]:
    facts = weeks.PeopleFacts(unit="0581", vacancies=[], lapsed=lapsed)
    listed = list_chores(
        today,
        weeks.PeopleOfUnits(items=[facts], **people),
        weeks.Calendars(items=[], annual_meeting=meeting),
        weeks.GoalPaces(items=[], **goals or {}),
    )
    return {each.kind: each.is_done for each in listed}


def test_new_unit_has_no_chores() -> None:
    assert chores() == {}


def test_chores_are_listed_from_january_to_april() -> None:
    goals = {"last_report": weeks.LastReport(frozen_on=None), "has_divided_targets": True}
    for today in (date(2027, 1, 1), date(2027, 4, 30)):
        assert chores(today, goals=goals) == {"report": False, "targets": True}
    assert chores(date(2027, 5, 1), goals=goals) == chores(date(2027, 12, 31), goals=goals) == {}


def test_lapses_are_a_chore_only_where_fees_are_recorded() -> None:
    lapsed = weeks.Group(count=3, first_on=date(2025, 12, 31))
    assert chores(lapsed=lapsed, records_fees=True) == {"lapses": False}
    assert chores(records_fees=True) == {"lapses": True}


def test_terms_that_end_in_spring_ask_for_an_annual_meeting() -> None:
    assert chores(first_term_ends_on=date(2027, 3, 31)) == {"meeting": False, "board": False}
    assert chores(first_term_ends_on=date(2027, 10, 31)) == {}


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
    listed = chores(meeting=meeting, first_term_ends_on=term_ends_on)
    assert listed == {"meeting": day == 18, "board": is_entered}


WEEK = WeekResponse(
    things=[Thing(kind="call_newcomers"), Thing(kind="support_branches")],
    chores=[Chore(kind="report", is_done=False)],
    not_started=False,
    missing=[],
)


@pytest.mark.parametrize(
    ("unit_kind", "roles", "sees_calls"),
    [
        ("branch", ["chair"], True),
        ("branch", ["treasurer"], True),
        ("party", ["chair"], False),
        ("district", ["treasurer"], False),
        ("district", ["chair", "welcome_officer"], True),
    ],
)
def test_only_specialists_above_the_branches_see_the_branches_work(
    unit_kind: str, roles: list[str], sees_calls: bool
) -> None:
    kinds = {each.kind for each in adapt_week(WEEK, unit_kind, roles).things}
    assert kinds == {"support_branches", *(["call_newcomers"] if sees_calls else [])}


@pytest.mark.parametrize(
    ("unit", "roles", "options"),
    [
        ("1280", ["chair"], [{}]),
        ("SE", ["chair", "welcome_officer"], [{}]),
        ("SE", ["chair"], [{"skip_branch_work": True}, {}]),
    ],
)
def test_leader_above_branches_skips_their_work_unless_a_service_refuses(
    unit: str, roles: list[str], options: list[dict[str, bool]]
) -> None:
    refusing = Mock(side_effect=Invalid)
    with pytest.raises(CallFailed):
        read_week(Lookups(Rpc(refusing, lambda: "token")), TREE, unit, roles)
    sent = [call.kwargs["body"] for call in refusing.call_args_list if call.args[0] == "membership"]
    assert sent == [{"unit": unit, "children": False, **each} for each in options]


def test_refusal_by_an_older_service_is_not_logged(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("infra.rpc.client.log", log := Mock())
    lookups = Lookups(Rpc(Mock(side_effect=[Invalid, {"items": []}]), lambda: "token"))
    request = weeks.WeekRequest(unit="SE", skip_branch_work=True)
    assert lookups.week(weeks.GET_METRICS_WEEK, request).items == []
    log.error.assert_not_called()


def test_only_leaders_get_the_chores() -> None:
    assert adapt_week(WEEK, "branch", ["vice_chair"]).chores == WEEK.chores
    assert adapt_week(WEEK, "branch", ["treasurer"]).chores == []

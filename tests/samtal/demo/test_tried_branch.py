"""Tests the branch that visitors of the demo sign in to."""

from datetime import date, timedelta
from statistics import mean
from unittest.mock import Mock

import pytest

from infra import clock
from infra.organisation.posts import CHAIR, POSTS
from samtal.demo import mailings, people
from samtal.demo.facts import Request
from samtal.demo.meetings import Planning
from samtal.demo.plan import DEFAULT_SCALE
from samtal.demo.story import Story
from tests.samtal.demo.sample_plan import plan

NEW_YEAR, SUMMER, CHRISTMAS = date(2026, 1, 2), date(2026, 7, 1), date(2026, 12, 26)


@pytest.fixture(scope="module", params=[NEW_YEAR, SUMMER, CHRISTMAS], ids=str)
def story(request: pytest.FixtureRequest) -> Story:
    return Story(plan(today=request.param, scale=DEFAULT_SCALE))


def unreported(story: Story) -> list[Planning]:
    steps = [step for fact in story.activities for step in fact.steps if isinstance(step, Planning)]
    reported = {step.day for step in steps if step.then}
    return [step for step in steps if step.day not in reported and step.path == "/activities"]


def test_branch_has_about_500_members_and_its_officers(story: Story) -> None:
    def value(name: str) -> float:
        return story.expected.value(name, "1293", 2026) or 0

    assert 470 < value("members_total") < 550
    assert value("welcome_officers") == value("programme_officers") == value("union_leaders") == 1


def test_branch_fills_every_post_and_most_units_have_chairs(story: Story) -> None:
    held = [each for each in story.assignments if each.role in POSTS and each.ended_on is None]
    pairs = {(each.role, each.unit) for each in held}
    assert {role for role, unit in pairs if unit == "1293"} == set(POSTS)
    assert ("registrar", "SE") in pairs
    chaired = {unit for role, unit in pairs if role == CHAIR}
    assert chaired > {"SE", *story.plan.districts}
    assert mean(each.code in chaired for each in story.plan.branches) > 0.5
    recent = [each for each in held if each.started_on > story.plan.imported_on - timedelta(30)]
    assert len(recent) < 20


def test_meetings_are_coming_and_waiting_for_reports(story: Story) -> None:
    today = story.plan.today
    coming = [each for each in unreported(story) if each.day > today]
    assert len(coming) >= 3
    assert len([each for each in unreported(story) if each.day < today]) == 2
    paths = [request.path for each in coming for request in each.before]
    assert paths.count("/interest") == 6
    assert len(paths) > 12


def test_branch_writes_to_new_members_and_some_lack_addresses(story: Story) -> None:
    steps = [step for fact in mailings.generate(story.plan) for step in fact.steps]
    assert [each.path for each in steps if isinstance(each, Request)] == [
        "/mailings",
        "/invitations",
    ]
    since = clock.add_months(story.plan.today, -6)
    new = [each for each in story.members if each.branch.is_tried and each.joined_on > since]
    assert {"email" in each.person for each in new} == {True, False}


def test_everybody_to_call_has_a_number_for_fiction(story: Story) -> None:
    soon = story.plan.today + timedelta(days=30)
    members = [each for each in story.members if each.branch.is_tried]
    waiting = [p.person for p in story.prospects if p.branch.is_tried and not p.joined_on]
    lapsing = [each.person for each in members if each.paid_until < soon]
    recruits = [each.person for each in members if not each.imported]
    for persons in (waiting, lapsing, recruits):
        assert len(persons) >= 5
        assert {each["phone"] for each in persons} <= {
            *people.MOBILE_NUMBERS,
            *people.FIXED_NUMBERS,
        }


def test_run_months_later_plans_new_meetings() -> None:
    later = Story(plan(today=CHRISTMAS, imported=SUMMER, scale=DEFAULT_SCALE))
    assert len([each for each in unreported(later) if each.day > CHRISTMAS]) >= 3
    assert len([each for each in unreported(later) if each.day < CHRISTMAS]) == 2


@pytest.mark.parametrize(
    ("status", "moved_days", "days_left", "sent"),
    [
        ("planned", 0, 1, ["/signups", "/attendance"]),
        ("planned", 0, -1, ["/attendance"]),
        ("planned", 7, -1, []),
        ("cancelled", 0, -1, []),
    ],
)
def test_later_run_leaves_changed_meeting_alone(
    status: str, moved_days: int, days_left: int, sent: list[str]
) -> None:
    day, client = clock.today() + timedelta(days=days_left), Mock()
    client.post.return_value = {"status": status, "held_on": str(day + timedelta(days=moved_days))}
    before, then = [Request("campaign", "/signups", {})], [Request("campaign", "/attendance", {})]
    Planning("campaign", "/activities", {}, day=day, before=before, then=then)(client)
    assert [call.args[2] for call in client.call.call_args_list] == sent

"""Rules about the invented party, tested on the generated events without any service."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from datetime import date, datetime, time
from functools import cache
from typing import Any

import orjson
import pytest

from infra.domain.organisation.roles import OFFICER_ROLES
from infra.localisation import clock
from samtal.demo import conversations, goal_targets, members, organisation, people, profiles, story
from samtal.demo.check import Expected
from samtal.demo.plan import BUSY_DISTRICTS, Plan, is_holiday
from samtal.demo.state import PARTY_NAME
from samtal.demo.story_events import Request
from services.access.demo.roles import DEMO_BRANCH, DEMO_DISTRICT, DEMO_ROLES
from services.metrics.goals.pace import pace_of_goal
from services.metrics.goals.programme import GOALS
from services.training.courses.models import INTRODUCTION_ID
from tests.samtal.demo.plans import (
    NEW_YEAR,
    SUMMER,
    YEAR_END,
    bodies,
    events_of,
    first_run,
    on_any_day,
    plan_of,
    requests_of,
)
from tests.support.process import PROJECT

TEXT_FIELDS = {
    *("share_texts", "arguments"),
    *("title", "name", "text", "description", "question", "options", "subject", "place"),
    *("address", "worked", "improve", "workplace", "recipient", "election"),
}
PEOPLE = ("/members/batch", "/prospects", "/interest")


@cache
def board(today: date) -> Expected:
    return Expected(count for event in first_run(today) for count in event.counts)


def members_of(today: date) -> list[Any]:
    """Return the requests that add members, except those who left before the demo's history."""
    return [member for member in bodies(today, "/members/batch") if "left_on" not in member]


def is_offer_of_introduction(request: Request) -> bool:
    return request.path == "/offers/batch" and request.body["session_id"] == str(INTRODUCTION_ID)


def statuses(today: date, key: str, district: str) -> dict[str, str]:
    (body,) = bodies(today, f"/targets/{key}/{today.year}/{district}/break-down")
    return {
        (unit := part["unit"]): pace_of_goal(
            GOALS[key], board(today).value(key, unit, today.year), part["target"], today.year, today
        ).status
        for part in body["parts"]
    }


@on_any_day
def test_party_has_2000_members_in_35_branches(today: date) -> None:
    plan = plan_of(today)
    sizes = [board(today).value("members_total", b.code, today.year) or 0 for b in plan.branches]
    assert len(plan.districts) == 26
    assert len(sizes) == 35
    assert 1_900 < sum(sizes) < 2_200
    assert 25 <= min(sizes) <= max(sizes) <= 300


@pytest.mark.parametrize("today", [SUMMER, YEAR_END], ids=str)
@pytest.mark.parametrize("key", ["members_recruited", "conversations"])
def test_statuses_are_mixed(today: date, key: str) -> None:
    for unit in ("SE", DEMO_DISTRICT):
        by_unit = list(statuses(today, key, unit).values())
        assert "no_target" not in by_unit
        assert 0.15 < by_unit.count("behind") / len(by_unit) < 0.7


def test_no_branch_is_behind_on_2_january() -> None:
    for unit, status in statuses(NEW_YEAR, "members_recruited", DEMO_DISTRICT).items():
        has_recruited = board(NEW_YEAR).value("members_recruited", unit, NEW_YEAR.year)
        assert status == ("on_pace" if has_recruited else "too_early")
    for key in ("members_recruited", "conversations"):
        target = goal_targets.party_targets(plan_of(NEW_YEAR), 2027)[key]
        value = board(NEW_YEAR).value(key, "SE", 2027)
        assert pace_of_goal(GOALS[key], value, target, 2027, NEW_YEAR).status == "on_pace"
        assert board(NEW_YEAR).value(key, DEMO_BRANCH, 2027)
    assert board(NEW_YEAR).value("local_activities", "SE", 2027) == BUSY_DISTRICTS + 1


@pytest.mark.parametrize("today", [date(2027, 1, 1), NEW_YEAR, SUMMER, YEAR_END], ids=str)
def test_many_districts_have_worked_in_the_past_week(today: date) -> None:
    counts = [count for event in first_run(today) for count in event.counts if len(count.path) > 1]
    for key in ("members_recruited", "conversations", "local_activities", "courses_completed"):
        recent = [count for count in counts if count.name == key and (today - count.on).days < 7]
        assert len({count.path[-2] for count in recent}) >= BUSY_DISTRICTS, key


def test_results_follow_from_roles_and_doors() -> None:
    def per_member(key: str, profile: profiles.Profile) -> float:
        branches = [branch for branch in plan_of(YEAR_END).branches if branch.profile == profile]
        total = sum(board(YEAR_END).value(key, branch.code, 2026) or 0 for branch in branches)
        return total / sum(branch.size for branch in branches)

    assert per_member("members_welcomed", profiles.UNWELCOMING) == 0
    left = [per_member("members_left", p) for p in (profiles.UNWELCOMING, profiles.STEADY)]
    assert left[0] > 2 * left[1]
    recruited = [per_member("members_recruited", p) for p in (profiles.THRIVING, profiles.INDOORS)]
    assert recruited[0] > 2 * recruited[1]
    assert per_member("conversations.door", profiles.INDOORS) == 0
    assert per_member("local_activities", profiles.LEADERLESS) == 0


@on_any_day
def test_demo_branch_has_to_dos(today: date) -> None:
    paths = {request.path for request in requests_of(first_run(today))}
    activities = [
        activity for activity in bodies(today, "/activities") if activity["unit"] == DEMO_BRANCH
    ]
    unreported = [m for m in activities if f"/activities/{m['id']}/attendance" not in paths]
    coming = [activity for activity in unreported if activity["starts_at"] > str(today)]
    assert len(coming) >= 2
    assert len(unreported) - len(coming) == 2
    assert "/interest" in paths
    own = [member for member in members_of(today) if member["unit"].startswith(DEMO_BRANCH)]
    new = [member for member in own if (today - member["joined_on"]).days < 30]
    assert sum(f"/members/{member['id']}/call-notes" not in paths for member in new) >= 3
    assert {member["phone"] for member in own} <= {*people.FIXED_NUMBERS, *people.MOBILE_NUMBERS}
    assert {member["phone"] for member in new} <= set(people.MOBILE_NUMBERS)
    assert all("email" in member for member in own if (today - member["joined_on"]).days > 180)


@on_any_day
def test_every_officer_has_a_telephone_number_of_their_own(today: date) -> None:
    phones = {member["id"]: member["phone"] for member in members_of(today) if "phone" in member}
    officer_roles = [role for role in bodies(today, "/roles") if role["role"] in OFFICER_ROLES]
    assert {role["member_id"] for role in officer_roles} <= phones.keys()
    assert set(phones.values()) <= {*people.FIXED_NUMBERS, *people.MOBILE_NUMBERS}
    assert len(set(phones.values())) == len(phones)


@on_any_day
@pytest.mark.parametrize("key", ["members_recruited", "members_total"])
def test_demo_branch_aims_above_last_years_result(today: date, key: str) -> None:
    (body,) = bodies(today, f"/targets/{key}/{today.year}/{DEMO_DISTRICT}/break-down")
    (target,) = [part["target"] for part in body["parts"] if part["unit"] == DEMO_BRANCH]
    assert target > board(today).value(key, DEMO_BRANCH, today.year - 1)


@on_any_day
def test_newest_members_are_offered_the_introduction_only_by_mail(today: date) -> None:
    offers = filter(is_offer_of_introduction, requests_of(first_run(today)))
    offered_ids = {offer.body["member_id"] for offer in offers}
    newest = [member for member in members_of(today) if (today - member["joined_on"]).days < 7]
    assert offered_ids
    assert offered_ids.isdisjoint(member["id"] for member in newest)


def test_no_three_districts_have_the_same_result() -> None:
    districts = plan_of(YEAR_END).districts
    results = Counter(board(YEAR_END).value("conversations", code, 2026) for code in districts)
    assert max(results.values()) < 3


@on_any_day
def test_fees_follow_the_calendar_year(today: date) -> None:
    days = [member["paid_until"] for member in members_of(today)]
    assert {(day.month, day.day) for day in days} == {(12, 31)}
    assert 0.4 < sum(day >= today for day in days) / len(days) < 0.95


@pytest.mark.parametrize("today", [NEW_YEAR, SUMMER, date(2026, 12, 11)], ids=str)
def test_canvass_and_evenings_are_at_plausible_times(today: date) -> None:
    def local(instant: str) -> datetime:
        return datetime.fromisoformat(instant).astimezone(clock.TIME_ZONE)

    batches = bodies(today, "/phone-reports")
    visits = [local(visit["made_at"]) for batch in batches for visit in batch["items"]]
    assert all(
        time(17) < visited_at.time() < time(20) and visited_at.date() < today
        for visited_at in visits
    )
    sessions = [local(s["starts_at"]) for s in bodies(today, "/sessions") if "starts_at" in s]
    assert not any(is_holiday(moment.date()) for moment in (*visits, *sessions))
    (campaign,) = bodies(today, "/campaigns")
    assert campaign["starts_on"] < min(visits).date() < today < campaign["ends_on"]


@on_any_day
def test_canvasses_are_in_the_calendar_and_cover_half_the_map(today: date) -> None:
    own = [activity for activity in bodies(today, "/activities") if activity["unit"] == DEMO_BRANCH]
    planned = {
        activity["starts_at"][:10] for activity in own if activity["kind"] == "door_knocking"
    }
    assert {
        batch["items"][0]["made_at"][:10] for batch in bodies(today, "/phone-reports")
    } <= planned
    (borders,) = bodies(today, "/election-districts")
    worked = {area["district"] for area in bodies(today, "/areas") if "district" in area}
    assert len(worked) > len(borders["districts"]) / 2


@on_any_day
def test_no_unit_has_two_activities_at_once(today: date) -> None:
    starts = Counter(
        (activity["unit"], activity["starts_at"]) for activity in bodies(today, "/activities")
    )
    assert max(starts.values()) == 1


def test_roles_to_try_are_filled_in_first_stages() -> None:
    first = [event for stage in story.stages(plan_of(SUMMER, 0.0005))[:3] for event in stage.events]
    roles = {(r.body["role"], r.body["unit"]) for r in requests_of(first) if "role" in r.body}
    assert {role for role, _ in set(DEMO_ROLES) - roles} == {"member", "volunteer"}


def test_panel_waves_close_one_after_the_other() -> None:
    closings_by_stage = [
        sum(r.path.startswith("/panel/waves/") and r.path.endswith("/close") for r in requests)
        for requests in (requests_of(stage.events) for stage in story.stages(plan_of(SUMMER)))
    ]
    assert [count for count in closings_by_stage if count] == [1, 1]


def test_later_run_adds_events_and_changes_none() -> None:
    def generated(plan: Plan) -> list[object]:
        """Leave out the requests that depend on the day of the run.

        A sign-up is sent only while its activity is to come, and an offer of the introduction only
        if it is too late for a welcome mail.
        """
        events = [event for event in events_of(plan) if event.on <= SUMMER]
        sent = [r for r in requests_of(events) if not r.path.endswith("/signups")]
        sent = [request for request in sent if not is_offer_of_introduction(request)]
        return [[(r.path, r.body) for r in sent], [event.counts for event in events]]

    first = plan_of(SUMMER, 0.004)
    later = replace(first, today=date(2028, 3, 1))
    assert generated(later) == generated(first)
    assert generated(replace(first, seed=2)) != generated(first)
    assert max(event.on for event in events_of(later)) > date(2028, 2, 20)


def test_leaders_are_no_longer_expected_to_count_once_their_terms_have_expired() -> None:
    def due_on(today: date) -> float | None:
        events = events_of(replace(plan_of(SUMMER, 0.004), today=today))
        expected = Expected(count for event in events for count in event.counts)
        return expected.value("leader_education.due", "SE", 2027)

    assert due_on(date(2027, 3, 31))
    assert due_on(date(2027, 4, 1)) == 0


def test_full_scale_has_the_programmes_figures() -> None:
    plan = plan_of(YEAR_END, 1)
    assert len(plan.branches) == 290
    assert sum(branch.size for branch in plan.branches) == 95_000
    assert sum(members.yearly_new_members(plan, 2026).values()) == 9_237
    totals = [sum(conversations.yearly_totals(plan, year).values()) for year in plan.years]
    assert totals == [212_000, 1_600_000]
    assert goal_targets.party_targets(plan, 2025)["members_recruited"] == 10_000


def test_every_text_has_english() -> None:
    def texts() -> Iterator[Any]:
        yield PARTY_NAME
        yield organisation.FEE_TEXT
        for request in requests_of(first_run(YEAR_END)):
            fields = {"role", "reason"} if request.path == "/me/nominees" else TEXT_FIELDS
            goals: Any = request.body.get("goals", ())
            yield from (goal["baseline"]["source"] for goal in goals if "baseline" in goal)
            for field in fields & request.body.keys() if request.path not in PEOPLE else ():
                value = request.body[field]
                yield from value if isinstance(value, tuple) else [value]

    english = orjson.loads((PROJECT / "web/demo/en.json").read_bytes())
    assert set(texts()) - {None} == set(english)
    # The page translates back, so two texts cannot share a translation.
    assert len(set(english.values())) == len(english)

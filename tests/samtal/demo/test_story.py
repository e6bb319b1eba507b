"""Tests that the demo data is reproducible, consistent and only grows over time."""

from collections import Counter
from dataclasses import replace
from datetime import date, timedelta

import pytest

from infra.organisation.posts import CHAIR
from samtal.demo.expected import GOALS, SHARES
from samtal.demo.facts import Fact, Request
from samtal.demo.obligations import EDUCATION, INTRODUCTION, LEADERS
from samtal.demo.story import Story
from tests.samtal.demo.sample_plan import plan

SUMMER, AUTUMN = date(2026, 7, 1), date(2026, 11, 23)


@pytest.fixture(scope="module")
def story() -> Story:
    return Story(plan())


def facts(story: Story) -> list[Fact]:
    """Return all demo events that are not sent in batches."""
    early = [*story.registrations, *story.activities, *story.mentorships]
    return [*early, *story.courses, *story.endings]


def played(story: Story, until: date) -> Counter[str]:
    """Count the demo's requests and batch items up to the given date, keyed by their text."""
    items = [
        *((member.joined_on, member.body()) for member in story.members),
        *((report.held_on, report.body) for report in story.reports),
        *(
            (owed.offered_on, owed.body(story.plan))
            for owed in story.obligations
            if owed.offered_on
        ),
    ]
    steps = (step for fact in facts(story) if fact.on <= until for step in fact.steps)
    requests = Counter(str(step) for step in steps if isinstance(step, Request))
    return requests + Counter(str(body) for day, body in items if day <= until)


def test_same_plan_generates_same_data(story: Story) -> None:
    assert played(Story(plan()), AUTUMN) == played(story, AUTUMN)


def test_different_seed_generates_different_member_ids() -> None:
    ids = [{member.id for member in Story(plan(seed=seed)).members} for seed in (1, 2)]
    assert ids[0].isdisjoint(ids[1])


def test_later_run_only_adds_events() -> None:
    """A later run skips days that are already loaded, so their data must not change."""
    earlier = played(Story(plan(today=SUMMER, imported=SUMMER)), SUMMER)
    story = Story(plan(today=AUTUMN, imported=SUMMER))
    assert played(story, SUMMER) <= earlier < played(story, AUTUMN)


def test_run_in_next_year_only_adds_events(story: Story) -> None:
    later = Story(plan(today=date(2027, 2, 1), imported=AUTUMN))
    assert played(later, AUTUMN) <= played(story, AUTUMN) < played(later, date(2027, 2, 1))


def test_dates_are_in_order_and_never_in_future(story: Story) -> None:
    for member in story.members:
        days = [member.joined_on, member.moved_on, member.left_on]
        known = [day for day in days if day is not None]
        assert known == sorted(set(known)) or known[0] == known[1] == member.moved_on
    assert max(fact.on for fact in facts(story)) <= AUTUMN
    assert max(report.held_on for report in story.reports) <= AUTUMN
    for owed in story.obligations:
        if owed.offered_on is not None:
            assert owed.member.joined_on <= owed.offered_on <= AUTUMN
            assert owed.member.left_on is None or owed.offered_on < owed.member.left_on


def test_totals_are_proportional_to_programme_figures(story: Story) -> None:
    assert sum(member.imported for member in story.members) == 950
    by_year = Counter(m.joined_on.year for m in story.members if not m.imported)
    assert by_year[2025] == 92
    assert sum(r.count for r in story.reports if r.held_on.year == 2025) == 2_120
    assert 15_000 < sum(r.count for r in story.reports if r.held_on.year == 2026) < 16_000
    assert all(1 <= report.count <= 150 for report in story.reports)


def test_other_members_are_distributed_by_population(story: Story) -> None:
    by_branch = Counter(m.branch.path[-3] for m in story.members if m.imported)
    assert by_branch == {"1293": 313, "1280": 318, "1281": 64, "2584": 255}


def test_closed_branches_get_no_demo_data(story: Story) -> None:
    units = {m.branch.path[-3] for m in story.members} | {r.branch.code for r in story.reports}
    assert units == {"1280", "1281", "1293", "2584"}


@pytest.mark.parametrize("year", [2025, 2026])
def test_expected_totals_add_up_across_unit_levels(story: Story, year: int) -> None:
    # Skip goals that also count a district's or the party's own activity, because their totals
    # exceed the sum of the branches.
    own = {"local_activities", "conference_attendance", "commitments_fulfilled", "welcome_officers"}

    def goals(*units: str) -> Counter[str]:
        result: Counter[str] = Counter()
        for unit in units:
            values = {name: story.expected.value(name, unit, year) for name in GOALS}
            result.update({k: int(v) for k, v in values.items() if v and k not in own | {*SHARES}})
        return result

    assert goals("SE") == goals("skane", "norrbotten") == goals("1280", "1281", "1293", "2584")
    board = story.expected.board("SE", year)
    arenas = [
        int(value or 0) for name, value in board.items() if name.startswith("conversations, ")
    ]
    assert sum(arenas) == goals("SE")["conversations"]


def test_member_count_equals_registrations_minus_leavers(story: Story) -> None:
    def members(day: date) -> int:
        joined = sum(m.joined_on <= day for m in story.members)
        return joined - sum(m.left_on is not None and m.left_on <= day for m in story.members)

    assert story.expected.value("members_total", "SE", 2025) == members(date(2025, 12, 31))
    assert story.expected.value("members_total", "SE", 2026) == members(AUTUMN)


def test_leaver_count_includes_only_resignations_and_unpaid_fees(story: Story) -> None:
    left = Counter(m.reason for m in story.members if m.left_on and m.left_on.year == 2025)
    counted = left["own_request"] + left["unpaid"]
    assert story.expected.value("members_left", "SE", 2025) == counted < left.total()


def test_training_obligations_depend_on_member_origin_and_role(story: Story) -> None:
    kinds = Counter((owed.member.imported, owed.kind) for owed in story.obligations)
    joined = sum(not member.imported for member in story.members)
    posts = sum(each.role == "elected_post" for each in story.assignments)
    assert kinds == {
        (False, INTRODUCTION): joined,
        (False, EDUCATION): joined,
        (True, EDUCATION): 950,
        (True, LEADERS): posts,
    }


def test_education_is_due_six_months_after_member_import(story: Story) -> None:
    imported = [o for o in story.obligations if o.member.imported and o.kind == EDUCATION]
    assert {owed.due_on for owed in imported} == {date(2027, 5, 23)}


def test_on_time_rate_excludes_cancelled_obligations(story: Story) -> None:
    kind = [o for o in story.obligations if o.kind == INTRODUCTION]
    due = [o for o in kind if o.due_on is not None and o.due_on.year == 2025 and not o.cancelled]
    on_time = [o for o in due if o.on_time]
    result = story.expected.value("digital_introduction_offered", "SE", 2025)
    assert result is not None
    assert result == round(len(on_time) / len(due), 6)
    assert 0.7 < result < 1.0


def test_only_non_election_years_have_conversation_target() -> None:
    assert plan().targets(2025) == {
        "members_recruited": 100,
        "members_total": 1_000,
        "conversations": 2_000,
    }
    assert "conversations" not in plan().targets(2026)


def test_members_get_assignments_soon_after_joining(story: Story) -> None:
    """The demo gives assignments only to recent members.

    A first assignment for a long-standing member would skew the median time from joining to first
    assignment.
    """
    assert story.assignments
    for each in story.assignments:
        wait = each.started_on - each.member.joined_on
        years_before = story.plan.first_year - each.started_on.year
        assert wait >= timedelta(14)
        assert years_before <= 2
        assert wait <= timedelta(120) or years_before > 0
    members = Counter(each.member.id for each in story.assignments if each.role != CHAIR)
    assert set(members.values()) == {1}


def test_prospects_are_registered_and_asked_before_joining(story: Story) -> None:
    joined = {p.id: p for p in story.prospects if p.joined_on is not None}
    members = {m.prospect_id: m for m in story.members if m.prospect_id is not None}
    assert joined.keys() == members.keys()
    for prospect in joined.values():
        assert prospect.asked_on is not None
        assert prospect.registered_on < prospect.asked_on < members[prospect.id].joined_on


def test_second_survey_wave_scores_higher_than_first(story: Story) -> None:
    first, second = story.waves
    assert first.id < second.id
    assert first.share("voice_matters") == pytest.approx(0.41, abs=0.02)
    assert second.share("voice_matters") == pytest.approx(0.52, abs=0.02)


def test_imported_members_need_introduction_only_if_recently_joined() -> None:
    first_run = date(2026, 2, 1)
    story = Story(replace(plan(today=first_run, imported=first_run), first_year=2026))

    owed = {each.member.id for each in story.obligations if each.kind == INTRODUCTION}

    imported = [member for member in story.members if member.imported]
    recent = {member.id for member in imported if member.joined_on >= date(2025, 8, 1)}
    assert recent
    assert owed & {member.id for member in imported} == recent

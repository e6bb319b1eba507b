"""The demo's facts: reproducible, only growing with the day, and adding up."""

from collections import Counter
from dataclasses import replace
from datetime import date, timedelta

import pytest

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
    """Everything that is not sent in batches."""
    return [*story.registrations, *story.activities, *story.mentorships, *story.endings]


def played(story: Story, until: date) -> Counter[str]:
    """Everything that happened until a day, as text."""
    items = [
        *((member.joined_on, member.body()) for member in story.members),
        *((report.held_on, report.body) for report in story.reports),
        *((owed.offered_on, owed.body()) for owed in story.obligations if owed.offered_on),
    ]
    steps = (step for fact in facts(story) if fact.on <= until for step in fact.steps)
    requests = Counter(str(step) for step in steps if isinstance(step, Request))
    return requests + Counter(str(body) for day, body in items if day <= until)


def test_the_same_plan_gives_the_same_facts(story: Story) -> None:
    assert played(Story(plan()), AUTUMN) == played(story, AUTUMN)


def test_another_seed_gives_other_members() -> None:
    ids = [{member.id for member in Story(plan(seed=seed)).members} for seed in (1, 2)]
    assert ids[0].isdisjoint(ids[1])


def test_a_later_day_only_adds_facts() -> None:
    """A later run leaves out what happened until the earlier one: that must be played by then."""
    earlier = played(Story(plan(today=SUMMER, imported=SUMMER)), SUMMER)
    story = Story(plan(today=AUTUMN, imported=SUMMER))
    assert played(story, SUMMER) <= earlier < played(story, AUTUMN)


def test_a_new_year_adds_to_the_years_that_were_played(story: Story) -> None:
    later = Story(plan(today=date(2027, 2, 1), imported=AUTUMN))
    assert played(later, AUTUMN) <= played(story, AUTUMN) < played(later, date(2027, 2, 1))


def test_nothing_happens_in_the_future_or_in_the_wrong_order(story: Story) -> None:
    for member in story.members:
        days = [member.joined_on, member.moved_on, member.left_on]
        known = [day for day in days if day is not None]
        assert known == sorted(set(known)) or known[0] == known[1] == member.moved_on
    assert max(fact.on for fact in facts(story)) <= AUTUMN
    assert max(report.held_on for report in story.reports) <= AUTUMN
    for owed in story.obligations:
        if owed.offered_on is not None:
            assert owed.member.joined_on < owed.offered_on <= AUTUMN
            assert owed.member.left_on is None or owed.offered_on < owed.member.left_on


def test_the_figures_are_the_programmes_at_scale(story: Story) -> None:
    assert sum(member.imported for member in story.members) == 950
    by_year = Counter(m.joined_on.year for m in story.members if not m.imported)
    assert by_year[2025] == 92
    assert sum(r.count for r in story.reports if r.held_on.year == 2025) == 2_120
    assert 15_000 < sum(r.count for r in story.reports if r.held_on.year == 2026) < 16_000
    assert all(1 <= report.count <= 150 for report in story.reports)


def test_members_are_spread_by_population(story: Story) -> None:
    by_branch = Counter(m.branch.code for m in story.members if m.imported)
    assert by_branch == {"1280": 475, "1281": 95, "2584": 380}


def test_facts_happen_in_open_branches_only(story: Story) -> None:
    units = {m.branch.code for m in story.members} | {r.branch.code for r in story.reports}
    assert units == {"1280", "1281", "2584"}


@pytest.mark.parametrize("year", [2025, 2026])
def test_levels_add_up(story: Story, year: int) -> None:
    # The party and the districts have some of these themselves.
    own = {"local_activities", "conference_attendance", "commitments_fulfilled", "welcome_officers"}

    def goals(*units: str) -> Counter[str]:
        found: Counter[str] = Counter()
        for unit in units:
            values = {name: story.expected.value(name, unit, year) for name in GOALS}
            found.update({k: int(v) for k, v in values.items() if v and k not in own | {*SHARES}})
        return found

    assert goals("SE") == goals("skane", "norrbotten") == goals("1280", "1281", "2584")
    board = story.expected.board("SE", year)
    arenas = [
        int(value or 0) for name, value in board.items() if name.startswith("conversations, ")
    ]
    assert sum(arenas) == goals("SE")["conversations"]


def test_members_in_all_are_the_joins_less_the_leaves(story: Story) -> None:
    def members(day: date) -> int:
        joined = sum(m.joined_on <= day for m in story.members)
        return joined - sum(m.left_on is not None and m.left_on <= day for m in story.members)

    assert story.expected.value("members_total", "SE", 2025) == members(date(2025, 12, 31))
    assert story.expected.value("members_total", "SE", 2026) == members(AUTUMN)


def test_only_two_reasons_count_as_left(story: Story) -> None:
    left = Counter(m.reason for m in story.members if m.left_on and m.left_on.year == 2025)
    counted = left["own_request"] + left["unpaid"]
    assert story.expected.value("members_left", "SE", 2025) == counted < left.total()


def test_joins_imports_and_posts_open_different_obligations(story: Story) -> None:
    kinds = Counter((owed.member.imported, owed.kind) for owed in story.obligations)
    joined = sum(not member.imported for member in story.members)
    posts = sum(each.role == "elected_post" for each in story.assignments)
    assert kinds == {
        (False, INTRODUCTION): joined,
        (False, EDUCATION): joined,
        (True, EDUCATION): 950,
        (True, LEADERS): posts,
    }


def test_what_the_import_opens_is_due_six_months_after_it(story: Story) -> None:
    imported = [o for o in story.obligations if o.member.imported and o.kind == EDUCATION]
    assert {owed.due_on for owed in imported} == {date(2027, 5, 23)}


def test_a_share_is_what_was_on_time_of_what_was_due_and_not_cancelled(story: Story) -> None:
    kind = [o for o in story.obligations if o.kind == INTRODUCTION]
    due = [o for o in kind if o.due_on is not None and o.due_on.year == 2025 and not o.cancelled]
    on_time = [o for o in due if o.on_time]
    found = story.expected.value("digital_introduction_offered", "SE", 2025)
    assert found is not None
    assert found == round(len(on_time) / len(due), 6)
    assert 0.7 < found < 1.0


def test_a_year_without_an_election_has_a_target_for_conversations() -> None:
    assert plan().targets(2025) == {
        "members_recruited": 100,
        "members_total": 1_000,
        "conversations": 2_000,
    }
    assert "conversations" not in plan().targets(2026)


def test_a_first_task_comes_soon_after_joining(story: Story) -> None:
    """The board shows the median: old members must not count as new volunteers."""
    assert story.assignments
    for each in story.assignments:
        assert timedelta(14) <= each.started_on - each.member.joined_on <= timedelta(120)
    members = Counter(each.member.id for each in story.assignments)
    assert set(members.values()) == {1}


def test_who_joined_as_a_prospect_was_asked_before(story: Story) -> None:
    joined = {p.id: p for p in story.prospects if p.joined_on is not None}
    members = {m.prospect_id: m for m in story.members if m.prospect_id is not None}
    assert joined.keys() == members.keys()
    for prospect in joined.values():
        assert prospect.asked_on is not None
        assert prospect.registered_on < prospect.asked_on < members[prospect.id].joined_on


def test_the_second_wave_of_the_panel_is_the_later_one(story: Story) -> None:
    first, second = story.waves
    assert first.id < second.id
    assert first.share("voice_matters") == pytest.approx(0.41, abs=0.02)
    assert second.share("voice_matters") == pytest.approx(0.52, abs=0.02)


def test_recently_joined_import_is_expected_to_be_owed_introduction() -> None:
    first_run = date(2026, 2, 1)
    story = Story(replace(plan(today=first_run, imported=first_run), first_year=2026))

    owed = {each.member.id for each in story.obligations if each.kind == INTRODUCTION}

    imported = [member for member in story.members if member.imported]
    recent = {member.id for member in imported if member.joined_on >= date(2025, 8, 1)}
    assert recent
    assert owed & {member.id for member in imported} == recent

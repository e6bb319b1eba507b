"""Tests the goals measured by the member survey, including small-cell suppression."""

from collections import defaultdict
from collections.abc import Iterable
from datetime import date, timedelta
from itertools import combinations
from tempfile import TemporaryDirectory
from uuid import UUID

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.core.errors import Invalid
from infra.domain.cell_suppression import MIN_PANEL_ANSWERS
from infra.domain.organisation import units
from infra.events.feed_table import Entry
from infra.localisation import clock
from services.metrics.goals.programme import GOALS
from services.metrics.goals.share_intervals import is_significant_change, share_interval
from services.metrics.goals.targets.schemas import BaselineRequest
from services.metrics.goals.targets.use_cases import set_baseline, set_target
from services.metrics.rebuilds.use_cases import Rebuilds
from services.metrics.trends.panel_waves import panel_waves
from services.metrics.trends.schemas import WaveResponse
from tests.conftest import System
from tests.metrics.factories import TODAY, create_metrics, fetch_goal, handler_call, scoreboard
from tests.metrics.feeds import Metrics, rows
from tests.support.concurrency import run_overlapping
from tests.support.example_counts import max_examples
from tests.support.panel import answered_wave

WAVES = {UUID(int=n): date(2025, 1, 31) + timedelta(days=200 * n) for n in range(1, 4)}
FIRST, SECOND, THIRD = WAVES
OTHERS = ("voice_matters", "influence_local", "influence_regional", "influence_national")

Given = tuple[UUID, str, int]
"""One survey answer, as (wave id, unit, grade).

The same grade is used for every question. An answer with grade 1 also says that the member attended
no activity.
"""


def answered(metrics: Metrics, wave: UUID, unit: str, grade: int) -> Entry:
    """Publish one `panel_answered` event and return its feed entry."""
    feed = metrics.feeds["membership"]
    took_part = grade > 1
    participation = {"participated": took_part, **({"rewarding": grade} if took_part else {})}
    about = {"wave_id": str(wave), "closed_on": str(WAVES[wave]), "unit": unit}
    feed.publish("panel_answered", {**about, **participation, **dict.fromkeys(OTHERS, grade)})
    return feed.entries[-1]


def answer(metrics: Metrics, wave: UUID, **grades: Iterable[int]) -> None:
    """Publish and handle the answers to a survey wave.

    Each keyword argument is a unit code with a list of grades, one grade per answer.
    """
    answer_data = [(unit, grade) for unit, unit_grades in grades.items() for grade in unit_grades]
    metrics.handle([answered(metrics, wave, unit, grade) for unit, grade in answer_data])


def by_wave(metrics: Metrics, unit: str, key: str = "voice_matters") -> list[WaveResponse]:
    """Return the unit's results per wave for a panel goal."""
    with metrics.database.read_only() as session:
        return panel_waves(session, units.load_tree(session), GOALS[key], unit).waves


def test_latest_survey_wave_is_compared_with_first_wave(metrics: Metrics) -> None:
    answer(metrics, FIRST, north=[4] * 10 + [3] * 10, south=[5] * 5 + [2] * 15)
    shown = scoreboard(metrics, "SE", today=date(2025, 9, 1), year=2025)["voice_matters"]
    assert shown.value == 0.375
    assert shown.target is None
    assert shown.status == "no_baseline"

    answer(metrics, SECOND, north=[4] * 15 + [3] * 5, south=[5] * 5 + [2] * 15)

    result = {unit: scoreboard(metrics, unit)["voice_matters"] for unit in ("SE", "north", "south")}
    assert {unit: (goal.value, goal.target) for unit, goal in result.items()} == {
        "SE": (0.5, 0.375),
        "north": (0.75, 0.5),
        "south": (0.25, 0.25),
    }
    assert {goal.status for goal in result.values()} == {"no_clear_change"}
    assert result["SE"].split == {"answers": 40, "good": 20}
    past = scoreboard(metrics, "SE", 2025, date(2025, 9, 1))["voice_matters"]
    assert past.value == 0.375


@pytest.mark.parametrize(("earlier", "later"), [(FIRST, SECOND), (SECOND, FIRST)])
@pytest.mark.parametrize("is_handled_backwards", [False, True])
def test_wave_that_closed_last_on_a_day_is_the_latest(
    metrics: Metrics,
    monkeypatch: pytest.MonkeyPatch,
    earlier: UUID,
    later: UUID,
    is_handled_backwards: bool,
) -> None:
    monkeypatch.setitem(WAVES, FIRST, WAVES[SECOND])
    entries = [answered(metrics, earlier, "SE", grade) for grade in [4] * 10 + [3] * 30]
    entries += [answered(metrics, later, "SE", grade) for grade in [4] * 30 + [3] * 10]
    if is_handled_backwards:
        entries.reverse()

    metrics.handle(entries[:50])
    metrics.handle(entries[50:])

    shown = scoreboard(metrics, "SE")["voice_matters"]
    assert shown.value == 0.75
    assert shown.target == 0.25
    assert [wave.wave_id for wave in by_wave(metrics, "SE")] == [earlier, later]


@pytest.mark.parametrize(
    ("good", "status"),
    [(22, "met"), (16, "no_clear_change"), (13, "no_clear_change"), (2, "behind")],
)
def test_change_from_first_wave_must_be_more_than_chance(
    metrics: Metrics, good: int, status: str
) -> None:
    answer(metrics, FIRST, SE=[4] * 10 + [3] * 14)
    answer(metrics, SECOND, SE=[4] * good + [3] * (24 - good))
    assert scoreboard(metrics, "SE")["voice_matters"].status == status


def test_13_of_24_is_not_clearly_more_than_42_per_cent(metrics: Metrics) -> None:
    answer(metrics, SECOND, SE=[4] * 13 + [3] * 11)
    baseline = BaselineRequest(value=0.42, source="Survey")
    with metrics.database.transaction() as session:
        set_baseline(session, GOALS["voice_matters"], "SE", baseline, author="a")
        for key, target in (("influence_local", 0.42), ("influence_regional", 0.3)):
            set_target(session, GOALS[key], 2026, "SE", target, local=False, author="a")
    goals = scoreboard(metrics, "SE")
    assert [goals[key].status for key in OTHERS[:3]] == ["no_clear_change", "too_close", "met"]


def test_wave_from_an_earlier_year_is_not_this_years_result(metrics: Metrics) -> None:
    answer(metrics, FIRST, SE=[3] * 24)
    answer(metrics, SECOND, SE=[4] * 24)
    then, now = (
        scoreboard(metrics, "SE", year, date(2028, 7, 3))["voice_matters"] for year in (2026, 2028)
    )
    assert then.value == 1
    assert now.value is None
    assert now.status == "not_measured"


def test_non_participants_are_excluded_from_goal_for_rewarding_conversations(
    metrics: Metrics,
) -> None:
    answer(metrics, SECOND, north=[1] * 20 + [2] * 10 + [5] * 10)
    shown = scoreboard(metrics, "SE")
    part = shown["local_participation"]
    rewarding = shown["rewarding_conversation"]
    assert part.value == 0.5
    assert part.target == 0.5
    assert part.status == "no_clear_change"
    assert rewarding.value == 0.5
    assert rewarding.split["answers"] == 20


def test_each_graded_question_feeds_its_goal(metrics: Metrics) -> None:
    answer(metrics, SECOND, north=[4] * 15 + [3] * 5)
    goals = scoreboard(metrics, "SE")
    assert {key: goals[key].value for key in OTHERS} == dict.fromkeys(OTHERS, 0.75)


def test_panel_goal_has_no_baseline_before_first_wave(metrics: Metrics) -> None:
    shown = scoreboard(metrics, "north")["voice_matters"]
    assert shown.value is None
    assert shown.target is None
    assert shown.status == "no_baseline"


def test_branches_have_no_panel_goals(metrics: Metrics) -> None:
    assert "voice_matters" in scoreboard(metrics, "north")
    assert "voice_matters" not in scoreboard(metrics, "1001")
    for unit, key in (("1001", "voice_matters"), ("SE", "conversations"), ("0", "voice_matters")):
        with pytest.raises(Invalid) as refused:
            by_wave(metrics, unit, key)
        assert set(refused.value.errors) == {"key" if unit == "SE" else "unit"}


def test_smallest_district_is_suppressed_to_prevent_inference_by_subtraction(
    metrics: Metrics,
) -> None:
    # If a district has few respondents, the membership service reports their answers at party level
    # (SE).
    answer(metrics, FIRST, north=[4] * 12, south=[4] * 30, SE=[1] * 4)
    hidden = by_wave(metrics, "north")
    shown = by_wave(metrics, "south")
    assert [(wave.hidden, wave.answers, wave.share) for wave in hidden + shown] == [
        (True, None, None),
        (False, 30, 1.0),
    ]
    assert scoreboard(metrics, "north", 2025)["voice_matters"].value is None
    assert by_wave(metrics, "SE")[0].answers == 46


def test_wave_with_under_ten_answers_is_suppressed(metrics: Metrics) -> None:
    answer(metrics, FIRST, SE=[4] * 9)
    assert by_wave(metrics, "SE")[0].hidden
    answer(metrics, FIRST, SE=[4])
    assert by_wave(metrics, "SE")[0].answers == 10
    assert scoreboard(metrics, "SE", 2025)["voice_matters"].value == 1.0


def test_wave_is_listed_for_a_question_without_answers(metrics: Metrics) -> None:
    answer(metrics, FIRST, SE=[1] * 12)
    assert [wave.hidden for wave in by_wave(metrics, "SE", "rewarding_conversation")] == [True]


def test_change_between_waves_is_flagged_if_significant(metrics: Metrics) -> None:
    answer(metrics, FIRST, SE=[4] * 48 + [1] * 32)
    answer(metrics, SECOND, SE=[4] * 56 + [1] * 14)
    answer(metrics, THIRD, SE=[4] * 50 + [1] * 20)
    result = by_wave(metrics, "SE")
    assert [(wave.change, wave.more_than_noise) for wave in result] == [
        (None, None),
        (0.2, True),
        (-0.085714, False),
    ]
    assert [str(wave.closed_on) for wave in result] == [str(day) for day in WAVES.values()]


def test_confidence_intervals_match_published_values() -> None:
    # Newcombe, Statistics in Medicine 17 (1998), pages 861 and 877.
    known = {(81, 263): (0.2553, 0.3662), (15, 148): (0.0624, 0.1605), (0, 20): (0, 0.1611)}
    for (good, answers), (low, high) in known.items():
        result = share_interval(good, answers)
        assert round(result.low, 4) == low
        assert round(result.high, 4) == high
    assert is_significant_change(share_interval(48, 80), share_interval(56, 70))
    assert is_significant_change(share_interval(56, 70), share_interval(48, 80))
    assert not is_significant_change(share_interval(5, 10), share_interval(8, 10))


@st.composite
def panels(draw: st.DrawFn) -> tuple[list[Given], list[int]]:
    """Generate shuffled survey answers, and the positions of those to deliver twice."""
    cells = st.tuples(
        st.sampled_from(sorted(WAVES)),
        st.sampled_from(("SE", "north", "south", "east", "west")),
        st.lists(st.integers(1, 5), max_size=25),
    )
    answer_data = [
        (w, unit, grade)
        for w, unit, grades in draw(st.lists(cells, max_size=7))
        for grade in grades
    ]
    order = draw(st.permutations(answer_data)) if answer_data else []
    again = draw(st.lists(st.integers(0, len(order) - 1), max_size=4)) if order else []
    return order, again


@max_examples(40)
@given(panels(), st.integers(1, 60))
def test_only_waves_with_enough_answers_are_published(
    panel: tuple[list[Given], list[int]], batch: int
) -> None:
    answer_data, again = panel
    with TemporaryDirectory() as folder:
        metrics = create_metrics(folder)
        entries = [answered(metrics, *given_answer) for given_answer in answer_data]
        entries += [entries[at] for at in again]
        for start in range(0, len(entries), batch):
            metrics.handle(entries[start : start + batch])
        shown = {unit: by_wave(metrics, unit) for unit in ("SE", "north", "south")}
        metrics.database.close()
    for unit, result in shown.items():
        for wave in result:
            of_it = [g for w, at, g in answer_data if w == wave.wave_id and unit in ("SE", at)]
            if not wave.hidden:
                assert wave.answers == len(of_it) >= MIN_PANEL_ANSWERS
                assert wave.share == round(sum(g >= 4 for g in of_it) / len(of_it), 6)
    _check_differences(shown)


def _check_differences(shown: dict[str, list[WaveResponse]]) -> None:
    """Assert that the party's total minus any districts never isolates a small group."""
    answers: dict[UUID, dict[str, int]] = defaultdict(dict)
    for unit, result in shown.items():
        for wave in result:
            if wave.answers is not None:
                answers[wave.wave_id][unit] = wave.answers
    for answers_by_unit in answers.values():
        whole = answers_by_unit.pop("SE")
        for size in range(1, len(answers_by_unit) + 1):
            for districts in combinations(answers_by_unit.values(), size):
                assert whole - sum(districts) == 0 or whole - sum(districts) >= MIN_PANEL_ANSWERS


def test_rebuild_reproduces_panel_waves(metrics: Metrics) -> None:
    answer(metrics, FIRST, north=[4] * 12, south=[4] * 30, SE=[1] * 4)
    answer(metrics, SECOND, north=[2] * 12, south=[4] * 30)
    before = rows(metrics.database)
    rebuilds = Rebuilds(metrics.database, metrics.plan, lambda work: work())
    rebuilds.begin(UUID(int=1))
    assert rebuilds.status().state == "done"
    assert rebuilds.status().error is None
    assert rows(metrics.database) == before


def test_small_district_stays_suppressed_when_answers_arrive_concurrently(
    postgresql: Metrics,
) -> None:
    answer(postgresql, FIRST, north=[4] * 9, south=[4] * 30)
    answer_data = {"participated": False, **dict.fromkeys(OTHERS, 4), "wave_id": str(FIRST)}
    answer_data["closed_on"] = str(WAVES[FIRST])
    first, second = (
        handler_call(postgresql, ("panel_answered", {**answer_data, "unit": unit}))
        for unit in ("north", "SE")
    )
    run_overlapping(postgresql.database, first, second).result()
    assert by_wave(postgresql, "SE")[0].answers == 41
    assert not by_wave(postgresql, "south")[0].hidden
    # North is suppressed too. Otherwise subtraction would reveal the single answer at party level.
    assert by_wave(postgresql, "north")[0].hidden


def test_closing_survey_wave_updates_goal_board(system: System) -> None:
    today = clock.today()
    wave_id = answered_wave(system, "1280", 12, participated=True, rewarding=5)
    assert system.call("POST", "membership", f"/panel/waves/{wave_id}/close", {}).ok
    system.settle()

    goal = fetch_goal(system, "voice_matters", "SE", TODAY.year)
    assert goal["value"] == 1.0
    assert goal["split"]["answers"] == 12
    result = system.call("GET", "metrics", "/goals/voice_matters/waves").json()["waves"]
    assert result[-1]["answers"] == 12
    assert result[-1]["share"] == 1.0
    assert result[-1]["closed_on"] == str(today)

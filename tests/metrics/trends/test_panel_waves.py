"""The panel goals: shares by wave, what few answered hidden, and how sure a change is."""

from collections import defaultdict
from collections.abc import Iterable
from datetime import date, timedelta
from itertools import combinations
from tempfile import TemporaryDirectory
from uuid import UUID

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra import clock
from infra.errors import Invalid
from infra.events.feed_table import Entry
from infra.events.rebuild import Rebuilds
from infra.organisation import units
from infra.security.cell_suppression import MIN_PANEL_ANSWERS
from services.metrics.goals.programme import GOALS
from services.metrics.trends.panel_waves import is_more_than_noise, panel_waves, share_interval
from services.metrics.trends.schemas import WaveResponse
from tests.conftest import System
from tests.example_counts import tried
from tests.membership.concurrency import during
from tests.metrics.feeds import Metrics, rows
from tests.metrics.goals.test_board import one
from tests.metrics.sample_events import TODAY, board, handling, knowing
from tests.panel import answered_wave

WAVES = {UUID(int=n): date(2025, 1, 31) + timedelta(days=200 * n) for n in range(1, 4)}
FIRST, SECOND, THIRD = WAVES
OTHERS = ("voice_matters", "influence_local", "influence_regional", "influence_national")

Given = tuple[UUID, str, int]
"""A wave, a unit and a grade, given to every question; with 1 nobody took part."""


def answered(metrics: Metrics, wave: UUID, unit: str, grade: int) -> Entry:
    """An answer in membership's feed."""
    feed = metrics.feeds["membership"]
    feed.time = f"{WAVES[wave]}T00:00:00Z"
    took_part = grade > 1
    said = {"participated": took_part, **({"rewarding": grade} if took_part else {})}
    about = {"wave_id": str(wave), "unit": unit}
    feed.publish("panel_answered", {**about, **said, **dict.fromkeys(OTHERS, grade)})
    return feed.entries[-1]


def answer(metrics: Metrics, wave: UUID, **grades: Iterable[int]) -> None:
    """Membership closes a wave: by unit the grades that were given."""
    told = [(unit, grade) for unit, given_ in grades.items() for grade in given_]
    metrics.handle([answered(metrics, wave, unit, grade) for unit, grade in told])


def by_wave(metrics: Metrics, unit: str, key: str = "voice_matters") -> list[WaveResponse]:
    """The waves of a unit."""
    with metrics.database.read_only() as session:
        return panel_waves(session, units.load_tree(session), GOALS[key], unit).waves


def test_the_last_wave_is_the_value_and_the_first_is_to_be_passed(metrics: Metrics) -> None:
    answer(metrics, FIRST, north=[4] * 10 + [3] * 10, south=[5] * 5 + [2] * 15)
    shown = board(metrics, "SE", today=date(2025, 9, 1), year=2025)["voice_matters"]
    assert (shown.value, shown.target, shown.status) == (0.375, None, "no_baseline")

    answer(metrics, SECOND, north=[4] * 15 + [3] * 5, south=[5] * 5 + [2] * 15)

    found = {unit: board(metrics, unit)["voice_matters"] for unit in ("SE", "north", "south")}
    assert {unit: (goal.value, goal.target) for unit, goal in found.items()} == {
        "SE": (0.5, 0.375),
        "north": (0.75, 0.5),
        "south": (0.25, 0.25),
    }
    assert [goal.status for goal in found.values()] == ["met", "met", "behind"]
    assert found["SE"].split == {"answers": 40, "good": 20}
    past = board(metrics, "SE", 2025, date(2025, 9, 1))["voice_matters"]
    assert past.value == 0.375


def test_taking_part_is_held_to_december_2018_and_rewarding_asked_of_those_who_did(
    metrics: Metrics,
) -> None:
    answer(metrics, FIRST, north=[1] * 20 + [2] * 10 + [5] * 10)
    shown = board(metrics, "SE")
    part, rewarding = shown["local_participation"], shown["rewarding_conversation"]
    assert (part.value, part.target, part.status) == (0.5, 0.5, "behind")
    assert (rewarding.value, rewarding.split["answers"]) == (0.5, 20)


def test_before_the_first_wave_there_is_nothing_to_pass(metrics: Metrics) -> None:
    shown = board(metrics, "north")["voice_matters"]
    assert (shown.value, shown.target, shown.status) == (None, None, "no_baseline")


def test_below_the_districts_nobody_has_a_panel_goal(metrics: Metrics) -> None:
    assert "voice_matters" in board(metrics, "north")
    assert "voice_matters" not in board(metrics, "1001")
    for unit, key in (("1001", "voice_matters"), ("SE", "conversations"), ("0", "voice_matters")):
        with pytest.raises(Invalid) as refused:
            by_wave(metrics, unit, key)
        assert set(refused.value.errors) == {"key" if unit == "SE" else "unit"}


def test_few_answers_are_hidden_and_the_next_smallest_that_would_give_them_away(
    metrics: Metrics,
) -> None:
    # Of a district with few answers, membership tells as the party's.
    answer(metrics, FIRST, north=[4] * 12, south=[4] * 30, SE=[1] * 4)
    hidden, shown = by_wave(metrics, "north"), by_wave(metrics, "south")
    assert [(wave.hidden, wave.answers, wave.share) for wave in hidden + shown] == [
        (True, None, None),
        (False, 30, 1.0),
    ]
    assert board(metrics, "north")["voice_matters"].value is None
    assert by_wave(metrics, "SE")[0].answers == 46


def test_a_wave_that_few_answered_is_hidden_from_all(metrics: Metrics) -> None:
    answer(metrics, FIRST, SE=[4] * 9)
    assert by_wave(metrics, "SE")[0].hidden
    answer(metrics, FIRST, SE=[4])
    assert by_wave(metrics, "SE")[0].answers == 10
    assert board(metrics, "SE")["voice_matters"].value == 1.0


def test_a_change_is_told_from_noise(metrics: Metrics) -> None:
    answer(metrics, FIRST, SE=[4] * 48 + [1] * 32)
    answer(metrics, SECOND, SE=[4] * 56 + [1] * 14)
    answer(metrics, THIRD, SE=[4] * 50 + [1] * 20)
    found = by_wave(metrics, "SE")
    assert [(wave.change, wave.more_than_noise) for wave in found] == [
        (None, None),
        (0.2, True),
        (-0.085714, False),
    ]
    assert [str(wave.closed_on) for wave in found] == [str(day) for day in WAVES.values()]


def test_the_intervals_are_those_of_the_literature() -> None:
    # Newcombe, Statistics in Medicine 17 (1998), pages 861 and 877.
    known = {(81, 263): (0.2553, 0.3662), (15, 148): (0.0624, 0.1605), (0, 20): (0, 0.1611)}
    for (good, answers), (low, high) in known.items():
        found = share_interval(good, answers)
        assert (round(found.low, 4), round(found.high, 4)) == (low, high)
    assert is_more_than_noise(share_interval(48, 80), share_interval(56, 70))
    assert is_more_than_noise(share_interval(56, 70), share_interval(48, 80))
    assert not is_more_than_noise(share_interval(5, 10), share_interval(8, 10))


@st.composite
def panels(draw: st.DrawFn) -> tuple[list[Given], list[int]]:
    """Answers in any order, and which of them are heard twice."""
    cells = st.tuples(
        st.sampled_from(sorted(WAVES)),
        st.sampled_from(("SE", "north", "south", "east", "west")),
        st.lists(st.integers(1, 5), max_size=25),
    )
    told = [
        (w, unit, grade)
        for w, unit, grades in draw(st.lists(cells, max_size=7))
        for grade in grades
    ]
    order = draw(st.permutations(told)) if told else []
    again = draw(st.lists(st.integers(0, len(order) - 1), max_size=4)) if order else []
    return order, again


@tried(40)
@given(panels(), st.integers(1, 60))
def test_what_is_shown_equals_a_recount_and_tells_of_no_few(
    panel: tuple[list[Given], list[int]], batch: int
) -> None:
    told, again = panel
    with TemporaryDirectory() as folder:
        metrics = knowing(folder)
        entries = [answered(metrics, *each) for each in told]
        entries += [entries[at] for at in again]
        for start in range(0, len(entries), batch):
            metrics.handle(entries[start : start + batch])
        shown = {unit: by_wave(metrics, unit) for unit in ("SE", "north", "south")}
        metrics.database.close()
    for unit, found in shown.items():
        for wave in found:
            of_it = [g for w, at, g in told if w == wave.wave_id and unit in ("SE", at)]
            if not wave.hidden:
                assert wave.answers == len(of_it) >= MIN_PANEL_ANSWERS
                assert wave.share == round(sum(g >= 4 for g in of_it) / len(of_it), 6)
    _check_differences(shown)


def _check_differences(shown: dict[str, list[WaveResponse]]) -> None:
    """The party less any of its districts is nobody, or no few."""
    answers: dict[UUID, dict[str, int]] = defaultdict(dict)
    for unit, found in shown.items():
        for wave in found:
            if wave.answers is not None:
                answers[wave.wave_id][unit] = wave.answers
    for each in answers.values():
        whole = each.pop("SE")
        for size in range(1, len(each) + 1):
            for districts in combinations(each.values(), size):
                assert whole - sum(districts) == 0 or whole - sum(districts) >= MIN_PANEL_ANSWERS


def test_a_rebuild_gives_the_same_waves(metrics: Metrics) -> None:
    answer(metrics, FIRST, north=[4] * 12, south=[4] * 30, SE=[1] * 4)
    answer(metrics, SECOND, north=[2] * 12, south=[4] * 30)
    before = rows(metrics.database)
    rebuilds = Rebuilds(metrics.database, metrics.plan, lambda work: work())
    rebuilds.begin(UUID(int=1))
    assert (rebuilds.status().state, rebuilds.status().error) == ("done", None)
    assert rows(metrics.database) == before


def test_two_batches_of_one_wave_at_once_hide_what_both_together_give_away(
    postgresql: Metrics,
) -> None:
    answer(postgresql, FIRST, north=[4] * 9, south=[4] * 30)
    told = {"participated": False, **dict.fromkeys(OTHERS, 4), "wave_id": str(FIRST)}
    first, second = (
        handling(postgresql, ("panel_answered", {**told, "unit": unit})) for unit in ("north", "SE")
    )
    during(postgresql.database, first, second).result()
    assert by_wave(postgresql, "SE")[0].answers == 41
    assert not by_wave(postgresql, "south")[0].hidden
    # With the party's own one it is eleven that are hidden.
    assert by_wave(postgresql, "north")[0].hidden


def test_what_members_answer_is_on_the_board_when_the_wave_closes(system: System) -> None:
    today = clock.today()
    wave_id = answered_wave(system, "1280", 12, participated=True, rewarding=5)
    assert system.call("POST", "membership", f"/panel/waves/{wave_id}/close", {}).ok
    system.settle()

    goal = one(system, "voice_matters", "SE", TODAY.year)
    assert (goal["value"], goal["split"]["answers"]) == (1.0, 12)
    found = system.call("GET", "metrics", "/goals/voice_matters/waves").json()["waves"]
    assert (found[-1]["answers"], found[-1]["share"], found[-1]["closed_on"]) == (
        12,
        1.0,
        str(today),
    )

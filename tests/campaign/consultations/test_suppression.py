"""Tests that adding and subtracting published results never reveals a small group."""

from collections import Counter
from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.domain.privacy.cell_suppression import MIN_PEOPLE
from infra.domain.tree import Node, Tree
from services.campaign.consultations.suppression import units_to_show
from tests.support.example_counts import tried

DISTRICTS = "abc"
BRANCHES = [f"{district}{n}" for district in DISTRICTS for n in range(3)]


def node(code: str, kind: str, parent: str | None) -> Node:
    return Node(code, code, kind, parent, None, True, date(2000, 1, 1))


TREE = Tree(
    [
        node("SE", "party", None),
        *(node(district, "district", "SE") for district in DISTRICTS),
        *(node(branch, "branch", branch[0]) for branch in BRANCHES),
    ]
)


def shown_units(answers: dict[str, int]) -> set[str]:
    """Return the units whose results are shown, given the number of answers per branch."""
    totals: Counter[str] = Counter()
    for branch, count in answers.items():
        totals.update(dict.fromkeys(TREE.path(branch), count))
    return units_to_show(TREE, totals)


@pytest.mark.parametrize(
    ("answers", "units"),
    [
        pytest.param({}, "", id="no answers"),
        pytest.param({"a0": 4}, "", id="four answers"),
        pytest.param({"a0": 5}, "SE a a0", id="five answers"),
        pytest.param({"a0": 1, "a1": 6, "a2": 7}, "SE a a2", id="next smallest branch"),
        pytest.param({"a0": 1, "a1": 4, "a2": 7}, "SE a a2", id="two small branches make five"),
        pytest.param({"a0": 4, "b0": 6, "c0": 7}, "SE c c0", id="next smallest district"),
        pytest.param({"a0": 1, "b0": 6, "b1": 7}, "SE b1", id="branch of suppressed district"),
    ],
)
def test_suppressing_small_unit_also_suppresses_next_smallest_unit(
    answers: dict[str, int], units: str
) -> None:
    assert shown_units(answers) == set(units.split())


@given(st.dictionaries(st.sampled_from(BRANCHES), st.integers(MIN_PEOPLE, 14)))
@tried(50)
def test_nothing_is_suppressed_when_no_unit_is_small(answers: dict[str, int]) -> None:
    assert shown_units(answers) == {unit for branch in answers for unit in TREE.path(branch)}


@given(st.dictionaries(st.sampled_from(BRANCHES), st.integers(1, 14)))
@tried(200)
def test_small_groups_cannot_be_revealed_by_subtracting_results(answers: dict[str, int]) -> None:
    """Subtracting one published result from another must not expose a small group.

    Answers that are counted in exactly the same published results form a group. Each group must
    contain at least `MIN_PEOPLE` answers.
    """
    units = shown_units(answers)
    groups: Counter[frozenset[str]] = Counter()
    for branch, count in answers.items():
        groups[frozenset(units.intersection(TREE.path(branch)))] += count

    assert all(count >= MIN_PEOPLE for results, count in groups.items() if results)

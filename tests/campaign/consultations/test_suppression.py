"""Tests that adding and subtracting published counts never reveals a small group."""

from collections import Counter
from datetime import date
from itertools import product

from hypothesis import given
from hypothesis import strategies as st

from infra.organisation.tree import Node, Tree
from infra.security.cell_suppression import MIN_PEOPLE, Numbers, total
from services.campaign.consultations.suppression import SuppressedCounts, suppress_small_counts
from tests.example_counts import tried

Own = dict[str, tuple[Numbers, Numbers]]
"""Maps each branch to two sets of counts: genuine answers and possibly forged answers."""

DISTRICTS = "abc"


def seen(own: Own) -> dict[str, SuppressedCounts]:
    """Return the counts that remain after suppression, assuming no earlier consultation.

    Branch codes start with their district's code: `a1` is in district `a`.
    """
    counts = {unit: within(own, unit) for unit in units(own)}
    others = {
        unit: {source: (sum(numbers),) for source, numbers in of_unit.items()}
        for unit, of_unit in counts.items()
    }
    return suppress_small_counts(TREE, counts, others)


def units(own: Own) -> list[str]:
    """Return the units that have at least one answer in their subtree."""
    return [unit for unit in sorted(node.code for node in TREE) if within(own, unit)]


def within(own: Own, unit: str) -> dict[str | None, Numbers]:
    """Return the answer counts in a unit's subtree, keyed by source.

    The source is the branch that could have forged the answers, or None for genuine answers.
    """
    counts: dict[str | None, Numbers] = {}
    for branch, (genuine, forged) in own.items():
        if TREE.within(branch, unit):
            if any(genuine):
                others = counts.get(None, (0,) * len(genuine))
                counts[None] = tuple(map(sum, zip(others, genuine, strict=True)))
            if any(forged):
                counts[branch] = forged
    return counts


def _node(code: str, kind: str, parent: str | None) -> Node:
    return Node(code, code, kind, parent, None, True, date(2000, 1, 1))


TREE = Tree(
    [
        _node("SE", "party", None),
        *(_node(district, "district", "SE") for district in DISTRICTS),
        *(_node(f"{d}{n}", "branch", d) for d in DISTRICTS for n in range(3)),
    ]
)


def alike(**counts: Numbers) -> Own:
    """Give two branches in each named district the same genuine answer counts."""
    return {
        f"{district}{n}": (each, (0,) * len(each))
        for district, each in counts.items()
        for n in range(2)
    }


def test_small_count_suppresses_its_unit_and_next_smallest_sibling() -> None:
    shown = seen(alike(a=(2, 20), b=(9, 16), c=(20, 30)))

    assert shown["SE"] == (62, 132)
    assert shown.keys() == {"SE", "c", "c0", "c1"}


def test_nothing_is_suppressed_without_small_counts() -> None:
    own = alike(a=(5, 20), b=(9, 16), c=(20, 30))

    assert seen(own) == {unit: total(within(own, unit)) for unit in units(own)}


def test_rare_option_and_next_smallest_are_suppressed_everywhere() -> None:
    shown = seen(alike(a=(20, 6, 0), b=(30, 7, 0), c=(40, 8, 1)))

    assert shown["SE"] == (180, None, None)
    assert shown["a"] == (40, None, None)


def test_forged_answers_cannot_expose_small_count_of_sibling_branch() -> None:
    others = alike(b=(20, 20), c=(20, 20))

    own: Own = {"a0": ((0, 0), (500, 500)), "a1": ((1, 0), (0, 0))}
    assert "a" not in seen({**others, **own})
    assert seen(own) == {}


def test_branch_results_are_shown_only_with_enough_genuine_answers() -> None:
    assert seen({"a0": ((9, 5), (0, 0))}) == dict.fromkeys(("SE", "a", "a0"), (9, 5))
    assert seen({"a0": ((9, 5), (1, 0))}) == dict.fromkeys(("SE", "a", "a0"), (10, 5))
    assert seen({"a0": ((9, 4), (0, 500))}) == {}


def test_forgeable_answers_from_several_branches_are_published_as_total() -> None:
    own: Own = {f"a{n}": ((0, 0), (5, 5)) for n in range(2)}
    assert seen(own) == {"SE": (10, 10), "a": (10, 10)}


def test_no_answers_give_empty_results() -> None:
    assert suppress_small_counts(TREE, {}, {}) == {}


COUNTS = st.tuples(*[st.tuples(*[st.integers(0, 14)] * 3)] * 2)
BRANCHES = [f"{district}{n}" for district in DISTRICTS for n in range(3)]


@given(st.dictionaries(st.sampled_from(BRANCHES), COUNTS), st.sampled_from(BRANCHES))
@tried(200)
def test_adding_and_subtracting_published_counts_reveals_no_small_group(
    own: Own, known: str
) -> None:
    """Suppression must hold even if the attacker knows all of one branch's forged answers."""
    shown = seen(own)
    options = {o for row in shown.values() for o, count in enumerate(row) if count is not None}
    suppressed = set(range(3)) - options
    published = [{option} for option in options] + ([suppressed] if suppressed else [])
    attacked = [unit for unit in shown if unit in ("SE", *DISTRICTS, known)]
    for signs in product((-1, 0, 1), repeat=len(attacked)):
        times: Counter[str] = Counter()
        for sign, unit in zip(signs, attacked, strict=True):
            answered = [branch for branch, each in own.items() if any(map(any, each))]
            times.update({branch: sign for branch in answered if TREE.within(branch, unit)})
        group = {branch for branch, each in times.items() if each}
        if group and all(times[branch] == 1 for branch in group):
            for part in published:
                unknown = (
                    own[branch][0][option] + (own[branch][1][option] if branch != known else 0)
                    for branch in group
                    for option in part
                )
                assert sum(unknown) >= MIN_PEOPLE

"""Nothing that is shown tells how a few answered, however it is added and subtracted."""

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
"""The answers of each branch: those of its members, and those that it may have made up."""

DISTRICTS = "abc"


def seen(own: Own) -> dict[str, SuppressedCounts]:
    """What is shown when the branches answered so; `a1` is a branch of the district `a`.

    Nobody has answered an earlier consultation.
    """
    counts = {unit: within(own, unit) for unit in units(own)}
    others = {
        unit: {source: (sum(numbers),) for source, numbers in of_unit.items()}
        for unit, of_unit in counts.items()
    }
    return suppress_small_counts(TREE, counts, others)


def units(own: Own) -> list[str]:
    """Everywhere that somebody answered."""
    return [unit for unit in sorted(node.code for node in TREE) if within(own, unit)]


def within(own: Own, unit: str) -> dict[str | None, Numbers]:
    """The answers of a unit and all below it, by the branch that may have made them up."""
    counts: dict[str | None, Numbers] = {}
    for branch, (of_members, made_up) in own.items():
        if TREE.within(branch, unit):
            if any(of_members):
                others = counts.get(None, (0,) * len(of_members))
                counts[None] = tuple(map(sum, zip(others, of_members, strict=True)))
            if any(made_up):
                counts[branch] = made_up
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
    """The members of both branches of each district answered so."""
    return {
        f"{district}{n}": (each, (0,) * len(each))
        for district, each in counts.items()
        for n in range(2)
    }


def test_a_small_count_hides_its_unit_and_the_next_smallest_beside_it() -> None:
    shown = seen(alike(a=(2, 20), b=(9, 16), c=(20, 30)))

    assert shown["SE"] == (62, 132)
    assert shown.keys() == {"SE", "c", "c0", "c1"}


def test_nothing_is_hidden_where_nothing_is_small() -> None:
    own = alike(a=(5, 20), b=(9, 16), c=(20, 30))

    assert seen(own) == {unit: total(within(own, unit)) for unit in units(own)}


def test_an_option_that_few_chose_is_hidden_everywhere_and_the_next_smallest_beside_it() -> None:
    shown = seen(alike(a=(20, 6, 0), b=(30, 7, 0), c=(40, 8, 1)))

    assert shown["SE"] == (180, None, None)
    assert shown["a"] == (40, None, None)


def test_answers_that_one_branch_made_up_do_not_reveal_those_of_a_few_others() -> None:
    others = alike(b=(20, 20), c=(20, 20))

    own: Own = {"a0": ((0, 0), (500, 500)), "a1": ((1, 0), (0, 0))}
    assert "a" not in seen({**others, **own})
    assert seen(own) == {}


def test_a_branch_that_asks_its_own_members_sees_what_enough_of_them_answered() -> None:
    assert seen({"a0": ((9, 5), (0, 0))}) == dict.fromkeys(("SE", "a", "a0"), (9, 5))
    assert seen({"a0": ((9, 5), (1, 0))}) == dict.fromkeys(("SE", "a", "a0"), (10, 5))
    assert seen({"a0": ((9, 4), (0, 500))}) == {}


def test_answers_that_several_branches_may_have_made_up_vouch_for_each_other() -> None:
    own: Own = {f"a{n}": ((0, 0), (5, 5)) for n in range(2)}
    assert seen(own) == {"SE": (10, 10), "a": (10, 10)}


def test_of_no_answers_nothing_is_shown() -> None:
    assert suppress_small_counts(TREE, {}, {}) == {}


COUNTS = st.tuples(*[st.tuples(*[st.integers(0, 14)] * 3)] * 2)
BRANCHES = [f"{district}{n}" for district in DISTRICTS for n in range(3)]


@given(st.dictionaries(st.sampled_from(BRANCHES), COUNTS), st.sampled_from(BRANCHES))
@tried(200)
def test_no_adding_and_subtracting_of_what_is_shown_tells_of_a_few(own: Own, known: str) -> None:
    """Not even a caller who made up all that one branch can make up."""
    shown = seen(own)
    options = {o for row in shown.values() for o, count in enumerate(row) if count is not None}
    hidden = set(range(3)) - options
    published = [{option} for option in options] + ([hidden] if hidden else [])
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

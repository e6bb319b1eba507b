"""Simulates an attacker who compares daily segment counts (a differencing attack).

The attack succeeds if the published counts reveal whether a member belongs to a trade union.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from random import Random
from typing import NamedTuple

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.domain.cell_suppression import MIN_PEOPLE, Numbers, subtract, total
from services.membership.register.segments import published_numbers
from services.membership.register.segments.published_numbers import Cell, Publication
from tests.support.example_counts import max_examples

DISTRICTS = "abc"

NEW_YEAR = 6
LAST_DAY = 11

ACTIVE, OFFICIAL, NONE = range(3)
PARTS = {
    ACTIVE: {"": (1,), "union_active": (1, 0), "union_official": (0, 1, 0)},
    OFFICIAL: {"": (1,), "union_active": (1, 0), "union_official": (1, 0, 0)},
    NONE: {"": (1,), "union_active": (0, 1), "union_official": (0, 0, 1)},
}


class Member(NamedTuple):
    """A simulated member. The membership dates are public, but union status is secret."""

    district: str
    union: int
    joined: int = 1
    left: int = LAST_DAY


def publish(members: Sequence[Member]) -> list[list[tuple[str, str, int]]]:
    """Return the published counts for each simulated day."""
    publication = Publication()
    published = []
    for day in range(LAST_DAY):
        if day == NEW_YEAR:
            publication.begin_year()
        publication.update(count(members, day))
        published.append(publication.counts())
    return published


def count(members: Sequence[Member], day: int) -> dict[Cell, dict[str, Numbers]]:
    """Count the members on `day` the same way as the daily job."""
    parts: dict[tuple[Cell, str], list[Numbers]] = defaultdict(list)
    for member in members:
        if member.joined <= day < member.left:
            is_recruited = member.joined >= (NEW_YEAR if day >= NEW_YEAR else 1)
            population = "recruited" if is_recruited else "earlier"
            for segment, part in PARTS[member.union].items():
                parts[Cell(population, segment), member.district].append(part)
    cells: dict[Cell, dict[str, Numbers]] = {
        Cell(population, segment): {}
        for population in ("recruited", "earlier")
        for segment in PARTS[NONE]
    }
    for (cell, district), rows in parts.items():
        cells[cell][district] = total(rows)
    return cells


def is_learned(members: Sequence[Member], index: int) -> bool:
    """Return whether the published counts reveal the union status of `members[index]`."""
    published = publish(members)
    return all(publish(world) != published for world in other_worlds(members, index))


def has_distant_world(members: Sequence[Member], index: int) -> bool:
    """Search beyond `other_worlds`, by a random walk among lists that publish the same counts."""
    published = publish(members)
    world = list(members)
    random = Random(0)
    for _ in range(20_000):
        step = list(world)
        changed = random.sample(range(len(step)), random.randint(1, 2))
        if random.random() < 0.3:
            changed.append(index)
        for changed_index in changed:
            step[changed_index] = step[changed_index]._replace(
                union=random.choice([ACTIVE, OFFICIAL, NONE])
            )
        if publish(step) == published:
            world = step
        if (world[index].union == NONE) != (members[index].union == NONE):
            return True
    return False


def other_worlds(members: Sequence[Member], index: int) -> Iterator[list[Member]]:
    """Yield copies of the member list in which `members[index]` has the opposite union status.

    The nearest come first: that change alone, then a swap with another member, which keeps the
    totals, then one more swap, which can also restore a district's count.
    """
    member = members[index]
    for union in (ACTIVE, OFFICIAL) if member.union == NONE else (NONE,):
        yield [*members[:index], member._replace(union=union), *members[index + 1 :]]
    yield from swaps(members, index, kept=index)
    for world in swaps(members, index, kept=index):
        for first in one_of_each(world, kept=index):
            yield from swaps(world, first, kept=index)


def swaps(members: Sequence[Member], index: int, *, kept: int) -> Iterator[list[Member]]:
    """Yield copies in which `members[index]` swaps status with anybody but `members[kept]`."""
    member = members[index]
    others = one_of_each(members, kept=kept)
    for other in sorted(
        others, key=lambda other_index: abs(members[other_index].joined - member.joined)
    ):
        if (members[other].union == NONE) != (member.union == NONE):
            world = [*members]
            world[index] = member._replace(union=members[other].union)
            world[other] = members[other]._replace(union=member.union)
            yield world


def one_of_each(members: Sequence[Member], *, kept: int) -> Iterable[int]:
    """Return one index for each group of equal members, leaving out `kept`."""
    return {member: index for index, member in enumerate(members) if index != kept}.values()


def organisation(random: Random) -> list[Member]:
    share = random.choice([0.1, 0.3, 0.5, 0.7, 0.9])
    districts = random.sample(DISTRICTS, random.randint(1, len(DISTRICTS)))

    def day() -> int:
        return random.randrange(1, LAST_DAY)

    def union() -> int:
        return random.choice([ACTIVE, OFFICIAL]) if random.random() < share else NONE

    members = [
        Member(random.choice(districts), union(), 0, random.choice([day(), LAST_DAY, LAST_DAY]))
        for _ in range(random.choice([20, 60]))
    ]
    members += [
        Member(random.choice(districts), union(), day()) for _ in range(random.choice([20, 50, 90]))
    ]
    return members


@pytest.fixture(scope="module", autouse=True)
def _small_districts() -> Iterator[None]:
    """Lower MIN_MEMBERS, so that some districts are published separately."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(published_numbers, "MIN_MEMBERS", 15)
        yield


@pytest.mark.slow
@given(st.randoms(use_true_random=False))
@max_examples(60)
def test_published_counts_never_reveal_union_membership(random: Random) -> None:
    members = organisation(random)
    for index in random.sample(range(len(members)), 2):
        assert not is_learned(members, index) or has_distant_world(members, index)


def alike(times: int, union: int, joined: int = 1, left: int = LAST_DAY) -> list[Member]:
    return [Member("a", union, joined, left)] * times


def weakened(accepts: Callable[[Numbers, Numbers], bool]) -> Callable[..., bool]:
    """Return a substitute for `can_replace` that applies only the given predicate.

    The predicate receives the current counts and their difference from the published counts.
    """

    def can_replace(published: Iterable[Numbers], current: Numbers, _: int) -> bool:
        return bool(current) and accepts(current, subtract(current, published))

    return can_replace


@pytest.mark.parametrize(
    ("rule", "without", "members"),
    [
        pytest.param(
            "MIN_MOVES",
            1,
            [*alike(2, ACTIVE, 2), *alike(4, ACTIVE), *alike(18, NONE)],
            id="two recruits make a number large enough",
        ),
        pytest.param(
            "can_replace",
            weakened(lambda _, change: min(map(abs, change)) >= MIN_PEOPLE),
            [*alike(30, ACTIVE, 2), *alike(12, ACTIVE), *alike(12, NONE), *alike(6, NONE, 1, 2)],
            id="all who joined are in a union, and none of those who left",
        ),
        pytest.param(
            "can_replace",
            weakened(lambda current, _: min(current) >= MIN_PEOPLE),
            [*alike(24, NONE, 2), *alike(12, ACTIVE), *alike(12, NONE)],
            id="all who joined since the last number are in no union",
        ),
        pytest.param(
            "can_replace",
            weakened(lambda _, change: min(change) >= MIN_PEOPLE or max(change) <= -MIN_PEOPLE),
            [*alike(18, NONE, 0), *alike(18, NONE, 0, 2), *alike(18, ACTIVE, 0, 2)],
            id="all members of a union have left",
        ),
    ],
)
def test_weakening_any_suppression_rule_exposes_individual_member(
    rule: str,
    without: Callable[..., bool] | int,
    members: list[Member],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The attack targets the first member, and succeeds only when the rule is weakened."""
    assert not is_learned(members, 0)

    monkeypatch.setattr(published_numbers, rule, without)
    assert is_learned(members, 0)

"""Simulates a differencing attack on the published segment counts.

The attacker adds fake members to a branch and reads all published counts. The attack succeeds if
the counts are consistent with only one union status for a real member.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from random import Random
from typing import Any, NamedTuple

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.security import cell_suppression
from infra.security.cell_suppression import MIN_PEOPLE, Numbers, add, are_large, total
from services.membership.segments import published_numbers
from services.membership.segments.published_numbers import Cell, Place, Publication
from tests.example_counts import tried

OWN, *BRANCHES = [Place(district, f"{district}{n}") for n in range(4) for district in "abc"]
"""OWN is the branch whose members the attacker knows. BRANCHES are all the others."""

LOCAL = Place(OWN.district, OWN.district)
"""The place where members registered with the district's tokens are counted."""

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

    place: Place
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


def count(members: Sequence[Member], day: int) -> dict[Cell, dict[Place, Numbers]]:
    """Count the members on `day` the same way as the daily job."""
    alike: Counter[tuple[str, Place, int]] = Counter()
    for member in members:
        if member.joined <= day < member.left:
            is_recruited = member.joined >= (NEW_YEAR if day >= NEW_YEAR else 1)
            alike["recruited" if is_recruited else "earlier", member.place, member.union] += 1
    cells: dict[Cell, dict[Place, Numbers]] = {
        Cell(population, segment): {}
        for population in ("recruited", "earlier")
        for segment in PARTS[NONE]
    }
    for (population, place, union), times in alike.items():
        for segment, part in PARTS[union].items():
            cell = Cell(population, segment)
            cells[cell] = add(cells[cell], {place: part}, times)
    return cells


def is_learned(members: Sequence[Member], index: int, honest: int) -> bool:
    """Return whether the published counts reveal the union status of `members[index]`.

    The first `honest` members are real. The attacker knows the status of all the others.
    """
    published = publish(members)
    return all(publish(world) != published for world in other_worlds(members, index, honest))


def other_worlds(members: Sequence[Member], index: int, honest: int) -> Iterator[list[Member]]:
    """Yield alternative member lists in which this member's union status is flipped.

    Either no other member changes, or one real member swaps status with them.
    """
    member = members[index]
    is_in_union = member.union != NONE
    for union in (NONE,) if is_in_union else (ACTIVE, OFFICIAL):
        yield [*members[:index], member._replace(union=union), *members[index + 1 :]]
    others = [each for each in range(honest) if (members[each].union != NONE) != is_in_union]
    for other in sorted(others, key=lambda each: abs(members[each].joined - member.joined)):
        world = [*members]
        world[index] = member._replace(union=members[other].union)
        world[other] = members[other]._replace(union=member.union)
        yield world


def organisation(random: Random) -> tuple[list[Member], int]:
    """Return random real members followed by fake ones, and the number of real ones."""
    share = random.choice([0.1, 0.3, 0.5, 0.7, 0.9])
    places = random.sample(BRANCHES, random.randint(2, len(BRANCHES)))

    def day() -> int:
        return random.randrange(1, LAST_DAY)

    def union() -> int:
        return random.choice([ACTIVE, OFFICIAL]) if random.random() < share else NONE

    members = [
        Member(random.choice(places), union(), 0, random.choice([day(), LAST_DAY, LAST_DAY]))
        for _ in range(random.choice([20, 60]))
    ]
    members += [
        Member(random.choice(places), union(), day()) for _ in range(random.choice([20, 50, 90]))
    ]
    made_up = [
        Member(place, random.randrange(3), day())
        for place in (OWN, LOCAL)
        for _ in range(random.choice([0, 10, 40]))
    ]
    return members + made_up, len(members)


@pytest.fixture(scope="module", autouse=True)
def _small_districts() -> Iterator[None]:
    """Lower MIN_MEMBERS, so that some districts are published separately."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(published_numbers, "MIN_MEMBERS", 15)
        yield


@given(st.randoms(use_true_random=False))
@tried(60)
def test_published_counts_never_reveal_union_membership(random: Random) -> None:
    members, honest = organisation(random)
    for index in random.sample(range(honest), 2):
        assert not is_learned(members, index, honest)


def spread(times: int, union: int, joined: int = 1, left: int = LAST_DAY) -> list[Member]:
    """Return `times` identical members, spread evenly over six branches."""
    return [Member(BRANCHES[n % 6], union, joined, left) for n in range(times)]


def has_changed(published: Mapping[Place, Numbers], current: Mapping[Place, Numbers]) -> bool:
    """A weakened `can_replace` that accepts parts changing in opposite directions."""
    changes = total(add(current, published, times=-1))
    return are_large(current) and min(map(abs, changes)) >= MIN_PEOPLE


def has_grown_or_shrunk(
    published: Mapping[Place, Numbers], current: Mapping[Place, Numbers]
) -> bool:
    """A weakened `can_replace` that ignores how few members remain in each part."""
    change, opposite = add(current, published, times=-1), add(published, current, times=-1)
    return are_large(change) or are_large(opposite)


@pytest.mark.parametrize(
    ("owner", "condition", "without", "honest", "made_up"),
    [
        pytest.param(
            cell_suppression,
            "are_large",
            lambda numbers: bool(numbers) and min(total(numbers)) >= MIN_PEOPLE,
            spread(18, NONE),
            [Member(OWN, ACTIVE)] * 10,
            id="all honest recruits are in no union, and the caller adds members who are",
        ),
        pytest.param(
            published_numbers,
            "have_moved",
            lambda *_: True,
            [Member(BRANCHES[7], ACTIVE, 2), *spread(6, ACTIVE), *spread(18, NONE)],
            [],
            id="one recruit makes a number large enough",
        ),
        pytest.param(
            published_numbers,
            "KNOWN_BRANCHES",
            1,
            [Member(BRANCHES[1], ACTIVE), *[Member(BRANCHES[0], n % 2 * NONE) for n in range(20)]],
            [Member(place, n % 3 and NONE) for place in (OWN, LOCAL) for n in range(11)],
            id="the caller fills up what is left beside a large branch",
        ),
        pytest.param(
            published_numbers,
            "can_replace",
            has_changed,
            [
                *spread(30, ACTIVE, 2),
                *spread(12, ACTIVE),
                *spread(12, NONE),
                *spread(6, NONE, 1, 2),
            ],
            [],
            id="all who joined are in a union, and none of those who left",
        ),
        pytest.param(
            published_numbers,
            "can_replace",
            lambda _, current: are_large(current),
            [*spread(24, NONE, 2), *spread(12, ACTIVE), *spread(12, NONE)],
            [],
            id="all who joined since the last number are in no union",
        ),
        pytest.param(
            published_numbers,
            "can_replace",
            has_grown_or_shrunk,
            [*spread(18, NONE, 0), *spread(18, NONE, 0, 2), *spread(18, ACTIVE, 0, 2)],
            [],
            id="all members of a union have left",
        ),
    ],
)
def test_each_suppression_rule_prevents_an_attack(
    owner: Any,
    condition: str,
    without: Callable[..., bool] | int,
    honest: list[Member],
    made_up: list[Member],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The attack targets the first member, and succeeds only when the rule is weakened."""
    members = honest + made_up
    assert not is_learned(members, 0, len(honest))

    monkeypatch.setattr(owner, condition, without)
    assert is_learned(members, 0, len(honest))

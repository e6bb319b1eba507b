"""The opinion groups and the published shares, on real and on constructed ballots."""

import json
from collections.abc import Iterable, Sequence
from pathlib import Path
from random import Random
from uuid import UUID

import pytest

from services.campaign.consultations.common_ground import summarise
from services.campaign.consultations.opinion_groups import AGREE, DISAGREE, PASS, Sums
from services.campaign.consultations.schemas import StatementResult, StatementShares

pytestmark = pytest.mark.slow

POLIS = Path(__file__).parent / "polis"
VALUES = {"a": AGREE, "d": DISAGREE, "p": PASS, ".": None}
REAL = pytest.mark.parametrize("name", ["brexit", "klimarat"])


def real_ballots(name: str) -> list[str]:
    lines = (POLIS / name / "ballots.csv").read_text(encoding="utf-8").splitlines()
    return [line.split(",")[1] for line in lines[1:]]


def sums_of(ballots: Sequence[Sequence[str]]) -> Sums:
    sums = Sums(len(ballots[0]))
    for ballot in ballots:
        sums.add([VALUES[letter] for letter in ballot])
    return sums


def result_of(ballots: Sequence[Sequence[str]]) -> StatementResult:
    """Summarise ballots with one letter for each statement. A statement's id is its index."""
    return summarise([UUID(int=index) for index in range(len(ballots[0]))], sums_of(ballots))


def shares_of(result: StatementResult, index: int) -> StatementShares:
    return next(share for share in result.shares if share.statement_id.int == index)


def indexes(ids: Iterable[UUID]) -> list[int]:
    return [statement_id.int for statement_id in ids]


def camps(larger: Sequence[str], smaller: Sequence[str]) -> list[str]:
    """Mix two camps that disagree on statements 0 to 5. The arguments are their other answers."""
    ballots = ["aaaddd" + answers for answers in larger] + [
        "dddaaa" + answers for answers in smaller
    ]
    first, *middle, last = ballots
    Random(1).shuffle(middle)
    return [first, last, *middle]


@REAL
@pytest.mark.parametrize("seed", [None, *range(5)])
def test_ranking_finds_eight_of_the_ten_statements_of_polis(name: str, seed: int | None) -> None:
    expected = json.loads((POLIS / name / "expected.json").read_text(encoding="utf-8"))
    ballots = real_ballots(name)
    if seed is not None:
        Random(seed).shuffle(ballots)

    result = result_of(ballots)

    ten = {expected["statement_ids"][share.statement_id.int] for share in result.shares[:10]}
    assert len(ten & {*expected["ten_most_uniting"]}) >= 8
    # No ballot is outside the groups, so subtracting them from the total leaves nobody.
    assert sum(result.group_sizes or ()) == len(ballots)


@REAL
@pytest.mark.parametrize("seed", range(3))
def test_separately_shuffled_columns_show_no_groups(name: str, seed: int) -> None:
    rng = Random(seed)
    ballots = real_ballots(name)
    columns = [rng.sample(column, len(column)) for column in zip(*ballots, strict=True)]

    result = result_of(list(zip(*columns, strict=True)))

    assert result.group_sizes is None
    assert {share.group_agree for share in result.shares} == {None}


@pytest.mark.parametrize(
    ("larger", "smaller", "has_groups"), [(80, 20, True), (79, 20, False), (90, 19, False)]
)
def test_groups_need_100_ballots_and_20_people_each(
    larger: int, smaller: int, has_groups: bool
) -> None:
    result = result_of(camps([""] * larger, [""] * smaller))
    assert result.group_sizes == ([larger, smaller] if has_groups else None)


def invented_ballots(majority: int, minority: int, seed: int) -> list[str]:
    """Mix two camps who follow their side on eight statements nine times in ten."""
    rng = Random(seed)
    sides = rng.sample([9] * majority + [1 / 9] * minority, majority + minority)
    return ["".join(rng.choices("ad", [odds, 1], k=8) + rng.choices("ad", k=7)) for odds in sides]


@pytest.mark.parametrize("seed", range(5))
def test_small_camp_does_not_split_the_majority(seed: int) -> None:
    smaller = (result_of(invented_ballots(260, 40, seed)).group_sizes or [0, 0])[1]
    assert 30 <= smaller <= 50
    assert result_of(invented_ballots(190, 10, seed)).group_sizes is None


def test_statement_unites_only_with_a_majority_in_each_group() -> None:
    result = result_of(camps(["aa"] * 80, ["ap"] * 10 + ["aa"] * 3 + ["da"] * 7))

    assert shares_of(result, 7).agree == 90
    assert shares_of(result, 7).group_agree == [95, 50]
    assert indexes(result.uniting) == [6]
    assert sorted(indexes(result.dividing)[:6]) == [0, 1, 2, 3, 4, 5]
    assert indexes(result.dividing)[6:] == [7]


def test_shares_within_a_standard_error_of_the_limit_get_no_verdict() -> None:
    few = ["aa"] * 3 + ["pd"] * 2
    assert result_of(few).uniting == []
    assert result_of(few).dividing == []
    assert indexes(result_of(few * 6).uniting + result_of(few * 6).dividing) == [0, 1]
    grouped = result_of(camps(["a"] * 64 + ["p"] * 16, ["a"] * 12 + ["p"] * 8))
    assert shares_of(grouped, 6).group_agree == [80, 60]
    assert 6 not in indexes(grouped.uniting + grouped.dividing)


def test_short_ballots_can_show_groups_but_not_by_chance() -> None:
    rng = Random(0)
    real = real_ballots("klimarat")
    found = 0
    for _ in range(30):
        ballots = []
        for ballot in rng.sample(real, 100):
            seen = [index for index, letter in enumerate(ballot) if letter != "."]
            kept = rng.sample(seen, min(rng.randint(7, 15), len(seen)))
            ballots.append(
                [letter if index in kept else "." for index, letter in enumerate(ballot)]
            )
        found += result_of(ballots).group_sizes is not None
        columns = [rng.sample(column, 100) for column in zip(*ballots, strict=True)]
        assert result_of(list(zip(*columns, strict=True))).group_sizes is None
    assert found >= 6


def test_nothing_unites_camps_that_agree_on_nothing() -> None:
    result = result_of(camps([""] * 60, [""] * 40))

    assert result.uniting == []
    assert shares_of(result, 0).group_agree == [95, 5]


def test_four_answers_in_one_group_hide_the_shares_of_both() -> None:
    result = result_of(camps(["aa"] * 70, ["aa"] * 4 + [".a"] + [".."] * 25))

    assert [shares_of(result, index).group_agree for index in (6, 7)] == [None, [95, 95]]
    assert indexes(result.uniting) == [7]


@pytest.mark.parametrize("has_groups", [False, True])
def test_result_is_the_same_whatever_four_people_answered(has_groups: bool) -> None:
    def result(secret: str) -> StatementResult:
        others = ["."] * (66 if has_groups else 6)
        return result_of(camps([*secret, *others], ["."] * 30))

    assert result("aaaa") == result("dddd") == result("adpa")
    hidden = result("aaaa").shares[-1]
    assert hidden.statement_id.int == 6
    assert hidden.agree is None
    assert hidden.disagree is None
    assert hidden.passed is None


def test_plain_shares_count_only_those_who_answered_a_statement() -> None:
    result = result_of(["aad", "aad", "aad", "add", "pdd", ".dd", ".a."] * 2)

    first = shares_of(result, 0)
    assert first.agree == 80
    assert first.disagree == 0
    assert first.passed == 20
    assert indexes(result.uniting) == [0]
    assert indexes(result.dividing) == [1]


@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize("ballot", ["aaa", "ppp", "ad."])
def test_identical_ballots_show_no_groups(ballot: str) -> None:
    assert result_of([ballot] * 120).group_sizes is None


def test_stored_sums_continue_where_they_stopped_and_keep_their_length() -> None:
    ballots = real_ballots("brexit")
    stored = Sums(40).to_bytes()
    length = len(stored)
    for ballot in ballots:
        sums = Sums(40, stored)
        sums.add([VALUES[letter] for letter in ballot])
        stored = sums.to_bytes()

    assert stored == sums_of(ballots).to_bytes()
    assert len(stored) == length


def test_statement_that_one_person_rejects_is_not_shown_as_unanimous() -> None:
    result = result_of(["aa"] * 249 + ["da"])
    assert shares_of(result, 0).agree == 99
    assert shares_of(result, 1).agree == 100

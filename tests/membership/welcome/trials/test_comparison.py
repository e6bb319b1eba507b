from random import Random

import pytest

from services.membership.welcome.trials.comparison import compare_shares

Share = tuple[int, int]


@pytest.mark.parametrize(
    ("first", "second", "interval", "verdict"),
    [
        ((56, 70), (48, 80), (0.052431, 0.333873), "first"),
        ((211, 623), (1745, 2211), (-0.490216, -0.408672), "second"),
        ((9, 40), (6, 38), (-0.111128, 0.238786), "too_few"),
        ((0, 20), (0, 20), (-0.161125, 0.161125), "too_few"),
        ((20, 20), (25, 25), (-0.161125, 0.133192), "too_few"),
        ((10, 10), (0, 10), (0.607509, 1), "first"),
    ],
)
def test_interval_agrees_with_statsmodels(
    first: Share, second: Share, interval: tuple[float, float], verdict: str
) -> None:
    """Source: statsmodels 0.15.0, `confint_proportions_2indep(method="newcomb")`."""
    difference = compare_shares(first, second)
    assert (difference.low, difference.high) == pytest.approx(interval, abs=1e-6)
    assert difference.verdict == verdict


def test_rounding_keeps_interval_within_what_reports_accept() -> None:
    for people in range(5, 60):
        assert compare_shares((people, people), (0, people)).high <= 1
        assert compare_shares((0, people), (people, people)).low >= -1


@pytest.mark.parametrize("truth", [(0.25, 0.2), (0.5, 0.5)])
def test_interval_covers_truth_in_950_of_1000_trials(truth: tuple[float, float]) -> None:
    """The bounds are three standard deviations of the count."""
    rng, covered = Random(70), 0
    for _ in range(1000):
        size = rng.getrandbits(200).bit_count()
        shares = [
            (sum(rng.random() < chance for _ in range(people)), people)
            for chance, people in zip(truth, (size, 200 - size), strict=True)
        ]
        difference = compare_shares(*shares)
        covered += difference.low <= truth[0] - truth[1] <= difference.high
    assert 930 <= covered <= 970


@pytest.mark.parametrize(
    ("first", "second", "hoped", "verdict"),
    [
        ((2000, 10_000), (2000, 10_000), 0.05, "not_worthwhile"),
        ((2000, 10_000), (2000, 10_000), 0.01, "too_few"),
        ((4, 20), (0, 20), 0.05, "too_few"),
        ((0, 20), (4, 20), 0.05, "too_few"),
        ((2200, 10_000), (2000, 10_000), 0.05, "first"),
    ],
)
def test_large_trial_rules_out_the_difference_that_was_hoped_for(
    first: Share, second: Share, hoped: float, verdict: str
) -> None:
    assert compare_shares(first, second, hoped=hoped).verdict == verdict

"""Tests that `apportion` splits a total by weight without rounding losses."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.domain.organisation.apportion import apportion
from tests.support.example_counts import max_examples


@pytest.mark.slow
@max_examples(100)
@given(
    st.integers(0, 10**9),
    st.dictionaries(st.text(min_size=1), st.integers(0, 10**7), min_size=1, max_size=40),
)
def test_rounded_shares_add_up_to_the_whole(whole: int, weights: dict[str, int]) -> None:
    total = sum(weights.values())
    parts = apportion(whole, weights)
    assert sum(parts.values()) == (whole if total else 0)
    assert all(abs(parts[name] * total - whole * weights[name]) < (total or 1) for name in weights)


def test_leftover_goes_to_the_largest_remainders() -> None:
    assert apportion(10, {"a": 1, "b": 1, "c": 1}) == {"a": 4, "b": 3, "c": 3}
    assert apportion(10, {"a": 45, "b": 35, "c": 20}) == {"a": 5, "b": 3, "c": 2}
    assert apportion(100, {"a": 55, "b": 27, "c": 18, "d": 11}) == {
        "a": 50,
        "b": 24,
        "c": 16,
        "d": 10,
    }
    assert apportion(0, {}) == {}

"""Tests that published survey results never reveal a small group's answers."""

from collections import Counter
from datetime import date
from uuid import uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.domain.cell_suppression import MIN_PANEL_ANSWERS
from services.membership.panel.publication import answers_to_publish
from tests.support.example_counts import max_examples

TOOK_PART = "145321"
DID_NOT = "005321"


def units(**answers: int) -> Counter[str]:
    """Return the number of published answers per unit.

    Each keyword argument gives the number of answers submitted in one district.
    """
    events = answers_to_publish(
        uuid4(), date(2026, 6, 1), {unit: [TOOK_PART] * n for unit, n in answers.items()}
    )
    return Counter(event.unit for event in events)


@pytest.mark.parametrize(
    ("answers", "published"),
    [
        ({"skane": 10}, {"skane": 10}),
        ({"skane": 9}, {}),
        ({}, {}),
        ({"skane": 20, "dalarna": 25, "gotland": 1}, {"dalarna": 25, "SE": 21}),
        ({"skane": 20, "dalarna": 25, "SE": 1}, {"dalarna": 25, "SE": 21}),
        ({"skane": 20, "gotland": 6, "SE": 4}, {"skane": 20, "SE": 10}),
    ],
)
def test_districts_with_too_few_answers_are_pooled(
    answers: dict[str, int], published: dict[str, int]
) -> None:
    assert units(**answers) == published


def test_question_with_too_few_answers_is_omitted() -> None:
    answers = {"skane": [TOOK_PART] * 9 + [DID_NOT] * 9}
    events = answers_to_publish(uuid4(), date(2026, 6, 1), answers)

    assert Counter((event.unit, event.rewarding) for event in events) == {("skane", None): 18}


@given(st.dictionaries(st.sampled_from(["SE", *"abcd"]), st.tuples(*[st.integers(0, 25)] * 2)))
@max_examples(200)
def test_results_are_published_only_for_units_with_enough_answers(
    counts: dict[str, tuple[int, int]],
) -> None:
    answers = {unit: [TOOK_PART] * n + [DID_NOT] * m for unit, (n, m) in counts.items()}
    events = answers_to_publish(uuid4(), date(2026, 6, 1), answers)

    published = Counter(event.unit for event in events)
    rewarding = Counter(event.unit for event in events if event.rewarding is not None)
    everybody = sum(map(len, answers.values()))
    assert published.total() == (everybody if everybody >= MIN_PANEL_ANSWERS else 0)
    assert all(n == 0 or n >= MIN_PANEL_ANSWERS for n in published.values())
    assert all(n == 0 or n >= MIN_PANEL_ANSWERS for n in rewarding.values())

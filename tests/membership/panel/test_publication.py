"""No group of answers that is published, or that is left when others are subtracted, is small."""

from collections import Counter
from uuid import uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.security.cell_suppression import MIN_PANEL_ANSWERS
from services.membership.panel.publication import answers_to_publish
from tests.example_counts import tried

TOOK_PART, DID_NOT = "145321", "005321"


def units(**answers: int) -> Counter[str]:
    """How many answers are published for each unit, if so many of each district took part."""
    told = answers_to_publish(uuid4(), {unit: [TOOK_PART] * n for unit, n in answers.items()})
    return Counter(event.unit for event in told)


@pytest.mark.parametrize(
    ("answers", "published"),
    [
        ({"skane": 10}, {"skane": 10}),
        ({"skane": 9}, {}),
        ({}, {}),
        ({"skane": 20, "dalarna": 25, "gotland": 1}, {"dalarna": 25, "SE": 21}),
        ({"skane": 20, "gotland": 6, "SE": 4}, {"skane": 20, "SE": 10}),
        ({"skane": 20, "SE": 10, "local": 30}, {"skane": 20, "SE": 40}),
        ({"skane": 20, "dalarna": 25, "SE": 1, "local": 9}, {"dalarna": 25, "SE": 30}),
        ({"skane": 20, "dalarna": 25, "local": 30}, {"dalarna": 25, "SE": 50}),
        ({"skane": 9, "local": 30}, {}),
    ],
)
def test_a_few_answers_are_published_with_the_next_smallest_district(
    answers: dict[str, int], published: dict[str, int]
) -> None:
    assert units(**answers) == published


def test_a_question_that_few_answered_is_left_out() -> None:
    answers = {"skane": [TOOK_PART] * 9 + [DID_NOT] * 9}
    told = answers_to_publish(uuid4(), answers)

    assert Counter((event.unit, event.rewarding) for event in told) == {("skane", None): 18}


@given(
    st.dictionaries(st.sampled_from(["SE", "local", *"abcd"]), st.tuples(*[st.integers(0, 25)] * 2))
)
@tried(200)
def test_each_question_has_enough_answers_in_each_unit(counts: dict[str, tuple[int, int]]) -> None:
    """A caller who invented all local members can subtract their answers."""
    answers = {unit: [TOOK_PART] * n + [DID_NOT] * m for unit, (n, m) in counts.items()}
    told = answers_to_publish(uuid4(), answers)
    took_part, did_not = counts.get("local", (0, 0))
    independent = sum(map(len, answers.values())) - took_part - did_not

    published = Counter(event.unit for event in told)
    rewarding = Counter(event.unit for event in told if event.rewarding is not None)
    everybody = sum(map(len, answers.values()))
    assert published.total() == (everybody if independent >= MIN_PANEL_ANSWERS else 0)
    if told:
        published["SE"] -= took_part + did_not
    if rewarding:
        rewarding["SE"] -= took_part
    assert all(n == 0 or n >= MIN_PANEL_ANSWERS for n in published.values())
    assert all(n == 0 or n >= MIN_PANEL_ANSWERS for n in rewarding.values())

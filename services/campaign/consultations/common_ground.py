"""Decides what is published about a consultation's statements: what unites, and what divides.

The result has each statement's shares of answers, in percent, and two lists: the uniting and the
dividing statements. If the members fall into two opinion groups, which are camps of people who
answered alike, the lists compare the groups. Otherwise they use the shares among everybody.

To allow for chance, a share must pass its limit by a margin. For example, a statement unites two
groups if more than half of each agree. With groups of 100, the margin is 5 points, so 70 % and 60 %
unite them, but 70 % and 55 % do not.

The lists are made from the rounded shares that are published, and not from the exact counts.
Otherwise a statement's place in a list could reveal an answer that the rounding hides.
"""

from collections.abc import Sequence
from math import hypot, sqrt
from typing import NamedTuple
from uuid import UUID

from infra.domain.cell_suppression import MIN_PEOPLE
from services.campaign.consultations.opinion_groups import Sums, Tally
from services.campaign.consultations.schemas import StatementResult, StatementShares

MIN_BALLOTS_FOR_GROUPS = 100
MIN_GROUP_SIZE = 20
GROUP_STEP_PERCENT = 5
MAJORITY_PERCENT = 50
MIN_GAP_PERCENT = 20
"""How far apart the groups' shares must be for a statement to divide."""

MIN_SIDE_PERCENT = 25
"""Without groups, how many must agree and how many must disagree for a statement to divide."""


class _Lists(NamedTuple):
    uniting: list[StatementShares]
    dividing: list[StatementShares]


def summarise(statement_ids: Sequence[UUID], sums: Sums) -> StatementResult:
    """Return the result to publish. `statement_ids` are in the same order as in the sums."""
    total = sums.total()
    groups = _publishable_groups(sums, total)
    shares = [
        _shares(statement_id, index, total, groups)
        for index, statement_id in enumerate(statement_ids)
    ]
    shares.sort(key=_support, reverse=True)
    coverage = _coverage(total, len(statement_ids))
    if groups:
        larger, smaller = groups
        lists = _compare_groups(shares, _margin(larger, coverage), _margin(smaller, coverage))
    else:
        lists = _compare_plain_shares(shares, _margin(total, coverage))
    return StatementResult(
        group_sizes=[group.people for group in groups] if groups else None,
        shares=shares,
        uniting=[statement.statement_id for statement in lists.uniting],
        dividing=[statement.statement_id for statement in lists.dividing],
    )


def _publishable_groups(sums: Sums, total: Tally) -> tuple[Tally, Tally] | None:
    """Return the opinion groups, the larger first, or None if there are none or too few people."""
    groups = sums.groups()
    if groups is None or total.people < MIN_BALLOTS_FOR_GROUPS:
        return None
    _, smaller = groups
    return groups if smaller.people >= MIN_GROUP_SIZE else None


def _coverage(total: Tally, statement_count: int) -> float:
    """Return the part of the statements that the average ballot answers, such as 0.5 for half."""
    given_answers = sum(total.answered(index) for index in range(statement_count))
    possible_answers = total.people * statement_count
    return given_answers / max(possible_answers, 1)


def _margin(group: Tally, coverage: float) -> float:
    """Return the standard error of a share in the group, in percentage points.

    It is taken at a share of one half, where it is largest: 5 points for 100 answers. The number of
    answers is the average for all statements, because one statement's exact number is secret.
    """
    answers = max(group.people * coverage, 1)
    return 100 * sqrt(0.5 * 0.5) / sqrt(answers)


def _shares(
    statement_id: UUID, index: int, total: Tally, groups: Sequence[Tally] | None
) -> StatementShares:
    """Return one statement's shares. Those that are based on too few answers are hidden (None)."""
    answered = total.answered(index)
    agree, disagree, passed = (
        _percent(counts[index], answered) if answered >= MIN_PEOPLE else None
        for counts in (total.agreed, total.disagreed, total.passed)
    )
    group_agree = None
    # Hide both groups or neither, because the total less one group is the other group.
    if groups and all(group.answered(index) >= MIN_PEOPLE for group in groups):
        group_agree = [
            _coarse_percent(group.agreed[index], group.answered(index)) for group in groups
        ]
    return StatementShares(
        statement_id=statement_id,
        agree=agree,
        disagree=disagree,
        passed=passed,
        group_agree=group_agree,
    )


def _percent(count: int, total: int) -> int:
    """Return the nearest whole percentage, but 100 only for everybody: 249 of 250 gives 99."""
    return 100 if count == total else min(round(100 * count / total), 99)


def _coarse_percent(count: int, total: int) -> int:
    """Round a group's share to a step, but never to 0 or 100.

    If a group were shown as unanimous, one known answer could place a member in the other group.
    """
    percent = GROUP_STEP_PERCENT * round(100 * count / total / GROUP_STEP_PERCENT)
    return min(max(percent, GROUP_STEP_PERCENT), 100 - GROUP_STEP_PERCENT)


def _group_shares(statement: StatementShares) -> list[int]:
    """Return how many percent agree in the larger and in the smaller group.

    Hidden shares count as 0, so that such a statement neither unites nor divides.
    """
    return statement.group_agree or [0, 0]


def _support(statement: StatementShares) -> tuple[int, int]:
    """Return a sort key that is highest for the statements that both groups agree with.

    The groups' shares are multiplied, so that 60 % and 60 % ranks above 95 % and 30 %. Ties are
    broken by the share among everybody, where a hidden share ranks lowest.
    """
    in_larger, in_smaller = _group_shares(statement)
    overall = -1 if statement.agree is None else statement.agree
    return in_larger * in_smaller, overall


def _compare_groups(
    shares: list[StatementShares], larger_margin: float, smaller_margin: float
) -> _Lists:
    """Return the statements that unite the groups, and those that divide them, widest gap first."""
    # This is the standard error of the difference between two shares.
    gap_margin = hypot(larger_margin, smaller_margin)
    uniting = []
    dividing = []
    for statement in shares:
        in_larger, in_smaller = _group_shares(statement)
        lowest_share = min(in_larger - larger_margin, in_smaller - smaller_margin)
        if lowest_share > MAJORITY_PERCENT:
            uniting.append(statement)
        elif _gap(statement) >= MIN_GAP_PERCENT + gap_margin:
            dividing.append(statement)
    return _Lists(uniting, sorted(dividing, key=_gap, reverse=True))


def _gap(statement: StatementShares) -> int:
    in_larger, in_smaller = _group_shares(statement)
    return abs(in_larger - in_smaller)


def _compare_plain_shares(shares: list[StatementShares], margin: float) -> _Lists:
    """Return the statements with a clear majority, and those with many people on each side."""
    uniting = []
    dividing = []
    for statement in shares:
        has_majority = (statement.agree or 0) > MAJORITY_PERCENT + margin
        if has_majority and _smaller_side(statement) < MIN_SIDE_PERCENT:
            uniting.append(statement)
        elif _smaller_side(statement) >= MIN_SIDE_PERCENT + margin:
            dividing.append(statement)
    return _Lists(uniting, sorted(dividing, key=_smaller_side, reverse=True))


def _smaller_side(statement: StatementShares) -> int:
    """Return the smaller of the shares who agree and who disagree, or 0 if they are hidden."""
    return min(statement.agree or 0, statement.disagree or 0)

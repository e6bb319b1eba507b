"""Decides what is published about a consultation's statements: what unites, and what divides.

The lists use only the rounded shares and the average ballot's length, so they reveal no answer.
"""

from collections.abc import Sequence
from math import hypot, sqrt
from uuid import UUID

from infra.domain.cell_suppression import MIN_PEOPLE
from services.campaign.consultations.opinion_groups import Sums, Tally
from services.campaign.consultations.schemas import StatementResult, StatementShares

MIN_BALLOTS_FOR_GROUPS = 100
MIN_GROUP_SIZE = 20
GROUP_STEP_PERCENT = 5
MIN_GAP_PERCENT = 20
"""How far apart the groups' shares must be for a statement to divide."""

MIN_SIDE_PERCENT = 25
"""Without groups, how many must agree and how many must disagree for a statement to divide."""


def summarise(statement_ids: Sequence[UUID], sums: Sums) -> StatementResult:
    """Return the result to publish. `statement_ids` are in the same order as in the sums."""
    total = sums.total()
    groups = sums.groups()
    if groups and (total.people < MIN_BALLOTS_FOR_GROUPS or groups[1].people < MIN_GROUP_SIZE):
        groups = None
    shares = [
        _shares(statement_id, index, total, groups)
        for index, statement_id in enumerate(statement_ids)
    ]
    shares.sort(key=_support, reverse=True)
    coverage = sum(map(total.answered, range(len(shares)))) / max(total.people * len(shares), 1)
    # A share must pass its limit by one standard error, which is at most this many points.
    errors = [50 / sqrt(max(group.people * coverage, 1)) for group in groups or [total]]
    compare = _compare_groups if groups else _compare_plain_shares
    uniting, dividing = compare(shares, errors)
    return StatementResult(
        group_sizes=[group.people for group in groups] if groups else None,
        shares=shares,
        uniting=[statement.statement_id for statement in uniting],
        dividing=[statement.statement_id for statement in dividing],
    )


def _shares(
    statement_id: UUID, index: int, total: Tally, groups: Sequence[Tally] | None
) -> StatementShares:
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


def _support(shares: StatementShares) -> tuple[int, int]:
    """Return a sort key: the product of the groups' shares, as in Polis, then the plain share."""
    first, second = shares.group_agree or (0, 0)
    return first * second, -1 if shares.agree is None else shares.agree


def _compare_groups(
    shares: list[StatementShares], errors: list[float]
) -> tuple[list[StatementShares], list[StatementShares]]:
    """Return the statements that unite the groups, and those that divide them."""

    def gap(statement: StatementShares) -> int:
        first, second = statement.group_agree or (0, 0)
        return abs(first - second)

    def unites(statement: StatementShares) -> bool:
        first, second = statement.group_agree or (0, 0)
        return min(first - errors[0], second - errors[1]) > 50

    min_gap = MIN_GAP_PERCENT + hypot(*errors)
    uniting = [statement for statement in shares if unites(statement)]
    dividing = [
        statement for statement in shares if gap(statement) >= min_gap and not unites(statement)
    ]
    return uniting, sorted(dividing, key=gap, reverse=True)


def _compare_plain_shares(
    shares: list[StatementShares], errors: list[float]
) -> tuple[list[StatementShares], list[StatementShares]]:
    """Return the statements with a clear majority, and those with many people on each side."""

    def smaller_side(statement: StatementShares) -> int:
        return min(statement.agree or 0, statement.disagree or 0)

    dividing = [
        statement for statement in shares if smaller_side(statement) >= MIN_SIDE_PERCENT + errors[0]
    ]
    one_sided = [statement for statement in shares if smaller_side(statement) < MIN_SIDE_PERCENT]
    uniting = [statement for statement in one_sided if (statement.agree or 0) > 50 + errors[0]]
    return uniting, sorted(dividing, key=smaller_side, reverse=True)

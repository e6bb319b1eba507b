"""Sets and withdraws one unit's targets.

A unit's *assigned* target comes from the unit above it, and must fit within that unit's target. A
*local* target is one that the unit chooses for itself. `author` names the caller in the history.
"""

from contextlib import AbstractContextManager
from datetime import date

from infra.core.errors import Conflict
from infra.domain.revisions import guard_revision_of
from infra.domain.stale_values import check_not_stale
from infra.validation.schema import UNSET, provided_fields
from services.metrics.goals.programme import GOALS, Goal
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets import schemas, use_cases
from services.metrics.goals.targets.carry_over import ASSIGNED, LOCAL
from services.metrics.goals.targets.models import Baseline


def give_target(
    reader: GoalReader, goal: Goal, unit: str, request: schemas.TargetRequest, *, author: str
) -> None:
    """Assign a target to a unit, or with `request.local`, store one that the unit set itself.

    Raises Conflict if the targets assigned to the unit and its siblings would exceed their parent's
    target. This check is skipped if `force` is true or if the target is being lowered.
    """
    year = reader.period.year
    value = request.target
    local = request.local
    reader.tree.check_active_on(unit, date(year, 1, 1))
    goal.check_followed(reader.tree.check_known(unit).kind, year)
    use_cases.check_value(goal, value, "target")
    use_cases.lock_targets(reader.session)
    if goal.is_divisible and not local and not request.force:
        _check_fits_parent_target(reader, goal, unit, value)
    use_cases.set_target(reader.session, goal, year, unit, value, local=local, author=author)


def change_targets(
    reader: GoalReader, unit: str, body: schemas.TargetsChange, *, author: str
) -> None:
    """Set or withdraw a unit's assigned targets, local targets and baselines, for many goals.

    A field that is None withdraws its value. A field that the request omitted is UNSET, and its
    value stays as it is.
    """
    for index, change in enumerate(body.goals):
        goal = GOALS[change.key]
        _check_goal_not_stale(reader, goal, unit, change, f"goals.{index}")
        target_fields = (
            ("target", change.target, ASSIGNED),
            ("local_target", change.local_target, LOCAL),
        )
        for name, value, local in target_fields:
            if value is None:
                withdraw_target(reader, goal, unit, local=local, author=author)
            elif value is not UNSET:
                use_cases.check_value(goal, value, f"goals.{index}.{name}")
                request = schemas.TargetRequest(target=value, local=local, force=body.force)
                give_target(reader, goal, unit, request, author=author)
        if change.baseline is None:
            use_cases.set_baseline(reader.session, goal, unit, None, author=author)
        elif change.baseline is not UNSET:
            use_cases.check_value(goal, change.baseline.value, f"goals.{index}.baseline.value")
            use_cases.set_baseline(reader.session, goal, unit, change.baseline, author=author)
        reader.session.flush()


def _check_goal_not_stale(
    reader: GoalReader, goal: Goal, unit: str, change: schemas.GoalChange, path: str
) -> None:
    sets_nothing = provided_fields(change).keys() <= {"key", "earlier"}
    if change.earlier is None or sets_nothing:
        return
    use_cases.lock_targets(reader.session)
    targets = reader.targets([unit], goal)
    row = reader.session.get(Baseline, (goal.key, unit))
    stored = schemas.GoalSettings(
        target=targets.assigned_target(goal, unit),
        local_target=targets.local_target(goal, unit),
        baseline=schemas.BaselineRequest(value=row.value, source=row.source) if row else None,
    )
    for name, value in vars(stored).items():
        earlier = getattr(change.earlier, name)
        check_not_stale(f"{path}.{name}", stored=value, earlier=earlier, new=getattr(change, name))


def withdraw_target(
    reader: GoalReader, goal: Goal, unit: str, *, local: bool, author: str
) -> schemas.TargetResponse:
    """Withdraw a unit's assigned target, and return the default target that now applies, if any.

    With `local`, withdraw the target that the unit chose for itself, which has no default.
    """
    year = reader.period.year
    no_target = {unit: None}
    use_cases.set_targets(
        reader.session, goal, year, no_target, local=local, how="withdrawn", author=author
    )
    return describe_target(reader, goal, unit, local=local)


def guard_revision(
    reader: GoalReader, goal: Goal, unit: str, revision: str | None, *, local: bool
) -> AbstractContextManager[None]:
    """Lock the targets. Raise Conflict if the `with` block changes one from an old revision."""
    use_cases.lock_targets(reader.session)
    return guard_revision_of(
        lambda: reader.targets([unit], goal).revision(goal, unit, local=local), revision
    )


def describe_target(
    reader: GoalReader, goal: Goal, unit: str, *, local: bool
) -> schemas.TargetResponse:
    targets = reader.targets([unit], goal)
    return schemas.TargetResponse(
        key=goal.key,
        year=reader.period.year,
        unit=unit,
        target=targets.local_target(goal, unit) if local else targets.target(goal, unit),
        local=local,
        revision=targets.revision(goal, unit, local=local),
    )


def _check_fits_parent_target(reader: GoalReader, goal: Goal, unit: str, value: float) -> None:
    parent = reader.tree.check_known(unit).parent
    if parent is None:
        return
    siblings = [code for code in reader.tree.children(parent) if code != unit]
    targets = reader.targets([parent, unit, *siblings], goal)
    unassigned = targets.remainder(goal, parent, siblings)
    if unassigned is None:
        return  # The parent has no target.
    # Keeping or lowering the present target is allowed, even if the parent's is already exceeded.
    limit = max(unassigned, targets.target(goal, unit) or 0)
    if value > limit:
        message = f"Must be at most {limit}, which is left of the target above. Or send `force`."
        conflict = Conflict(
            "target_above_exceeded", "The target above is too small.", {"target": [message]}
        )
        conflict.more.update(goal=goal.key, left=limit)  # Extra fields of the error response.
        raise conflict

"""Assigns targets to units, either individually or by dividing the parent's target."""

from collections.abc import Mapping
from dataclasses import replace

from infra.errors import Conflict, invalid
from infra.events import outbox
from infra.organisation.apportion import apportion
from services.metrics.goals.reader import GoalReader
from services.metrics.programme.goals import GOALS, Goal, goals_of
from services.metrics.programme.period import Period
from services.metrics.targets import schemas, use_cases
from services.metrics.targets.events import TargetBrokenDown


def give_target(
    reader: GoalReader, goal: Goal, unit: str, value: float, *, force: bool, by: str
) -> schemas.TargetResponse:
    """Assign a target to a unit.

    Raises Conflict if the child units' targets would add up to more than the parent's target. This
    check is skipped if `force` is true or if the target is being lowered.
    """
    use_cases.check_value(goal, value, "target")
    use_cases.lock_targets(reader.session)
    if goal.divisible and not force:
        _check_remainder(reader, goal, unit, value)
    year = reader.period.year
    return use_cases.set_target(reader.session, goal, year, unit, value, local=False, by=by)


def withdraw_target(
    reader: GoalReader, goal: Goal, unit: str, *, local: bool, by: str
) -> schemas.TargetResponse:
    """Withdraw a unit's target and return the target that now applies instead."""
    year, values = reader.period.year, {unit: None}
    use_cases.set_targets(reader.session, goal, year, values, local=local, how="withdrawn", by=by)
    target = None if local else reader.targets([unit], goal).target(goal, unit)
    return schemas.TargetResponse(key=goal.key, year=year, unit=unit, target=target, local=local)


def break_target_down(
    reader: GoalReader, goal: Goal, unit: str, request: schemas.BreakDownRequest, *, by: str
) -> schemas.BreakDownResponse:
    """Divide a unit's target among its open child units, replacing their targets."""
    use_cases.lock_targets(reader.session)
    nodes = {code: reader.tree.check_known(code) for code in reader.tree.children(unit)}
    targets = reader.targets([unit, *nodes], goal)
    target = targets.target(goal, unit)
    if not goal.divisible:
        raise Conflict("This goal's target cannot be divided: it holds for each unit by itself.")
    if target is None:
        raise Conflict("The unit has no target in that year. Set one first.")
    weights = _weights(reader, [code for code, node in nodes.items() if node.open], request.by)
    parts = apportion(int(target), weights)
    year = reader.period.year
    if not request.preview:
        session, values = reader.session, {code: parts.get(code) for code in nodes}
        use_cases.set_targets(session, goal, year, values, local=False, how="broken_down", by=by)
        if any(value != targets.assigned(goal, code) for code, value in values.items()):
            outbox.append(session, TargetBrokenDown(goal=goal.key, unit=unit, year=year))
    children = [
        schemas.PartResponse(
            unit=code,
            name=nodes[code].name,
            weight=weight,
            target=parts[code],
            previous=targets.assigned(goal, code),
            local_target=targets.local(goal, code),
        )
        for code, weight in weights.items()
    ]
    return schemas.BreakDownResponse(
        key=goal.key,
        year=year,
        unit=unit,
        target=int(target),
        by=request.by,
        preview=request.preview,
        children=children,
    )


def list_targets(reader: GoalReader, unit: str) -> list[schemas.ListedTarget]:
    below = reader.tree.children(unit)
    targets = reader.targets([unit, *below])
    listed = []
    for goal in goals_of(reader.tree.check_known(unit).kind):
        target = targets.target(goal, unit)
        remainder = targets.remainder(goal, unit, below) if goal.divisible else None
        item = schemas.ListedTarget(
            key=goal.key,
            target=target,
            target_from=targets.origin(goal, unit),
            local_target=targets.local(goal, unit),
            baseline=targets.baseline(goal, unit),
            baseline_source=targets.source(goal, unit),
            divisible=goal.divisible,
            broken_down=None if target is None or remainder is None else target - remainder,
            remainder=remainder,
        )
        listed.append(item)
    return listed


def _check_remainder(reader: GoalReader, goal: Goal, unit: str, value: float) -> None:
    above = reader.tree.check_known(unit).parent
    if above is None:
        return
    siblings = [code for code in reader.tree.children(above) if code != unit]
    targets = reader.targets([above, unit, *siblings], goal)
    left = targets.remainder(goal, above, siblings)
    if left is None:
        return
    limit = max(left, targets.target(goal, unit) or 0)
    if value > limit:
        message = f"Must be at most {limit}, which is left of the target above. Or send `force`."
        conflict = Conflict("The target above is too small.", {"target": [message]})
        conflict.more["left"] = limit
        raise conflict


def _weights(reader: GoalReader, units: list[str], by: str) -> Mapping[str, int]:
    if not units:
        raise Conflict("The unit has no open units one level down.")
    if by == "even":
        return dict.fromkeys(units, 1)
    if by == "population":
        population = {code: reader.tree.check_known(code).population or 0 for code in units}
        if not all(population.values()):
            raise invalid("by", "Some of the units have no population. Use `even` or `members`.")
        return population
    today = reader.period.day
    now = replace(reader, period=Period(today.year, today))
    measures = now.measures(units, GOALS["members_total"])
    members = {code: max(0, measures[code].get("members", 0)) for code in units}
    if not any(members.values()):
        raise invalid("by", "None of the units has members. Use `even` or `population`.")
    return members

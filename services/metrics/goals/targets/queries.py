"""Reads a unit's targets and their history, and whether the unit has divided its targets."""

from collections.abc import Sequence
from dataclasses import replace

from sqlalchemy import exists, or_, select
from sqlalchemy.orm import Session

from infra.database.paging import page
from infra.programme.tree import ROOT
from infra.validation.schema import from_attributes
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS, goals_of
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets import schemas
from services.metrics.goals.targets.effective import effective_targets
from services.metrics.goals.targets.models import Target, TargetChange


def describe_targets(reader: GoalReader, unit: str) -> schemas.TargetsResponse:
    reader.tree.check_known(unit)
    children = map(reader.tree.check_known, reader.tree.children(unit))
    return schemas.TargetsResponse(
        unit=unit,
        year=reader.period.year,
        register=describe_register(reader, unit),
        child_units=sum(child.open for child in children),
        items=list_targets(reader, unit),
        next=None,
    )


def list_targets(reader: GoalReader, unit: str) -> list[schemas.ListedTarget]:
    below = reader.tree.children(unit)
    targets = reader.targets([unit, *below])
    listed = []
    for goal in goals_of(reader.tree.check_known(unit).kind, reader.period.year):
        target = targets.target(goal, unit)
        remainder = targets.remainder(goal, unit, below) if goal.is_divisible else None
        carried_years = filter(None, (targets.carried_from(goal, code) for code in below))
        item = schemas.ListedTarget(
            key=goal.key,
            kind=goal.kind.value,
            target=target,
            target_from=targets.target_origin(goal, unit),
            carried_from=targets.carried_from(goal, unit),
            local_target=targets.local_target(goal, unit),
            local_carried_from=targets.carried_from(goal, unit, local=True),
            revision=targets.revision(goal, unit),
            local_revision=targets.revision(goal, unit, local=True),
            baseline=targets.baseline(goal, unit),
            baseline_source=targets.baseline_source(goal, unit),
            divisible=goal.is_divisible,
            broken_down=None if target is None or remainder is None else target - remainder,
            parts_carried_from=max(carried_years, default=None),
            remainder=remainder,
        )
        listed.append(item)
    return listed


def count_members(reader: GoalReader, units: Sequence[str]) -> dict[str, int]:
    """Return each unit's number of members today, regardless of the year that `reader` is for.

    The routes for targets take no `as_of`, so their reader's day is always today.
    """
    today = reader.period.day
    return replace(reader, period=Period(today.year, today)).members(units)


def describe_register(reader: GoalReader, unit: str) -> schemas.RegisterResponse:
    """Say how complete the register is, since targets can be divided by numbers of members."""
    nodes = map(reader.tree.check_known, reader.tree.subtree(unit))
    branches = [node.code for node in nodes if node.kind == "branch" and node.open]
    members = count_members(reader, list({unit, *branches}))
    return schemas.RegisterResponse(
        members=members[unit],
        branches=len(branches),
        branches_without_members=sum(not members[code] for code in branches),
    )


def has_targets(session: Session, unit: str) -> bool:
    """Return whether the unit has been assigned a target for any goal and year."""
    assigned_condition = exists().where(
        Target.unit == unit, ~Target.local, Target.value.is_not(None)
    )
    return bool(session.scalar(select(assigned_condition)))


def is_set_up(reader: GoalReader) -> bool:
    """Return whether Samtal is in use: the party has several members, and some target is set."""
    is_any_set = reader.session.scalar(select(exists().select_from(Target)))
    return bool(is_any_set) and count_members(reader, [ROOT])[ROOT] > 1


def year_to_set_targets(reader: GoalReader, unit: str) -> int | None:
    """Return the year for which the party or a district should now set targets, or None.

    From November to January, the party is asked until it has divided its main goals' targets for
    the new year. A district is asked once it has got its part, until it has divided that.
    """
    today = reader.period.day
    year = today.year if today.month == 1 else today.year + 1
    if today.month not in (11, 12, 1):
        return None
    has_divided = has_divided_targets(reader, unit, year)
    has_nothing_to_divide = has_divided is None
    return None if has_nothing_to_divide or has_divided else year


def has_divided_targets(reader: GoalReader, unit: str, year: int) -> bool | None:
    """Return whether the party or a district has divided its main goals' targets for a year.

    A target counts as divided once any open child unit has had a target set for that very year.
    Returns None for a unit that has nothing to divide, such as a district without its own part.
    """
    today = reader.period.day
    tree = reader.tree
    kind = tree.check_known(unit).kind
    if kind not in ("party", "district"):
        return None
    below = [code for code in tree.children(unit) if tree.check_known(code).open]
    goals = [goal for goal in goals_of(kind, year) if goal.main and goal.is_divisible]
    targets = effective_targets(reader.session, tree, [unit, *below], Period(year, today), goals)
    goals_to_divide = [goal for goal in goals if targets.target(goal, unit)]
    if kind == "district":
        # A district waits until the party has given it a part for that very year.
        goals_to_divide = [
            goal for goal in goals_to_divide if targets.target_origin(goal, unit) == "set"
        ]
    if not goals_to_divide:
        return None
    # A unit without children cannot divide anything, so it is done once its own target is set.
    recipients = below or [unit]
    return all(
        any(targets.target_origin(goal, code) == "set" for code in recipients)
        for goal in goals_to_divide
    )


def list_changes(reader: GoalReader, query: schemas.ChangesQuery) -> schemas.HistoryResponse:
    """Return a page of the changes to baselines and to the year's targets, newest first.

    Changes to a goal that was removed from the programme are kept, but not listed.
    """
    tree = reader.tree
    units = [query.unit, *(tree.children(query.unit) if query.children else ())]
    statement = select(TargetChange).where(
        TargetChange.unit.in_(units),
        TargetChange.goal.in_([query.goal] if query.goal else GOALS),
        or_(TargetChange.year == reader.period.year, TargetChange.year.is_(None)),
    )
    changes = page(reader.session, statement, [TargetChange.number], query)
    items = [
        from_attributes(schemas.ChangeResponse, change, name=tree.check_known(change.unit).name)
        for change in changes.items
    ]
    return schemas.HistoryResponse(items=items, next=changes.next)

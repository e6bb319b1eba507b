"""Undoes a save of targets or baselines.

Setting the earlier numbers again would not do, because a number that carried over from last year,
or that was added up in a merge of units, would become this year's own. So a save keeps the rows
that it replaces, and the undo puts those back.
"""

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from datetime import datetime, timedelta
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import Float, String, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict
from infra.database import Base, UtcDateTime
from infra.database.clock_leaps import trusted_now
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.metrics.counting.scoreboard_versions import ALL_UNITS, note_changed
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.carry_over import latest_targets
from services.metrics.goals.targets.models import Baseline, Target, TargetChange
from services.metrics.goals.targets.use_cases import lock_targets

KEPT_FOR = timedelta(days=30)
"""Much longer than a page offers the undo."""


class ReplacedSetting(Base):
    """A target or baseline as it was before a save. `set_at` is None if there was none.

    `saved_in` is the unit whose page was saved, and `new_set_at` identifies the row that the save
    left, or is None if it left none.
    """

    __tablename__ = "replaced_setting"

    save_id: Mapped[UUID] = mapped_column(primary_key=True)
    saved_in: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    what: Mapped[str] = mapped_column(String(20), primary_key=True)
    value: Mapped[float | None] = mapped_column(Float(53))
    source: Mapped[str | None] = mapped_column(String(200))
    set_by: Mapped[str | None] = mapped_column(String(200))
    set_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    new_set_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    saved_at: Mapped[datetime] = mapped_column(UtcDateTime)


class Save(NamedTuple):
    """What identifies a save. An edit that follows an unanswered attempt is the same save."""

    save_id: UUID
    saved_in: str
    year: int


class Key(NamedTuple):
    goal: str
    unit: str
    what: str


class Setting(NamedTuple):
    """The content of a target's or baseline's row. The defaults stand for no row."""

    value: float | None = None
    source: str | None = None
    set_by: str | None = None
    set_at: datetime | None = None


@contextmanager
def remember_replaced(session: Session, save: Save, units: Collection[str]) -> Iterator[None]:
    """Keep the units' targets and baselines that the `with` block replaces."""
    lock_targets(session)
    now = clock.now()
    old_condition = ReplacedSetting.saved_at < trusted_now(session) - KEPT_FOR
    session.execute(delete(ReplacedSetting).where(old_condition))
    before = _read_settings(session, save.year, units)
    yield
    after = _read_settings(session, save.year, units)
    kept = {_key_of(replaced): replaced for replaced in find_replaced(session, save)}
    for key in before.keys() | after.keys():
        earlier = before.get(key, Setting())
        new = after.get(key, Setting())
        if new != earlier:
            replaced = kept.get(key) or ReplacedSetting(
                **save._asdict(), **key._asdict(), **earlier._asdict(), saved_at=now
            )
            replaced.new_set_at = new.set_at
            session.add(replaced)


def find_replaced(session: Session, save: Save) -> list[ReplacedSetting]:
    query = select(ReplacedSetting).filter_by(**save._asdict())
    order = (ReplacedSetting.goal, ReplacedSetting.unit, ReplacedSetting.what)
    return list(session.scalars(query.order_by(*order)))


def undo_save(session: Session, save: Save, *, author: str) -> list[Key]:
    """Put back what the save replaced. Return what has been changed since, and therefore stays.

    Raises Conflict if it would take back a share of the target above that has been given away.
    """
    lock_targets(session)
    replaced_settings = find_replaced(session, save)
    stored = _read_settings(session, save.year, {replaced.unit for replaced in replaced_settings})
    remainders = _contested_remainders(session, replaced_settings)
    changed_since = []
    for replaced in replaced_settings:
        key = _key_of(replaced)
        current = stored.get(key, Setting())
        if current.set_at != replaced.new_set_at:
            changed_since.append(key)
        else:
            _log(session, replaced, current, author)
            _put_back(session, replaced)
            session.delete(replaced)
            note_changed(session, ALL_UNITS)
    for (goal, parent), before in remainders.items():
        if _remainder(session, goal, parent, save.year) < min(before, 0):
            raise Conflict(
                "parts_exceed_target",
                "The parts would exceed the target above, because targets have changed since. "
                "Lower another part first.",
            )
    return changed_since


def _contested_remainders(
    session: Session, replaced_settings: Collection[ReplacedSetting]
) -> dict[tuple[str, str], float]:
    """Return what is left of each divided target that somebody has worked on since the save.

    The keys are a goal and the unit whose target is divided.
    """
    tree = load_tree(session)
    divided = {
        (replaced.goal, parent): replaced
        for replaced in replaced_settings
        if replaced.what == "target" and replaced.goal in GOALS
        if GOALS[replaced.goal].is_divisible and (parent := tree.check_known(replaced.unit).parent)
    }
    remainders = {}
    for (goal, parent), replaced in divided.items():
        saved_units = {row.unit for row in replaced_settings if row.goal == goal}
        newer_condition = exists().where(
            Target.goal == goal,
            Target.unit.in_({parent, *tree.children(parent)} - saved_units),
            ~Target.local,
            Target.set_at > replaced.saved_at,
        )
        if session.scalar(select(newer_condition)):
            remainders[goal, parent] = _remainder(session, goal, parent, replaced.year)
    return remainders


def _remainder(session: Session, goal: str, unit: str, year: int) -> float:
    session.flush()
    tree = load_tree(session)
    children = tree.children(unit)
    reader = GoalReader(session, tree, Period(year, clock.today()))
    return (
        reader.targets([unit, *children], GOALS[goal]).remainder(GOALS[goal], unit, children) or 0
    )


def _key_of(replaced: ReplacedSetting) -> Key:
    return Key(replaced.goal, replaced.unit, replaced.what)


def _read_settings(session: Session, year: int, units: Collection[str]) -> dict[Key, Setting]:
    settings = {}
    for row in session.scalars(select(Target).where(Target.year == year, Target.unit.in_(units))):
        key = Key(row.goal, row.unit, "local_target" if row.local else "target")
        settings[key] = Setting(row.value, None, row.set_by, row.set_at)
    for baseline in session.scalars(select(Baseline).where(Baseline.unit.in_(units))):
        setting = Setting(baseline.value, baseline.source, baseline.set_by, baseline.set_at)
        settings[Key(baseline.goal, baseline.unit, "baseline")] = setting
    return settings


def _put_back(session: Session, replaced: ReplacedSetting) -> None:
    key: dict[str, object] = {"goal": replaced.goal, "unit": replaced.unit}
    content = {"value": replaced.value, "set_by": replaced.set_by, "set_at": replaced.set_at}
    model: type[Baseline | Target] = Target
    if replaced.what == "baseline":
        model = Baseline
        content["source"] = replaced.source
    else:
        key |= {"year": replaced.year, "local": replaced.what == "local_target"}
    if replaced.set_at is None:
        session.execute(delete(model).filter_by(**key))
    else:
        session.merge(model(**key, **content))


def _log(session: Session, replaced: ReplacedSetting, current: Setting, author: str) -> None:
    """Add the undo to the history, with the number that applies after it."""
    is_baseline = replaced.what == "baseline"
    value = replaced.value
    if replaced.set_at is None and not is_baseline and replaced.goal in GOALS:
        goals = [GOALS[replaced.goal]]
        carried = latest_targets(session, goals, [replaced.unit], replaced.year, only_earlier=True)
        target = carried.get((replaced.goal, replaced.unit, replaced.what == "local_target"))
        value = target.value if target else None
    if (value, replaced.source) != (current.value, current.source):
        change = TargetChange(
            **_key_of(replaced)._asdict(),
            year=None if is_baseline else replaced.year,
            how="withdrawn" if value is None else "set",
            previous=current.value,
            value=value,
            source=replaced.source,
            changed_by=author,
            changed_at=clock.now(),
        )
        session.add(change)

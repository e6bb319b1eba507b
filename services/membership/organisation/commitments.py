"""Tracks which commitments (things that the programme requires) each unit has fulfilled."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any, NamedTuple

from marshmallow import fields, validate
from sqlalchemy import ScalarSelect, String, delete, extract, func, or_, select, tuple_
from sqlalchemy.orm import Bundle, Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid
from infra.database import AdvisoryLock, Base, advisory_lock, insert_ignore, upsert_all
from infra.database.job_records import take_batch
from infra.domain.date_checks import check_not_future
from infra.domain.organisation.commitments import (
    CATALOGUE,
    LEVELS,
    REFORMS,
    CommitmentKind,
    applies_to,
    get_commitment_kind,
)
from infra.domain.organisation.units import Unit
from infra.events import outbox
from infra.programme.current import PROGRAMME
from infra.programme.texts import Texts
from infra.programme.tree import Tree
from infra.programme.vocabulary import COMMITMENT_KEY, TASK_ROLES
from infra.validation.fields import ChoiceField, QueryInt, UnitCode
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.membership.commitment_queue import ONE_TIME_YEAR, FactChange, queue_commitment_checks
from services.membership.events import MembershipEvent
from services.membership.organisation.activity_counts import FactCount
from services.membership.roles.models import HeldRole

CommitmentKey = Annotated[
    str,
    fields.String(metadata={"examples": ["planning.open_activity"]}),
    validate.Regexp(COMMITMENT_KEY),
]


ROLES_OF_FACT = {
    **{f"role.{role}": (role,) for role in PROGRAMME.roles},
    "role_outside_board": TASK_ROLES,
}
"""Maps each condition of the form "the unit has filled a role" to the roles that satisfy it.

A commitment (a unit's duty) with such a condition is checked against the roles that members hold.
"""


MAX_CHANGES = 100


class Commitment(Base):
    """An officer's record that a unit fulfilled a commitment (a duty set by the party).

    `year` is ONE_TIME_YEAR for a commitment that is fulfilled only once.
    """

    __tablename__ = "commitment"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    key: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    fulfilled_on: Mapped[date]


class PublishedCommitment(Base):
    """Remembers that a unit's automatic fulfilment of a duty has been published as an event."""

    __tablename__ = "published_commitment"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    key: Mapped[str] = mapped_column(String(64), primary_key=True)
    fulfilled_on: Mapped[date]


@dataclass(frozen=True, kw_only=True)
class CommitmentsQuery(UnitQuery):
    """Filters for listing a unit's commitments. `year` defaults to the current year."""

    year: Annotated[int | None, QueryInt(2000, 2100)] = None
    reform: Annotated[str | None, ChoiceField(*REFORMS)] = None


@dataclass(frozen=True, kw_only=True)
class CommitmentResponse:
    """A commitment (a duty set by the party), with the progress of a unit and its child units.

    `fulfilled_by` describes the event that fulfils the commitment automatically. If it is null, the
    unit must record the fulfilment manually.

    `own` is true if the commitment applies to the unit itself. `children` is the number of open
    child units that have the commitment. `about_targets` is true if it concerns targets.
    """

    key: str
    reform: Annotated[str, ChoiceField(*REFORMS)]
    levels: list[Annotated[str, ChoiceField(*LEVELS)]]
    yearly: bool
    undertaking: Texts
    fulfilled_by: Texts | None
    about_targets: bool
    own: bool
    fulfilled_on: date | None
    children: int
    children_fulfilled: int


@dataclass(frozen=True, kw_only=True)
class FulfilmentRequest:
    fulfilled_on: date


@dataclass(frozen=True, kw_only=True)
class FulfilmentResponse:
    unit: UnitCode
    key: str
    fulfilled_on: date


@dataclass(frozen=True, kw_only=True)
class CommitmentFulfilled(MembershipEvent, subject="unit/{unit}"):
    """A unit fulfilled a commitment, which is a duty that the party's programme gives it."""

    unit: UnitCode
    key: CommitmentKey
    fulfilled_on: date


@dataclass(frozen=True, kw_only=True)
class CommitmentReopened(MembershipEvent, subject="unit/{unit}"):
    """A unit's commitment (a duty set by the party) was fulfilled, but no longer is.

    Either the event that fulfilled the commitment was undone, or the required role became vacant on
    `reopened_on`.

    Each reopening cancels one `commitment_fulfilled` event. To get the state on a given day, count
    the fulfilments up to that day and subtract the reopenings. For a yearly commitment, count only
    that year's events.
    """

    unit: UnitCode
    key: CommitmentKey
    reopened_on: date


def fulfil_commitment(session: Session, tree: Tree, unit: str, key: str, day: date) -> Commitment:
    """Record that a unit fulfilled the commitment (a duty set by the party) named by `key`.

    Raises Conflict if another day is already recorded (in the same year, for a yearly commitment).
    """
    kind = get_commitment_kind(key)
    year = day.year if kind.yearly else ONE_TIME_YEAR
    advisory_lock(session, AdvisoryLock.COMMITMENT_FULFILMENTS, shared=True)
    if session.get(Commitment, (unit, key, year)) is None:
        _check_fulfilment(tree, kind, unit, day)
        commitment = Commitment(unit=unit, key=key, year=year, fulfilled_on=day)
        if insert_ignore(session, Commitment, [commitment], returning="unit"):
            outbox.append(session, CommitmentFulfilled(unit=unit, key=key, fulfilled_on=day))
    stored = session.get_one(Commitment, (unit, key, year))
    if stored.fulfilled_on != day:
        raise Conflict(
            "already_recorded",
            "The unit has already fulfilled this commitment, on another day. The first day stays.",
        )
    return stored


def void_fulfilment(session: Session, unit: str, key: str, day: date) -> None:
    """Undo a unit's record, if any, that it fulfilled the commitment `key` on `day`."""
    check_not_future("fulfilled_on", day)
    year = day.year if get_commitment_kind(key).yearly else ONE_TIME_YEAR
    advisory_lock(session, AdvisoryLock.COMMITMENT_FULFILMENTS)
    stored = session.get(Commitment, (unit, key, year))
    if stored is None:
        return
    if stored.fulfilled_on != day:
        raise Conflict(
            "already_recorded",
            "The unit recorded another day. Use the day that `GET /commitments` shows.",
        )
    session.delete(stored)
    outbox.append(session, CommitmentReopened(unit=unit, key=key, reopened_on=day))


def list_commitments(
    session: Session, tree: Tree, query: CommitmentsQuery, year: int
) -> list[CommitmentResponse]:
    """Return the commitments of a unit and its children, with their progress in `year`."""
    unit = tree.check_known(query.unit)
    below = [node for code in tree.children(unit.code) if (node := tree.get(code)) and node.open]
    fulfilled = _fulfilled_days(session, [unit.code, *(node.code for node in below)], year)
    commitments = []
    for kind in CATALOGUE.values():
        if query.reform not in (None, kind.reform):
            continue
        own = unit.kind in kind.levels
        children = [node.code for node in below if node.kind in kind.levels]
        if own or children:
            days = fulfilled[kind.key]
            commitment = from_attributes(
                CommitmentResponse,
                kind,
                own=own,
                fulfilled_on=days.get(unit.code),
                children=len(children),
                children_fulfilled=sum(code in days for code in children),
                levels=list(kind.levels),
            )
            commitments.append(commitment)
    return commitments


def _fulfilled_days(
    session: Session, units: Sequence[str], year: int
) -> dict[str, dict[str, date]]:
    """Return {commitment key: {unit: day first fulfilled}} for units' duties, as `year` ends."""
    query = select(Commitment).where(
        Commitment.unit.in_(units),
        Commitment.year.in_((year, ONE_TIME_YEAR)),
        Commitment.fulfilled_on <= date(year, 12, 31),
    )
    days: dict[str, dict[str, date]] = defaultdict(dict)
    for commitment in session.scalars(query):
        days[commitment.key][commitment.unit] = commitment.fulfilled_on
    for unit, key, day in fulfilled_by_facts(session, units, year):
        days[key][unit] = min(day, days[key].get(unit, day))
    return days


def _check_fulfilment(tree: Tree, kind: CommitmentKind, unit: str, day: date) -> None:
    check_not_future("fulfilled_on", day)
    if tree.check_known(unit).kind not in kind.levels:
        raise invalid("unit", f"Only these levels have this commitment: {', '.join(kind.levels)}.")
    tree.check_active_on(unit, day)


def fulfilled_by_facts(
    session: Session, units: Sequence[str], year: int
) -> Iterator[tuple[str, str, date]]:
    """Yield (unit, key, day) for each commitment that recorded data shows as fulfilled.

    For example, a unit has held an open activity, or has filled a role. The result describes the
    state at the end of `year`, and `day` is the first day of fulfilment.
    """
    first = date(year, 1, 1)
    last = date(year, 12, 31)
    days = []
    for kind in CATALOGUE.values():
        if kind.fact in ROLES_OF_FACT:
            days.append(_held_since(ROLES_OF_FACT[kind.fact], last).label(kind.key))
        elif kind.fact is not None:
            since = first if kind.yearly else date.min
            days.append(_first_day(kind.fact, since, last).label(kind.key))
    query = select(Unit.code, Unit.kind, *days).where(Unit.code.in_(units))
    rows: Iterable[Any] = session.execute(query)
    for unit, unit_kind, *first_days in rows:
        for label, day in zip(days, first_days, strict=True):
            if day is not None and applies_to(label.name, unit_kind):
                yield unit, label.name, day


def last_end(session: Session, unit: str, key: str) -> date | None:
    """Return when a role that fulfils the unit's commitment `key` last ended, or None."""
    fact = CATALOGUE[key].fact if key in CATALOGUE else None
    roles = ROLES_OF_FACT.get(fact or "", ())
    query = select(func.max(HeldRole.ended_on)).where(~HeldRole.voided)
    return session.scalar(query.where(HeldRole.unit == unit, HeldRole.role.in_(roles)))


def _first_day(fact: str, since: date, until: date) -> ScalarSelect[date]:
    query = select(func.min(FactCount.day)).where(
        FactCount.unit == Unit.code,
        FactCount.fact == fact,
        FactCount.day.between(since, until),
        FactCount.count > 0,
    )
    return query.scalar_subquery()


def _held_since(roles: Sequence[str], day: date) -> ScalarSelect[date]:
    query = select(func.min(HeldRole.started_on)).where(
        HeldRole.unit == Unit.code,
        HeldRole.role.in_(roles),
        HeldRole.started_on <= day,
        or_(HeldRole.ended_on.is_(None), HeldRole.ended_on > day),
    )
    return query.scalar_subquery()


def recheck_commitments(session: Session) -> None:
    """Queue a recheck of all units' commitments, after their definitions changed."""
    facts = select(FactCount.unit, extract("year", FactCount.day)).distinct()
    years = {(unit, int(year)) for unit, year in session.execute(facts)}
    units = {*session.scalars(select(HeldRole.unit).distinct()), *(unit for unit, _ in years)}
    queue_commitment_checks(session, years | {(unit, ONE_TIME_YEAR) for unit in units})


class StoredCommitment(NamedTuple):
    key: str
    is_yearly: bool


def stored_commitments(session: Session) -> set[StoredCommitment]:
    """Return the commitments that any unit has fulfilled, as they were stored at the time."""
    recorded = select(Commitment.key, Commitment.year != ONE_TIME_YEAR)
    published = select(PublishedCommitment.key, PublishedCommitment.year != ONE_TIME_YEAR)
    rows = session.execute(recorded.union(published))
    return {StoredCommitment(key, bool(is_yearly)) for key, is_yearly in rows}


def has_changes(session: Session) -> bool:
    return session.scalar(select(FactChange.unit).limit(1)) is not None


def publish_commitments(session: Session) -> bool:
    """Recheck some queued units' duties, and publish changes. Returns False if none is ready."""
    advisory_lock(session, AdvisoryLock.COMMITMENT_PUBLICATION)
    changed = (FactChange.unit, FactChange.year)
    # Units that another transaction is changing stay queued for the next run, because waiting for
    # them could deadlock. The reads below see all writes that queued the other units.
    queued = (
        select(Bundle[Any]("change", *changed)).order_by(*changed).with_for_update(skip_locked=True)
    )
    batch = take_batch(session, queued.limit(MAX_CHANGES), id_column=FactChange.unit)
    if not batch:
        return False
    session.execute(delete(FactChange).where(tuple_(*changed).in_([tuple(row) for row in batch])))
    for year in sorted({row.year for row in batch}):
        _publish_year(session, [row.unit for row in batch if row.year == year], year)
    return True


def _publish_year(session: Session, units: Sequence[str], year: int) -> None:
    rows = session.scalars(
        select(PublishedCommitment).where(
            PublishedCommitment.unit.in_(units), PublishedCommitment.year == year
        )
    )
    published = {(row.unit, row.key): row for row in rows}
    current = {
        (unit, key): day
        for unit, key, day in fulfilled_by_facts(session, units, year)
        if CATALOGUE[key].yearly == (year != ONE_TIME_YEAR)
    }
    # The changes are written together, because event handlers wait for this transaction's locks.
    events: list[CommitmentReopened | CommitmentFulfilled] = []
    fulfilled = []
    for unit, key in sorted(published.keys() | current.keys()):
        before = published.get((unit, key))
        day = current.get((unit, key))
        if before is not None and before.fulfilled_on == day:
            continue
        if before is not None:
            reopened_on = _reopened_on(session, before, day)
            events.append(CommitmentReopened(unit=unit, key=key, reopened_on=reopened_on))
        if day is None:
            session.delete(before)
        else:
            events.append(CommitmentFulfilled(unit=unit, key=key, fulfilled_on=day))
            fulfilled.append({"unit": unit, "year": year, "key": key, "fulfilled_on": day})
    upsert_all(session, PublishedCommitment, fulfilled, overwrite=["fulfilled_on"])
    outbox.append(session, *events)


def _reopened_on(session: Session, before: PublishedCommitment, day: date | None) -> date:
    """Return the date on which a unit's commitment stopped being fulfilled, for an event.

    If a required role became vacant, this is the role's end date. Otherwise it is the fulfilment
    date published in `before`, which cancels that fulfilment completely. `day` is the new
    fulfilment date, if there is one.
    """
    if day is not None and day < before.fulfilled_on:
        return before.fulfilled_on
    return max(before.fulfilled_on, last_end(session, before.unit, before.key) or date.min)

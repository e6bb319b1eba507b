"""Lists the commitments of units, and lets an officer record that a unit has fulfilled one.

A commitment is either yearly or one-time. A fulfilment is stored under its year, which for a
one-time commitment is ONE_TIME_YEAR (9999). Some commitments are also fulfilled automatically, for
example by holding an open activity: see `automatic_commitments.py`.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated

from marshmallow import fields, validate
from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid
from infra.database import AdvisoryLock, Base, advisory_lock, insert_ignore
from infra.domain.date_checks import check_not_future
from infra.domain.organisation.commitments import (
    CATALOGUE,
    LEVELS,
    REFORMS,
    CommitmentKind,
    get_commitment_kind,
)
from infra.events import outbox
from infra.programme.texts import Texts
from infra.programme.tree import Tree
from infra.programme.vocabulary import COMMITMENT_KEY
from infra.validation.fields import ChoiceField, QueryInt, UnitCode
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.membership.commitment_queue import ONE_TIME_YEAR
from services.membership.events import MembershipEvent
from services.membership.organisation.automatic_commitments import find_automatic_fulfilments

CommitmentKey = Annotated[
    str,
    fields.String(metadata={"examples": ["planning.open_activity"]}),
    validate.Regexp(COMMITMENT_KEY),
]


class Commitment(Base):
    """An officer's record that a unit fulfilled a commitment (a duty set by the party).

    `year` is ONE_TIME_YEAR for a commitment that is fulfilled only once.
    """

    __tablename__ = "commitment"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    key: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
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
    """A unit fulfilled a commitment, which is a duty that the party's programme gives it.

    This event is published again after `commitment_reopened`, if the unit fulfils the commitment
    once more or the day is corrected.
    """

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
    """Record that a unit fulfilled the commitment `key`.

    Raises Conflict if another day is already recorded (in the same year, for a yearly commitment).
    """
    kind = get_commitment_kind(key)
    year = day.year if kind.yearly else ONE_TIME_YEAR
    # Fulfilments share this lock, and a void takes it alone. So no void can delete the row between
    # the statements below.
    advisory_lock(session, AdvisoryLock.COMMITMENT_FULFILMENTS, shared=True)
    if session.get(Commitment, (unit, key, year)) is None:
        _check_fulfilment(tree, kind, unit, day)
        commitment = Commitment(unit=unit, key=key, year=year, fulfilled_on=day)
        inserted = insert_ignore(session, Commitment, [commitment], returning="unit")
        if inserted:  # Otherwise a concurrent request came first, and has published the event.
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
    all_children = [tree.check_known(code) for code in tree.children(unit.code)]
    below = [child for child in all_children if child.open]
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
    """Return {commitment key: {unit: first day of fulfilment}}, as of the end of `year`."""
    query = select(Commitment).where(
        Commitment.unit.in_(units),
        Commitment.year.in_((year, ONE_TIME_YEAR)),
        Commitment.fulfilled_on <= date(year, 12, 31),
    )
    days: dict[str, dict[str, date]] = defaultdict(dict)
    for commitment in session.scalars(query):
        days[commitment.key][commitment.unit] = commitment.fulfilled_on
    for unit, key, day in find_automatic_fulfilments(session, units, year):
        days[key][unit] = min(day, days[key].get(unit, day))
    return days


def _check_fulfilment(tree: Tree, kind: CommitmentKind, unit: str, day: date) -> None:
    check_not_future("fulfilled_on", day)
    if tree.check_known(unit).kind not in kind.levels:
        raise invalid("unit", f"Only these levels have this commitment: {', '.join(kind.levels)}.")
    tree.check_active_on(unit, day)

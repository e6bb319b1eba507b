from collections import defaultdict
from collections.abc import Sequence
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import advisory_lock, insert_ignore
from infra.errors import Conflict, invalid
from infra.events import outbox
from infra.organisation.commitments import (
    CATALOGUE,
    LEVEL_OF_KIND,
    CommitmentKind,
    get_commitment_kind,
)
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_future
from infra.validation.schema import from_attributes
from services.membership.commitments.events import CommitmentFulfilled, CommitmentReopened
from services.membership.commitments.fulfilment import fulfilled_by_facts
from services.membership.commitments.models import NOT_YEARLY, Commitment
from services.membership.commitments.schemas import CommitmentResponse, CommitmentsQuery

FULFILMENTS_LOCK = 20191231
"""Keeps a fulfilment from being voided while another request records or replays it."""


def fulfil_commitment(session: Session, tree: Tree, unit: str, key: str, day: date) -> Commitment:
    """Record that a unit fulfilled a commitment.

    A yearly commitment can be fulfilled once per year. Any other commitment can be fulfilled only
    once.
    """
    kind = get_commitment_kind(key)
    year = day.year if kind.yearly else NOT_YEARLY
    advisory_lock(session, FULFILMENTS_LOCK, shared=True)
    if session.get(Commitment, (unit, key, year)) is None:
        _check(tree, kind, unit, day)
        commitment = Commitment(unit=unit, key=key, year=year, fulfilled_on=day)
        if insert_ignore(session, Commitment, [commitment], "unit"):
            outbox.append(session, CommitmentFulfilled(unit=unit, key=key, fulfilled_on=day))
    stored = session.get_one(Commitment, (unit, key, year))
    if stored.fulfilled_on != day:
        raise Conflict(
            "The unit has already fulfilled this commitment, on another day. The first day stays."
        )
    return stored


def void_fulfilment(session: Session, unit: str, key: str, day: date) -> None:
    """Undo the fulfilment that a unit recorded for `day`. Does nothing if there is no record."""
    check_not_future("fulfilled_on", day)
    year = day.year if get_commitment_kind(key).yearly else NOT_YEARLY
    advisory_lock(session, FULFILMENTS_LOCK)
    stored = session.get(Commitment, (unit, key, year))
    if stored is None:
        return
    if stored.fulfilled_on != day:
        raise Conflict("The unit recorded another day. Use the day that `GET /commitments` shows.")
    session.delete(stored)
    outbox.append(session, CommitmentReopened(unit=unit, key=key, reopened_on=day))


def list_commitments(
    session: Session, tree: Tree, query: CommitmentsQuery, year: int
) -> list[CommitmentResponse]:
    """Return the commitments of a unit and its child units, with their progress.

    A one-time commitment stays fulfilled in later years.
    """
    unit = tree.check_known(query.unit)
    below = [node for code in tree.children(unit.code) if (node := tree.get(code)) and node.open]
    fulfilled = _fulfilled_days(session, [unit.code, *(node.code for node in below)], year)
    commitments = []
    for kind in CATALOGUE.values():
        if query.reform not in (None, kind.reform):
            continue
        own = LEVEL_OF_KIND.get(unit.kind) in kind.levels
        children = [node.code for node in below if LEVEL_OF_KIND.get(node.kind) in kind.levels]
        if own or children:
            days = fulfilled[kind.key]
            commitment = from_attributes(
                CommitmentResponse,
                kind,
                own=own,
                fulfilled_on=days.get(unit.code),
                children=len(children),
                children_fulfilled=sum(code in days for code in children),
            )
            commitments.append(commitment)
    return commitments


def _fulfilled_days(
    session: Session, units: Sequence[str], year: int
) -> dict[str, dict[str, date]]:
    """Return {commitment key: {unit: date first fulfilled}} as of the end of `year`."""
    query = select(Commitment).where(
        Commitment.unit.in_(units),
        Commitment.year.in_((year, NOT_YEARLY)),
        Commitment.fulfilled_on <= date(year, 12, 31),
    )
    days: dict[str, dict[str, date]] = defaultdict(dict)
    for commitment in session.scalars(query):
        days[commitment.key][commitment.unit] = commitment.fulfilled_on
    for unit, key, day in fulfilled_by_facts(session, units, year):
        days[key][unit] = min(day, days[key].get(unit, day))
    return days


def _check(tree: Tree, kind: CommitmentKind, unit: str, day: date) -> None:
    check_not_future("fulfilled_on", day)
    if LEVEL_OF_KIND.get(tree.check_known(unit).kind) not in kind.levels:
        raise invalid("unit", f"Only these levels have this commitment: {', '.join(kind.levels)}.")
    tree.check_active_on(unit, day)

"""Copies the training service's obligations to `OwedTraining`, from its events.

An obligation is the party's duty to offer a member a course, such as "offer Anna member education
by 1 September". A member's earliest deadline is also stored in `Journey.next_due_on`, by which the
call list is sorted.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import upsert_all
from infra.events.event import Event
from infra.validation.fields import Text, Version
from services.membership.welcome.onboarding import (
    STEPS,
    Journey,
    Obligation,
    OwedTraining,
    owed_training,
)
from services.membership.welcome.onboarding_events import erased_or_merged, lock_journeys


@dataclass(frozen=True, kw_only=True)
class ObligationData:
    obligation_id: UUID
    member_id: UUID
    kind: Annotated[str, Text(1, 40)]
    opened_on: date
    version: Version
    due_on: date | None = None
    offered_on: date | None = None


def apply_obligations(session: Session, events: Iterable[Event[ObligationData]]) -> None:
    """Copy the obligations that the training service has opened, met or reopened."""
    obligations = [Obligation(**vars(event.data)) for event in events if event.data.kind in STEPS]
    removed = erased_or_merged(session, {obligation.member_id for obligation in obligations})
    store_owed_training(
        session, [obligation for obligation in obligations if obligation.member_id not in removed]
    )


def store_owed_training(session: Session, obligations: Sequence[Obligation]) -> None:
    """Store each member's latest training obligation of each kind.

    Events can arrive out of order, so an obligation replaces only an older one. This also updates
    the member's next deadline for a training offer.
    """
    members = {obligation.member_id for obligation in obligations}
    lock_journeys(session, members)
    owed = owed_training(session, members)
    changed = {}
    for obligation in obligations:
        key = (obligation.member_id, obligation.kind)
        if key not in owed or obligation.order() > owed[key].order():
            owed[key] = obligation
            changed[key] = obligation
    rows = [obligation._asdict() for obligation in changed.values()]
    columns = [name for name in Obligation._fields if name not in ("member_id", "kind")]
    upsert_all(session, OwedTraining, rows, overwrite=columns)
    _store_next_deadlines(session, owed.values())


def _store_next_deadlines(session: Session, obligations: Collection[Obligation]) -> None:
    """Store each member's earliest deadline for an offer, or None if every offer has been made."""
    deadlines: dict[UUID, list[date]] = {obligation.member_id: [] for obligation in obligations}
    for obligation in obligations:
        if obligation.offered_on is None and obligation.due_on is not None:
            deadlines[obligation.member_id].append(obligation.due_on)
    rows = [
        {"member_id": member_id, "next_due_on": min(days, default=None)}
        for member_id, days in deadlines.items()
    ]
    upsert_all(session, Journey, rows, overwrite=["next_due_on"])

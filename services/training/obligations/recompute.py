"""Recomputes obligations from their members' current state."""

from collections import defaultdict
from collections.abc import Collection, Mapping
from types import MappingProxyType
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.events import outbox
from infra.events.event import Event
from services.training.obligations.member_state import member_states
from services.training.obligations.models import LOCK_ORDER, Obligation


class BatchResult(NamedTuple):
    """How many obligations a batch selected, and how many of them it changed."""

    selected: int
    changed: int


Causes = Mapping[UUID, Event[object] | None]
"""Maps each changed member's id to the event that caused the change, or to None."""


def recompute_members(session: Session, causes: Causes) -> None:
    """Recompute all obligations of these members, and publish what changed."""
    # Lock before reading the members' state, so that changes committed during the wait are seen.
    obligations = lock_obligations(session, causes)
    recompute_obligations(
        session, [each for group in obligations.values() for each in group], causes
    )


def recompute_obligations(
    session: Session, obligations: Collection[Obligation], causes: Causes = MappingProxyType({})
) -> None:
    """Recompute these obligations and publish the changes. They must already be locked."""
    states = member_states(session, {each.member_id for each in obligations})
    facts = []
    for obligation in obligations:
        event_cls = obligation.recompute(states[obligation.member_id])
        if event_cls is not None:
            facts.append((obligation.event(event_cls), causes.get(obligation.member_id)))
    outbox.append_all(session, facts)


def lock_obligations(
    session: Session, members: Collection[UUID]
) -> defaultdict[UUID, list[Obligation]]:
    """Lock the members' obligations until the commit.

    Returns the obligations grouped by member, oldest first.
    """
    query = select(Obligation).where(Obligation.member_id.in_(members)).order_by(*LOCK_ORDER)
    obligations: defaultdict[UUID, list[Obligation]] = defaultdict(list)
    for obligation in session.scalars(query.with_for_update()):
        obligations[obligation.member_id].append(obligation)
    for group in obligations.values():
        group.sort(key=lambda obligation: (obligation.opened_on, obligation.id))
    return obligations

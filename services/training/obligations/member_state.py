"""The member data that determines a member's training obligations."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy.orm import Session

from services.training.members.elected_posts import ElectedOffice, elected_offices
from services.training.members.models import Transfer
from services.training.members.queries import leave_days, merged_ids, revisions_of, transfers_of
from services.training.records.queries import completion_days, offer_days


@dataclass(frozen=True, slots=True)
class MemberState:
    """The data needed to recompute one member's obligations.

    `offer_days`, `mailed_days` and `completion_days` are keyed by kind of training. Offers are in
    the order they were recorded, and completions are sorted by date.
    """

    merged: bool
    revision: int
    leave_days: Sequence[date]
    transfers: Sequence[Transfer]
    office: ElectedOffice | None
    offer_days: Mapping[str, Sequence[date]]
    mailed_days: Mapping[str, Sequence[date]]
    completion_days: Mapping[str, Sequence[date]]


def member_states(session: Session, members: Collection[UUID]) -> dict[UUID, MemberState]:
    merged, left = merged_ids(session, members), leave_days(session, members)
    revisions = revisions_of(session, members)
    transfers, offices = transfers_of(session, members), elected_offices(session, members)
    offered, completed = offer_days(session, members), completion_days(session, members)
    mailed = offer_days(session, members, mailed=True)
    return {
        member_id: MemberState(
            merged=member_id in merged,
            revision=revisions.get(member_id, 0),
            leave_days=left[member_id],
            transfers=transfers[member_id],
            office=offices.get(member_id),
            offer_days=offered[member_id],
            mailed_days=mailed[member_id],
            completion_days=completed[member_id],
        )
        for member_id in members
    }

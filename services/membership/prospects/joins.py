"""Links new members to their earlier prospect records."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from infra.errors import invalid
from services.membership.checks import Reaches
from services.membership.contact_marks.use_cases import copy_bounces
from services.membership.members.models import Member
from services.membership.personal_data.name_index import ProspectNameWord
from services.membership.prospects.models import WITHDRAWN, InterestKey, Prospect

ClaimedProspects = dict[UUID, UUID | None]
"""Maps each prospect id to its member id, or None if the prospect has not joined."""


def lock_prospects(session: Session, ids: set[UUID | None], reaches: Reaches) -> ClaimedProspects:
    """Lock the prospects with these ids, and return those that the caller may access."""
    if not ids - {None}:
        return {}
    # Lock in id order, to avoid a deadlock between two batches.
    query = select(Prospect.id, Prospect.unit, Prospect.member_id, Prospect.joined_on)
    ordered = query.where(Prospect.id.in_(ids - {None})).order_by(Prospect.id)
    # Callers choose ids. A prospect with a member's id would hand over that member's choices.
    is_own_id = Prospect.joined_on.is_not(None) | ~exists().where(Member.id == Prospect.id)
    rows = session.execute(ordered.where(Prospect.status != WITHDRAWN, is_own_id).with_for_update())
    # If the prospect became a member who was later erased, the member id is gone. Use the
    # prospect's id as a placeholder, so that no other member can claim the prospect.
    return {
        row.id: row.member_id or (row.id if row.joined_on else None)
        for row in rows
        if reaches(row.unit)
    }


def claim_prospect(claimed: ClaimedProspects, prospect_id: UUID | None, member_id: UUID) -> None:
    """Reserve the prospect for this member by updating the `claimed` dict.

    Raises Invalid if the prospect is unknown or is already linked to a different member.
    """
    if prospect_id is None:
        return
    if prospect_id not in claimed:
        raise invalid("prospect_id", "There is no such prospect.")
    if claimed[prospect_id] not in (None, member_id):
        raise invalid("prospect_id", "The prospect has become another member.")
    claimed[prospect_id] = member_id


def mark_joined(session: Session, members: Collection[UUID]) -> None:
    """Mark the prospect records of these new members as joined.

    The personal data in those records is erased. Declined and deleted prospects are also marked as
    joined.
    """
    if not members:
        return
    became_members = select(Member.prospect_id).where(Member.id.in_(members))
    joins = session.execute(became_members.add_columns(Member.id))
    copy_bounces(session, {old: new for old, new in joins if old is not None})
    for model in (InterestKey, ProspectNameWord):
        session.execute(delete(model).where(model.prospect_id.in_(became_members)))
    session.execute(
        update(Prospect)
        .where(Member.id.in_(members), Member.prospect_id == Prospect.id)
        .values(
            status="joined",
            member_id=Member.id,
            joined_on=Member.joined_on,
            declined_on=None,
            personal=None,
            email_mark=None,
            phone_mark=None,
        )
        .execution_options(synchronize_session=False)
    )


def reassign_prospect(session: Session, from_id: UUID, into_id: UUID) -> None:
    session.execute(update(Prospect).where(Prospect.member_id == from_id).values(member_id=into_id))

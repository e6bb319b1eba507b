"""Links prospects to the members whom they become.

A request for a new member can name the person's prospect in `prospect_id`. The code that registers
a batch of members then takes these steps, in order:

1. `lock_prospects` locks the prospects that the batch names.
2. `claim_prospect` checks, for each member, that no other member has their prospect.
3. `inherit_recruiters` copies the prospects' recruiters to the members, who are then stored.
4. `mark_joined` closes the prospects, and clears their personal data and recruiters.

Somebody who joins through the public form may have further prospect records, for example in another
branch. `link_prospects` closes those, and the prospects of a member's proven forms.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.events import outbox
from services.membership.joining.prospects.events import ProspectLinked
from services.membership.joining.prospects.models import WITHDRAWN, InterestSubmission, Prospect
from services.membership.member_details.bounces import copy_bounces
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import ProspectNameWord
from services.membership.member_details.permissions import UnitAccessCheck

ClaimedProspects = dict[UUID, UUID | None]
"""Maps a prospect's id to the id of the member who has claimed it, or to None if it is free."""

CLEARED_ON_JOINING = dict.fromkeys(
    (
        "declined_on",
        "personal",
        "email_index",
        "phone_index",
        "mailbox_index",
        "first_name_index",
        "invited_by",
    )
)


def lock_prospects(
    session: Session, ids: set[UUID | None], can_access: UnitAccessCheck
) -> ClaimedProspects:
    """Lock the prospects with these ids, and return those that the caller may access."""
    # Ignore a prospect who has a member's id. A client could register a prospect with Anna's member
    # id, and a new member who named that prospect would then inherit Anna's mail preferences.
    borrowed_id_condition = exists().where(Member.id == Prospect.id)
    # The exception is a prospect who has joined, and may rightly have kept their id as a member.
    has_joined_condition = Prospect.joined_on.is_not(None)
    query = select(Prospect.id, Prospect.unit, Prospect.member_id, Prospect.joined_on).where(
        Prospect.id.in_(ids - {None}),
        Prospect.status != WITHDRAWN,
        has_joined_condition | ~borrowed_id_condition,
    )
    claimed: ClaimedProspects = {}
    # Lock in id order, to avoid a deadlock between two batches.
    for prospect in session.execute(query.order_by(Prospect.id).with_for_update()):
        if not can_access(prospect.unit):
            continue
        # If Eva joined and was later erased, her prospect has lost its `member_id`. None would make
        # the prospect free for another member to claim, so its own id is used as a placeholder.
        is_member_erased = prospect.joined_on is not None and prospect.member_id is None
        claimed[prospect.id] = prospect.id if is_member_erased else prospect.member_id
    return claimed


def claim_prospect(claimed: ClaimedProspects, prospect_id: UUID, member_id: UUID) -> None:
    """Reserve the prospect for this member by updating the `claimed` dict.

    Raises Invalid if the prospect is unknown or is already linked to a different member.
    """
    if prospect_id not in claimed:
        raise invalid("prospect_id", "There is no such prospect.")
    if claimed[prospect_id] not in (None, member_id):
        raise invalid("prospect_id", "The prospect has become another member.")
    claimed[prospect_id] = member_id


def inherit_recruiters(session: Session, members: Collection[Member]) -> None:
    """Copy each new member's recruiter from their prospect record, if they have none yet."""
    by_prospect = {
        new_member.prospect_id: new_member for new_member in members if new_member.prospect_id
    }
    query = select(Prospect.id, Prospect.invited_by).where(Prospect.id.in_(by_prospect))
    for prospect_id, recruiter in session.execute(query):
        member = by_prospect[prospect_id]
        member.invited_by = member.invited_by or recruiter


def mark_joined(session: Session, members: Collection[UUID]) -> None:
    """Mark the prospect records of these new members as joined, and erase their personal data.

    This also applies to a prospect who had earlier declined to join, or had been deleted.
    """
    joins = session.execute(select(Member.prospect_id, Member.id).where(Member.id.in_(members)))
    member_of_prospect = {
        prospect_id: member_id for prospect_id, member_id in joins if prospect_id is not None
    }
    _hand_over_to_members(session, member_of_prospect)
    session.execute(
        update(Prospect)
        .where(Member.id.in_(members), Member.prospect_id == Prospect.id)
        .values(status="joined", member_id=Member.id, joined_on=Member.joined_on)
        .values(CLEARED_ON_JOINING)
        .execution_options(synchronize_session=False)
    )


def link_prospects(session: Session, prospects: Collection[Prospect], member: Member) -> None:
    """Like `mark_joined`, for locked prospects that the member's `prospect_id` does not name.

    Other services learn of the named prospect from `member_joined`, but these need their own event.
    """
    prospects = [prospect for prospect in prospects if prospect.status != "joined"]
    _hand_over_to_members(session, {prospect.id: member.id for prospect in prospects})
    for prospect in prospects:
        prospect.status = "joined"
        prospect.member_id = member.id
        prospect.joined_on = member.joined_on
        for name, value in CLEARED_ON_JOINING.items():
            setattr(prospect, name, value)
        outbox.append(session, ProspectLinked(prospect_id=prospect.id, member_id=member.id))


def _hand_over_to_members(session: Session, member_of_prospect: dict[UUID, UUID]) -> None:
    """Copy the prospects' bounce flags to the members, and delete their search words and forms.

    A form that made a sign-up is kept, so that its sender can still withdraw that.
    """
    copy_bounces(session, member_of_prospect)
    ids = list(member_of_prospect)
    session.execute(delete(ProspectNameWord).where(ProspectNameWord.prospect_id.in_(ids)))
    forms = delete(InterestSubmission).where(InterestSubmission.prospect_id.in_(ids))
    session.execute(forms.filter_by(signup_id=None))


def reassign_prospect(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Move the prospect records of a merged duplicate to the member who remains."""
    session.execute(update(Prospect).where(Prospect.member_id == from_id).values(member_id=into_id))

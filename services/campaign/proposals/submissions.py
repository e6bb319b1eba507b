"""Receives proposals from members, meetings and the doors, and lets members delete their own.

A proposal's id is derived from the client's `retry_id`, so a repeated request finds the stored
proposal. A member has ten *slots* a week, and each of their proposals takes one (see `authors.py`).
Meetings and the doors have no author, and are limited for each unit instead.
"""

from collections.abc import Callable
from datetime import date
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid
from infra.database import Created
from infra.database.attempts import DAY, MAX_DAILY_OWN_ACTIONS, check_attempts, record_attempt
from infra.database.idempotent_create import ID_IN_USE, create_one
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from services.campaign.activities.models import Activity
from services.campaign.campaigns.topics import known_topics
from services.campaign.known_members import CurrentMember
from services.campaign.member_merges import with_finally_merged_ids
from services.campaign.proposals.authors import (
    SLOTS_PER_WEEK,
    read_author,
    set_author,
    written_by_condition,
)
from services.campaign.proposals.events import ProposalReceived
from services.campaign.proposals.models import Proposal, lock_proposals
from services.campaign.proposals.schemas import (
    DoorProposalRequest,
    ProposalRequest,
    derive_proposal_id,
)

MAX_PER_WEEK = 500
"""How many proposals a unit can get in a week from its meetings, and as many from the doors."""


def receive_from_member(
    session: Session, tree: Tree, cipher: Cipher, member: CurrentMember, request: ProposalRequest
) -> Created[Proposal]:
    """Store a confirmed member's proposal for their branch.

    Naming a smaller unit, such as the member's club, could reveal who wrote it.
    """
    unit = member.require_confirmed_unit()
    proposal = _build(request, "member", tree.branch_of(unit) or unit)

    def take_slot() -> None:
        # Deleting frees a slot, so this refuses a member who has deleted too many proposals lately.
        check_attempts(session, _deletions_digest(cipher, member.id), MAX_DAILY_OWN_ACTIONS)
        has_taken_slot = set_author(session, cipher, proposal, member.id)
        if not has_taken_slot:
            raise _too_many(SLOTS_PER_WEEK)

    created = _store(session, tree, proposal, before_insert=take_slot)
    # The same `retry_id` from another member is not a retry, and must not return their proposal.
    if read_author(cipher, created.value.author) != member.id:
        raise Conflict("id_in_use", ID_IN_USE)
    return created


def receive_from_meeting(
    session: Session, tree: Tree, activity: Activity, request: ProposalRequest
) -> Created[Proposal]:
    """Store a proposal from a meeting that has begun."""
    if activity.status == "cancelled" or activity.starts_at > clock.now():
        raise Conflict(
            "meeting_not_held", "The meeting is cancelled or has not begun. Choose another."
        )
    # Officers outside the board read proposals, and must not learn when the board meets.
    meeting_on = None if activity.board_only else activity.held_on
    proposal = _build(request, "meeting", activity.unit, meeting_on)
    return _store_without_author(session, tree, proposal)


def receive_from_doors(
    session: Session, tree: Tree, request: DoorProposalRequest
) -> Created[Proposal]:
    """Store what a volunteer heard at the doors."""
    return _store_without_author(session, tree, _build(request, "doors", request.unit))


def _build(
    request: ProposalRequest, source: str, unit: str, meeting_on: date | None = None
) -> Proposal:
    return Proposal(
        id=derive_proposal_id(request.retry_id),
        unit=unit,
        to_unit=unit,
        source=source,
        topic=request.topic,
        text=request.text,
        week=clock.monday_of(clock.today()),
        meeting_on=meeting_on,
        is_declined=False,
        is_counted=False,
    )


def check_topic(session: Session, topic: str) -> None:
    if not known_topics(session, [topic]):
        raise invalid("topic", "There is no such topic. `GET /topics` lists them.")


def _check_unit_limit(session: Session, proposal: Proposal) -> None:
    this_week = select(func.count(Proposal.id)).filter_by(
        unit=proposal.unit, week=proposal.week, source=proposal.source
    )
    if (session.scalar(this_week) or 0) >= MAX_PER_WEEK:
        raise _too_many(MAX_PER_WEEK)


def _too_many(limit: int) -> Conflict:
    return Conflict("too_many_proposals", f"The limit is {limit} a week. Send it next week.")


def _store_without_author(session: Session, tree: Tree, proposal: Proposal) -> Created[Proposal]:
    return _store(
        session, tree, proposal, before_insert=lambda: _check_unit_limit(session, proposal)
    )


def _store(
    session: Session, tree: Tree, proposal: Proposal, *, before_insert: Callable[[], None]
) -> Created[Proposal]:
    """Store a proposal, or return the stored one if the request is a retry.

    `before_insert` applies the sender's weekly limit. It runs under the lock, and not for a retry.
    """

    def prepare_new() -> None:
        tree.check_active_on(proposal.unit, clock.today())
        if proposal.topic:
            check_topic(session, proposal.topic)
        before_insert()

    lock_proposals(session)
    created = create_one(
        session, proposal, check=prepare_new, is_replay=lambda stored: _is_retry(proposal, stored)
    )
    if created.is_new:
        stored = created.value
        outbox.append(session, ProposalReceived(unit=stored.unit, source=stored.source))
    return created


def _is_retry(sent: Proposal, stored: Proposal) -> bool:
    # A proposal from the doors can be sent without a topic, which an officer may have chosen since.
    topic_fits = not sent.topic or sent.topic == stored.topic
    return (
        topic_fits
        and sent.source == stored.source
        and sent.meeting_on == stored.meeting_on
        and sent.unit == stored.unit
        and sent.text == stored.text
    )


def delete_own(session: Session, cipher: Cipher, member_id: UUID, proposal_id: UUID) -> None:
    """Delete a member's own proposal. Raises Conflict if it is in a consultation."""
    lock_proposals(session)
    own_condition = written_by_condition(
        session, cipher, with_finally_merged_ids(session, member_id)
    )
    proposal = session.scalar(select(Proposal).where(Proposal.id == proposal_id, own_condition))
    if proposal is None:
        raise NotFound("You have no such proposal. Choose one from your list.")
    if proposal.status == "included":
        raise Conflict(
            "proposal_in_consultation", "The proposal is in a consultation, and cannot be deleted."
        )
    session.delete(proposal)
    record_attempt(session, _deletions_digest(cipher, member_id), DAY)


def _deletions_digest(cipher: Cipher, member_id: UUID) -> bytes:
    """Return the keyed hash under which a member's deletions of proposals are counted.

    Deleting frees a weekly slot, so a member who has deleted many must wait before sending another.
    The sending itself is not counted, because its time would tie a proposal to the hash.
    """
    return bytes.fromhex(cipher.derive(f"proposal deletions {member_id}"))

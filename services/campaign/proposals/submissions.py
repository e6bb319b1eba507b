"""Receives proposals from members, meetings and the doors, and deletes them."""

from collections.abc import Callable
from datetime import date
from operator import attrgetter
from uuid import UUID

from sqlalchemy import delete, exists, func, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid
from infra.database import Created
from infra.database.attempts import DAY, MAX_DAILY_OWN_ACTIONS, check_attempts, record_attempt
from infra.database.idempotent_create import ID_IN_USE, compared_fields, create_one
from infra.database.job_records import take_batch
from infra.domain.takedowns import REMOVED
from infra.events import outbox
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from services.campaign.activities.models import Activity
from services.campaign.campaigns.topics import known_topics
from services.campaign.consultations.models import Consultation, Statement
from services.campaign.known_members import CurrentMember, own_ids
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

DELETE_BATCH_SIZE = 500

_request_values = attrgetter(
    "source", "meeting_on", *compared_fields(DoorProposalRequest, without=["retry_id", "topic"])
)


def receive_from_member(
    session: Session, tree: Tree, cipher: Cipher, member: CurrentMember, request: ProposalRequest
) -> Created[Proposal]:
    """Store a confirmed member's proposal for their branch.

    Naming a smaller unit, such as the member's club, could reveal who wrote it.
    """
    unit = member.require_confirmed_unit()
    proposal = _build(request, "member", tree.branch_of(unit) or unit)

    def take_slot(session: Session, proposal: Proposal) -> None:
        check_attempts(session, _deletions_digest(cipher, member.id), MAX_DAILY_OWN_ACTIONS)
        if not set_author(session, cipher, proposal, member.id):
            raise _too_many(SLOTS_PER_WEEK)

    created = _store(session, tree, proposal, take_slot)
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
    return _store(session, tree, _build(request, "meeting", activity.unit, meeting_on))


def receive_from_doors(
    session: Session, tree: Tree, request: DoorProposalRequest
) -> Created[Proposal]:
    """Store what a volunteer heard at the doors."""
    return _store(session, tree, _build(request, "doors", request.unit))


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
    alike = {name: getattr(proposal, name) for name in ("unit", "week", "source")}
    if (session.scalar(select(func.count(Proposal.id)).filter_by(**alike)) or 0) >= MAX_PER_WEEK:
        raise _too_many(MAX_PER_WEEK)


def _too_many(limit: int) -> Conflict:
    return Conflict("too_many_proposals", f"The limit is {limit} a week. Send it next week.")


def _store(
    session: Session,
    tree: Tree,
    proposal: Proposal,
    admit: Callable[[Session, Proposal], None] = _check_unit_limit,
) -> Created[Proposal]:
    """Store a proposal once. `admit` is called for a new one, and raises if it is over a limit."""

    def check() -> None:
        tree.check_active_on(proposal.unit, clock.today())
        if proposal.topic:
            check_topic(session, proposal.topic)
        admit(session, proposal)

    lock_proposals(session)
    created = create_one(
        session,
        proposal,
        check=check,
        is_replay=lambda stored: (
            _request_values(stored) == _request_values(proposal)
            and proposal.topic in ("", stored.topic)
        ),
    )
    if created.is_new:
        stored = created.value
        outbox.append(session, ProposalReceived(unit=stored.unit, source=stored.source))
    return created


def delete_own(session: Session, cipher: Cipher, member_id: UUID, proposal_id: UUID) -> None:
    """Delete a member's own proposal. Raises Conflict if it is in a consultation."""
    lock_proposals(session)
    own_condition = written_by_condition(session, cipher, own_ids(session, member_id))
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


def delete_expired(session: Session) -> bool:
    """Delete a batch of proposals past their retention period. Returns whether more may remain."""
    lock_proposals(session)
    expired = select(Proposal.id).where(Proposal.week < clock.today() - RETENTION.proposals)
    ids = take_batch(session, expired.limit(DELETE_BATCH_SIZE), id_column=Proposal.id)
    session.execute(delete(Proposal).where(Proposal.id.in_(ids)))
    _expire_statements(session)
    return len(ids) == DELETE_BATCH_SIZE


def _expire_statements(session: Session) -> None:
    """Overwrite the statements that were made from proposals, in consultations that are as old."""
    old = select(Consultation.id).where(Consultation.closes_at < clock.now() - RETENTION.proposals)
    copies = update(Statement).where(
        Statement.consultation_id.in_(old),
        Statement.origin != "board",
        Statement.text != REMOVED,
        ~exists().where(Proposal.statement_id == Statement.id),
    )
    session.execute(copies.values(text=REMOVED))

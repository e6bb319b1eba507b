"""What officers do with proposals: answer, decline, pass up, include in a consultation, or join.

Each action except deletion applies to the named proposals and to the duplicates that are joined to
them, and returns how many proposals that is. Repeating such an action changes nothing.
"""

from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict, invalid, recheck_after_pending_events
from infra.database.job_records import skip_failed_records, take_batch, take_first
from infra.domain.takedowns import REMOVED
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.schema import from_attributes
from services.campaign.consultations.board_answers import answering_unit
from services.campaign.consultations.drafts import add_statement
from services.campaign.consultations.models import (
    DRAFT_LIFETIME,
    AskedUnit,
    Consultation,
    Statement,
)
from services.campaign.events import MailRequested
from services.campaign.proposals import schemas
from services.campaign.proposals.events import MAX_IDS, ProposalAnswered
from services.campaign.proposals.models import Proposal, lock_proposals
from services.campaign.proposals.submissions import check_topic


def answer_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalAnswerRequest
) -> int:
    proposals = _lock_reachable(session, tree, caller, request.ids)
    outcome = (request.text, request.is_declined)
    new = [proposal for proposal in proposals if (proposal.answer, proposal.is_declined) != outcome]
    _check_waiting(new)
    for proposal in new:
        proposal.answer, proposal.is_declined = outcome
    _announce_outcome(session, new)
    return len(proposals)


def pass_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalPassRequest
) -> int:
    proposals = _lock(session, request.ids)
    to_pass = [proposal for proposal in proposals if proposal.to_unit != request.to_unit]
    for proposal in proposals:
        # After the first request, the caller's token no longer covers `to_unit`.
        caller.require_access(tree, proposal.to_unit if proposal in to_pass else proposal.unit)
        if not tree.within(proposal.to_unit, request.to_unit):
            raise recheck_after_pending_events(
                invalid("to_unit", "Choose a unit above the one that has it now.")
            )
    _check_waiting(to_pass)
    _separate_from_others(to_pass)
    for proposal in to_pass:
        proposal.to_unit = request.to_unit
    _alert_authors(session, to_pass)
    return len(proposals)


def include_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalInclusionRequest
) -> int:
    """Add statements to a draft. The authors are not mailed until the consultation opens."""
    draft = session.get(Consultation, request.consultation_id, with_for_update=True)
    proposals = _lock_reachable(session, tree, caller, request.ids)
    if draft is None or any(proposal.to_unit != draft.unit for proposal in proposals):
        raise invalid("consultation_id", "Choose a draft of the unit that has the proposals.")
    included = {statement.id for statement in draft.statements}
    new = [proposal for proposal in proposals if proposal.statement_id not in included]
    _check_waiting(new)
    originals = [proposal for proposal in new if proposal.original_id is None]
    for original in originals[:1] if request.text else originals:
        draft.touch_draft()
        text = request.text or original.text
        same = next(
            (
                draft_statement
                for draft_statement in draft.statements
                if draft_statement.text == text
            ),
            None,
        )
        statement = same or add_statement(
            session,
            draft,
            text,
            origin=original.source,
            origin_unit=None if original.source == "member" else original.unit,
            origin_on=original.meeting_on,
        )
        for proposal in new:
            if request.text or original.id in (proposal.id, proposal.original_id):
                proposal.statement_id = statement.id
    return len(proposals)


def join_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalJoinRequest
) -> int:
    original_id = request.original_id
    ids = [*request.ids, original_id] if original_id else request.ids
    proposals = _lock_reachable(session, tree, caller, ids)
    _check_waiting(proposals)
    if len({proposal.to_unit for proposal in proposals}) > 1:
        raise invalid("ids", "The proposals wait for different units. Choose from one inbox.")
    for proposal in proposals:
        proposal.original_id = None if proposal.id == original_id else original_id
    return len(proposals)


def classify_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalTopicRequest
) -> int:
    proposals = _lock(session, request.ids)
    for proposal in proposals:
        caller.require_access(tree, proposal.to_unit)
    check_topic(session, request.topic)
    for proposal in proposals:
        proposal.topic = request.topic
    return len(proposals)


def delete_proposals(session: Session, tree: Tree, caller: Caller, ids: Collection[UUID]) -> int:
    """Delete only the named proposals. Their duplicates, statements and counts stay."""
    _lock_reachable(session, tree, caller, ids)
    session.execute(delete(Proposal).where(Proposal.id.in_(ids)))
    return len(set(ids))


def take_down_statements(session: Session, unit: str, statements: Sequence[Statement]) -> None:
    """Overwrite a unit's statements, and the proposals that they were made from."""
    lock_proposals(session)
    for statement in statements:
        # A withdrawn consultation's proposals are back in the inbox, and only their text matches.
        copy_condition = (Proposal.to_unit == unit) & (Proposal.text == statement.text)
        sources = update(Proposal).where(copy_condition | (Proposal.statement_id == statement.id))
        session.execute(sources.values(text=REMOVED))
        statement.text = REMOVED


def release_proposals(session: Session, consultation: Consultation) -> None:
    """Return a withdrawn consultation's proposals to the inbox, since no answer will come."""
    lock_proposals(session)
    ids = [statement.id for statement in consultation.statements]
    included = update(Proposal).where(Proposal.statement_id.in_(ids))
    session.execute(included.values(statement_id=None, handled_on=None))
    if consultation.opened_at is None:
        # No member has seen these copies, and they must not outlive the proposals.
        consultation.statements = [
            statement for statement in consultation.statements if statement.origin == "board"
        ]


def delete_abandoned_draft(session: Session) -> bool:
    """Delete a draft that nobody edits, and release its proposals. Return whether there was one."""
    cutoff = clock.now() - DRAFT_LIFETIME
    edited_on = Consultation.edited_on
    old = select(Consultation).where(Consultation.is_draft, Consultation.opens_at <= cutoff)
    old = old.where(edited_on.is_(None) | (edited_on < clock.day_of(cutoff)))
    if draft := take_first(
        session, old.with_for_update(skip_locked=True), id_column=Consultation.id
    ):
        release_proposals(session, draft)
        session.execute(delete(AskedUnit).filter_by(consultation_id=draft.id))
        session.delete(draft)
    return draft is not None


def hand_over_proposals(session: Session, closed_unit: str, to_unit: str) -> None:
    """Give another unit the proposals for which a closed unit still owed an outcome."""
    lock_proposals(session)
    # A closed unit cannot open its drafts.
    drafts = select(Consultation).where(Consultation.unit == closed_unit, Consultation.is_draft)
    for draft in session.scalars(drafts).all():
        release_proposals(session, draft)
    waiting = update(Proposal).where(Proposal.to_unit == closed_unit, Proposal.waiting_condition())
    session.execute(waiting.values(to_unit=to_unit))


def pass_up_from_closed_units(session: Session, tree: Tree) -> None:
    """Give the proposals of units that closed without a merge to the nearest open unit above."""
    unhandled = select(Proposal.to_unit).where(Proposal.handled_on.is_(None)).distinct()
    for unit in skip_failed_records(session.scalars(unhandled).all(), Proposal.to_unit):
        if (above := answering_unit(tree, unit)) != unit:
            hand_over_proposals(session, unit, above)
            session.flush()


def find_newly_opened(session: Session) -> Sequence[Proposal]:
    """Return the proposals whose consultation has opened, but whose outcome is not announced."""
    query = select(Proposal).join(Statement).join(Consultation)
    query = query.where(Proposal.handled_on.is_(None), Consultation.opened_at.is_not(None))
    return take_batch(session, query, id_column=Proposal.id)


def announce_opened(session: Session) -> None:
    lock_proposals(session)
    _announce_outcome(session, find_newly_opened(session))


def _lock(session: Session, ids: Collection[UUID]) -> list[Proposal]:
    """Return the proposals in the order of `ids`, followed by the duplicates joined to them."""
    lock_proposals(session)
    query = select(Proposal).where(Proposal.id.in_(ids) | Proposal.original_id.in_(ids))
    found = {proposal.id: proposal for proposal in session.scalars(query)}
    if not found.keys() >= set(ids):
        raise invalid("ids", "A proposal does not exist, or was deleted. Read the list again.")
    return [found[proposal_id] for proposal_id in dict.fromkeys([*ids, *found])]


def _lock_reachable(
    session: Session, tree: Tree, caller: Caller, ids: Collection[UUID]
) -> list[Proposal]:
    """Like `_lock`, but check access, and detach duplicates whose original is not among them."""
    proposals = _lock(session, ids)
    for proposal in proposals:
        caller.require_access(tree, proposal.to_unit)
    _separate_from_others(proposals)
    return proposals


def _separate_from_others(proposals: Sequence[Proposal]) -> None:
    """Turn each duplicate that is handled without its original into a separate proposal."""
    ids = {proposal.id for proposal in proposals}
    for proposal in proposals:
        if proposal.original_id not in ids:
            proposal.original_id = None


def _check_waiting(proposals: Sequence[Proposal]) -> None:
    if any(proposal.status != "waiting" for proposal in proposals):
        raise Conflict(
            "proposal_handled", "A proposal has an outcome, or is in a draft. Read the list again."
        )


def _announce_outcome(session: Session, proposals: Sequence[Proposal]) -> None:
    today = clock.today()
    for proposal in proposals:
        if not proposal.is_counted:
            event = from_attributes(
                ProposalAnswered, proposal, proposal_id=proposal.id, answered_on=today
            )
            outbox.append(session, event)
        proposal.handled_on = today
        proposal.is_counted = True
    _alert_authors(session, proposals)


def _alert_authors(session: Session, proposals: Sequence[Proposal]) -> None:
    # Proposals whose authors were erased are included, or the event would show which they are.
    written_ids = [proposal.id for proposal in proposals if proposal.source == "member"]
    for ids in in_chunks(written_ids, MAX_IDS):
        outbox.append(session, MailRequested(kind="proposal_outcome", to_ids=[*ids]))

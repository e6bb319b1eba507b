"""What officers do with the proposals in an inbox, and how the authors learn the outcome.

A proposal waits in the inbox of its `to_unit`. An officer answers or declines it, passes it to a
unit above, or includes it as a statement in a draft consultation. Proposals that say the same can
be joined: each *duplicate* then has the `original_id` of the *original*, and shares its outcome.

Each action except deletion applies to the named proposals and to their duplicates, and returns how
many proposals that is. A duplicate that gets an outcome without its original becomes a separate
proposal again. Repeating an action changes nothing.
"""

from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict, invalid, recheck_after_pending_events
from infra.database.job_records import take_batch
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.schema import from_attributes
from services.campaign.consultations.drafts import add_statement
from services.campaign.consultations.models import Consultation, Statement
from services.campaign.consultations.schemas import ConsultationRequest
from services.campaign.consultations.use_cases import plan_consultation
from services.campaign.events import MailRequested
from services.campaign.proposals import schemas
from services.campaign.proposals.events import MAX_IDS, ProposalAnswered
from services.campaign.proposals.models import Proposal, lock_proposals
from services.campaign.proposals.submissions import check_topic


def answer_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalAnswerRequest
) -> int:
    proposals = _lock_and_authorise(session, tree, caller, request.ids)
    _detach_lone_duplicates(proposals)
    to_answer = [proposal for proposal in proposals if not _has_answer(proposal, request)]
    _check_waiting(to_answer)
    for proposal in to_answer:
        proposal.answer = request.text
        proposal.is_declined = request.is_declined
    _close_and_announce(session, to_answer)
    return len(proposals)


def _has_answer(proposal: Proposal, request: schemas.ProposalAnswerRequest) -> bool:
    """Return whether the proposal already has this very answer, as when a request is repeated."""
    return proposal.answer == request.text and proposal.is_declined == request.is_declined


def pass_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalPassRequest
) -> int:
    proposals = _lock_with_duplicates(session, request.ids)
    for proposal in proposals:
        _check_may_pass(tree, caller, proposal, request.to_unit)
    to_pass = [proposal for proposal in proposals if proposal.to_unit != request.to_unit]
    _check_waiting(to_pass)
    _detach_lone_duplicates(to_pass)
    for proposal in to_pass:
        proposal.to_unit = request.to_unit
    _alert_authors(session, to_pass)
    return len(proposals)


def _check_may_pass(tree: Tree, caller: Caller, proposal: Proposal, new_unit: str) -> None:
    """Raise unless the caller has access to the proposal's inbox, and `new_unit` is above it."""
    is_already_passed = proposal.to_unit == new_unit
    if is_already_passed:
        # A branch that repeats its request has no access to the district's inbox, where the
        # proposal now is. Access to the unit that the proposal came from is then enough.
        caller.require_access(tree, proposal.unit)
    else:
        caller.require_access(tree, proposal.to_unit)
    if not tree.within(proposal.to_unit, new_unit):
        raise recheck_after_pending_events(
            invalid("to_unit", "Choose a unit above the one that has it now.")
        )


def include_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalInclusionRequest
) -> int:
    """Make each proposal a statement in a draft or, with `request.text`, all of them one statement.

    The authors are not mailed until the consultation opens (see `announce_opened`).
    """
    draft = session.get(Consultation, request.consultation_id, with_for_update=True)
    proposals = _lock_and_authorise(session, tree, caller, request.ids)
    _detach_lone_duplicates(proposals)
    if draft is None or any(proposal.to_unit != draft.unit for proposal in proposals):
        raise invalid("consultation_id", "Choose a draft of the unit that has the proposals.")
    statement_ids = {statement.id for statement in draft.statements}
    to_include = [proposal for proposal in proposals if proposal.statement_id not in statement_ids]
    _check_waiting(to_include)
    # A statement takes its origin, and by default its text, from an original.
    originals = [proposal for proposal in to_include if proposal.original_id is None]
    if request.text and originals:  # The officer has written one statement for all of them.
        statement = _find_or_add_statement(session, draft, request.text, made_from=originals[0])
        _link_to_statement(to_include, statement)
    else:
        for original in originals:
            statement = _find_or_add_statement(session, draft, original.text, made_from=original)
            duplicates = [other for other in to_include if other.original_id == original.id]
            _link_to_statement([original, *duplicates], statement)
    return len(proposals)


def draft_from_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalDraftRequest
) -> int:
    """Start a draft consultation, and include the proposals in it."""
    draft = ConsultationRequest(id=request.id, unit=request.unit, question=request.question)
    plan_consultation(session, tree, draft)
    inclusion = schemas.ProposalInclusionRequest(
        ids=request.ids, consultation_id=request.id, text=request.text
    )
    return include_proposals(session, tree, caller, inclusion)


def _link_to_statement(proposals: Sequence[Proposal], statement: Statement) -> None:
    for proposal in proposals:
        proposal.statement_id = statement.id


def _find_or_add_statement(
    session: Session, draft: Consultation, text: str, *, made_from: Proposal
) -> Statement:
    draft.require_draft()
    draft.mark_edited()
    for statement in draft.statements:
        if statement.text == text:
            return statement
    # Everybody who is asked sees a statement's origin, and a unit could hint at who wrote it.
    origin_unit = None if made_from.source == "member" else made_from.unit
    return add_statement(
        session,
        draft,
        text,
        origin=made_from.source,
        origin_unit=origin_unit,
        origin_on=made_from.meeting_on,
    )


def join_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalJoinRequest
) -> int:
    """Make the proposals duplicates of `request.original_id`, or separate them if that is None."""
    original_id = request.original_id
    ids = [*request.ids, original_id] if original_id else request.ids
    proposals = _lock_and_authorise(session, tree, caller, ids)
    _detach_lone_duplicates(proposals)
    _check_waiting(proposals)
    if len({proposal.to_unit for proposal in proposals}) > 1:
        raise invalid("ids", "The proposals wait for different units. Choose from one inbox.")
    for proposal in proposals:
        proposal.original_id = None if proposal.id == original_id else original_id
    return len(proposals)


def classify_proposals(
    session: Session, tree: Tree, caller: Caller, request: schemas.ProposalTopicRequest
) -> int:
    proposals = _lock_and_authorise(session, tree, caller, request.ids)
    check_topic(session, request.topic)
    for proposal in proposals:
        proposal.topic = request.topic
    return len(proposals)


def delete_proposals(session: Session, tree: Tree, caller: Caller, ids: Collection[UUID]) -> int:
    """Delete only the named proposals. Their duplicates, statements and counts stay.

    The database clears the `original_id` of those duplicates, which makes them separate proposals.
    A proposal that is already gone counts as deleted.
    """
    lock_proposals(session)
    stored_ids = session.scalars(select(Proposal.id).where(Proposal.id.in_(ids))).all()
    proposals = _lock_and_authorise(session, tree, caller, stored_ids)
    _detach_lone_duplicates(proposals)
    session.execute(delete(Proposal).where(Proposal.id.in_(ids)))
    return len(set(ids))


def find_newly_opened(session: Session) -> Sequence[Proposal]:
    """Return the proposals whose consultation has opened, but whose outcome is not announced."""
    query = select(Proposal).join(Statement).join(Consultation)
    query = query.where(Proposal.handled_on.is_(None), Consultation.opened_at.is_not(None))
    return take_batch(session, query, id_column=Proposal.id)


def announce_opened(session: Session) -> None:
    """Announce the outcome of included proposals once their consultation opens. A job calls it."""
    lock_proposals(session)
    _close_and_announce(session, find_newly_opened(session))


def _lock_with_duplicates(session: Session, ids: Collection[UUID]) -> list[Proposal]:
    """Return the proposals in the order of `ids`, followed by the duplicates joined to them."""
    lock_proposals(session)
    query = select(Proposal).where(Proposal.id.in_(ids) | Proposal.original_id.in_(ids))
    found = {proposal.id: proposal for proposal in session.scalars(query)}
    if not found.keys() >= set(ids):
        raise invalid("ids", "A proposal does not exist, or was deleted. Read the list again.")
    distinct_ids = dict.fromkeys(ids)
    named = [found[proposal_id] for proposal_id in distinct_ids]
    duplicates = [proposal for proposal in found.values() if proposal.id not in distinct_ids]
    return named + duplicates


def _lock_and_authorise(
    session: Session, tree: Tree, caller: Caller, ids: Collection[UUID]
) -> list[Proposal]:
    """Like `_lock_with_duplicates`, but raise Forbidden unless the caller may use each inbox."""
    proposals = _lock_with_duplicates(session, ids)
    for proposal in proposals:
        caller.require_access(tree, proposal.to_unit)
    return proposals


def _detach_lone_duplicates(proposals: Sequence[Proposal]) -> None:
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


def _close_and_announce(session: Session, proposals: Sequence[Proposal]) -> None:
    """Take proposals out of the inbox, tell metrics, and have their authors mailed.

    A withdrawn consultation's proposals return to the inbox, and get a second outcome later.
    `is_counted` stays true meanwhile, so that metrics counts each proposal only once.
    """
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
    """Ask the mail service to tell the members who wrote the proposals.

    The authors are secret, so `to_ids` has the proposals' ids, and mail asks for the authors in an
    internal call. Proposals of erased members are included, or the event would show which they are.
    """
    written_ids = [proposal.id for proposal in proposals if proposal.source == "member"]
    for ids in in_chunks(written_ids, MAX_IDS):
        outbox.append(session, MailRequested(kind="proposal_outcome", to_ids=[*ids]))

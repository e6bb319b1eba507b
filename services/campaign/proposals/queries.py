"""Lists proposals: a unit's inbox and history for its officers, and a member's own proposals.

A proposal came from `unit`, and is in the inbox of `to_unit`. The two differ once it has been
passed up. It leaves the inbox when `handled_on` is set, which happens when it is answered, or when
the consultation that includes it opens. A duplicate has the `original_id` of the proposal to which
an officer has joined it.
"""

from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session

from infra.contracts.privacy import Rows
from infra.contracts.weeks import Group
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, rows_by_id, subtree_condition
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.consultations.models import Statement
from services.campaign.member_merges import with_finally_merged_ids
from services.campaign.proposals.authors import written_by_condition
from services.campaign.proposals.models import Proposal
from services.campaign.proposals.schemas import ProposalResponse, ProposalsQuery, ProposalSummary

_ORDER = (Proposal.week, Proposal.id)
"""Within a week the order is random, so that it does not show when a proposal arrived."""


def _inbox_condition() -> ColumnElement[bool]:
    """SQL condition: the proposal is not handled, and is not listed as another's duplicate."""
    return Proposal.handled_on.is_(None) & Proposal.original_id.is_(None)


def list_proposals(session: Session, tree: Tree, query: ProposalsQuery) -> Page[ProposalResponse]:
    on_topic = select(Proposal).where(*equality_filters(Proposal, query, "topic"))
    if query.view == "handled":
        return _list_handled(session, tree, on_topic, query)
    return _list_inbox(session, tree, on_topic, query)


def _list_inbox(
    session: Session, tree: Tree, on_topic: Select[Proposal], query: ProposalsQuery
) -> Page[ProposalResponse]:
    """Return the proposals that wait for the unit, oldest week first, each with its duplicates."""
    waiting = on_topic.where(Proposal.to_unit == query.unit, _inbox_condition())
    inbox = page(session, waiting, _ORDER, query, ascending=True)
    original_ids = [proposal.id for proposal in inbox.items]
    joined = select(Proposal).where(Proposal.original_id.in_(original_ids))
    duplicates = session.scalars(joined.order_by(*_ORDER)).all()
    return _describe(session, tree, inbox, officers_of=query.unit, duplicates=duplicates)


def _list_handled(
    session: Session, tree: Tree, on_topic: Select[Proposal], query: ProposalsQuery
) -> Page[ProposalResponse]:
    """Return the proposals that the unit has handled or passed up, newest week first."""
    handled_condition = (Proposal.to_unit == query.unit) & Proposal.handled_on.is_not(None)
    units_above = set(tree.path(query.unit)) - {query.unit}
    from_subtree_condition = subtree_condition(Proposal.unit, tree, query.unit)
    passed_up_condition = from_subtree_condition & Proposal.to_unit.in_(units_above)
    handled = page(session, on_topic.where(handled_condition | passed_up_condition), _ORDER, query)
    return _describe(session, tree, handled, officers_of=query.unit)


def list_own(
    session: Session, tree: Tree, cipher: Cipher, member_id: UUID, query: Paging
) -> Page[ProposalResponse]:
    own = select(Proposal).where(
        written_by_condition(session, cipher, with_finally_merged_ids(session, member_id))
    )
    return _describe(session, tree, page(session, own, _ORDER, query), officers_of=None)


def summarise_inboxes(session: Session, units: Collection[str]) -> dict[str, Group]:
    """Return each unit's number of waiting proposals, and the week of the oldest (`first_on`).

    Empty inboxes are left out.
    """
    query = select(Proposal.to_unit, func.count(), func.min(Proposal.week))
    query = query.where(Proposal.to_unit.in_(units), _inbox_condition()).group_by(Proposal.to_unit)
    return {unit: Group(count=count, first_on=week) for unit, count, week in session.execute(query)}


def export_own(session: Session, cipher: Cipher, member_ids: Collection[UUID]) -> Rows:
    """Return a member's proposals for their own data export. Officers must never get this list."""
    query = select(Proposal.week, Proposal.topic, Proposal.text, Proposal.unit, Proposal.answer)
    query = query.where(written_by_condition(session, cipher, member_ids)).order_by(*_ORDER)
    return [{str(key): row[key] for key in row} for row in session.execute(query).mappings()]


def _describe(
    session: Session,
    tree: Tree,
    proposals: Page[Proposal],
    *,
    officers_of: str | None,
    duplicates: Sequence[Proposal] = (),
) -> Page[ProposalResponse]:
    """Build the responses. `officers_of` is the unit whose list this is, or None for an author's.

    A response shows the statement that its proposal became. While the consultation has not opened,
    the statement is shown only to the unit that is preparing it.
    """
    ids = []
    for proposal in proposals.items:
        may_see_statement = proposal.handled_on is not None or proposal.to_unit == officers_of
        if proposal.statement_id and may_see_statement:
            ids.append(proposal.statement_id)
    statements = rows_by_id(session, Statement, ids)
    items = []
    for proposal in proposals.items:
        statement = statements.get(proposal.statement_id) if proposal.statement_id else None
        response = from_attributes(
            ProposalResponse,
            proposal,
            unit_name=tree.check_known(proposal.unit).name,
            to_unit_name=tree.check_known(proposal.to_unit).name,
            consultation_id=statement.consultation_id if statement else None,
            statement_id=statement.id if statement else None,
            wording=statement.text if statement else None,
            duplicates=[
                from_attributes(
                    ProposalSummary, duplicate, unit_name=tree.check_known(duplicate.unit).name
                )
                for duplicate in duplicates
                if duplicate.original_id == proposal.id
            ],
        )
        items.append(response)
    return Page(items, proposals.next)

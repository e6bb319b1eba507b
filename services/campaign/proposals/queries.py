from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, func, select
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
from services.campaign.known_members import own_ids
from services.campaign.proposals.authors import written_by_condition
from services.campaign.proposals.models import Proposal
from services.campaign.proposals.schemas import ProposalResponse, ProposalsQuery, ProposalSummary

_ORDER = (Proposal.week, Proposal.id)
"""Within a week the order is random, so that it does not show when a proposal arrived."""


def _inbox_condition() -> ColumnElement[bool]:
    """A proposal in a draft is still owed an outcome, so it stays until the consultation opens."""
    return Proposal.handled_on.is_(None) & Proposal.original_id.is_(None)


def list_proposals(session: Session, tree: Tree, query: ProposalsQuery) -> Page[ProposalResponse]:
    """Return a unit's waiting proposals, oldest week first, or its handled ones, newest first."""
    addressed_condition = Proposal.to_unit == query.unit
    on_topic = select(Proposal).where(*equality_filters(Proposal, query, "topic"))
    if query.view == "handled":
        above = set(tree.path(query.unit)) - {query.unit}
        passed_up_condition = subtree_condition(
            Proposal.unit, tree, query.unit
        ) & Proposal.to_unit.in_(above)
        handled = on_topic.where(
            (addressed_condition & Proposal.handled_on.is_not(None)) | passed_up_condition
        )
        return _describe(session, tree, page(session, handled, _ORDER, query), query.unit)
    waiting = on_topic.where(addressed_condition, _inbox_condition())
    inbox = page(session, waiting, _ORDER, query, ascending=True)
    joined = select(Proposal).where(
        Proposal.original_id.in_([proposal.id for proposal in inbox.items])
    )
    duplicates = session.scalars(joined.order_by(*_ORDER)).all()
    return _describe(session, tree, inbox, query.unit, duplicates)


def list_own(
    session: Session, tree: Tree, cipher: Cipher, member_id: UUID, query: Paging
) -> Page[ProposalResponse]:
    own = select(Proposal).where(written_by_condition(session, cipher, own_ids(session, member_id)))
    return _describe(session, tree, page(session, own, _ORDER, query), None)


def summarise_inboxes(session: Session, units: Collection[str]) -> dict[str, Group]:
    """Return the size and the first week of each unit's inbox. Empty inboxes are left out."""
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
    reading_unit: str | None,
    duplicates: Sequence[Proposal] = (),
) -> Page[ProposalResponse]:
    # Only the unit that writes a draft may read it.
    visible = [
        proposal
        for proposal in proposals.items
        if proposal.handled_on or proposal.to_unit == reading_unit
    ]
    ids = [proposal.statement_id for proposal in visible if proposal.statement_id]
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

"""Proposals that a unit shows to its members, and the members' secret support for them."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import ForeignKey, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base
from infra.database.paging import Page, page
from infra.domain.retention import RETENTION
from infra.domain.tree import Tree
from infra.errors import Conflict, NotFound, invalid
from infra.security.caller import Caller
from infra.validation.fields import NoticeVersion, UnitCode, Word
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.known_members import SignedInMember, own_ids
from services.campaign.proposals.policy_inputs import STATUSES, PolicyInput

DELETE_BATCH_SIZE = 100


class Support(Base):
    """A member's secret vote of support for a proposal.

    Merging or erasing a member leaves the proposal's number of supporters unchanged, because a drop
    in that number would reveal that the member had supported it.
    """

    __tablename__ = "policy_input_support"

    input_id: Mapped[UUID] = mapped_column(ForeignKey("policy_input.id"), primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True)


@dataclass(frozen=True, kw_only=True)
class ConsentRequest:
    may_show: bool
    notice_version: NoticeVersion = None


@dataclass(frozen=True, kw_only=True)
class AudienceRequest:
    """The unit whose members may see a proposal: its own unit or one above. Null hides it."""

    unit: UnitCode | None


@dataclass(frozen=True, kw_only=True)
class SupportRequest:
    is_supported: bool


@dataclass(frozen=True, kw_only=True)
class PublishedProposal(SupportRequest):
    """A proposal as other members see it. Its submission time is omitted, to protect its author."""

    id: UUID
    topic: str
    text: str
    status: Annotated[str, Word(*STATUSES)]
    to_unit: UnitCode
    to_unit_name: str
    answer: str | None
    answered_on: date | None
    supporters: int


def set_consent(
    session: Session,
    member_id: UUID,
    input_id: UUID,
    *,
    may_show: bool,
    notice_version: int | None = None,
) -> PolicyInput:
    """Store whether the author lets members see a proposal. Refusing deletes its support votes."""
    proposal = session.get(PolicyInput, input_id, with_for_update=True)
    if proposal is None or proposal.member_id not in own_ids(session, member_id):
        raise NotFound("You have no such proposal. Choose one from your list.")
    proposal.may_show = may_show
    proposal.notice_version = notice_version if may_show else None
    if not may_show:
        proposal.shown_to, proposal.shown_at, proposal.supporters = None, None, 0
        session.execute(delete(Support).filter_by(input_id=input_id))
    return proposal


def set_audience(tree: Tree, caller: Caller, proposal: PolicyInput, unit: str | None) -> None:
    if proposal.shown_to is not None:
        caller.must_reach(tree, proposal.shown_to)
    if unit is not None:
        if not proposal.may_show:
            raise Conflict(
                "proposal_lacks_consent",
                "The author has not agreed to show the proposal. Only they can agree.",
            )
        if not tree.within(proposal.unit, unit):
            raise invalid("unit", "Choose the unit that the input comes from, or one above it.")
    if unit != proposal.shown_to:
        proposal.shown_to, proposal.shown_at = unit, clock.now()


def list_published(
    session: Session, tree: Tree, member: SignedInMember, query: Paging
) -> Page[PublishedProposal]:
    statement = select(PolicyInput).where(PolicyInput.shown_to.in_(member.confirmed_path(tree)))
    proposals = page(session, statement, (PolicyInput.shown_at, PolicyInput.id), query)
    is_own = Support.member_id.in_(own_ids(session, member.id))
    supported = set(session.scalars(select(Support.input_id).where(is_own)))
    items = [_describe(tree, each, is_supported=each.id in supported) for each in proposals.items]
    return Page(items, proposals.next)


def set_support(
    session: Session, tree: Tree, member: SignedInMember, input_id: UUID, *, is_supported: bool
) -> PublishedProposal:
    units = tree.path(member.require_confirmed_unit())
    proposal = session.get(PolicyInput, input_id, with_for_update=True)
    if proposal is None or proposal.shown_to not in units:
        raise NotFound("No such proposal is shown to you. Choose one from your list.")
    is_own = Support.member_id.in_(own_ids(session, member.id))
    supports = session.scalars(select(Support).filter_by(input_id=input_id).where(is_own)).all()
    if not is_supported:
        proposal.supporters -= len(supports)
        for support in supports:
            session.delete(support)
    elif not supports:
        proposal.supporters += 1
        session.add(Support(input_id=input_id, member_id=member.id))
    return _describe(tree, proposal, is_supported=is_supported)


def _describe(tree: Tree, proposal: PolicyInput, *, is_supported: bool) -> PublishedProposal:
    name = tree.check_known(proposal.to_unit).name
    return from_attributes(
        PublishedProposal, proposal, to_unit_name=name, is_supported=is_supported
    )


def delete_proposals(session: Session, ids: Collection[UUID]) -> None:
    """Delete locked proposals with their answers and support. The counters stay as they are."""
    session.execute(delete(Support).where(Support.input_id.in_(ids)))
    session.execute(delete(PolicyInput).where(PolicyInput.id.in_(ids)))


def delete_expired_proposals(session: Session) -> bool:
    """Delete a batch of proposals past their retention period. Returns whether more may remain."""
    expired = select(PolicyInput.id).where(
        PolicyInput.received_at < clock.now() - RETENTION.proposals
    )
    ids = session.scalars(expired.limit(DELETE_BATCH_SIZE).with_for_update(skip_locked=True)).all()
    delete_proposals(session, ids)
    return len(ids) == DELETE_BATCH_SIZE


def erase_supporters(session: Session, member_ids: Collection[UUID]) -> None:
    session.execute(delete(Support).where(Support.member_id.in_(member_ids)))

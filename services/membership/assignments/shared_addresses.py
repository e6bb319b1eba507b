"""Keeps a post holder's address from being shared, since invitations go there.

Only members whose address the caller could look up count. Otherwise a refusal would tell anybody
who may register a member whether an address belongs to one.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import ColumnElement, Select, select, true
from sqlalchemy.orm import Session, aliased

from infra import context
from infra.database.queries import is_within
from infra.errors import Conflict
from infra.organisation.tree import Tree
from infra.organisation.units import load_tree
from services.membership.assignments.holders import is_holder
from services.membership.members.identity_indexes import caller_unit
from services.membership.members.models import Member
from services.membership.personal_data.scopes import CONTACTS_SCOPE


class SharedAddress(Conflict):
    def __init__(self, field: str = "email") -> None:
        text = "A post holder cannot share an e-mail address. Give each member their own first."
        super().__init__(text, {field: [text]})


def is_shared(session: Session, member_id: UUID) -> bool:
    return session.scalar(_sharers(session, member_id).limit(1)) is not None


def check_own_address(session: Session, member_id: UUID, field: str) -> None:
    """Raise SharedAddress if somebody who is about to get a post shares their address."""
    if is_shared(session, member_id):
        raise SharedAddress(field)


def check_holders_address(session: Session, member: Member) -> None:
    """Raise SharedAddress if the member now shares an address, and either of them holds a post.

    Call this after the member got a new address, came back, or got another record's posts.
    """
    if member.status != "member" or not _reads_addresses():
        return
    session.flush()
    if sharers := session.scalars(_sharers(session, member.id)).all():
        holders = select(Member.id).where(Member.id.in_([member.id, *sharers]), is_holder())
        if session.scalar(holders.limit(1)):
            raise SharedAddress


def holders_addresses(
    session: Session, tree: Tree, members: Collection[Member]
) -> set[bytes | None]:
    """Return the blind indexes of those of the new members' addresses that holders have."""
    marks = {member.email_mark for member in members} - {None}
    if not marks or not _reads_addresses():
        return set()
    query = select(Member.email_mark).where(Member.email_mark.in_(marks), is_holder())
    return set(session.scalars(query.where(_is_seen(session, tree))))


def _reads_addresses() -> bool:
    about = context.current()
    return about.unit is None or CONTACTS_SCOPE in about.scopes


def _sharers(session: Session, member_id: UUID) -> Select[UUID]:
    own = aliased(Member)
    mark = select(own.email_mark).where(own.id == member_id).scalar_subquery()
    query = select(Member.id).where(Member.email_mark == mark, Member.id != member_id)
    return query.where(_is_seen(session))


def _is_seen(session: Session, tree: Tree | None = None) -> ColumnElement[bool]:
    """Build a filter for the current members whom the caller can see."""
    unit = caller_unit()
    is_reached = is_within(Member.unit, tree or load_tree(session), unit) if unit else true()
    return Member.is_current() & Member.is_visible() & is_reached

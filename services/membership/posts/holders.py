"""Keeps anybody from taking over or removing a post by changing its holder's record.

Every use case that changes who a member is, or their address, membership or unit, calls
`check_may_change` first. Jobs have no caller, and pass every check here.

A holder cannot share an address, since invitations go there. Only members whose address the caller
could look up count. Otherwise a refusal would reveal whether an address belongs to a member.
A record that an unrelated unit entered could be invented, so it blocks no appointment.
"""

from collections.abc import Collection
from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, Select, exists, literal, or_, select, true, union
from sqlalchemy.orm import Session, aliased

from infra import context
from infra.database import advisory_lock
from infra.database.queries import is_within
from infra.errors import Conflict, Forbidden
from infra.organisation.posts import LEADERS, POSTS
from infra.organisation.tree import ROOT, Tree
from infra.organisation.units import load_tree
from infra.security.caller import Person
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import CONTACTS_SCOPE
from services.membership.posts.models import Assignment
from services.membership.posts.report_recipients import receives_reports

APPOINT_SCOPE = "membership:appoint"
PARTY_CHAIRS_LOCK = 20261227

IS_HELD = Assignment.role.in_(POSTS) & Assignment.ended_on.is_(None)

IS_HOLDER = exists().where(IS_HELD, Assignment.member_id == Member.id) | receives_reports(Member.id)
"""A filter for the members who hold a post or receive harassment reports."""


def check_may_change(
    session: Session, member: Member, *, moves_posts: bool = False, left_on: date | None = None
) -> None:
    """Raise Forbidden unless the caller could appoint all the member's posts, or is the holder.

    The holder needs a passkey that opens all the posts. That is not enough for a change that
    `moves_posts` to another record or reopens them, because nobody appoints themselves.
    A person must have just confirmed who they are, since the change can hand over a chair's post.

    The posts that ended with the member's leave, or with the one on `left_on`, count too, since
    voiding the leave reopens them. The caller must hold the row lock on the member.
    """
    about = context.current()
    if about.unit is None or not (units := _post_units(session, member, left_on)):
        return
    person = about.person
    is_holder = person is not None and person.member_id == member.id and member.status == "member"
    is_own = person and is_holder and not moves_posts and _covers(session, person.reach, units)
    if not is_own and not (APPOINT_SCOPE in about.scopes and _covers(session, about.unit, units)):
        raise Forbidden(
            "The member holds a post, or did on leaving. Ask a chair who could appoint all their "
            f"posts, or use a token with the scope {APPOINT_SCOPE} that reaches them."
        )
    if person is not None:
        person.require_confirmation()


def check_still_holder(session: Session, person: Person, unit: str) -> None:
    """Raise Forbidden if one of a token's posts has ended. A token outlives its post a little."""
    held = select(Assignment.role).filter_by(member_id=person.member_id, unit=unit).where(IS_HELD)
    if not set(person.posts) <= set(session.scalars(held)):
        raise Forbidden("You no longer hold this post. Reload the page, or ask your chair.")


def check_chair_remains(session: Session, removed: Collection[Assignment]) -> None:
    """Raise Conflict if a person is about to remove the party's last chair. The operator may."""
    ids = [
        each.id
        for each in removed
        if each.role in LEADERS and each.unit == ROOT and not each.ended_on
    ]
    if ids and context.current().person is not None:
        # Otherwise two chairs who step down at once would each see the other remain.
        advisory_lock(session, PARTY_CHAIRS_LOCK)
        others = exists().where(
            IS_HELD,
            Assignment.role.in_(LEADERS),
            Assignment.unit == ROOT,
            Assignment.id.not_in(ids),
        )
        if not session.scalar(select(others)):
            raise Conflict("This is the party's last chair. Appoint another chair first.")


def _post_units(session: Session, member: Member, left_on: date | None) -> set[str]:
    days = [day for day in (member.left_on, left_on) if day is not None]
    posts = select(Assignment.unit).where(
        Assignment.member_id == member.id,
        Assignment.role.in_(POSTS),
        ~Assignment.voided,
        or_(Assignment.ended_on.is_(None), Assignment.ended_by_leave.in_(days)),
    )
    # The party names the recipients of harassment reports, also those of a district.
    named = select(literal(ROOT)).where(receives_reports(member.id))
    return set(session.scalars(union(posts, named)))


def _covers(session: Session, top: str | None, units: Collection[str]) -> bool:
    if top is None or top == ROOT:
        return top == ROOT
    tree = load_tree(session)
    return all(tree.within(unit, top) for unit in units)


class SharedAddress(Conflict):
    def __init__(self, field: str = "email") -> None:
        text = "A post holder cannot share an e-mail address. Give each member their own first."
        super().__init__(text, {field: [text]})


def is_shared(session: Session, member_id: UUID) -> bool:
    is_trusted = _is_trusted(session, session.get_one(Member, member_id))
    return session.scalar(_sharers(session, member_id).where(is_trusted).limit(1)) is not None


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
    if session.scalar(_sharers(session, member.id).limit(1)) is None:
        return
    query = _sharers(session, member.id).where(IS_HOLDER | _is_trusted(session, member))
    if sharers := session.scalars(query).all():
        holders = select(Member.id).where(Member.id.in_([member.id, *sharers]), IS_HOLDER)
        if session.scalar(holders.limit(1)):
            raise SharedAddress


def holders_addresses(
    session: Session, tree: Tree, members: Collection[Member]
) -> set[bytes | None]:
    """Return the blind indexes of those of the new members' addresses that holders have."""
    marks = {member.email_mark for member in members} - {None}
    if not marks or not _reads_addresses():
        return set()
    query = select(Member.email_mark).where(Member.email_mark.in_(marks), IS_HOLDER)
    return set(session.scalars(query.where(_is_seen(session, tree))))


def _reads_addresses() -> bool:
    about = context.current()
    return about.unit is None or CONTACTS_SCOPE in about.scopes


def _sharers(session: Session, member_id: UUID) -> Select[UUID]:
    own = aliased(Member)
    mark = select(own.email_mark).where(own.id == member_id).scalar_subquery()
    query = select(Member.id).where(Member.email_mark == mark, Member.id != member_id)
    return query.where(_is_seen(session))


def _is_trusted(session: Session, member: Member) -> ColumnElement[bool]:
    """Build a filter for the records from a unit that is above this member, or entered them."""
    authors = [*load_tree(session).path(member.unit), member.identified_by or ROOT]
    return Member.identified_by.is_(None) | Member.identified_by.in_(authors)


def _is_seen(session: Session, tree: Tree | None = None) -> ColumnElement[bool]:
    """Build a filter for the current members whom the caller can see."""
    unit = caller_unit()
    is_reached = is_within(Member.unit, tree or load_tree(session), unit) if unit else true()
    return Member.is_current() & is_reached

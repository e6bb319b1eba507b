"""A copy of the register's posts and their holders."""

from collections.abc import Collection, Iterable, Sequence
from datetime import datetime
from uuid import UUID

from sqlalchemy import ColumnElement, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant
from infra.events.event import Event
from infra.domain.organisation.assignments import AssignmentData, AssignmentTerm
from infra.domain.organisation.posts import POSTS
from infra.domain.tree import Tree
from infra.domain.programme.vocabulary import BUILT_IN_ROLES

RECIPIENT = "harassment_recipient"
"""Counts as a post in the party for invitations and passkeys. It has no scopes."""


class Post(AssignmentTerm, Base):
    """A member's post, copied from the register. `changed_at` is when that copy last changed."""

    __tablename__ = "post"

    assignment_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    changed_at: Mapped[datetime] = mapped_column(Instant)

    @classmethod
    def is_held(cls) -> ColumnElement[bool]:
        """A post that has no areas in today's programme opens nothing."""
        is_current = cls.started_on.is_not(None) & cls.ended_on.is_(None)
        return is_current & cls.role.in_((*POSTS, RECIPIENT))


def held_posts(session: Session, tree: Tree, member_id: UUID) -> list[Post]:
    """Return a member's posts, the highest unit first."""
    posts = session.scalars(select(Post).where(Post.member_id == member_id, Post.is_held()))
    return sorted(posts, key=lambda post: (len(tree.path(post.unit)), post.unit, post.role))


def opens(tree: Tree, reach: str | None, unit: str) -> bool:
    """Whether a passkey, invitation or session with this reach opens a post in the unit."""
    return reach is not None and tree.within(unit, reach)


def holder_ids(session: Session, roles: Collection[str], unit: str) -> Sequence[UUID]:
    query = select(Post.member_id).where(Post.role.in_(roles), Post.unit == unit, Post.is_held())
    return session.scalars(query.order_by(Post.started_on, Post.assignment_id)).all()


def sync_posts(session: Session, events: Sequence[Event[AssignmentData]]) -> set[UUID]:
    """Create or update posts from assignment events. Returns the members who lost one.

    Posts without areas are stored too, since a later programme can give them some.
    """
    events = [event for event in events if event.data.role not in BUILT_IN_ROLES]
    ids = {event.data.assignment_id for event in events}
    query = select(Post).where(Post.assignment_id.in_(ids)).order_by(Post.assignment_id)
    posts = {post.assignment_id: post for post in session.scalars(query.with_for_update())}
    before = _holdings(posts.values())
    for event in events:
        data = event.data
        key = data.assignment_id
        if key not in posts:
            posts[key] = Post(
                assignment_id=key,
                member_id=data.member_id,
                unit=data.unit,
                role=data.role,
                revision=0,
            )
            session.add(posts[key])
        posts[key].changed_at = clock.now()
        if posts[key].apply(event):
            posts[key].member_id = data.member_id
    return {member_id for member_id, _ in before - _holdings(posts.values())}


def _holdings(posts: Iterable[Post]) -> set[tuple[UUID, UUID]]:
    held = (post for post in posts if post.started_on and not post.ended_on)
    return {(post.member_id, post.assignment_id) for post in held if post.role in POSTS}

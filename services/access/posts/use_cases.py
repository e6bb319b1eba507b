from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.organisation.assignments import AssignmentData
from services.access.posts.models import Post
from services.access.roles import POSTS


def follow_posts(session: Session, events: Sequence[Event[AssignmentData]]) -> None:
    """Create or update officer posts from assignment events."""
    events = [event for event in events if event.data.role in POSTS]
    ids = {event.data.assignment_id for event in events}
    query = select(Post).where(Post.assignment_id.in_(ids)).order_by(Post.assignment_id)
    posts = {post.assignment_id: post for post in session.scalars(query.with_for_update())}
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
        if posts[key].apply(event):
            posts[key].member_id = data.member_id


def find_held_post(session: Session, role: str, unit: str) -> UUID | None:
    """Return the id of an assignment by which somebody holds this post now, if there is one."""
    query = select(Post).where(Post.role == role, Post.unit == unit).order_by(Post.assignment_id)
    return next((post.assignment_id for post in session.scalars(query) if post.is_held), None)


def reassign_posts(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Move a merged member's officer posts to the surviving member, `into_id`."""
    of_member = update(Post).where(Post.member_id == member_id)
    session.execute(of_member.values(member_id=into_id))

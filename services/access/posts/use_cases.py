from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.events.event import Event
from infra.organisation.assignments import AssignmentData
from infra.organisation.posts import POSTS
from services.access.posts.models import Post


def follow_posts(session: Session, events: Sequence[Event[AssignmentData]]) -> None:
    """Create or update posts from assignment events."""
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
        posts[key].changed_at = clock.now()
        if posts[key].apply(event):
            posts[key].member_id = data.member_id

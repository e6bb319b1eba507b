from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from services.access.posts.models import Post


def held_posts(session: Session, tree: Tree, member_id: UUID) -> list[Post]:
    """Return a member's posts, the highest unit first."""
    posts = session.scalars(select(Post).where(Post.member_id == member_id, Post.is_held()))
    return sorted(posts, key=lambda post: (len(tree.path(post.unit)), post.unit, post.role))


def opens(tree: Tree, reach: str | None, unit: str) -> bool:
    """Whether a passkey, invitation or session with this reach opens a post in the unit."""
    return reach is not None and tree.within(unit, reach)


def holder_ids(session: Session, role: str, unit: str) -> Sequence[UUID]:
    query = select(Post.member_id).where(Post.role == role, Post.unit == unit, Post.is_held())
    return session.scalars(query.order_by(Post.started_on, Post.assignment_id)).all()

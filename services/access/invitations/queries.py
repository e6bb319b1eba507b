from dataclasses import replace

from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within, matches
from infra.errors import NotFound
from infra.organisation.tree import Tree
from infra.security.url_keys import digest
from infra.validation.schema import from_attributes
from services.access.invitations.models import Invitation
from services.access.invitations.schemas import Holder, HoldersQuery
from services.access.passkeys.models import Passkey
from services.access.posts.models import RECIPIENT, Post
from services.access.posts.queries import opens
from services.access.sessions.use_cases import after_restore

GONE = "The invitation is incomplete, used or too old. Ask your chair for a new one."


def is_open() -> ColumnElement[bool]:
    """An invitation ends with the post. Setup invites before it appoints."""
    has_post = exists().where(
        Post.member_id == Invitation.member_id, Post.unit == Invitation.unit, Post.is_held()
    )
    is_current = (Invitation.expires_at > clock.now()) & after_restore(Invitation.created_at)
    return is_current & (has_post | (Invitation.cause == "setup"))


def find_invitation(session: Session, key: str) -> Invitation:
    """Return the open invitation with this key, or raise NotFound."""
    invitation = session.scalar(select(Invitation).filter_by(digest=digest(key)).where(is_open()))
    if invitation is None:
        raise NotFound(GONE)
    return invitation


def list_holders(
    session: Session, tree: Tree, query: HoldersQuery, *, is_demo: bool = False
) -> Page[Holder]:
    """In the demo, holders sign in without an invitation, and are shown as having a passkey."""
    statement = select(Post).where(
        Post.is_held(),
        Post.role != RECIPIENT,
        is_within(Post.unit, tree, query.unit),
        agrees(Post.unit == query.unit, query.own),
        agrees(Post.unit.in_(tree.children(query.unit)), query.children),
        *matches(Post, query, "role"),
    )
    posts = page(session, statement, (Post.assignment_id,), query, ascending=True)
    holders = describe_holders(session, tree, [*posts.items])
    if is_demo:
        holders = [replace(h, state="passkey") if h.state == "uninvited" else h for h in holders]
    return Page(holders, posts.next)


def describe_holders(session: Session, tree: Tree, posts: list[Post]) -> list[Holder]:
    ids = {post.member_id for post in posts}
    passkeys = select(Passkey.member_id, Passkey.reach).where(Passkey.member_id.in_(ids))
    reaches = {tuple(row) for row in session.execute(passkeys)}
    query = select(Invitation).where(Invitation.member_id.in_(ids), is_open())
    invitations = {each.member_id: each for each in session.scalars(query)}
    holders = []
    for post in posts:
        invitation, state, until = invitations.get(post.member_id), "uninvited", None
        if any((post.member_id, unit) in reaches for unit in tree.path(post.unit)):
            state = "passkey"
        elif invitation and opens(tree, invitation.unit, post.unit):
            state = invitation.state
            until = invitation.expires_at if state == "invited" else None
        holders.append(from_attributes(Holder, post, state=state, invited_until=until))
    return holders

import secrets
from collections.abc import Collection, Mapping, Sequence
from datetime import timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.config import OpenIdClient
from infra.errors import Conflict
from infra.organisation.tree import Tree
from infra.security.url_keys import digest, new_key
from services.access.links.models import Link
from services.access.links.use_cases import create_link, new_request
from services.access.party_accounts.identity_provider import SignInFailed
from services.access.party_accounts.models import MAX_DURATION, SignIn
from services.access.party_accounts.schemas import PostRequest
from services.access.posts.models import Post
from services.access.sessions.models import DeviceSession
from services.access.sessions.use_cases import open_session

SESSION_DURATION = timedelta(hours=12)
VERIFIER_BYTES = 48


def new_sign_in() -> tuple[SignIn, str]:
    """Return a new sign-in and the secret for its cookie."""
    secret = new_key()
    sign_in = SignIn(
        digest=digest(secret),
        state=new_key(),
        nonce=new_key(),
        verifier=secrets.token_urlsafe(VERIFIER_BYTES),
        expires_at=clock.now() + MAX_DURATION,
    )
    return sign_in, secret


def store(session: Session, sign_in: SignIn) -> None:
    """Store the sign-in, and delete expired sign-ins."""
    session.execute(delete(SignIn).where(SignIn.expires_at <= clock.now()))
    session.add(sign_in)


def use_state(session: Session, secret: str | None, state: str | None) -> SignIn:
    """Consume the single-use OAuth state, and return this browser's sign-in.

    Raises SignInFailed if the sign-in has expired, or the state is wrong or already used.
    """
    sign_in = _find(session, secret, lock=True)
    if sign_in is None or sign_in.state is None or sign_in.state != state:
        raise SignInFailed("expired")
    sign_in.state = None
    return sign_in


def identify(
    session: Session, client: OpenIdClient, secret: str | None, claims: Mapping[str, Any]
) -> None:
    """Save the member id from the provider's claims in the `SignIn` row.

    Raises SignInFailed unless the claims identify a member who is currently an officer.
    """
    sign_in = _find(session, secret)
    if sign_in is None:
        raise SignInFailed("expired")
    try:
        sign_in.member_id = UUID(str(claims.get(client.member_claim)))
    except ValueError:
        raise SignInFailed("no_member", client.member_claim) from None
    if not _held_posts(session, sign_in.member_id):
        raise SignInFailed("no_post")


def list_posts(session: Session, secret: str | None) -> Sequence[Post]:
    """Return the signed-in member's current officer posts, or an empty list."""
    sign_in = _find(session, secret)
    return _held_posts(session, sign_in.member_id) if sign_in and sign_in.member_id else []


def begin_session(
    session: Session, tree: Tree, secret: str | None, request: PostRequest
) -> tuple[DeviceSession, Link, str]:
    """Start a 12-hour device session in the officer role that the user chose.

    The session is based on a new access link, which is created and opened here.
    """
    posts = {post.assignment_id: post for post in list_posts(session, secret)}
    post = posts.get(request.assignment_id)
    if post is None:
        raise Conflict("The sign-in has ended. Sign in with your party account again.")
    session.execute(delete(SignIn).where(SignIn.digest == digest(secret or "")))
    until = clock.now() + SESSION_DURATION
    link = new_request(post.role, post.unit, until, post.assignment_id)
    _delete_ended(session, str(post.member_id))
    _, key = create_link(session, tree, link, str(post.member_id))
    return open_session(session, str(key), request.id)


def _delete_ended(session: Session, creator: str) -> None:
    """Delete the expired links and device sessions left by a member's earlier sign-ins."""
    is_ended = (
        (Link.creator == creator) & Link.assignment_id.is_not(None) & (Link.until <= clock.now())
    )
    ended = session.scalars(select(Link.id).where(is_ended)).all()
    session.execute(delete(DeviceSession).where(DeviceSession.link_id.in_(ended)))
    session.execute(delete(Link).where(Link.id.in_(ended)))


def _held_posts(session: Session, member_id: UUID) -> Sequence[Post]:
    query = select(Post).where(Post.member_id == member_id).order_by(Post.unit, Post.role)
    return [post for post in session.scalars(query) if post.is_held]


def _find(session: Session, secret: str | None, *, lock: bool = False) -> SignIn | None:
    is_current = SignIn.expires_at > clock.now()
    query = select(SignIn).where(SignIn.digest == digest(secret or ""), is_current)
    return session.scalars(query.with_for_update() if lock else query).one_or_none()


def withdraw_members(session: Session, member_ids: Collection[UUID]) -> None:
    """Revoke the links and delete the sign-ins of merged or erased members.

    After a merge, the surviving member does not inherit the links. That member may have left the
    party, or may belong to another unit.
    """
    session.execute(delete(SignIn).where(SignIn.member_id.in_(member_ids)))
    posts = select(Post.assignment_id).where(Post.member_id.in_(member_ids))
    links = update(Link).where(Link.assignment_id.in_(posts), Link.revoked_at.is_(None))
    session.execute(links.values(revoked_at=clock.now()))

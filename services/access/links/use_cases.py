from dataclasses import replace
from datetime import UTC, datetime, timedelta
from uuid import UUID

from sqlalchemy import ColumnElement, exists, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within
from infra.errors import NotFound, invalid
from infra.ids import new_id
from infra.organisation.tree import Tree
from infra.security.auth import LinkSession
from infra.security.url_keys import digest, new_key
from services.access.links.models import Link
from services.access.links.schemas import LinkRequest, LinksQuery
from services.access.posts.models import Post
from services.access.roles import POSTS
from services.access.sessions.models import DeviceSession

MAX_DAYS_OF_VOLUNTEERS = 90
MAX_DAYS = 366


def create_link(
    session: Session,
    tree: Tree,
    request: LinkRequest,
    creator: str | None = None,
    *,
    creator_session: LinkSession | None = None,
    needs_post: bool = True,
) -> tuple[Link, str | None]:
    """Create a link idempotently, and return it with its key.

    The key is None if the link already existed.
    """
    key, now = new_key(), clock.now()
    # SQLite stores no time zone.
    request = replace(request, until=request.until.astimezone(UTC))

    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        days = MAX_DAYS_OF_VOLUNTEERS if request.role == "volunteer" else MAX_DAYS
        if not now < request.until <= now + timedelta(days=days):
            raise invalid("until", f"Use an instant within the next {days} days.")
        if creator_session and request.role in POSTS and request.until > creator_session.until:
            raise invalid("until", "Your own access ends before that. Use an earlier instant.")
        if needs_post:
            _check_post(session, request)

    link = Link(**vars(request), digest=digest(key), opened=0, created_at=now, creator=creator)
    link.creator_session_id = creator_session.id if creator_session else None
    stored, new = create_one(
        session, link, check=check, is_replay=lambda other: matches_request(other, request)
    )
    return stored, key if new else None


def new_request(role: str, unit: str, until: datetime, post: UUID | None = None) -> LinkRequest:
    """Build a LinkRequest for a single-device link that this service creates itself.

    For an officer link, pass the id of the officer's role assignment as `post`.
    """
    return LinkRequest(
        id=new_id(),
        role=role,
        unit=unit,
        until=until,
        devices=1,
        label=None,
        assignment_id=post,
        activity_id=None,
    )


def _check_post(session: Session, request: LinkRequest) -> None:
    """Raise Invalid unless the request's `assignment_id` is valid for the link's role.

    An officer link must refer to a current officer post with the same role and unit. Other links
    must not refer to a post.
    """
    if request.role not in POSTS:
        if request.assignment_id is not None:
            raise invalid("assignment_id", "Only links of officers name a post.")
        return
    post = session.get(Post, request.assignment_id) if request.assignment_id else None
    if post is None or not post.is_held or (post.role, post.unit) != (request.role, request.unit):
        raise invalid("assignment_id", "Name the assignment by which the member has this post.")


def revoke_link(session: Session, link: Link) -> None:
    """Revoke a link, and disable the links that its users created."""
    link.revoked_at = link.revoked_at or clock.now()
    close_created_links(session, DeviceSession.link_id == link.id)


def close_created_links(session: Session, is_creator: ColumnElement[bool]) -> None:
    """Recursively disable the links that certain device sessions created.

    `is_creator` is the SQL condition that selects the sessions. Officer links are revoked.
    Volunteer links are set to expire now, which still lets volunteers send queued reports.
    """
    is_created = Link.creator_session_id.in_(select(DeviceSession.id).where(is_creator))
    now = clock.now()
    evenings = update(Link).where(is_created, Link.role == "volunteer", Link.until > now)
    session.execute(evenings.values(until=now))
    officers = select(Link).where(is_created, Link.role.in_(POSTS)).order_by(Link.id)
    for link in session.scalars(officers.with_for_update()).all():
        revoke_link(session, link)


def gives_access() -> ColumnElement[bool]:
    """Return the SQL condition for links that still grant access.

    The link must not be expired or revoked. If it is tied to an officer post, that post must not
    have ended.
    """
    has_post = exists().where(
        Post.assignment_id == Link.assignment_id,
        Post.started_on.is_not(None),
        Post.ended_on.is_(None),
    )
    is_valid = Link.revoked_at.is_(None) & (Link.until > clock.now())
    return is_valid & (Link.assignment_id.is_(None) | has_post)


def list_links(session: Session, tree: Tree, query: LinksQuery) -> Page[Link]:
    """Return a page of the links of a unit and its descendants, newest first."""
    statement = select(Link).where(is_within(Link.unit, tree, query.unit))
    statement = statement.where(agrees(gives_access(), query.open))
    if query.role is not None:
        statement = statement.where(Link.role == query.role)
    return page(session, statement, (Link.created_at, Link.id), query)


def find_link(session: Session, key: str, *, lock: bool = False) -> Link:
    """Return the link with this key, or raise NotFound."""
    query = select(Link).where(Link.digest == digest(key))
    link = session.scalars(query.with_for_update() if lock else query).one_or_none()
    if link is None:
        raise NotFound("The link is incomplete. Copy all of it, and open it again.")
    return link

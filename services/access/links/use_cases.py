from collections.abc import Collection
from dataclasses import replace
from datetime import UTC, timedelta

from sqlalchemy import ColumnElement, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within, matches
from infra.errors import NotFound, invalid
from infra.organisation.tree import Tree
from infra.security.url_keys import digest, new_key
from services.access.links.models import Link
from services.access.links.schemas import LinkRequest, LinksQuery

MAX_DAYS = 90


def create_link(
    session: Session, tree: Tree, request: LinkRequest, creator: str | None = None
) -> tuple[Link, str | None]:
    """Create a link idempotently, and return it with its key.

    The key is None if the link already existed.
    """
    key, now = new_key(), clock.now()
    # SQLite stores no time zone.
    request = replace(request, until=request.until.astimezone(UTC))

    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        if not now < request.until <= now + timedelta(days=MAX_DAYS):
            raise invalid("until", f"Use an instant within the next {MAX_DAYS} days.")

    link = Link(**vars(request), digest=digest(key), opened=0, created_at=now, creator=creator)
    stored, new = create_one(
        session, link, check=check, is_replay=lambda other: matches_request(other, request)
    )
    return stored, key if new else None


def end_links_of(session: Session, creator: str) -> None:
    """Let a creator's links expire now. Volunteers can still send the reports that wait."""
    session.execute(
        update(Link).filter_by(creator=creator).where(gives_access()).values(until=clock.now())
    )


def erase_creators(session: Session, creators: Collection[str]) -> None:
    """Also clears the labels, where people write their names."""
    theirs = update(Link).where(Link.creator.in_(creators))
    session.execute(theirs.values(creator=None, label=None))


def gives_access() -> ColumnElement[bool]:
    return Link.revoked_at.is_(None) & (Link.until > clock.now())


def list_links(session: Session, tree: Tree, query: LinksQuery) -> Page[Link]:
    """Return a page of the links of a unit and its descendants, newest first."""
    statement = select(Link).where(is_within(Link.unit, tree, query.unit))
    statement = statement.where(
        agrees(gives_access(), query.open), *matches(Link, query, "creator")
    )
    return page(session, statement, (Link.created_at, Link.id), query)


def find_link(session: Session, key: str, *, lock: bool = False) -> Link:
    """Return the link with this key, or raise NotFound."""
    query = select(Link).where(Link.digest == digest(key))
    link = session.scalars(query.with_for_update() if lock else query).one_or_none()
    if link is None:
        raise NotFound("The link is incomplete. Copy all of it, and open it again.")
    return link

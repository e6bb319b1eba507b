from collections.abc import Collection
from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary, String, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Instant
from infra.database.idempotent_create import Replayable, create_one
from infra.database.paging import Page, page
from infra.database.queries import get_row, is_within
from infra.errors import Unauthorized
from infra.organisation.tree import Tree
from infra.security.url_keys import digest, new_key
from infra.validation.query_strings import UnitPageQuery


class CalendarKey(Replayable):
    """An access key for a unit's calendar feed, stored as a hash.

    Feeds use keys because calendar apps cannot send a token. `creator` is the member who made the
    key, and None for another system.
    """

    __tablename__ = "calendar_key"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    creator: Mapped[UUID | None]
    made_at: Mapped[datetime] = mapped_column(Instant)
    revoked_at: Mapped[datetime | None] = mapped_column(Instant)


def create_key(
    session: Session, tree: Tree, unit: str, key_id: UUID, creator: UUID | None = None
) -> tuple[CalendarKey, str | None]:
    """Create a calendar key. Return the stored row and the plaintext key.

    Only the key's hash is stored, so a repeated request gets None instead of the plaintext key.
    """
    tree.check_active_on(unit, clock.today(), "code")
    key = new_key()
    calendar_key, is_new = create_one(
        session,
        CalendarKey(id=key_id, unit=unit, digest=digest(key), creator=creator, made_at=clock.now()),
        is_replay=lambda stored: stored.unit == unit,
    )
    return calendar_key, key if is_new else None


def revoke_key(session: Session, key_id: UUID) -> CalendarKey:
    calendar_key = get_row(session, CalendarKey, key_id, lock=True)
    calendar_key.revoked_at = calendar_key.revoked_at or clock.now()
    return calendar_key


def replace_creators(session: Session, member_ids: Collection[UUID], creator: UUID | None) -> None:
    """Follow a merge into `creator`, or an erasure if it is None."""
    theirs = update(CalendarKey).where(CalendarKey.creator.in_(member_ids))
    session.execute(theirs.values(creator=creator))


def check_key(session: Session, key: str, unit: str) -> None:
    """Raise Unauthorized unless the key is valid for this unit's calendar."""
    query = select(CalendarKey.unit).where(
        CalendarKey.digest == digest(key), CalendarKey.revoked_at.is_(None)
    )
    if session.scalar(query) != unit:
        raise Unauthorized("The key does not open this calendar.")


def list_keys(session: Session, tree: Tree, query: UnitPageQuery) -> Page[CalendarKey]:
    """Return the calendar keys of a unit and its descendants, newest first."""
    statement = select(CalendarKey).where(is_within(CalendarKey.unit, tree, query.unit))
    return page(session, statement, (CalendarKey.made_at, CalendarKey.id), query)

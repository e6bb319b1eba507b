"""Creates, checks and revokes the link tokens with which calendar apps read a unit's calendar.

An officer creates a token for a unit, and gives its URL to those who want to subscribe. The token
works until it is revoked, either by an officer or because its creator has lost access to the unit.
"""

from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import LargeBinary, String, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Unauthorized
from infra.core.ids import new_id
from infra.database import UtcDateTime
from infra.database.idempotent_create import Replayable, create_one
from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest, new_token
from infra.validation.fields import NewId, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery


class CalendarToken(Replayable):
    """The secret token in the URL of a unit's calendar feed, stored as a hash.

    The token is in the URL because calendar apps cannot send an access token. `creator` is the
    member who created the token, or None if another system did.
    """

    __tablename__ = "calendar_token"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    creator: Mapped[UUID | None]
    made_at: Mapped[datetime] = mapped_column(UtcDateTime)
    revoked_at: Mapped[datetime | None] = mapped_column(UtcDateTime)

    def revoke(self) -> None:
        self.revoked_at = self.revoked_at or clock.now()


@dataclass(frozen=True, kw_only=True)
class CalendarQuery:
    token: Annotated[str | None, Text(20, 100)] = None


@dataclass(frozen=True, kw_only=True)
class CalendarTokenRequest:
    id: NewId = field(default_factory=new_id)


@dataclass(frozen=True, kw_only=True)
class CalendarTokenResponse(CalendarTokenRequest):
    """A calendar feed's token. `creator` is the member who created it, or null if a system did."""

    unit: UnitCode
    creator: UUID | None
    made_at: datetime
    revoked_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class CalendarTokenMade(CalendarTokenResponse):
    """A newly created token for a calendar feed. `address` is the feed's secret URL path.

    The token is revealed only once, so `address` is null if the request is a retry.
    """

    address: Annotated[str | None, Text(max_length=500)]


def create_token(
    session: Session, tree: Tree, unit: str, token_id: UUID, creator: UUID | None = None
) -> tuple[CalendarToken, str | None]:
    """Create a calendar token. Return the stored row and the plaintext token.

    Only the token's hash is stored, so a repeated request gets None instead of the plaintext.
    """
    tree.check_active_on(unit, clock.today(), field="code")
    token = new_token()
    created = create_one(
        session,
        CalendarToken(
            id=token_id, unit=unit, digest=digest(token), creator=creator, made_at=clock.now()
        ),
        is_replay=lambda stored: stored.unit == unit,
    )
    return created.value, token if created.is_new else None


def revoke_and_replace_creator(
    session: Session, member_ids: Collection[UUID], new_creator: UUID | None
) -> None:
    """Revoke the calendar tokens of erased or merged members, and remove their ids from them.

    `new_creator` is the member who remains after a merge, or None after an erasure.
    """
    theirs = update(CalendarToken).where(CalendarToken.creator.in_(member_ids))
    session.execute(theirs.where(CalendarToken.revoked_at.is_(None)).values(revoked_at=clock.now()))
    session.execute(theirs.values(creator=new_creator))


def revoke_tokens_of(
    session: Session, tree: Tree, creator: UUID, made_before: datetime, kept_units: Collection[str]
) -> None:
    """Revoke the calendar tokens that a member created before losing access, as when a role ends.

    `kept_units` are the units where the member still has access. Tokens for those units, and for
    the units below them, stay valid.
    """
    theirs = select(CalendarToken).filter_by(creator=creator)
    for token in session.scalars(theirs.where(CalendarToken.made_at < made_before)):
        if not any(tree.within(token.unit, unit) for unit in kept_units):
            token.revoke()


def check_token(session: Session, token: str, unit: str) -> None:
    """Raise Unauthorized unless the token from the URL is valid for this unit's calendar."""
    query = select(CalendarToken.unit).where(
        CalendarToken.digest == digest(token), CalendarToken.revoked_at.is_(None)
    )
    if session.scalar(query) != unit:
        raise Unauthorized("The link token is not valid for this calendar.")


def list_tokens(session: Session, tree: Tree, query: UnitPageQuery) -> Page[CalendarToken]:
    """Return the calendar tokens of a unit and its descendants, newest first."""
    statement = select(CalendarToken).where(subtree_condition(CalendarToken.unit, tree, query.unit))
    return page(session, statement, (CalendarToken.made_at, CalendarToken.id), query)

"""Canvass links, with which volunteers report doors and conversations without an account."""

from collections.abc import Collection
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, LargeBinary, Select, String, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.error_codes import ConflictCode
from infra.core.errors import Conflict, NotFound, invalid
from infra.core.ids import new_id
from infra.database import UtcDateTime
from infra.database.idempotent_create import Replayable, create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import bool_filter, equality_filters, subtree_condition
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.security.link_tokens import digest, new_token
from infra.validation.fields import NewId, QueryBool, StrictInt, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.text_fields import Label

REFUSALS: dict[str, tuple[ConflictCode, str]] = {
    "used": ("canvass_link_full", "The link was used on another device. Ask for a new one."),
    "ended": ("canvass_link_ended", "The link has ended. Ask for a new one."),
    "revoked": ("canvass_link_revoked", "The link was withdrawn. Ask for a new one."),
}


class CanvassLink(Replayable):
    """A link with which volunteers report conversations in a unit.

    Only the hash of the link's token is stored. `devices` is the maximum number of devices, and
    `opened` counts those that have used the link. `activity_id` gives volunteers access to that
    activity's areas, and `campaign_id` is the campaign for which their reports count. `creator` is
    the subject of the token that created the link. From `closed_at`, it admits no new devices.
    """

    __tablename__ = "canvass_link"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    unit: Mapped[str] = mapped_column(String(64))
    until: Mapped[datetime] = mapped_column(UtcDateTime)
    devices: Mapped[int]
    opened: Mapped[int]
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    revoked_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    label: Mapped[str | None] = mapped_column(String(100))
    activity_id: Mapped[UUID | None]
    campaign_id: Mapped[UUID | None]
    closed_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    creator: Mapped[str | None] = mapped_column(String(64))

    @property
    def state(self) -> str:
        """The link's state: `open`, `used` (admits no new devices), `ended` or `revoked`."""
        if self.revoked_at is not None:
            return "revoked"
        if self.until <= clock.now():
            return "ended"
        return "open" if self.opened < self.devices and self.closed_at is None else "used"

    def check_valid(self) -> None:
        """Raise Conflict if the link has expired or been revoked."""
        if self.state in ("ended", "revoked"):
            raise Conflict(*REFUSALS[self.state])

    def admit_device(self) -> None:
        """Count one more device as using the link. Raises Conflict unless the link is open."""
        if self.state != "open":
            raise Conflict(*REFUSALS[self.state])
        self.opened += 1


MAX_DEVICES = 500


@dataclass(frozen=True, kw_only=True)
class CanvassLinkRequest:
    """A request for a link with which volunteers report in a unit, for at most 90 days.

    `activity_id` gives volunteers access to that activity's areas. `label` is a note for the people
    who manage links. The volunteers' reports count for the campaign `campaign_id`, if it includes
    the unit and is running on their day.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    until: datetime
    devices: Annotated[int, StrictInt(1, MAX_DEVICES)] = 1
    label: Annotated[str | None, Label()] = None
    activity_id: UUID | None = None
    campaign_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class CanvassLinkResponse(CanvassLinkRequest):
    """A link for volunteers at a canvass. `opened` is the number of devices that have used it.

    `creator` is the id of the member or the name of the system that created the link.

    The `token` is returned only when the link is created. The link is `<site URL>/start#k=<token>`.
    """

    opened: int
    created_at: datetime
    revoked_at: datetime | None
    creator: str | None
    token: str | None


@dataclass(frozen=True, kw_only=True)
class CanvassLinksQuery(UnitPageQuery):
    """Filters for listing canvass links. `open` selects them by whether they still grant access."""

    open: QueryBool | None = None
    creator: Annotated[str | None, Text(max_length=64)] = None


@dataclass(frozen=True, kw_only=True)
class DeviceRequest:
    """The token of a volunteers' sign-in link, and the random `id` of the device that opens it."""

    token: Annotated[str, Text(max_length=100)]
    id: UUID


@dataclass(frozen=True, kw_only=True)
class CanvassLinkPreview:
    """The access that a link grants, and the link's state.

    The state is `open`, `used` (by other devices), `ended` or `revoked`.
    """

    unit: str
    unit_name: str
    until: datetime
    state: str


@dataclass(frozen=True, kw_only=True)
class OwnCanvass:
    """A canvass in the member's branch. `is_full` means that no more phones can join it."""

    link_id: UUID
    unit_name: str
    until: datetime
    is_full: bool


@dataclass(frozen=True, kw_only=True)
class JoinCanvassRequest:
    """A request to join a canvass. `device_id` is the random id that identifies the phone."""

    link_id: UUID
    device_id: UUID


MAX_DAYS = 90


def create_link(
    session: Session, tree: Tree, request: CanvassLinkRequest, creator: str | None = None
) -> tuple[CanvassLink, str | None]:
    """Create a link idempotently, and return it with its token.

    The token is None if the link already existed.
    """
    token = new_token()
    now = clock.now()
    # Convert the time to UTC, because SQLite stores no time zone.
    request = replace(request, until=request.until.astimezone(UTC))

    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        if not now < request.until <= now + timedelta(days=MAX_DAYS):
            raise invalid("until", f"Use an instant within the next {MAX_DAYS} days.")

    link = CanvassLink(
        **vars(request), digest=digest(token), opened=0, created_at=now, creator=creator
    )
    created = create_one(
        session, link, check=check, is_replay=lambda other: matches_request(other, request)
    )
    return created.value, token if created.is_new else None


def canvass_start(session: Session, link: CanvassLink) -> datetime:
    """Return when the link's canvass began: with the oldest link that was valid at its creation.

    A link for a single phone is a canvass of its own.
    """
    if link.devices == 1:
        return link.created_at
    query = select(func.min(CanvassLink.created_at)).where(
        CanvassLink.unit == link.unit,
        CanvassLink.devices > 1,
        CanvassLink.created_at <= link.created_at,
        CanvassLink.until > link.created_at,
        CanvassLink.revoked_at.is_(None) | (CanvassLink.revoked_at > link.created_at),
    )
    return session.scalar(query) or link.created_at


def end_canvass(session: Session, link: CanvassLink) -> list[CanvassLink]:
    """Expire the links of the canvass that `link` belongs to, and return them.

    As after the planned end, their phones can still send the reports that they have made.

    A canvass is the unit's links for several phones that are valid at the same time. If `link` has
    ended, a link that was created afterwards belongs to the next canvass, and is left alone. So a
    repeated request ends nothing more, and returns the same links.
    """
    now = clock.now()
    ended_at = link.revoked_at or min(link.until, now)
    query = select(CanvassLink).where(
        CanvassLink.unit == link.unit,
        (CanvassLink.devices > 1) | (CanvassLink.id == link.id),
        CanvassLink.created_at <= ended_at,
        CanvassLink.until >= ended_at,
        CanvassLink.revoked_at.is_(None) | (CanvassLink.revoked_at >= ended_at),
    )
    locking = query.order_by(CanvassLink.id).with_for_update()
    links = list(session.scalars(locking.execution_options(populate_existing=True)))
    for ended_link in links:
        ended_link.until = min(ended_link.until, now)
    return links


def expire_links_of(session: Session, creator: str, *where: ColumnElement[bool]) -> None:
    """Expire the canvass links that `creator` made. Volunteers can still send queued reports."""
    links = update(CanvassLink).filter_by(creator=creator).where(valid_link_condition(), *where)
    session.execute(links.values(until=clock.now()))


def delete_expired_labels(session: Session) -> None:
    """Delete the labels of links that expired long ago, because a label may name volunteers.

    A label is kept for as long as the programme keeps the records of calls.
    """
    expired_condition = CanvassLink.label.is_not(None) & (
        CanvassLink.until < clock.now() - RETENTION.calls
    )
    session.execute(update(CanvassLink).where(expired_condition).values(label=None))


def erase_creators(session: Session, creators: Collection[str]) -> None:
    """Expire the canvass links of these creators, and erase each link's creator and label."""
    statement = update(CanvassLink).where(CanvassLink.creator.in_(creators))
    session.execute(statement.where(valid_link_condition()).values(until=clock.now()))
    session.execute(statement.values(creator=None, label=None))


def valid_link_condition() -> ColumnElement[bool]:
    return CanvassLink.revoked_at.is_(None) & (CanvassLink.until > clock.now())


def list_links(session: Session, tree: Tree, query: CanvassLinksQuery) -> Page[CanvassLink]:
    """Return a page of the links of a unit and its descendants, newest first."""
    statement = select(CanvassLink).where(subtree_condition(CanvassLink.unit, tree, query.unit))
    statement = statement.where(
        bool_filter(valid_link_condition(), query.open),
        *equality_filters(CanvassLink, query, "creator"),
    )
    return page(session, statement, (CanvassLink.created_at, CanvassLink.id), query)


def find_link(session: Session, token: str, *, lock: bool = False) -> CanvassLink:
    """Return the link with this token, or raise NotFound."""
    query = select(CanvassLink).where(CanvassLink.digest == digest(token))
    link = session.scalars(query.with_for_update() if lock else query).one_or_none()
    if link is None:
        raise NotFound("The link is incomplete. Copy all of it, and open it again.")
    return link


def select_canvasses(tree: Tree, unit: str) -> Select[CanvassLink]:
    """Select the valid door-knocking links in the unit's branch that several phones can share."""
    in_branch_condition = CanvassLink.unit.in_(tree.branch_units(unit))
    return select(CanvassLink).where(
        in_branch_condition, valid_link_condition(), CanvassLink.devices > 1
    )


def describe_canvass(tree: Tree, link: CanvassLink) -> OwnCanvass:
    name = tree.check_known(link.unit).name
    return OwnCanvass(
        link_id=link.id, unit_name=name, until=link.until, is_full=link.state == "used"
    )

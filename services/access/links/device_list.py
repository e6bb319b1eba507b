"""The officers' list of the devices that have opened canvass links, and revoking a device's access.

A device is one browser on a volunteer's phone, and has a DeviceSession for each link that it has
opened. Devices that were paired with a code share one `subject`, and count as one volunteer.
"""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import ColumnElement, Select, and_, case, func, select, update
from sqlalchemy.orm import Session

from infra.database.paging import Page, page_of_rows
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.access.links.canvasses import CanvassLink, valid_link_condition
from services.access.links.phones import (
    LATE_REPORT_PERIOD,
    DeviceSession,
)


@dataclass(frozen=True, kw_only=True)
class DevicesQuery(UnitPageQuery):
    """Each phone is listed once, unless `link_id` asks for all the sessions of one link."""

    link_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class DeviceResponse:
    """A device and the state of its access: `open`, `ended` or `revoked`.

    `subject` identifies the device in the reports that it sends.
    """

    id: UUID
    link_id: UUID
    unit: str
    label: str | None
    subject: str
    until: datetime
    opened_at: datetime
    used_at: datetime
    state: Annotated[str, ChoiceField("open", "ended", "revoked")]


@dataclass(frozen=True, kw_only=True)
class EndedCanvass:
    phones: list[str]
    """The `subject` of each phone that had access until the canvass ended."""


def list_phones(session: Session, links: list[CanvassLink]) -> list[str]:
    """Return the subjects of the phones that had access through these ended links.

    A phone that has joined the unit's next canvass is left out, so that it keeps its new area.
    """
    phones = select(DeviceSession.subject).where(DeviceSession.revoked_at.is_(None))
    still_canvassing = phones.join(CanvassLink, CanvassLink.id == DeviceSession.link_id).where(
        CanvassLink.unit.in_({link.unit for link in links}), valid_link_condition()
    )
    of_links = phones.where(DeviceSession.link_id.in_([link.id for link in links]))
    return sorted(session.scalars(of_links.except_(still_canvassing)))


def list_devices(session: Session, tree: Tree, query: DevicesQuery) -> Page[DeviceResponse]:
    """Return a page of the devices in a unit and its descendants, latest sign-in first."""
    now = clock.now()
    columns = (DeviceSession.id, DeviceSession.subject, DeviceSession.opened_at)
    link_columns = (
        CanvassLink.id.label("link_id"),
        CanvassLink.unit,
        CanvassLink.label,
        CanvassLink.until,
    )
    revoked_at = func.coalesce(DeviceSession.revoked_at, CanvassLink.revoked_at)
    state = case(
        (revoked_at.is_not(None), "revoked"), (CanvassLink.until <= now, "ended"), else_="open"
    )
    # List recently ended volunteer phones too, so that an officer can still void their reports.
    recent_condition = func.coalesce(revoked_at, CanvassLink.until) > now - LATE_REPORT_PERIOD
    statement = (
        select(*columns, *link_columns, state.label("state"))
        .join(CanvassLink, CanvassLink.id == DeviceSession.link_id)
        .where(subtree_condition(CanvassLink.unit, tree, query.unit))
        .where(recent_condition)
    )
    if query.link_id is None:
        statement = _once_per_phone(statement, revoked_at)
    else:
        statement = statement.add_columns(DeviceSession.used_at).where(
            CanvassLink.id == query.link_id
        )
    rows = page_of_rows(session, statement, (DeviceSession.opened_at, DeviceSession.id), query)
    return Page([from_attributes(DeviceResponse, row) for row in rows.items], rows.next)


def _once_per_phone(
    sessions: Select[*tuple[Any, ...]], revoked_at: ColumnElement[datetime]
) -> Select[*tuple[Any, ...]]:
    """Keep the session that gives each phone access the longest, and add the phone's last use."""
    order = (
        revoked_at.is_not(None),
        func.coalesce(revoked_at, CanvassLink.until).desc(),
        DeviceSession.opened_at.desc(),
        DeviceSession.id,
    )
    ranked = sessions.with_only_columns(
        DeviceSession.id,
        func.row_number().over(partition_by=DeviceSession.subject, order_by=order).label("rank"),
        func.max(DeviceSession.used_at).over(partition_by=DeviceSession.subject).label("used_at"),
    ).subquery()
    first_condition = (ranked.c.id == DeviceSession.id) & (ranked.c.rank == 1)
    return sessions.join(ranked, first_condition).add_columns(ranked.c.used_at)


def revoke_device(session: Session, device: DeviceSession, link: CanvassLink) -> None:
    """Withdraw the phone that has this session. Do not lock its link first.

    If the session is revoked already, nothing changes, so the phone keeps what it has got since.
    """
    if device.revoked_at is None and link.revoked_at is None:
        _withdraw_phones(session, link, DeviceSession.subject == device.subject)


def revoke_link(session: Session, link: CanvassLink) -> None:
    """Revoke a link, and withdraw the phones that have access through it. Do not lock it first."""
    if link.revoked_at is None:
        has_access_condition = and_(
            DeviceSession.link_id == link.id, DeviceSession.revoked_at.is_(None)
        )
        _withdraw_phones(session, link, has_access_condition)
        link.revoked_at = link.revoked_at or clock.now()


def _withdraw_phones(session: Session, link: CanvassLink, condition: ColumnElement[bool]) -> None:
    """Revoke every session, on any link, of the phones that have a session meeting `condition`.

    That includes the browsers that are paired with them. Their links stop admitting new devices,
    because whoever has a phone could otherwise open the same link with a new device id.
    """
    subjects = select(DeviceSession.subject).where(condition).correlate(None)
    # A browser has two subjects if it had opened a link of its own before it was paired.
    browsers = select(DeviceSession.device_id).where(DeviceSession.subject.in_(subjects))
    of_phones_condition = and_(
        DeviceSession.device_id.in_(browsers.correlate(None)), DeviceSession.revoked_at.is_(None)
    )
    link_ids = select(DeviceSession.link_id).where(of_phones_condition)
    links = select(CanvassLink).where(CanvassLink.id.in_(link_ids) | (CanvassLink.id == link.id))
    locking = links.order_by(CanvassLink.id).with_for_update()
    now = clock.now()
    for opened_link in session.scalars(locking.execution_options(populate_existing=True)).all():
        opened_link.closed_at = opened_link.closed_at or now
    session.execute(update(DeviceSession).where(of_phones_condition).values(revoked_at=now))

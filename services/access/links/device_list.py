"""The officers' list of the devices that have opened canvass links, and revoking a device's access.

A device is one browser on a volunteer's phone, and has a DeviceSession for each link that it has
opened. Devices that were paired with a code share one `subject`, and count as one volunteer.
"""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import and_, case, func, select, update
from sqlalchemy.orm import Session

from infra.database.paging import Page, page_of_rows
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.access.links.canvasses import CanvassLink
from services.access.links.phones import (
    LATE_REPORT_PERIOD,
    DeviceSession,
)


@dataclass(frozen=True, kw_only=True)
class DevicesQuery(UnitPageQuery):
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
    """Return the subjects of the phones that opened these links, except withdrawn phones."""
    query = select(DeviceSession.subject).where(
        DeviceSession.link_id.in_([link.id for link in links]), DeviceSession.revoked_at.is_(None)
    )
    return sorted(session.scalars(query.distinct()))


def list_devices(session: Session, tree: Tree, query: DevicesQuery) -> Page[DeviceResponse]:
    """Return a page of the devices in a unit and its descendants, latest sign-in first."""
    now = clock.now()
    columns = (
        DeviceSession.id,
        DeviceSession.subject,
        DeviceSession.opened_at,
        DeviceSession.used_at,
    )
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
    if query.link_id is not None:
        statement = statement.where(CanvassLink.id == query.link_id)
    rows = page_of_rows(session, statement, (DeviceSession.opened_at, DeviceSession.id), query)
    return Page([from_attributes(DeviceResponse, row) for row in rows.items], rows.next)


def revoke_device(session: Session, device: DeviceSession, link: CanvassLink) -> None:
    """Revoke a device's access.

    Browsers that share the device's session through a code are signed out too.

    The link that the device signed in with stops accepting new devices. Otherwise the user could
    sign in again with a new device id.
    """
    same_phone_condition = and_(
        DeviceSession.link_id == link.id, DeviceSession.subject == device.subject
    )
    browsers = update(DeviceSession).where(same_phone_condition, DeviceSession.revoked_at.is_(None))
    session.execute(browsers.values(revoked_at=clock.now()))
    # Lower the link's limit on devices to the number that have opened it. A limit is at least 1.
    link.devices = max(link.opened, 1)

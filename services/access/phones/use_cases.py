from datetime import timedelta
from uuid import UUID, uuid4

from sqlalchemy import case, func, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page_of_rows
from infra.database.queries import get_row, is_within
from infra.errors import Conflict, Forbidden, Unauthorized
from infra.ids import new_id
from infra.organisation.tree import Tree
from infra.security.url_keys import digest, new_key
from infra.validation.schema import from_attributes
from services.access.browsers.cookies import Cookie
from services.access.links.models import Link
from services.access.links.use_cases import find_link
from services.access.phones.codes import LENGTH, use_code
from services.access.phones.models import DeviceSession
from services.access.phones.schemas import DeviceResponse, DevicesQuery, SessionResponse

COOKIE = Cookie("samtal_phone")

LATE_REPORTS = timedelta(days=7)
"""How long a device may still send queued reports after its session ends."""

MAX_BROWSERS = 3
"""The maximum number of browsers that can share one session by using codes."""

SESSIONS = select(DeviceSession, Link).join(Link, Link.id == DeviceSession.link_id)
WITHDRAWN = "The access of this device was withdrawn. Ask for a new link."


def open_session(session: Session, key: str, device_id: UUID) -> tuple[DeviceSession, Link, str]:
    """Start a session on a device, using a link's key or a code from another device.

    Returns the device session, the link and the secret for the session cookie. If the device
    already has a session for the link, that session is reused with a new secret.
    """
    if len(key) != LENGTH:
        link = find_link(session, key, lock=True)
        device, secret = join_link(session, link, device_id)
        return device, link, secret
    code = use_code(session, key, device_id)
    link = get_row(session, Link, code.link_id, lock=True)
    link.check_valid()
    known = session.get(DeviceSession, (device_id, link.id))
    if known is None:
        _check_browsers(session, link, code.subject)
    device = known or _new_device(link, device_id, code.subject)
    return device, link, _renew_secret(session, device)


def join_link(session: Session, link: Link, device_id: UUID) -> tuple[DeviceSession, str]:
    """Return the device's session for a link that the caller has locked, and its new secret."""
    device = session.get(DeviceSession, (device_id, link.id))
    if device is None:
        link.open()
        device = _new_device(link, device_id, _subject_of(session, device_id))
    return device, _renew_secret(session, device)


def _new_device(link: Link, device_id: UUID, subject: str) -> DeviceSession:
    return DeviceSession(
        id=new_id(), device_id=device_id, link_id=link.id, subject=subject, opened_at=clock.now()
    )


def _renew_secret(session: Session, device: DeviceSession) -> str:
    secret, device.used_at = new_key(), clock.now()
    device.digest = digest(secret)
    session.add(device)
    return secret


def _check_browsers(session: Session, link: Link, subject: str) -> None:
    """Raise Conflict if the user may not sign in on one more browser with a code.

    That is the case if the user's access was revoked, or if MAX_BROWSERS is reached. The limit
    stops a user from sharing access with many people.
    """
    query = select(DeviceSession).filter_by(link_id=link.id, subject=subject)
    browsers = session.scalars(query).all()
    if any(browser.revoked_at for browser in browsers):
        raise Conflict(WITHDRAWN)
    if len(browsers) >= MAX_BROWSERS:
        raise Conflict("The link is open in too many browsers. Ask for a new one.")


def _subject_of(session: Session, device_id: UUID) -> str:
    """Return the token subject of a device, which keeps one random id for all its links."""
    query = select(DeviceSession.subject).filter_by(device_id=device_id)
    return session.scalar(query.limit(1)) or str(uuid4())


def describe(tree: Tree, device: DeviceSession, link: Link) -> SessionResponse:
    """Build the response that describes a session's unit and expiry."""
    unit = tree.check_known(link.unit)
    return SessionResponse(
        unit=link.unit,
        unit_name=unit.name,
        unit_kind=unit.kind,
        until=link.until,
        subject=device.subject,
        activity_id=link.activity_id,
    )


def get_session(session: Session, secret: str) -> tuple[DeviceSession, Link]:
    """Return the session and link for a cookie secret.

    Raises Unauthorized if the session is unknown or expired, and Forbidden if it was revoked.
    Sessions have a grace period for late reports.
    """
    query = SESSIONS.where(DeviceSession.digest == digest(secret))
    row = session.execute(query).one_or_none()
    if row is None or row.Link.until + LATE_REPORTS <= clock.now():
        raise Unauthorized("This device is not signed in. Open a new link.")
    device, link = row
    if device.revoked_at is not None or link.revoked_at is not None:
        refusal = Forbidden(WITHDRAWN)
        refusal.headers["Clear-Site-Data"] = '"storage"'
        raise refusal
    return row


def list_devices(session: Session, tree: Tree, query: DevicesQuery) -> Page[DeviceResponse]:
    """Return a page of the devices in a unit and its descendants, latest sign-in first."""
    device, now = DeviceSession, clock.now()
    columns = (device.id, device.subject, device.opened_at, device.used_at)
    of_link = (Link.id.label("link_id"), Link.unit, Link.label, Link.until)
    revoked_at = func.coalesce(device.revoked_at, Link.revoked_at)
    state = case((revoked_at.is_not(None), "revoked"), (Link.until <= now, "ended"), else_="open")
    # List recently ended volunteer phones too, so that an officer can still void their reports.
    is_recent = func.coalesce(revoked_at, Link.until) > now - LATE_REPORTS
    statement = (
        select(*columns, *of_link, state.label("state"))
        .join(Link, Link.id == device.link_id)
        .where(is_within(Link.unit, tree, query.unit))
        .where(is_recent)
    )
    if query.link_id is not None:
        statement = statement.where(Link.id == query.link_id)
    rows = page_of_rows(session, statement, (device.opened_at, device.id), query)
    return Page([from_attributes(DeviceResponse, row) for row in rows.items], rows.next)


def revoke_device(session: Session, device: DeviceSession, link: Link) -> None:
    """Revoke a device's access.

    Browsers that share the device's session through a code are signed out too.

    The link that the device signed in with stops accepting new devices. Otherwise the user could
    sign in again with a new device id.
    """
    is_same = (DeviceSession.link_id == link.id) & (DeviceSession.subject == device.subject)
    browsers = update(DeviceSession).where(is_same, DeviceSession.revoked_at.is_(None))
    session.execute(browsers.values(revoked_at=clock.now()))
    link.devices = max(link.opened, 1)


def close_session(session: Session, secret: str) -> None:
    """Invalidate the session cookie.

    The session row is kept, because reports refer to the session's `subject`.
    """
    device = update(DeviceSession).where(DeviceSession.digest == digest(secret))
    session.execute(device.values(digest=digest(new_key())))

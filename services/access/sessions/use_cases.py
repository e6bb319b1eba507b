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
from infra.security.auth import Caller
from infra.security.url_keys import digest, new_key
from infra.validation.schema import from_attributes
from services.access.links.models import Link
from services.access.links.use_cases import close_created_links, find_link, gives_access
from services.access.posts.models import Post
from services.access.sessions.codes import LENGTH, use_code
from services.access.sessions.models import DeviceSession
from services.access.sessions.schemas import DeviceResponse, DevicesQuery, SessionResponse

LATE_REPORTS = timedelta(days=7)
"""How long a device may still send queued reports after its session ends."""

MAX_IDLE = timedelta(days=7)
"""The idle timeout after which an officer needs a new link or code."""

MAX_BROWSERS = 3
"""The maximum number of browsers that can share one session by using codes."""

SESSIONS = select(DeviceSession, Link).join(Link, Link.id == DeviceSession.link_id)
WITHDRAWN = "The access of this device was withdrawn. Ask for a new link."


def open_session(session: Session, key: str, device_id: UUID) -> tuple[DeviceSession, Link, str]:
    """Start a session on a device, using a link's key or a code from another device.

    Returns the device session, the link and the secret for the session cookie. If the device
    already has a session for the link, that session is reused with a new secret.
    """
    if len(key) == LENGTH:
        code = use_code(session, key, device_id)
        link, subject = get_row(session, Link, code.link_id, lock=True), code.subject
        link.check_valid()
    else:
        link = find_link(session, key, lock=True)
        subject = _subject_of(session, link, device_id)
    device = session.get(DeviceSession, (device_id, link.id))
    if device is None:
        if len(key) == LENGTH:
            _check_browsers(session, link, subject)
        else:
            link.open()
        device = DeviceSession(
            id=new_id(),
            device_id=device_id,
            link_id=link.id,
            subject=subject,
            opened_at=clock.now(),
        )
        session.add(device)
    secret, device.used_at = new_key(), clock.now()
    device.digest = digest(secret)
    return device, link, secret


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


def _subject_of(session: Session, link: Link, device_id: UUID) -> str:
    """Return the token subject for a device that opens this link.

    For an officer link, the subject is the officer's member id. For all other links, the device
    gets one random id and keeps using it.
    """
    if link.assignment_id is not None:
        return str(session.get_one(Post, link.assignment_id).member_id)
    query = (
        select(DeviceSession.subject)
        .join(Link, Link.id == DeviceSession.link_id)
        .where(DeviceSession.device_id == device_id, Link.assignment_id.is_(None))
    )
    return session.scalar(query.limit(1)) or str(uuid4())


def describe(tree: Tree, device: DeviceSession, link: Link) -> SessionResponse:
    """Build the response that describes a session's role, unit and expiry."""
    unit = tree.check_known(link.unit)
    return SessionResponse(
        role=link.role,
        unit=link.unit,
        unit_name=unit.name,
        unit_kind=unit.kind,
        until=link.until,
        subject=device.subject,
        activity_id=link.activity_id,
    )


def get_session(session: Session, secret: str | None) -> tuple[DeviceSession, Link]:
    """Return the session and link for a cookie secret.

    Raises Unauthorized if the session is unknown or expired, and Forbidden if it was revoked.
    Volunteer sessions have a grace period for late reports.
    """
    query = SESSIONS.where(DeviceSession.digest == digest(secret or ""))
    row = session.execute(query).one_or_none()
    if row is None or _is_over(*row):
        raise Unauthorized("This device is not signed in. Open a new link.")
    device, link = row
    if device.revoked_at is not None or link.is_revoked:
        refusal = Forbidden(WITHDRAWN)
        refusal.headers["Clear-Site-Data"] = '"storage"'
        raise refusal
    return row


def check_caller(session: Session, caller: Caller, *, lock: bool = False) -> None:
    """Raise Forbidden if the caller's device session has expired or been revoked.

    Pass `lock=True` when the caller is creating a link. A concurrent revocation of the session then
    waits for this transaction, and so also disables the new link.
    """
    if caller.session is None:
        return
    query = SESSIONS.where(DeviceSession.id == caller.session.id)
    row = session.execute(query.with_for_update() if lock else query).one_or_none()
    if row is None or row.DeviceSession.revoked_at or row.Link.state in ("ended", "revoked"):
        raise Forbidden("Your access has ended or was withdrawn. Ask for a new link.")


def _is_over(device: DeviceSession, link: Link) -> bool:
    now = clock.now()
    if link.role == "volunteer":
        return link.until + LATE_REPORTS <= now
    return link.until <= now or device.used_at + MAX_IDLE <= now


def list_devices(session: Session, tree: Tree, query: DevicesQuery) -> Page[DeviceResponse]:
    """Return a page of the devices in a unit and its descendants, latest sign-in first."""
    device, now = DeviceSession, clock.now()
    columns = (device.id, device.subject, device.opened_at, device.used_at)
    of_link = (Link.id.label("link_id"), Link.role, Link.unit, Link.label, Link.until)
    revoked_at = func.coalesce(device.revoked_at, Link.revoked_at)
    state = case((revoked_at.is_not(None), "revoked"), (Link.until <= now, "ended"), else_="open")
    has_access = device.revoked_at.is_(None) & gives_access()
    # List recently ended volunteer phones too, so that an officer can still void their reports.
    is_recent = func.coalesce(revoked_at, Link.until) > now - LATE_REPORTS
    statement = (
        select(*columns, *of_link, state.label("state"))
        .join(Link, Link.id == device.link_id)
        .where(is_within(Link.unit, tree, query.unit))
        .where(has_access | ((Link.role == "volunteer") & is_recent))
    )
    if query.link_id is not None:
        statement = statement.where(Link.id == query.link_id)
    if query.role is not None:
        statement = statement.where(Link.role == query.role)
    rows = page_of_rows(session, statement, (device.opened_at, device.id), query)
    return Page([from_attributes(DeviceResponse, row) for row in rows.items], rows.next)


def revoke_device(session: Session, device: DeviceSession, link: Link) -> None:
    """Revoke a device's access.

    Browsers that share the device's session through a code are signed out too. Links created from
    the device are disabled.

    The link that the device signed in with stops accepting new devices. Otherwise the user could
    sign in again with a new device id.
    """
    is_same = (DeviceSession.link_id == link.id) & (DeviceSession.subject == device.subject)
    browsers = update(DeviceSession).where(is_same, DeviceSession.revoked_at.is_(None))
    session.execute(browsers.values(revoked_at=clock.now()))
    link.devices = max(link.opened, 1)
    close_created_links(session, is_same)


def close_session(session: Session, secret: str | None) -> None:
    """Invalidate the session cookie.

    The session row is kept, because the access log refers to the session's `subject`.
    """
    if secret is not None:
        device = update(DeviceSession).where(DeviceSession.digest == digest(secret))
        session.execute(device.values(digest=digest(new_key())))

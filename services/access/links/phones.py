"""The sessions of phones that have opened a canvass link.

Each browser that opens a link gets a DeviceSession. The code calls such a browser a device. A
volunteer can continue in another browser by typing a pairing code from the first. The two devices
then have a session each, but share one `subject`, so their reports count as one volunteer's.

A parameter called `session` is always the database session, and a DeviceSession is a `device`.
"""

from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated
from uuid import UUID, uuid4

from sqlalchemy import LargeBinary, String, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, Forbidden, Unauthorized
from infra.core.ids import new_id
from infra.database import Base, UtcDateTime
from infra.database.queries import get_row
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest, new_token
from infra.validation.fields import Text
from services.access.links.canvasses import CanvassLink, DeviceRequest, find_link
from services.access.links.pairing_codes import is_pairing_code, use_code
from services.access.sessions.browsers import Cookie
from services.access.sessions.limits import Limit


class DeviceSession(Base):
    """The session of a phone that opened a canvass link.

    The unit and expiry come from the link. Only the hash of the session cookie is stored.

    `device_id` is chosen by the phone and kept secret. `subject` is the random id that identifies
    the phone in its access tokens.
    """

    __tablename__ = "device_session"

    # The id by which officers list and revoke the session, since `device_id` is a secret.
    id: Mapped[UUID]
    device_id: Mapped[UUID] = mapped_column(primary_key=True)
    link_id: Mapped[UUID] = mapped_column(primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    subject: Mapped[str] = mapped_column(String(64))
    opened_at: Mapped[datetime] = mapped_column(UtcDateTime)
    used_at: Mapped[datetime] = mapped_column(UtcDateTime)
    revoked_at: Mapped[datetime | None] = mapped_column(UtcDateTime)


@dataclass(frozen=True, kw_only=True)
class SessionRequest(DeviceRequest):
    """A request to start a session. `token` is a link's token or a code from another device."""


@dataclass(frozen=True, kw_only=True)
class SessionResponse:
    """A session's unit and expiry. `subject` is a stable id for the device."""

    unit: str
    unit_name: str
    unit_kind: str
    until: datetime
    subject: str
    activity_id: UUID | None
    campaign_id: UUID | None


@dataclass(frozen=True, kw_only=True)
class TokenResponse(SessionResponse):
    """An access token that is valid for ten minutes, and the server's current time.

    If `ended` is true, the phone's session has expired. The token then only allows sending
    door-knocking reports that were made before the session expired.
    """

    token: Annotated[str, Text(max_length=8000)]
    now: datetime
    ended: bool


COOKIE = Cookie("samtal_phone")

LATE_REPORT_PERIOD = timedelta(days=7)
"""How long a device may still send queued reports after its session ends."""

MAX_BROWSERS = 3
"""The maximum number of browsers that can share one volunteer's session through pairing codes."""

PHONE_LIMIT = Limit("phones of a member", 3, timedelta(hours=12))
"""Limits a member's phones, because campaign's limits on reports apply to each phone."""

WITHDRAWN = "The access of this device was withdrawn. Ask for a new link."


def open_session(
    session: Session, token: str, device_id: UUID
) -> tuple[DeviceSession, CanvassLink, str]:
    """Start a session on a device, using a link's token or a code from another device.

    Returns the device session, the link and the secret for the session cookie. If the device
    already has a session for the link, that session is reused with a new secret.
    """
    if is_pairing_code(token):
        return _pair_device(session, token, device_id)
    link = find_link(session, token, lock=True)
    device, secret = join_link(session, link, device_id)
    return device, link, secret


def _pair_device(
    session: Session, typed_code: str, device_id: UUID
) -> tuple[DeviceSession, CanvassLink, str]:
    """Sign a device in as the volunteer who created a pairing code."""
    code = use_code(session, typed_code, device_id)
    link = get_row(session, CanvassLink, code.link_id, lock=True)
    link.check_valid()
    known = session.get(DeviceSession, (device_id, link.id))
    if known is None:
        _check_may_pair(session, link, code.subject)
    device = known or _new_device(link, device_id, code.subject)
    return device, link, _store_new_cookie_secret(session, device)


def join_link(session: Session, link: CanvassLink, device_id: UUID) -> tuple[DeviceSession, str]:
    """Sign a device in with a link, and return its session and cookie secret. Lock `link` first.

    A device that has used the link before always gets a new cookie. If its access has been revoked
    or has expired, `get_session` refuses that cookie.
    """
    device = session.get(DeviceSession, (device_id, link.id))
    if device is None:
        link.admit_device()
        device = _new_device(link, device_id, _subject_of(session, device_id))
    return device, _store_new_cookie_secret(session, device)


def _new_device(link: CanvassLink, device_id: UUID, subject: str) -> DeviceSession:
    return DeviceSession(
        id=new_id(), device_id=device_id, link_id=link.id, subject=subject, opened_at=clock.now()
    )


def _store_new_cookie_secret(session: Session, device: DeviceSession) -> str:
    secret = new_token()
    device.used_at = clock.now()
    device.digest = digest(secret)
    session.add(device)
    return secret


def _check_may_pair(session: Session, link: CanvassLink, subject: str) -> None:
    """Raise Conflict if a volunteer may not pair another browser with their session.

    That is the case if the volunteer's access was revoked, or if they have MAX_BROWSERS already.
    The limit stops a volunteer from sharing access with many people.
    """
    query = select(DeviceSession).filter_by(link_id=link.id, subject=subject)
    browsers = session.scalars(query).all()
    if any(browser.revoked_at for browser in browsers):
        raise Conflict("canvass_link_revoked", WITHDRAWN)
    if len(browsers) >= MAX_BROWSERS:
        raise Conflict(
            "canvass_link_full", "The link is open in too many browsers. Ask for a new one."
        )


def _subject_of(session: Session, device_id: UUID) -> str:
    """Return the random id that names a device in access tokens, whichever link it opened."""
    query = select(DeviceSession.subject).filter_by(device_id=device_id)
    return session.scalar(query.limit(1)) or str(uuid4())


def describe_session(tree: Tree, device: DeviceSession, link: CanvassLink) -> SessionResponse:
    unit = tree.check_known(link.unit)
    return SessionResponse(
        unit=link.unit,
        unit_name=unit.name,
        unit_kind=unit.kind,
        until=link.until,
        subject=device.subject,
        activity_id=link.activity_id,
        campaign_id=link.campaign_id,
    )


def get_session(session: Session, secret: str) -> tuple[DeviceSession, CanvassLink]:
    """Return the session and link for a cookie secret.

    Raises Unauthorized if the session is unknown or expired, and Forbidden if it was revoked.
    A session is still returned for LATE_REPORT_PERIOD after its link has expired.
    """
    query = (
        select(DeviceSession, CanvassLink)
        .join(CanvassLink, CanvassLink.id == DeviceSession.link_id)
        .where(DeviceSession.digest == digest(secret))
    )
    row = session.execute(query).one_or_none()
    if row is None or row.CanvassLink.until + LATE_REPORT_PERIOD <= clock.now():
        raise Unauthorized("This device is not signed in. Open a new link.")
    device, link = row
    if device.revoked_at is not None or link.revoked_at is not None:
        refusal = Forbidden(WITHDRAWN, code="access_ended")
        # This header makes the browser delete what the page has stored on the device.
        refusal.headers["Clear-Site-Data"] = '"storage"'
        raise refusal
    return row


def close_session(session: Session, secret: str) -> None:
    """Invalidate the session cookie, by storing the hash of a new secret that nobody is given.

    The session row is kept, because reports refer to the session's `subject`.
    """
    statement = update(DeviceSession).where(DeviceSession.digest == digest(secret))
    session.execute(statement.values(digest=digest(new_token())))

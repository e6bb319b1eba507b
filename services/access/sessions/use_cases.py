"""Opens, finds and revokes members' sessions, and checks that a token's session is still valid.

Every way of signing in ends in a Proof, from which `open_session` creates a session and a cookie.
The browser then exchanges the cookie for short-lived access tokens, each for one unit.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID, uuid4

from sqlalchemy import ColumnElement, and_, delete, exists, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.config import Config
from infra.core.errors import Forbidden, Unauthorized
from infra.database import advisory_lock_by_hash
from infra.database.clock_leaps import misdated_condition
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.security.link_tokens import digest, new_token
from services.access.roles.holders import KnownRole, grant_covers_unit
from services.access.sessions.browsers import BrowserHeaders, Cookie, describe_device
from services.access.sessions.models import Method, PersonSession

COOKIE = Cookie("samtal_session")
NOT_SIGNED_IN = "You are not signed in. Sign in again."


@dataclass(frozen=True)
class Proof:
    """The result of authenticating a member."""

    member_id: UUID
    method: Method
    reach: str | None = None
    """The session grants the member's roles in this unit and below. With None, it grants none."""
    passkey_id: UUID | None = None
    is_own_device: bool = False
    opened_at: datetime | None = None
    """The time to record as the session's start, by default now."""


def lock_member(session: Session, member_id: UUID) -> None:
    """Take an advisory lock, so that a new passkey or session cannot race with its revocation."""
    # A lock's key is a 64-bit number, so the random end of the id stands for the member.
    advisory_lock_by_hash(session, member_id.bytes[-7:])


def after_restore_condition(created_at: InstrumentedAttribute[datetime]) -> ColumnElement[bool]:
    """SQL condition: the row was created after the last restore from backup, if there was one.

    Older credentials are not trusted, because they may have been revoked after the backup was made.
    Nor are those that a wrong clock has dated ahead, which would outlive both restores and expiry.
    """
    return ~exists().where(FeedHead.restored_at >= created_at) & ~misdated_condition(created_at)


def open_condition() -> ColumnElement[bool]:
    """SQL condition: a session is still valid.

    `ends_at` is when the session ends unless it is used again. Each use can postpone it, but never
    beyond `expires_at`, which is fixed from the start.
    """
    return (PersonSession.ends_at > clock.now()) & after_restore_condition(PersonSession.opened_at)


def open_session(
    session: Session, settings: Config, headers: BrowserHeaders, proof: Proof
) -> dict[str, str]:
    """Sign a member in, ending any earlier session in the browser. Returns the cookie header."""
    end_browser_session(session, settings, headers)
    secret = new_token()
    now = clock.now()
    opened = PersonSession(id=uuid4(), digest=digest(secret), **vars(proof))
    opened.opened_at = proof.opened_at or now
    opened.device = describe_device(headers.user_agent)
    opened.use(now)  # Sets `used_at` and `ends_at`.
    session.add(opened)
    return COOKIE.header(settings, secret, opened.expires_at)


def revoke_sessions(session: Session, *where: ColumnElement[bool]) -> None:
    session.execute(delete(PersonSession).where(*where))


def end_browser_session(session: Session, settings: Config, headers: BrowserHeaders) -> None:
    revoke_sessions(session, PersonSession.digest == digest(COOKIE.read(settings, headers)))


def find_session(session: Session, settings: Config, headers: BrowserHeaders) -> PersonSession:
    """Lock and return the browser's session. Raises Unauthorized if it has none."""
    cookie_condition = PersonSession.digest == digest(COOKIE.read(settings, headers))
    own = session.scalar(
        select(PersonSession).where(cookie_condition, open_condition()).with_for_update()
    )
    if own is None or (own.method == "demo" and not settings.is_demo):
        raise Unauthorized(NOT_SIGNED_IN)
    return own


def choose_unit(
    tree: Tree, reach: str | None, roles: Sequence[KnownRole], requested: str | None
) -> str | None:
    """Choose the unit for a member's access token, among the units where they hold a role.

    This is the nearest one at or above `requested`, or else the highest. Only units within `reach`
    are considered, and None is returned if there is none. `roles` must list the highest unit first,
    as `held_roles` does.

    For example, Anna has roles in the district `skane` and in its branch `1280`. If she asks for
    `1280`, she gets it. If she asks for the district's branch `1281`, or for no unit, she gets
    `skane`.
    """
    highest_first = [
        held_role.unit for held_role in roles if grant_covers_unit(tree, reach, held_role.unit)
    ]
    requested_and_above = tree.path(requested) if requested else ()
    for unit in requested_and_above:
        if unit in highest_first:
            return unit
    return highest_first[0] if highest_first else None


def check_caller(session: Session, caller: Caller) -> None:
    """Raise Forbidden if a person's session or role has ended since their token was signed."""
    if caller.person is None:
        return
    person = caller.person
    own_session_condition = and_(
        PersonSession.id == person.session_id, PersonSession.member_id == person.member_id
    )
    roles = select(KnownRole.role).filter_by(member_id=person.member_id, unit=caller.unit)
    is_holder = set(person.roles) <= set(session.scalars(roles.where(KnownRole.held_condition())))
    signed_in_condition = exists().where(own_session_condition, open_condition())
    if not is_holder or not session.scalar(select(signed_in_condition)):
        raise Forbidden("Your session or your role has ended. Sign in again.", code="access_ended")

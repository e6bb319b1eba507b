"""Tells a wrong clock from time that has really passed, so that a wrong clock destroys nothing.

Each database stores a trusted time, which follows the clock while the service runs. If the clock is
more than MAX_LEAP ahead of it, the clock has leapt, and the service's jobs wait (see `Timer`). A
leap ends when the clock is put right, when the service has run for HOLD with the new time, or when
the operator runs `samtal confirm-clock`. For example, with the trusted time 1 March 2027:

    2 March 2027      The machine was off for a day. The clock is trusted at once.
    2 April 2027      A leap. The jobs wait.
    3 March 2027      The clock has been put right, and the jobs run.
    2 October 2028    A leap, although the clock is right. The jobs wait.
    5 October 2028    The new time has held, so it is trusted, and the jobs run.

A clock that goes back makes nothing expire, so no job waits. But the trusted time follows it only
after HOLD, or else putting that clock right would look like a leap.
"""

from datetime import datetime, timedelta

from sqlalchemy import ColumnElement, case, column, exists, false, select, table, update
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.database.columns import Base, UtcDateTime
from infra.database.engine import BACKGROUND, UNCHANGED, Database
from infra.localisation import clock

MAX_LEAP = timedelta(days=2)
"""The longest stop after which the clock is trusted at once.

It is far shorter than the waits in which a mistake can be undone, such as an erasure's 14 days.
"""

HOLD = timedelta(days=3)
"""For how long a service must run with a doubted clock. It lasts an operator's weekend off."""

MAX_STEP = timedelta(hours=2)
"""The longest time between two readings of the clock by a service that keeps running.

Every service has an hourly job, and replicas' clocks differ by less than this.
"""

RENEW_TRUST_AFTER = timedelta(hours=1)
RENEW_DOUBT_AFTER = timedelta(minutes=1)

Instant = InstrumentedAttribute[datetime] | InstrumentedAttribute[datetime | None]

_FEED_HEAD = table("feed_head", column("restored_at", UtcDateTime))


class TrustedTime(Base):
    """A single row, which all replicas share."""

    __tablename__ = "trusted_time"

    id: Mapped[int] = mapped_column(primary_key=True)
    trusted_at: Mapped[datetime] = mapped_column(UtcDateTime)
    # The latest reading of a doubted clock, and for how long the service has run with that clock.
    doubted_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    held_seconds: Mapped[int]

    def has_leapt(self, now: datetime) -> bool:
        return now - self.trusted_at > MAX_LEAP

    def is_doubted(self, now: datetime) -> bool:
        """Whether the clock has leapt or gone back."""
        return self.has_leapt(now) or now < self.trusted_at - MAX_STEP

    @property
    def hold_left(self) -> timedelta:
        return HOLD - timedelta(seconds=self.held_seconds)


def read(session: Session) -> TrustedTime:
    return session.scalars(select(TrustedTime)).one()


def watch_clock(database: Database) -> TrustedTime:
    """Bring the trusted time up to date with this process's clock, and return it."""
    with database.read_only() as session:
        stored = read(session)
    if _is_up_to_date(stored, clock.now()):
        return stored
    with database.transaction() as session:
        # This bookkeeping must not count as a write, or an idle service would keep polling.
        session.info[BACKGROUND] = True
        session.info[UNCHANGED] = True
        stored = session.scalars(select(TrustedTime).with_for_update()).one()
        now = clock.now()
        if stored.is_doubted(now):
            _count_held_time(stored, now)
            if stored.hold_left <= timedelta():
                trust(session, now)
        else:
            # A replica with a right clock thus keeps one with a wrong clock from being trusted.
            trust(session, max(now, stored.trusted_at))
    return stored


def trust(session: Session, instant: datetime) -> None:
    # The length of a hold that ends now stays until the next renewal, for `time_held`.
    held_seconds = case((TrustedTime.doubted_at.is_(None), 0), else_=TrustedTime.held_seconds)
    values = {"trusted_at": instant, "doubted_at": None, "held_seconds": held_seconds}
    session.execute(update(TrustedTime).values(values))
    # A restore under a wrong clock would otherwise stop all sign-ins and mail until that day.
    misdated_restore = _FEED_HEAD.c.restored_at > instant + clock.MAX_AHEAD
    session.execute(update(_FEED_HEAD).where(misdated_restore).values(restored_at=instant))


def time_held(session: Session) -> timedelta:
    """Return for how long the jobs have waited, during a hold and for an hour after it.

    Leave this out of the age of work that has waited, or the hold itself could make it expire.
    """
    return timedelta(seconds=read(session).held_seconds)


def trusted_now(session: Session) -> datetime:
    """Return the time by which a request may delete something. It stands still during a leap."""
    stored = read(session)
    now = clock.now()
    return stored.trusted_at if stored.has_leapt(now) else now


def before_leap_condition(session: Session, instant: Instant) -> ColumnElement[bool]:
    """SQL condition: the clock has leapt, and the instant is from before that leap."""
    stored = read(session)
    if not stored.has_leapt(clock.now()):
        return false()
    # Whatever was dated since the leap is later than this, and a retry from before it is earlier.
    return instant <= stored.trusted_at + MAX_LEAP


def misdated_condition(instant: Instant) -> ColumnElement[bool]:
    """SQL condition: the instant was stored by a clock that ran ahead, and has been put right.

    Use it for a retry, a lease or a short expiry, which would otherwise last until the wrong day.
    """
    now = clock.now()
    has_gone_back = exists().where(TrustedTime.trusted_at > now + MAX_STEP)
    return (instant > now + clock.MAX_AHEAD) & ~has_gone_back


def due_condition(instant: Instant) -> ColumnElement[bool]:
    """SQL condition: the time for a retry, or the end of a lease, has come or is misdated."""
    return (instant <= clock.now()) | misdated_condition(instant)


def _is_up_to_date(stored: TrustedTime, now: datetime) -> bool:
    if stored.doubted_at is None:
        return not stored.is_doubted(now) and now < stored.trusted_at + RENEW_TRUST_AFTER
    return stored.is_doubted(now) and -MAX_STEP <= now - stored.doubted_at < RENEW_DOUBT_AFTER


def _count_held_time(stored: TrustedTime, now: datetime) -> None:
    """Add the time since the last reading, unless the service was stopped or this is a new leap."""
    if stored.doubted_at is None or abs(now - stored.doubted_at) > MAX_LEAP:
        stored.held_seconds = 0
    elif timedelta() < now - stored.doubted_at <= MAX_STEP:
        stored.held_seconds += round((now - stored.doubted_at).total_seconds())
    stored.doubted_at = now

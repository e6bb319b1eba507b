"""The registry of PostgreSQL advisory locks, and the functions that take them."""

from enum import Enum, unique

from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.database.engine import ONLY_WRITER

TAKE_EXCLUSIVE = text("SELECT pg_advisory_xact_lock(:number)")
TAKE_SHARED = text("SELECT pg_advisory_xact_lock_shared(:number)")


@unique
class AdvisoryLock(Enum):
    """The number of each advisory lock. Two locks with the same number fail at import.

    Give a new lock any unused number. Never change a number, because old and new replicas run side
    by side during an upgrade and must wait for each other. `scripts/release` records the numbers.
    """

    # All services
    EVENT_HANDLING = 20270110
    MIGRATIONS = 20210321
    TOKEN_REVOCATIONS = 20261363
    # Access
    CONNECTIONS = 20266701
    KNOWN_ROLES = 20270105
    # Campaign
    HOST_OFFERS = 20270116
    MEMBER_MERGES = 20190906
    PROPOSALS = 20261288
    YEARLY_COUNTS = 20180909
    # Mail
    FEE_REMINDERS = 20270124
    MAIL_PREFERENCES = 20190907
    MAIL_RELAY = 1835100524
    # Membership
    ACTIVITY_COUNTS = 20191109
    APPLICATION_FORMS = 20261249
    COMMITMENT_FULFILMENTS = 20191231
    """Serialises recording and voiding that a unit has done one of its required tasks."""
    COMMITMENT_PUBLICATION = 20191110
    IDENTITIES = 20261226
    LAPSE_COUNTS = 20270102
    PARTY_CHAIRS = 20261227
    PRIVACY_NOTICE = 20180525
    PROSPECT_REGISTRATIONS = 20191114
    # Metrics
    COMMITMENT_COUNTS = 20190830
    OFFICER_COUNTS = 20181231
    PANEL_COUNTS = 20181201
    REBUILD = 20210322
    TARGETS = 20190831
    # Training
    COURSE_PREREQUISITES = 20191103


def advisory_lock(session: Session, lock: AdvisoryLock, *, shared: bool = False) -> None:
    """Take an advisory lock until the transaction ends.

    This does nothing where there is a single writer, as there always is on SQLite.
    """
    _take_lock(session, lock.value, shared=shared)


def advisory_lock_by_hash(session: Session, digest: bytes) -> None:
    """Take an advisory lock on one object, such as a member, until the transaction ends.

    `digest` identifies the object by seven or eight bytes of a hash or of a random id, so it is
    very unlikely to collide with a number in `AdvisoryLock`.
    """
    _take_lock(session, int.from_bytes(digest.rjust(8, b"\0"), signed=True), shared=False)


def _take_lock(session: Session, number: int, *, shared: bool) -> None:
    if session.get_bind().dialect.name == "postgresql" and not session.info.get(ONLY_WRITER):
        session.execute(TAKE_SHARED if shared else TAKE_EXCLUSIVE, {"number": number})

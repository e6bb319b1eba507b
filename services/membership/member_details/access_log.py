"""An append-only log of reads of personal data, with the reader, time and purpose.

Members can read their own entries, except those that are withheld. For example, head office looks
at two possible duplicates, in Malmö and in Lund. Their entries are withheld, since they would tell
each of the two that somebody with similar details is in the register.

The log also limits how much an officer can read. After MAX_PEOPLE_A_DAY people in one day,
`log_access` requires a recent use of the passkey, and a job tells the chairs.
"""

from collections.abc import Collection
from datetime import date, datetime
from uuid import UUID

from sqlalchemy import String, Text, false, func, insert, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, BigKey, UtcDateTime, insert_all
from infra.database.change_log import LOGS_READS, ActorMixin
from infra.database.paging import Page, page
from infra.localisation import clock
from infra.security import context
from infra.validation.query_strings import Paging

ACCESS_KINDS = (
    "read",
    "list",
    "export",
    "patch",
    "duplicate",
    "search",
    "mail",
    "history",
)
"""The kinds of access that are logged.

`duplicate` means that a duplicate check revealed to the caller that a person is or was a member.
`mail` means that the mail service read the address, in order to send a message.
"""


COUNTED_KINDS = ("read", "list", "search")
"""The kinds of access that count towards the daily limit, as does one person's export."""

MAX_PEOPLE_A_DAY = 500


def current_actor_columns() -> dict[str, str | None]:
    """Return the values of the `ActorMixin` columns, which say who makes the current request."""
    return actor_columns(context.current().caller or "")


def actor_columns(who: str) -> dict[str, str | None]:
    """Return the column values that record `who` as the actor in the current request."""
    about = context.current()
    # None marks a system. A member who acts without a role has the empty string.
    roles = None if about.person is None else " ".join(about.person.roles)
    return {"who": who, "who_roles": roles, "who_unit": about.unit or None}


class Access(ActorMixin, Base):
    """An entry in the access log.

    `what` is one of ACCESS_KINDS. `counted_on` is set if the entry counts towards a daily limit.
    The member does not see an entry that `is_withheld`, because it would reveal a similar record.
    """

    __tablename__ = "access_log"
    __table_args__ = ({"info": {LOGS_READS: True}},)

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    member_id: Mapped[UUID]
    at: Mapped[datetime] = mapped_column(UtcDateTime)
    purpose: Mapped[str] = mapped_column(String(200))
    what: Mapped[str] = mapped_column(String(10))
    counted_on: Mapped[date | None]
    is_withheld: Mapped[bool] = mapped_column(server_default=false())


class AccessLogGap(Base):
    """A period whose entries a restore has lost. A restore that lost none adds an empty period."""

    __tablename__ = "access_log_gap"

    ends_at: Mapped[datetime] = mapped_column(UtcDateTime, primary_key=True)
    starts_at: Mapped[datetime] = mapped_column(UtcDateTime)


class UncheckedReading(Base):
    """A queue entry that tells a job to check whether somebody read too many people's details.

    It is committed with the access log entries, so the job misses none, whatever the commit order.
    """

    __tablename__ = "unchecked_reading"
    __table_args__ = ({"info": {LOGS_READS: True}},)

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    who: Mapped[str] = mapped_column(Text)
    day: Mapped[date]


def log_access(
    session: Session,
    *,
    who: str,
    members: Collection[UUID],
    purpose: str,
    what: str,
    is_withheld: bool = False,
) -> None:
    """Write an access log entry for each of these members.

    Raises Forbidden if an officer is over the daily reading limit and must use their passkey again.
    """
    if not members:
        return
    now = clock.now()
    day = clock.day_of(now)
    common: dict[str, object] = {"at": now, "purpose": purpose, "what": what, **actor_columns(who)}
    common["is_withheld"] = is_withheld
    is_counted = _counts_towards_limit(who, what, len(members))
    if is_counted:
        common["counted_on"] = day
        session.execute(insert(UncheckedReading).values(who=who, day=day))
    insert_all(session, Access, [{"member_id": member_id, **common} for member_id in members])
    if is_counted:
        _require_passkey_if_over_limit(session, who, day)


def _counts_towards_limit(who: str, what: str, member_count: int) -> bool:
    is_samtal_itself = who.startswith("service:")  # Such as "service:mail".
    if is_samtal_itself:
        return False
    if what == "export":
        # The export of a whole list is reported to the chairs separately.
        return member_count == 1
    return what in COUNTED_KINDS


def _require_passkey_if_over_limit(session: Session, who: str, day: date) -> None:
    person = context.current().person
    if person and person.roles and is_over_limit(session, who, day):
        person.require_recent_auth()


def is_over_limit(session: Session, who: str, day: date) -> bool:
    people = select(Access.member_id).filter_by(counted_on=day, who=who).distinct()
    count = select(func.count()).select_from(people.limit(MAX_PEOPLE_A_DAY + 1).subquery())
    return session.execute(count).scalar_one() > MAX_PEOPLE_A_DAY


def accesses_to_member(session: Session, ids: Collection[UUID], query: Paging) -> Page[Access]:
    """Return a page of access log entries for these member ids, newest first.

    An e-mail address is read at least once for each mail, and those entries would bury the others.
    So each reader's readings for mail are represented by the latest.
    """
    shown_condition = Access.member_id.in_(ids) & ~Access.is_withheld
    latest_for_mail = select(func.max(Access.id)).where(shown_condition, Access.what == "mail")
    latest_condition = Access.id.in_(latest_for_mail.group_by(Access.who).correlate(None))
    statement = select(Access).where(shown_condition, (Access.what != "mail") | latest_condition)
    return page(session, statement, (Access.id,), query)

"""The daily job that counts the members in each segment, such as young members or union members."""

from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from datetime import date, datetime, timedelta
from uuid import UUID

from sqlalchemy import Row, delete, exists, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, insert_all
from infra.domain.cell_suppression import Numbers
from infra.events import outbox
from infra.programme.tree import Tree
from services.membership.member_details.formats import is_younger
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.segments.published_numbers import (
    EVERYBODY,
    Cell,
    NumbersByCell,
    Publication,
    PublishedNumbers,
    SegmentCounted,
)
from services.membership.roles.models import HeldRole

SEGMENT_PARTS = {
    "young": 2,
    "union_active": 2,
    "union_official": 3,
    "women": 2,
    **dict.fromkeys((EVERYBODY, "age_known", "age_unknown", "gender_known", "gender_unknown"), 1),
}
"""The number of categories counted for each segment (a group of members, such as `young`).

Category 0 is the members in the segment, and the others hold the rest. For the union segments, the
last category means "unknown", because the register never records that someone has no union.
"""


POPULATIONS = ("recruited", "earlier", "holders")

MemberRow = Row[UUID, str, date, date | None, bytes]
"""The columns that `next_members` selects."""


RUN_ID = 1
"""The id of the single SegmentRun row."""


RUN_TIMEOUT = timedelta(minutes=15)
"""After this long, a counting job is assumed dead, and another replica may start a new one."""


class SegmentRun(Base):
    """A single-row table with the state of the daily job that counts young and union members.

    Job runs have sequence numbers. `run` identifies the most recently started run.
    """

    __tablename__ = "segment_run"

    id: Mapped[int] = mapped_column(primary_key=True)
    run: Mapped[int]
    begun_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    counted_on: Mapped[date | None]


class Tally:
    """Accumulates the number of members in each segment, such as young members, on one day.

    The `holders` argument contains the ids of members with an elected office. The `members`
    attribute is the number of members counted so far.
    """

    def __init__(self, today: date, young_age: int, holders: Collection[UUID] = ()) -> None:
        self.today = today
        self.members = 0
        self._young_age = young_age
        self._holders = holders
        self._parts: Counter[tuple[Cell, str, int]] = Counter()

    def count(self, members: Iterable[MemberRow], vault: Vault) -> None:
        for member in members:
            self.members += 1
            personal = vault.decrypt(member.personal)
            parts = self._parts_of(personal)
            populations = {"recruited" if self._is_recruited(member) else "earlier": parts}
            if member.id in self._holders:
                gender = personal.get("gender")
                by_gender = {"gender_known": 0, "women": int(gender != "woman")}
                populations["holders"] = parts | (by_gender if gender else {"gender_unknown": 0})
            for population, parts_of_population in populations.items():
                for segment, part in parts_of_population.items():
                    cell = Cell(population, segment)
                    self._parts[cell, member.unit, part] += 1

    def numbers(self, tree: Tree) -> NumbersByCell:
        """Return the counts by district for each cell, such as "young, and recruited this year"."""
        counts: Counter[tuple[Cell, str, int]] = Counter()
        for (cell, unit, part), count in self._parts.items():
            counts[cell, tree.path(unit)[-2], part] += count
        numbers: dict[Cell, dict[str, Numbers]] = {
            Cell(population, segment): {} for population in POPULATIONS for segment in SEGMENT_PARTS
        }
        for cell, district, _ in counts:
            parts = range(SEGMENT_PARTS[cell.segment])
            numbers[cell][district] = tuple(counts[cell, district, part] for part in parts)
        return numbers

    def _parts_of(self, personal: PersonalData) -> dict[str, int]:
        """Return the person's category in each segment (a group such as young or union members).

        Category 0 means that the person belongs to the segment. See SEGMENT_PARTS.
        """
        union = personal["union"]
        is_official = union is not None and union["official"]
        is_young = is_younger(personal, self._young_age, self.today)
        by_age = {"age_known": 0, "young": 0 if is_young else 1}
        return {
            EVERYBODY: 0,
            **({"age_unknown": 0} if is_young is None else by_age),
            "union_active": 1 if union is None else 0,
            "union_official": 2 if union is None else 0 if is_official else 1,
        }

    def _is_recruited(self, member: MemberRow) -> bool:
        # As in the recruitment goal, members who left and rejoined in the same year do not count as
        # recruited.
        left_on = member.previous_left_on
        joined_on = member.joined_on
        rejoined = left_on is not None and left_on.year == joined_on.year
        return joined_on.year == self.today.year and not rejoined


def next_members(session: Session, last_id: UUID, limit: int) -> Sequence[MemberRow]:
    """Return up to `limit` current members after `last_id`, in id order."""
    query = select(
        Member.id,
        Member.unit,
        Member.joined_on,
        Member.previous_left_on,
        Member.personal,
    ).where(Member.current_condition(), Member.id > last_id)
    return session.execute(query.order_by(Member.id).limit(limit)).all()


def holders_of_offices(session: Session) -> set[UUID]:
    """Return the ids of members who count as elected today."""
    return set(session.scalars(select(HeldRole.member_id).where(HeldRole.elected_condition())))


def begin_run(session: Session, today: date, now: datetime) -> int | None:
    """Start today's run of the counting job, and return the run's sequence number.

    Returns None if today's run is finished or in progress, or if there are no members.
    """
    state = session.get_one(SegmentRun, RUN_ID, with_for_update=True)
    if state.counted_on is not None and state.counted_on >= today:
        return None
    if state.begun_at is not None and now - state.begun_at < RUN_TIMEOUT:
        return None
    if not session.scalar(select(exists().where(Member.status == "member"))):
        return None
    state.run = state.run + 1
    state.begun_at = now
    return state.run


def members_to_count(session: Session, today: date) -> int | None:
    """Return the number of members to count, or None if there is nothing to do.

    There is nothing to do if there are no members, or if today's count is running or finished.
    """
    state = session.get_one(SegmentRun, RUN_ID)
    if state.begun_at is not None or state.counted_on == today:
        return None
    return session.scalar(select(func.count()).where(Member.status == "member")) or None


def finish_run(session: Session, run: int, today: date, numbers: NumbersByCell) -> bool:
    """Store a counting run's numbers of young and union members, and publish them as events.

    Returns False, and stores nothing, if another run has started since this one.
    """
    state = session.get_one(SegmentRun, RUN_ID, with_for_update=True)
    if state.run != run:
        return False
    publication = Publication(session.scalars(select(PublishedNumbers)))
    if state.counted_on is not None and state.counted_on.year < today.year:
        publication.begin_year()
    if state.counted_on is not None and state.counted_on >= today.replace(day=1):
        # Update the counts of elected officials only once a month. Otherwise a district could
        # appoint different members each day and learn their segments from the counts.
        numbers = {
            cell: by_district
            for cell, by_district in numbers.items()
            if cell.population != "holders"
        }
    publication.update(numbers)
    session.execute(delete(PublishedNumbers))
    insert_all(session, PublishedNumbers, publication.rows())
    state.counted_on = today
    state.begun_at = None
    counts = publication.counts()
    outbox.append(
        session, *(SegmentCounted(unit=u, on=today, segment=s, count=n) for u, s, n in counts)
    )
    return True


def abandon_run(session: Session, run: int) -> None:
    """Give up a run of the daily member count, so that another replica can start one at once."""
    state = session.get_one(SegmentRun, RUN_ID, with_for_update=True)
    if state.run == run:
        state.begun_at = None

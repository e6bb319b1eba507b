"""Counts members by segment."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import Row, select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from infra.security.cell_suppression import MIN_PEOPLE, Numbers
from services.membership.assignments.models import Assignment
from services.membership.members.models import Member
from services.membership.personal_data.normalisation import is_younger
from services.membership.personal_data.vault import PersonalData, Vault
from services.membership.prospects.to_contact import count_not_yet_asked
from services.membership.segments.genders import GENDERS
from services.membership.segments.published_numbers import Cell, NumbersByCell

SEGMENT_PARTS = {"": 1, "young": 2, "union_active": 2, "union_official": 3, "women": 2}
"""The number of categories per segment. For example, `young` has two: young and not young.

Category 0 holds the members in the segment. `women` applies only to elected officials who have
stated their gender.
"""

POPULATIONS = ("recruited", "earlier", "holders")

MemberRow = Row[UUID, str, date, date | None, list[str], list[str], bytes]
"""The columns that `next_members` selects."""

Words = tuple[str, str]
"""A pair of kind (`interest` or `competence`) and vocabulary word."""


class Tally:
    """Accumulates segment counts as of one day.

    The `holders` argument contains the ids of members with an elected post. The `members` attribute
    is the number of members counted so far.
    """

    def __init__(self, today: date, young_age: int, holders: Collection[UUID] = ()) -> None:
        self.today = today
        self.members = 0
        self._young_age = young_age
        self._holders = holders
        self._parts: Counter[tuple[Cell, str, int]] = Counter()
        self._words: defaultdict[Words, Counter[str]] = defaultdict(Counter)

    def count(self, members: Iterable[MemberRow], vault: Vault) -> None:
        for member in members:
            self.members += 1
            personal = vault.decrypt(member.personal)
            parts = self._parts_of(personal)
            populations = {"recruited" if self._is_recruited(member) else "earlier": parts}
            if member.id in self._holders:
                gender = personal.get("gender")
                by_gender = {"women": GENDERS.index(gender)} if gender else {}
                populations["holders"] = parts | by_gender
            for population, parts_of_population in populations.items():
                for segment, part in parts_of_population.items():
                    cell = Cell(population, segment)
                    self._parts[cell, member.unit, part] += 1
            for kind, words in (("interest", member.interests), ("competence", member.competences)):
                for word in words:
                    self._words[kind, word][member.unit] += 1

    def count_prospects(self, session: Session, tree: Tree) -> None:
        self._words["not_yet_asked", ""] = Counter(count_not_yet_asked(session, tree))

    def numbers(self, tree: Tree) -> NumbersByCell:
        """Return the member counts by cell and district."""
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

    def word_rows(self, tree: Tree) -> Iterator[list[dict[str, object]]]:
        """Yield the interest, competence and prospect counts as lists of SegmentCount rows.

        Counts below MIN_PEOPLE are omitted. No further privacy protection is needed, because API
        callers can already read the underlying members and prospects.
        """
        for (segment, word), counts in list(self._words.items()):
            sums: Counter[str] = Counter()
            for unit, count in counts.items():
                for ancestor in tree.path(unit):
                    sums[ancestor] += count
            yield [
                {"unit": unit, "segment": segment, "word": word, "count": count}
                for unit, count in sums.items()
                if count >= MIN_PEOPLE
            ]

    def _parts_of(self, personal: PersonalData) -> dict[str, int]:
        """Return the person's category index for each segment (see SEGMENT_PARTS).

        Index 0 means that the person belongs to the segment.
        """
        union = personal["union"]
        is_official = union is not None and union["official"]
        return {
            "": 0,
            "young": 0 if is_younger(personal, self._young_age, self.today) else 1,
            "union_active": 1 if union is None else 0,
            "union_official": 2 if union is None else 0 if is_official else 1,
        }

    def _is_recruited(self, member: MemberRow) -> bool:
        # As in the recruitment goal, members who left and rejoined in the same year do not count as
        # recruited.
        left_on, joined_on = member.previous_left_on, member.joined_on
        rejoined = left_on is not None and left_on.year == joined_on.year
        return joined_on.year == self.today.year and not rejoined


def next_members(session: Session, last_id: UUID, limit: int) -> Sequence[MemberRow]:
    """Return up to `limit` current members after `last_id`, in id order."""
    query = select(
        Member.id,
        Member.unit,
        Member.joined_on,
        Member.previous_left_on,
        Member.interests,
        Member.competences,
        Member.personal,
    ).where(Member.is_current(), Member.id > last_id)
    return session.execute(query.order_by(Member.id).limit(limit)).all()


def holders_of_posts(session: Session) -> set[UUID]:
    """Return the ids of members who currently hold an elected post."""
    is_held = (Assignment.role == "elected_post", Assignment.ended_on.is_(None))
    return set(session.scalars(select(Assignment.member_id).where(*is_held)))

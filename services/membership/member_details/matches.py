"""Finds out whether a person is already a member, by the blind indexes of `identities.py`.

A match does not always refuse the request, because a refusal tells the caller that the person is in
the register. `blocks_registration` has that rule. `erased_people.py` applies it to erased people.
"""

from collections import defaultdict
from collections.abc import Sequence
from operator import attrgetter
from typing import Protocol

from sqlalchemy import or_, select
from sqlalchemy.orm import Session, undefer

from infra.core.errors import Conflict
from infra.database.queries import among_condition
from infra.programme.tree import ROOT, Tree
from services.membership.member_details.identities import (
    IDENTIFYING_INDEXES,
    NAME_INDEXES,
    Indexes,
    identifying_indexes,
)
from services.membership.member_details.member import Member

ERROR_TEXTS = {
    "personal_number_index": ("personal_number", "this personal number"),
    "name_email_index": ("email", "this name and e-mail address"),
    "name_phone_index": ("phone", "this name and telephone number"),
    "member_number_index": ("member_number", "this member number"),
}
"""For each blind index, the request field and the phrase to use in a duplicate error."""


Match = tuple[str, Member]
"""A duplicate match, as (name of the matching index column, matching member)."""


class Record(Protocol):
    """The fields that `Member` and `ErasedIndex` have in common."""

    @property
    def unit(self) -> str: ...
    @property
    def identified_by(self) -> str | None: ...


class Duplicate(Conflict):
    """Raised when the person is already registered as a current or former member.

    `member_id` is the first matching member. Show it only to callers who may read personal data.

    `member_ids` holds all the matching members. Write an access log entry for each before sending
    this error to a caller.
    """

    def __init__(self, matches: Sequence[Match]) -> None:
        index, first = matches[0]
        field, words = ERROR_TEXTS[index]
        text = f"A present or former member has {words}. Former members can rejoin."
        super().__init__("person_registered", "This person is already registered.", {field: [text]})
        self.member_id = first.id
        self.member_ids = {member.id for _, member in matches}


class Erased(Conflict):
    """Raised on an attempt to register a person who has been erased or pseudonymised."""

    def __init__(self) -> None:
        text = (
            "This person was erased after that day. Remove them from your source. "
            "If they have joined again, use the day of the new join."
        )
        super().__init__("person_erased", "This person has been erased.", {"joined_on": [text]})


class Matches:
    """Looks up which of `people` are already in the register, by hashes of their details.

    Duplicate records that were merged into another member are found too.
    """

    def __init__(self, session: Session, people: Sequence[Indexes]) -> None:
        self._members: dict[tuple[str, bytes | None], list[Member]] = defaultdict(list)
        columns = [getattr(Member, name) for name in IDENTIFYING_INDEXES]
        conditions = []
        for column in columns:
            values = {indexes.get(column.key) for indexes in people} - {None}
            if values:
                conditions.append(among_condition(session, column, values))
        if conditions:
            query = select(Member).where(or_(*conditions)).options(*map(undefer, columns))
            for member in sorted(session.scalars(query), key=attrgetter("id")):
                self.add(member)

    def __bool__(self) -> bool:
        return bool(self._members)

    def add(self, member: Member) -> None:
        for column, value in identifying_indexes(member).items():
            if value is not None:
                self._members[column, value].append(member)

    def of(self, indexes: Indexes) -> list[Match]:
        """Return the members who match this person, in the order of IDENTIFYING_INDEXES."""
        matches = []
        for column in IDENTIFYING_INDEXES:
            for member in self._members.get((column, indexes[column]), ()):
                # Relatives can share a name and a phone, but not a personal number.
                if column in NAME_INDEXES and _personal_numbers_differ(member, indexes):
                    continue
                matches.append((column, member))
        return matches

    def blocking(
        self, tree: Tree, unit: str, indexes: Indexes, visible_unit: str | None
    ) -> list[Match]:
        """Return the existing members who would make registering this person a duplicate."""
        return [
            (column, member)
            for column, member in self.of(indexes)
            if member.status != "merged" and blocks_registration(tree, member, unit, visible_unit)
        ]


def _personal_numbers_differ(member: Member, indexes: Indexes) -> bool:
    number = indexes["personal_number_index"]
    if number is None or member.personal_number_index is None:
        return False
    return number != member.personal_number_index


def blocks_registration(tree: Tree, record: Record, unit: str, visible_unit: str | None) -> bool:
    """Return whether `record` prevents registering the same person again in `unit`.

    `visible_unit` is the unit whose members the caller may know of, or None for the whole party.
    It is usually `caller_unit()`. For example, Eva has a record in Malmö, and is registered again:

        her record was entered by   who registers her   in      refused?
        anybody                     Lund's officer      Lund    no: that would reveal her to Lund
        head office                 head office         Lund    yes
        anybody                     head office         Malmö   yes: the record is in Malmö
        the district's officer      head office         Lund    yes: Lund is in that district
        Malmö's officer             head office         Lund    no: the record could be fake

    Without the last rule, any officer could keep a person out of the whole party by entering their
    details. Somebody who is registered twice appears in the list of possible duplicates.
    """
    is_hidden_from_caller = visible_unit and not tree.within(record.unit, visible_unit)
    if is_hidden_from_caller:
        return False
    if record.identified_by is None:  # Head office entered the record.
        return True
    if record.unit == unit:
        return True
    return tree.within(unit, record.identified_by)


def is_trusted_in(tree: Tree, identified_by: str | None, unit: str) -> bool:
    """Return whether a record's name and e-mail may be used to find a person's data in `unit`.

    `identified_by` is the unit of the officer who entered them, or None for a party-wide caller. An
    officer could enter a stranger's details, so they are trusted only in that unit and below.
    """
    return tree.within(unit, identified_by or ROOT)

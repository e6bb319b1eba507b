"""Recognises people by keyed hashes (blind indexes) of their details, without decrypting anybody.

Each member's row has a hash of their personal number, of their name and e-mail address, and so on.
`Matches` compares a person's hashes with those, to find out that they are already a member. A match
does not always refuse the request, because a refusal tells the caller that the person is in the
register. `blocks_registration` has that rule, and `erased_people.py` applies it to erased people.

The last part of the module hashes the first letters of names, for the search (`NameWord`).
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date
from operator import attrgetter
from typing import Protocol
from uuid import UUID

from sqlalchemy import LargeBinary, delete, or_, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column, undefer

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict
from infra.database import AdvisoryLock, Base, advisory_lock, insert_all, insert_ignore
from infra.database.changes import UNWATCHED
from infra.database.queries import among_condition, get_row
from infra.domain.organisation.units import load_tree
from infra.programme.tree import ROOT, Tree
from infra.security import context
from services.membership.member_details.formats import (
    birth_date_of,
    fold_name,
    typed_words,
    words_of_name,
)
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault

NUMBER_INDEXES = ("personal_number_index", "member_number_index")
NAME_INDEXES = ("name_email_index", "name_phone_index")
IDENTIFYING_INDEXES = (*NUMBER_INDEXES, *NAME_INDEXES)
"""The blind index columns where an equal value means the same person.

A match on NAME_INDEXES is ignored if the personal numbers differ, because relatives can share a
name and a phone.

The columns have no unique constraint. A constraint error could reveal a member whom the caller is
not allowed to see.
"""


LIKELY_INDEXES = ("email_index", "phone_index", "name_birth_index")
"""The blind index columns where an equal value suggests, but does not prove, a duplicate.

Families share contact details, and names are not unique.
"""


MAX_SHARING = 10
"""The most members of a unit who can share a value and still be listed as possible duplicates.

A more common value is probably something like an office phone number.
"""


ERROR_TEXTS = {
    "personal_number_index": ("personal_number", "this personal number"),
    "name_email_index": ("email", "this name and e-mail address"),
    "name_phone_index": ("phone", "this name and telephone number"),
    "member_number_index": ("member_number", "this member number"),
}
"""For each blind index, the request field and the phrase to use in a duplicate error."""


Indexes = Mapping[str, bytes | None]
"""A person's blind indexes, keyed by column name."""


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


def caller_unit() -> str | None:
    """Return the unit of the caller's token, or None for a party-wide token or a job."""
    unit = context.current().unit
    return None if unit == ROOT else unit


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


def lock_identities(session: Session) -> None:
    """Take the advisory lock that stops concurrent requests from creating duplicates.

    Call this before locking any rows.
    """
    advisory_lock(session, AdvisoryLock.IDENTITIES)


def identity_indexes_of(vault: Vault, person: PersonalData) -> dict[str, bytes | None]:
    """Compute a person's blind indexes, keyed by column name."""
    name = fold_name(person.get("name", ""))
    phone = person.get("phone")
    born = birth_date_of(person.get("birth_date"), person.get("personal_number"))
    email = (person.get("email") or "").casefold()
    values = {
        "personal_number": person.get("personal_number"),
        "name_email": email and f"{name}/{email}",
        "name_phone": phone and f"{name}/{phone}",
        "email": email,
        "phone": phone,
        "name_birth": f"{name}/{born}" if isinstance(born, date) else None,
        "member_number": person.get("member_number"),
    }
    return {
        f"{kind}_index": vault.index(kind, value) if value else None
        for kind, value in values.items()
    }


def identifying_indexes(member: Member) -> Indexes:
    return {name: getattr(member, name) for name in IDENTIFYING_INDEXES}


def update_identity_indexes(
    session: Session,
    vault: Vault,
    member_id: UUID,
    personal: PersonalData,
    visible_unit: str | None,
    may_match_id: UUID | None = None,
) -> None:
    """Recompute a member's blind indexes after their personal data has changed.

    If a unit's officer has entered a new identifying detail, `member.identified_by` becomes that
    unit. Head office leaves it unchanged, because the record may still have an officer's details.

    Raises Duplicate if a new value belongs to another member (see `blocks_registration`). A merge
    and its undoing pass the other record as `may_match_id`, because the two may share values.
    """
    lock_identities(session)
    member = get_row(session, Member, member_id)
    session.flush()
    session.refresh(member, IDENTIFYING_INDEXES)
    indexes = identity_indexes_of(vault, personal)
    has_new_name_or_phone = indexes["name_phone_index"] != member.name_phone_index
    if has_new_name_or_phone and _is_unverified_change(member):
        # A member could enter Eva's name and phone number, which nobody verifies. If they were
        # indexed, the real Eva's registration would be refused as a duplicate.
        indexes["name_phone_index"] = None
    new_values = {
        column: indexes[column]
        for column, stored in identifying_indexes(member).items()
        if indexes[column] is not None and indexes[column] != stored
    }
    if new_values:
        _check_not_taken(session, member, indexes, new_values, visible_unit, may_match_id)
        if visible_unit:  # The caller is a unit's officer, and not head office or a job.
            member.identified_by = visible_unit
    change = update(Member).where(Member.id == member_id).values(**indexes)
    session.execute(change, execution_options=UNWATCHED)


def _check_not_taken(
    session: Session,
    member: Member,
    indexes: Indexes,
    new_values: Indexes,
    visible_unit: str | None,
    may_match_id: UUID | None,
) -> None:
    """Raise Duplicate if another member has one of `new_values`, the `indexes` that have changed.

    The unchanged indexes are needed to tell relatives apart. If Eva's new name and phone number are
    also her mother's, their different personal numbers show that they are two people.
    """
    matches = Matches(session, [new_values])
    # Neither head office nor a job has a `visible_unit`, but head office's token has a unit.
    is_job = not visible_unit and not context.current().unit
    if is_job and not matches:
        # Only a job may skip loading the tree. In a request, the faster response would tell the
        # caller that the person is not a member of any other unit either.
        return
    blocking = matches.blocking(load_tree(session), member.unit, indexes, visible_unit)
    others = [
        (column, other)
        for column, other in blocking
        if column in new_values and other.id not in (member.id, may_match_id)
    ]
    if others:
        raise Duplicate(others)


def _is_unverified_change(member: Member) -> bool:
    """Return whether the member is changing their own details, or is unconfirmed."""
    signed_in = context.current().person
    is_own_change = signed_in is not None and signed_in.member_id == member.id
    return is_own_change or member.confirmed_at is None


def erase_identity_indexes(
    session: Session, member_id: UUID, names: Iterable[str] = IDENTIFYING_INDEXES + LIKELY_INDEXES
) -> None:
    session.execute(update(Member).where(Member.id == member_id).values(dict.fromkeys(names)))


# Searching by name. "Eva Lindgren" is stored as the hashes of "ev", "eva", "li" and "lind". Only
# two lengths are stored, because the hashes of every prefix would leak too much about each name.
SHORT_PREFIX = 2
LONG_PREFIX = 4

WORDS_PER_INSERT = 5000


class NameWord(Base):
    """A keyed hash of the first letters of one word in a member's name, used for searching."""

    __tablename__ = "member_name_word"

    blind_index: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


class ProspectNameWord(Base):
    __tablename__ = "prospect_name_word"

    blind_index: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


def blind_indexes_of_name(vault: Vault, name: str) -> set[bytes]:
    """Return the keyed hashes of the first letters of each word in the name, for searching."""
    words = words_of_name(name)
    prefixes = {word[:length] for word in words for length in (SHORT_PREFIX, LONG_PREFIX)}
    return {vault.index("name_word", prefix) for prefix in prefixes}


def blind_index_of_first_name(vault: Vault, name: str) -> bytes:
    """Hash the whole first name, to tell apart relatives who share an e-mail address."""
    first = fold_name(name).partition(" ")[0]
    # "Anna-Karin" is two words. They come as a set, so sort them to get the same hash every time.
    return vault.index("first_name", " ".join(sorted(typed_words(first))))


def blind_index_of_prefix(vault: Vault, word: str) -> bytes:
    """Hash the first letters of one word in a name, as NameWord does."""
    # "Kjær" has several spellings. NameWord stores them all, so any fixed choice finds the name.
    spelling = min(words_of_name(word), default="")
    return vault.index("name_word", spelling[:LONG_PREFIX])


def index_names(session: Session, vault: Vault, names: Mapping[UUID, str]) -> None:
    """Index the members' names for searching. Their names must not be indexed already."""
    rows = (
        {"blind_index": blind_index, "member_id": member_id}
        for member_id, name in names.items()
        for blind_index in blind_indexes_of_name(vault, name)
    )
    for part in in_chunks(rows, WORDS_PER_INSERT):
        insert_all(session, NameWord, part)


def replace_name(session: Session, vault: Vault, member_id: UUID, name: str) -> None:
    """Replace the member's hashes in the search index. The encrypted name is not changed."""
    erase_name(session, member_id)
    index_names(session, vault, {member_id: name})


def erase_name(session: Session, member_id: UUID) -> None:
    """Remove the member from the search index. The encrypted name is not changed."""
    session.execute(delete(NameWord).where(NameWord.member_id == member_id))


def replace_prospect_name(session: Session, vault: Vault, prospect_id: UUID, name: str) -> None:
    erase_prospect_names(session, [prospect_id])
    rows = [
        {"blind_index": blind_index, "prospect_id": prospect_id}
        for blind_index in blind_indexes_of_name(vault, name)
    ]
    insert_ignore(session, ProspectNameWord, rows, returning="prospect_id")


def erase_prospect_names(session: Session, prospect_ids: Collection[UUID]) -> None:
    session.execute(delete(ProspectNameWord).where(ProspectNameWord.prospect_id.in_(prospect_ids)))

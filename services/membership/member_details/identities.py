"""Keyed hashes (blind indexes) of personal data, to find duplicates, erased people and names."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, timedelta
from typing import Protocol
from uuid import UUID, uuid4

from sqlalchemy import LargeBinary, String, delete, or_, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column, undefer

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict
from infra.database import AdvisoryLock, Base, advisory_lock, insert_all, insert_ignore
from infra.database.changes import UNWATCHED
from infra.database.queries import among_condition, get_row
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security import context
from infra.validation.partial_dates import PartialDate, first_day, last_day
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


SHORT_PREFIX = 2
"""The length, in letters, of the shorter name prefix that is indexed for searching."""

LONG_PREFIX = 4
"""The length of the longer one. Only these two are indexed.

Indexing every prefix would leak too much about each name.
"""


WORDS_PER_INSERT = 5000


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


class Matches:
    """Looks up which of `people` are already in the register, by hashes of their details.

    Duplicate records that were merged into another member are found too.
    """

    def __init__(self, session: Session, people: Sequence[Indexes]) -> None:
        self._members: dict[tuple[str, bytes | None], list[Member]] = defaultdict(list)
        columns = [getattr(Member, name) for name in IDENTIFYING_INDEXES]
        conditions = [
            among_condition(session, column, values)
            for column in columns
            if (values := {indexes.get(column.key) for indexes in people} - {None})
        ]
        if conditions:
            query = select(Member).where(or_(*conditions)).options(*map(undefer, columns))
            for member in sorted(
                session.scalars(query), key=lambda stored_member: stored_member.id
            ):
                self.add(member)

    def __bool__(self) -> bool:
        return bool(self._members)

    def add(self, member: Member) -> None:
        for name, value in identifying_indexes(member).items():
            if value is not None:
                self._members[name, value].append(member)

    def of(self, indexes: Indexes) -> list[Match]:
        """Return the members who match this person, in the order of IDENTIFYING_INDEXES."""
        number = indexes["personal_number_index"]
        return [
            (name, member)
            for name in IDENTIFYING_INDEXES
            for member in self._members.get((name, indexes[name]), ())
            if name in NUMBER_INDEXES
            or number is None
            or member.personal_number_index in (None, number)
        ]

    def blocking(
        self, tree: Tree, unit: str, indexes: Indexes, visible_unit: str | None
    ) -> list[Match]:
        """Return the existing members who would make registering this person a duplicate."""
        return [
            (name, member)
            for name, member in self.of(indexes)
            if member.status != "merged" and blocks_registration(tree, member, unit, visible_unit)
        ]


def caller_unit() -> str | None:
    """Return the unit of the caller's token, or None for a party-wide token or a job."""
    unit = context.current().unit
    return None if unit == ROOT else unit


def blocks_registration(tree: Tree, record: Record, unit: str, visible_unit: str | None) -> bool:
    """Return whether `record` prevents registering the same person again in `unit`.

    A record outside `visible_unit` never does, because the error would reveal it. The person is
    then registered twice, and appears in the list of possible duplicates. `visible_unit` is usually
    `caller_unit()`, and None stands for the whole party.
    """
    if visible_unit and not tree.within(record.unit, visible_unit):
        return False
    # A record created with a unit-scoped token could be fake. It therefore blocks requests only in
    # its own unit and in the units that token covers.
    entering_unit = record.identified_by
    return entering_unit is None or record.unit == unit or tree.within(unit, entering_unit)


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
    apart_from: UUID | None = None,
) -> None:
    """Recompute a member's blind indexes from their personal data.

    Raises Duplicate if a changed value matches another member in `visible_unit`. `apart_from` is
    the id of a member to ignore in that check. If an identifying value changes, `visible_unit` is
    stored in the member's `identified_by`, unless it is None, which stands for the whole party.
    """
    lock_identities(session)
    member = get_row(session, Member, member_id)
    session.flush()
    session.refresh(member, IDENTIFYING_INDEXES)
    indexes = identity_indexes_of(vault, personal)
    signed_in = context.current().person
    is_own_change = signed_in is not None and signed_in.member_id == member_id
    is_unverified = is_own_change or member.confirmed_at is None
    if is_unverified and indexes["name_phone_index"] != member.name_phone_index:
        # Do not index an unverified name and phone number, since both could be a stranger's.
        indexes["name_phone_index"] = None
    new = {
        name for name in IDENTIFYING_INDEXES if indexes[name] not in (None, getattr(member, name))
    }
    if new:
        matches = Matches(session, [{name: indexes[name] for name in new}])
        # In a request, check even without a match, or the response time would reveal a match.
        if matches or visible_unit or context.current().unit:
            blocking = matches.blocking(load_tree(session), member.unit, indexes, visible_unit)
            others = [
                (name, other)
                for name, other in blocking
                if name in new and other.id not in (member_id, apart_from)
            ]
            if others:
                raise Duplicate(others)
        member.identified_by = visible_unit or member.identified_by
    change = update(Member).where(Member.id == member_id).values(**indexes)
    session.execute(change, execution_options=UNWATCHED)


def erase_identity_indexes(
    session: Session, member_id: UUID, names: Iterable[str] = IDENTIFYING_INDEXES + LIKELY_INDEXES
) -> None:
    session.execute(update(Member).where(Member.id == member_id).values(dict.fromkeys(names)))


class ErasedIndex(Base):
    """A blind index (keyed hash) of an erased person, stored without the member id.

    The row prevents an old import from registering the person again. A registration is still
    allowed if its join date is `new_from` or later.

    `unit` and `identified_by` limit the units in which the registration is refused: see
    `blocks_registration`.
    """

    __tablename__ = "erased_index"

    id: Mapped[UUID] = mapped_column(primary_key=True, default=uuid4)
    blind_index: Mapped[bytes] = mapped_column(LargeBinary)
    new_from: Mapped[date]
    unit: Mapped[str] = mapped_column(String(64))
    identified_by: Mapped[str | None] = mapped_column(String(64))
    was_pseudonymised: Mapped[bool]

    def refuses(self, tree: Tree, unit: str, joined_on: date, visible_unit: str | None) -> bool:
        # Refusing a pseudonymised person only in their own branch would reveal that branch.
        in_any_unit = self.was_pseudonymised and tree.within(self.unit, visible_unit or ROOT)
        return joined_on < self.new_from and (
            in_any_unit or blocks_registration(tree, self, unit, visible_unit)
        )


class Erased(Conflict):
    """Raised on an attempt to register a person who has been erased or pseudonymised."""

    def __init__(self) -> None:
        text = (
            "This person was erased after that day. Remove them from your source. "
            "If they have joined again, use the day of the new join."
        )
        super().__init__("person_erased", "This person has been erased.", {"joined_on": [text]})


class ErasedPeople:
    """Looks up which people in a batch have previously been erased."""

    def __init__(self, session: Session, people: Sequence[Indexes]) -> None:
        self._rows: dict[bytes | None, list[ErasedIndex]] = defaultdict(list)
        blind_indexes = {indexes[name] for indexes in people for name in IDENTIFYING_INDEXES} - {
            None
        }
        if blind_indexes:
            for row in session.scalars(
                select(ErasedIndex).where(
                    among_condition(session, ErasedIndex.blind_index, blind_indexes)
                )
            ):
                self._rows[row.blind_index].append(row)

    def includes(
        self, tree: Tree, member: Member, joined_on: date, visible_unit: str | None
    ) -> bool:
        """Return whether registering this member would bring back a person who was erased.

        A new membership that begins after the erased one ended is allowed.
        """
        return any(
            row.refuses(tree, member.unit, joined_on, visible_unit)
            for blind_index in identifying_indexes(member).values()
            for row in self._rows.get(blind_index, ())
        )


def check_not_backdated_into_erasure(
    session: Session, tree: Tree, member: Member, joined: PartialDate | None
) -> None:
    """Raise Erased if `joined` moves the joining day into an earlier membership that was erased."""
    if last_day(joined) < member.joined_on:
        erased = ErasedPeople(session, [identifying_indexes(member)])
        if erased.includes(tree, member, first_day(joined), caller_unit()):
            raise Erased


def keep_erased_indexes(session: Session, member: Member, records: Sequence[Member]) -> None:
    """Save hashes of a member's details before erasure, so that no import can restore them.

    `records` holds the member and any duplicates merged into that member. Hashes that include the
    name are saved too, because an imported list may lack personal numbers and member numbers.
    """
    for record in records:
        blind_indexes = set(identifying_indexes(record).values()) - {None}
        last_joined_on = max(member.joined_on, record.joined_on)
        new_from = max(member.left_on or clock.today(), last_joined_on + timedelta(days=1))
        session.add_all(
            ErasedIndex(
                blind_index=blind_index,
                new_from=new_from,
                unit=record.unit,
                identified_by=record.identified_by,
                was_pseudonymised=member.status == "member",
            )
            for blind_index in blind_indexes
        )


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
    return vault.index("first_name", " ".join(sorted(typed_words(first))))


def blind_index_of_prefix(vault: Vault, word: str) -> bytes:
    """Hash the first letters of one word in a name, as NameWord does."""
    return vault.index("name_word", min(words_of_name(word), default="")[:LONG_PREFIX])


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
    erase_name(session, member_id)
    index_names(session, vault, {member_id: name})


def erase_name(session: Session, member_id: UUID) -> None:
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

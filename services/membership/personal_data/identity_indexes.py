"""Blind indexes that show when two members are the same person."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any
from uuid import UUID

from sqlalchemy import Row, or_, select, update
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from infra.errors import Conflict
from services.membership.members.models import Member
from services.membership.personal_data.normalisation import birth_date_of, fold_name
from services.membership.personal_data.vault import PersonalData, Vault

NAME_INDEXES = ("name_email_mark", "name_phone_mark")
UNIQUE_INDEXES = ("personal_number_mark", *NAME_INDEXES, "member_number_mark")
"""Two members with the same value in one of these columns are the same person.

Different personal numbers tell people apart who share one of NAME_INDEXES: a father and his son may
have one name and one telephone. The one who joins later then has None in the column.
"""

LIKELY_INDEXES = ("email_mark", "phone_mark", "name_birth_mark")
"""Two members with the same value may be: families share addresses, some people share a name."""

ERROR_TEXTS = {
    "personal_number_mark": ("personal_number", "this personal number"),
    "name_email_mark": ("email", "this name and e-mail address"),
    "name_phone_mark": ("phone", "this name and telephone number"),
    "member_number_mark": ("member_number", "this member number"),
}
"""By index, the request's field and the words for its value."""

Indexes = dict[str, bytes | None]
"""A person's blind indexes by column."""

IndexKey = tuple[str, bytes | None]
"""A column and its value."""

Insert = Callable[[list[UUID]], set[UUID]]
"""Inserts the members with these ids, and their present indexes; returns the new ones.

A member whose id or unique index exists is left out.
"""


class Duplicate(Conflict):
    """The person is or was the member `member_id` of `unit`; not every caller may know the id.

    `same` has the member by the index that is the same. The texts don't tell present members from
    former ones. Code that raises this to a caller logs it in the access logs of `member_ids`.
    """

    def __init__(self, same: Mapping[str, Row[Any]]) -> None:
        field, words = ERROR_TEXTS[next(iter(same))]
        text = f"A present or former member has {words}. Former members can rejoin."
        super().__init__("This person is already registered.", {field: [text]})
        first = next(iter(same.values()))
        self.member_id: UUID = first.id
        self.unit: str = first.unit
        self.protected: bool = first.protected
        self.member_ids: set[UUID] = {member.id for member in same.values()}


def identity_indexes_of(vault: Vault, person: PersonalData) -> dict[str, bytes | None]:
    """The blind indexes of a person, by column."""
    name, phone = fold_name(person["name"]), person["phone"]
    born = birth_date_of(person["birth_date"], person["personal_number"])
    email = person["email"] and person["email"].casefold()
    values = {
        "personal_number": person["personal_number"],
        "name_email": email and f"{name}/{email}",
        "name_phone": phone and f"{name}/{phone}",
        "email": email,
        "phone": phone,
        "name_birth": born and f"{name}/{born}",
        "member_number": person.get("member_number"),
    }
    return {
        f"{kind}_mark": vault.index(kind, value) if value else None
        for kind, value in values.items()
    }


def insert_unless_duplicate(
    session: Session, people: Mapping[UUID, Indexes], insert: Insert
) -> tuple[set[UUID], dict[UUID, Duplicate]]:
    """Insert in order, without those who are members or have an earlier duplicate in `people`.

    Returns the ids that are new, and an error for each duplicate. An id that exists is in neither.
    One round trip is enough if all are new.
    """
    new: set[UUID] = set()
    duplicates: dict[UUID, Duplicate] = {}
    waiting = dict(people)
    while waiting:
        inserted = insert(_without_duplicates(waiting))
        new |= inserted
        for member_id in inserted:
            del waiting[member_id]
        members = _find_members(session, waiting)
        existing_ids, by_index = {member.id for member in members}, _by_index(members)
        for member_id, indexes in list(waiting.items()):
            if member_id in existing_ids:
                del waiting[member_id]
            elif same := _same_person(by_index, indexes):
                duplicates[member_id] = Duplicate(same)
                del waiting[member_id]
            else:
                _release_shared(by_index, indexes)
    return new, duplicates


def update_identity_indexes(
    session: Session, vault: Vault, member_id: UUID, personal: PersonalData
) -> None:
    """Index a member's personal data again. Raises Duplicate if it matches another member."""
    indexes = identity_indexes_of(vault, personal)
    members = _find_members(session, {member_id: indexes})
    others = [member for member in members if member.id != member_id]
    by_index = _by_index(others)
    if same := _same_person(by_index, indexes):
        raise Duplicate(same)
    _release_shared(by_index, indexes)
    try:
        _set_indexes(session, member_id, indexes)
    except IntegrityError as error:
        raise Conflict(
            "Another request is registering this person. Try again in a moment."
        ) from error


def find_taken_indexes(session: Session, people: Mapping[UUID, Indexes]) -> set[IndexKey]:
    """The unique indexes of `people`, each with its column, that members have."""
    return set(_by_index(_find_members(session, people)))


def erase_identity_indexes(session: Session, member_id: UUID) -> None:
    _set_indexes(session, member_id, dict.fromkeys(UNIQUE_INDEXES + LIKELY_INDEXES))


def _without_duplicates(people: Mapping[UUID, Indexes]) -> list[UUID]:
    """The ids of those who share no unique index with an earlier one."""
    seen: set[bytes | None] = set()
    ids = []
    for member_id, indexes in people.items():
        unique = {indexes[name] for name in UNIQUE_INDEXES} - {None}
        if seen.isdisjoint(unique):
            ids.append(member_id)
        seen |= unique
    return ids


def _find_members(session: Session, people: Mapping[UUID, Indexes]) -> Sequence[Row[Any]]:
    """The members who have the id or a unique index of one of `people`."""
    if not people:
        return ()
    conditions = [Member.id.in_(list(people))]
    for name in UNIQUE_INDEXES:
        values = [indexes[name] for indexes in people.values() if indexes[name] is not None]
        if values:
            conditions.append(getattr(Member, name).in_(values))
    columns = [getattr(Member, name) for name in ("id", "unit", "protected", *UNIQUE_INDEXES)]
    return session.execute(select(*columns).where(or_(*conditions))).all()


def _by_index(members: Sequence[Row[Any]]) -> dict[IndexKey, Row[Any]]:
    by_index = {(name, getattr(each, name)): each for each in members for name in UNIQUE_INDEXES}
    return {key: member for key, member in by_index.items() if key[1] is not None}


def _same_person(by_index: Mapping[IndexKey, Row[Any]], indexes: Indexes) -> dict[str, Row[Any]]:
    """The members who have one of these unique indexes and no other number, by its column."""
    number = indexes["personal_number_mark"]
    return {
        name: member
        for name, member in _sharing(by_index, indexes).items()
        if name not in NAME_INDEXES
        or None in (number, member.personal_number_mark)
        or number == member.personal_number_mark
    }


def _release_shared(by_index: Mapping[IndexKey, Row[Any]], indexes: Indexes) -> None:
    """Remove the unique indexes that other people have."""
    for name in _sharing(by_index, indexes):
        indexes[name] = None


def _sharing(by_index: Mapping[IndexKey, Row[Any]], indexes: Indexes) -> dict[str, Row[Any]]:
    """The members who have one of these unique indexes, by its column."""
    keys = [(name, indexes[name]) for name in UNIQUE_INDEXES]
    return {key[0]: by_index[key] for key in keys if key in by_index}


def _set_indexes(session: Session, member_id: UUID, indexes: Indexes) -> None:
    session.execute(update(Member).where(Member.id == member_id).values(**indexes))

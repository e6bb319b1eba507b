"""Searches members and prospects by name, phone, e-mail address or number.

A search returns at most MAX_FOUND + 1 results, and the extra one signals that there are more. No
total is returned, because it would reveal facts about people who are not shown, and whose access
logs therefore do not record the search.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import chain, islice
from typing import Annotated, Any, TypeVar
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length
from sqlalchemy import ColumnElement, Row, Select, String, cast, select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.database.queries import among_condition, subtree_condition
from infra.programme.tree import Tree
from infra.validation.fields import Text, UnitCode
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.formats import Email, PersonalNumber, Phone, other_paddings
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import remaining_record
from services.membership.member_details.name_index import (
    LONG_PREFIX,
    SHORT_PREFIX,
    NameWord,
    ProspectNameWord,
)
from services.membership.member_details.name_words import name_matcher, typed_words
from services.membership.member_details.queries import shown_to_caller_condition
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import ContactResponse, ShownMemberResponse

MAX_FOUND = 50

MAX_NUMBERS = 200

MemberNumber = Annotated[str, Text(max_length=40)]

CANDIDATES_PER_PART = 1000

Person = TypeVar("Person", Member, Prospect)


@dataclass(frozen=True, kw_only=True)
class PersonSearchRequest:
    """Search criteria. A person must match all of the given fields."""

    unit: UnitCode | None = None
    """The unit to search, with its descendants. The default is the token's unit."""
    name: str | None = None
    """Words, or prefixes of at least two letters, in any order. Case and accents are ignored."""
    phone: Phone | None = None
    """The telephone number. It is national unless it has a country code."""
    email: Email | None = None
    """The e-mail address."""

    def __post_init__(self) -> None:
        details = {name: value for name, value in vars(self).items() if name != "unit"}
        if not any(details.values()):
            raise ValidationError(f"Send one of `{'`, `'.join(details)}`.", "name")
        if self.name and not typed_words(self.name):
            raise ValidationError("The name has no letters. Send the start of a name.", "name")


@dataclass(frozen=True, kw_only=True)
class SearchRequest(PersonSearchRequest):
    """Search criteria. A member must match all of the given fields."""

    personal_number: PersonalNumber | None = None
    """The national identity number, if the organisation is configured to use such numbers."""
    member_number: Annotated[str | None, Text(max_length=40)] = None
    """The member's number in another register."""


@dataclass(frozen=True, kw_only=True)
class FoundMember(ShownMemberResponse):
    """A member with contact details."""

    contact: ContactResponse
    """Contact details, given only with the header `X-Purpose` and scope `membership:contacts`."""


@dataclass(frozen=True, kw_only=True)
class SearchResponse:
    items: list[FoundMember]
    """Up to 50 matching members, current members first."""
    truncated: bool
    """Whether there are more matches. If so, narrow the search."""


@dataclass(frozen=True, kw_only=True)
class NumbersRequest:
    member_numbers: Annotated[list[MemberNumber], Length(max=MAX_NUMBERS)]
    """The members' numbers in another register."""
    unit: UnitCode | None = None
    """The unit to search, with its descendants. The default is the token's unit."""


@dataclass(frozen=True, kw_only=True)
class NumbersResponse:
    member_ids: list[UUID | None]
    """The member who has each number, in the request's order, or null if nobody has it."""


def search_members(
    session: Session, tree: Tree, vault: Vault, unit: str, request: SearchRequest
) -> list[Member]:
    """Return matching members in the unit's subtree, current members first."""
    conditions = [subtree_condition(Member.unit, tree, unit), shown_to_caller_condition()]
    if request.personal_number:
        number = vault.index("personal_number", request.personal_number)
        conditions.append(Member.personal_number_index == number)
    if request.member_number:
        [ids] = _find_holders(session, tree, vault, unit, [request.member_number])
        conditions.append(Member.id.in_(ids))
    members = _search(session, vault, Member, request, Member.status == "member", *conditions)
    if len(members) <= MAX_FOUND:
        members += _search(session, vault, Member, request, Member.status == "left", *conditions)
    return members[: MAX_FOUND + 1]


def search_numbers(
    session: Session, tree: Tree, vault: Vault, unit: str, numbers: Sequence[str]
) -> list[UUID | None]:
    """Return, for each member number, the first member whom `search_members` would find."""
    holders = _find_holders(session, tree, vault, unit, numbers)
    query = select(Member.id).where(
        among_condition(session, Member.id, {*chain(*holders)}),
        Member.status.in_(("member", "left")),
        shown_to_caller_condition(),
    )
    ordered_ids = session.scalars(query.order_by(Member.status != "member", Member.id))
    ranks = {member_id: rank for rank, member_id in enumerate(ordered_ids)}
    return [min(ranks.keys() & ids, key=ranks.__getitem__, default=None) for ids in holders]


def _find_holders(
    session: Session, tree: Tree, vault: Vault, unit: str, numbers: Sequence[str]
) -> list[list[UUID]]:
    """Return the members who have each number. Leading zeros may differ if that is unambiguous.

    For example, "7" finds member 007, unless another member has the number 7 or 07.
    """
    spellings_of_numbers = [
        [vault.index("member_number", spelling) for spelling in (number, *other_paddings(number))]
        for number in numbers
    ]
    ids_by_spelling = _find_by_numbers(session, tree, unit, {*chain(*spellings_of_numbers)})
    holders = []
    for spellings in spellings_of_numbers:
        used = [spelling for spelling in spellings if spelling in ids_by_spelling]
        exact = spellings[0]
        holders.append(ids_by_spelling.get(used[0] if len(used) == 1 else exact, []))
    return holders


def _find_by_numbers(
    session: Session, tree: Tree, unit: str, number_indexes: Collection[bytes]
) -> dict[bytes | None, list[UUID]]:
    """Map the blind index of each number that is in use in `unit` to the members whom it finds.

    A merged duplicate's number finds the record that remains, unless a member has the number now.
    """
    query = select(Member.member_number_index, Member).where(
        among_condition(session, Member.member_number_index, number_indexes)
    )
    by_own_number: dict[bytes | None, list[UUID]] = defaultdict(list)
    by_duplicates_number: dict[bytes | None, list[UUID]] = defaultdict(list)
    for number_index, member in session.execute(query).all():
        remaining = remaining_record(session, member)
        if not tree.within(remaining.unit, unit):
            continue
        if remaining is member:
            by_own_number[number_index].append(member.id)
        else:
            by_duplicates_number[number_index].append(remaining.id)
    return by_duplicates_number | by_own_number


def search_prospects(
    session: Session, tree: Tree, vault: Vault, unit: str, request: PersonSearchRequest
) -> list[Prospect]:
    """Return matching prospects in the unit's subtree, including those who declined."""
    return _search(session, vault, Prospect, request, subtree_condition(Prospect.unit, tree, unit))


def _search(
    session: Session,
    vault: Vault,
    model: type[Person],
    request: PersonSearchRequest,
    *conditions: ColumnElement[bool],
) -> list[Person]:
    # Most candidates are discarded, so their ids are read as text, which is quicker.
    id_text = cast(model.id, String).label("id_text")
    query = select(id_text, model.personal).where(*conditions).order_by(model.id)
    if request.phone:
        query = query.where(model.phone_index == vault.index("phone", request.phone))
    if request.email:
        query = query.where(model.email_index == vault.index("email", request.email.casefold()))
    typed = typed_words(request.name or "")
    query = query.where(*possible_name_conditions(vault, model, typed))
    # The index only holds word prefixes, so confirm each candidate against the decrypted name.
    matches = name_matcher(typed)
    ids = (
        UUID(person_id)
        for person_id, personal in _read_candidates(session, model, query)
        if matches(vault.decrypt(personal).get("name") or "")
    )
    hits = select(model).where(model.id.in_(list(islice(ids, MAX_FOUND + 1))))
    return list(session.scalars(hits.order_by(model.id)))


def _read_candidates(
    session: Session, model: type[Person], query: Select[str, Any]
) -> Iterator[Row[str, Any]]:
    """Yield the rows of a query that is sorted by id. The first part often has enough matches."""
    first_part = session.execute(query.limit(CANDIDATES_PER_PART)).all()
    yield from first_part
    if len(first_part) == CANDIDATES_PER_PART:
        others = session.execute(query.where(model.id > UUID(first_part[-1].id_text))).all()
        # `in_chunks` lets other requests run between the chunks.
        for part in in_chunks(others, CANDIDATES_PER_PART):
            yield from part


def possible_name_conditions(
    vault: Vault, model: type[Member | Prospect], typed: Collection[str]
) -> list[ColumnElement[bool]]:
    """Return SQL conditions that preselect people whose name may match the typed words.

    Only a word's first two and first four letters are indexed, so "Ann Lindberg" looks up "an" and
    "lind". Single letters are skipped, unless there is nothing else. They must then be whole words.
    """
    words = [word for word in typed if len(word) >= SHORT_PREFIX] or typed
    prefixes = {_indexed_prefix(word) for word in words}
    if model is Member:
        owner = NameWord.member_id
        blind_index = NameWord.blind_index
    else:
        owner = ProspectNameWord.prospect_id
        blind_index = ProspectNameWord.blind_index
    return [
        model.id.in_(select(owner).where(blind_index == vault.index("name_word", prefix)))
        for prefix in prefixes
    ]


def _indexed_prefix(word: str) -> str:
    return word[:LONG_PREFIX] if len(word) >= LONG_PREFIX else word[:SHORT_PREFIX]

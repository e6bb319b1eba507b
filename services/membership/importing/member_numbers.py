"""Finds the people whom a file's member numbers lead to, also through merges."""

from collections import defaultdict
from collections.abc import Collection
from itertools import chain
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import select

from infra.database.queries import among_condition
from services.membership.importing.chunks import Chunk
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.formats import other_paddings
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import remaining_record


class Newcomer(NamedTuple):
    """Stands in a preview for the id of a member whom a row will register."""

    row_number: int


Person = UUID | Newcomer


def person_of(row: ImportRow) -> Person:
    return row.member_id or Newcomer(row.number)


def find_people(chunk: Chunk, numbers: set[str]) -> dict[str, Person]:
    """Return the person for each number that exactly one person in the uploader's units has."""
    holders = _find_holders(chunk, numbers)
    # A spreadsheet may have turned 007 into 7.
    paddings = {number: other_paddings(number) for number in numbers - holders.keys()}
    padded_holders = _find_holders(chunk, set(chain(*paddings.values())))
    for number, spellings in paddings.items():
        for spelling in spellings:
            holders[number] |= padded_holders[spelling]
    return {number: people.pop() for number, people in holders.items() if len(people) == 1}


def _find_holders(chunk: Chunk, numbers: Collection[str]) -> defaultdict[str, set[Person]]:
    """Map member numbers to those who have them, or whom the previewed file will give them."""
    upload = chunk.upload
    by_index: dict[bytes | None, str] = {
        chunk.vault.index("member_number", number): number for number in numbers
    }
    holders = defaultdict[str, set[Person]](set)
    number_condition = among_condition(chunk.session, Member.member_number_index, by_index)
    members = select(Member.member_number_index, Member).where(number_condition)
    for blind_index, member in chunk.session.execute(members).all():
        holder = remaining_record(chunk.session, member)
        if upload.uploader.can_access(chunk.tree, holder.unit):
            holders[by_index[blind_index]].add(holder.id)
    if upload.status == "previewing":
        rows = select(ImportRow).where(
            upload.latest_attempt_condition(),
            ImportRow.status != "rejected",
            among_condition(chunk.session, ImportRow.member_number_index, by_index),
        )
        for row in chunk.session.scalars(rows):
            holders.setdefault(by_index[row.member_number_index], {person_of(row)})
    return holders

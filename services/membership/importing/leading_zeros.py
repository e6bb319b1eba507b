"""Restores the leading zeros that a spreadsheet has removed from member numbers."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import chain
from typing import Any

from sqlalchemy import select

from infra.database.queries import among_condition
from services.membership.importing.chunks import Chunk
from services.membership.member_details.erased_people import ErasedIndex
from services.membership.member_details.formats import other_paddings
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import remaining_record
from services.membership.member_details.name_words import typed_words

ERASED = b""
"""Stands for the details of an erased person, who may be any row's."""


def restore_zeros(chunk: Chunk, rows: Sequence[dict[str, Any]]) -> None:
    """Give the rows' member numbers the leading zeros that they have in the register.

    `rows` holds each row's validated values. A number is changed only if nobody has it as it is
    written, and exactly one other spelling belongs to a person who may be the row's.
    """
    numbered = [row for row in rows if row.get("member_number", "").isdecimal()]
    any_numbered_member = select(Member.id).where(Member.member_number_index.is_not(None)).limit(1)
    if not numbered or chunk.session.scalar(any_numbered_member) is None:
        return
    known = _find_holders(chunk, [row["member_number"] for row in numbered])
    unknown = [row for row in numbered if row["member_number"] not in known]
    paddings = [other_paddings(row["member_number"]) for row in unknown]
    holders = _find_holders(chunk, [*chain(*paddings)]) if unknown else {}
    if not holders:
        return
    for row, numbers in zip(unknown, paddings, strict=True):
        spellings = [
            number
            for number in numbers
            if any(_may_be(chunk, row, personal) for personal in holders.get(number, ()))
        ]
        if len(spellings) == 1:
            row["member_number"] = spellings[0]


def _find_holders(chunk: Chunk, numbers: list[str]) -> dict[str, list[bytes]]:
    """Map the numbers that are in use to their holders' encrypted details, or to ERASED."""
    by_index = {chunk.vault.index("member_number", number): number for number in numbers}
    holders = defaultdict(list)
    uploader = chunk.upload.uploader
    number_condition = among_condition(chunk.session, Member.member_number_index, by_index)
    members = select(Member.member_number_index, Member).where(number_condition)
    for blind_index, member in chunk.session.execute(members).all():
        holder = remaining_record(chunk.session, member)
        if chunk.upload.is_fees_only:
            units = [holder.unit] if holder.may_pay else []
        else:
            units = [holder.unit, member.unit]
        if any(uploader.can_access(chunk.tree, unit) for unit in units):
            holders[by_index[blind_index or b""]].append(member.personal)
    # Without this, a file that has lost its zeros would bring back a person who was erased.
    unused = [index for index, number in by_index.items() if number not in holders]
    if unused and not chunk.upload.is_fees_only:
        erased_condition = among_condition(chunk.session, ErasedIndex.blind_index, unused)
        for erased in chunk.session.scalars(select(ErasedIndex).where(erased_condition)):
            if erased.applies_to(chunk.tree, uploader.unit):
                holders[by_index[erased.blind_index]].append(ERASED)
    return holders


def _may_be(chunk: Chunk, row: dict[str, Any], personal: bytes) -> bool:
    if not (personal and "name" in row):
        return True
    return bool(typed_words(row["name"]) & typed_words(chunk.vault.decrypt(personal)["name"]))

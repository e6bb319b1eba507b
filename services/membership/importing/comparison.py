"""After an import is applied, records what its file shows about whom the fee system knows.

- `filed_on` is set for a member whom a file of fees lists for the first time.
- `missing_since` is set for a member whom a complete file lacks although the fee system should know
  them, and is cleared when a file has them again.
- A change that Samtal has sent to the fee system is taken to have arrived if the file agrees.

A file is *complete* if it is meant to list all of the unit's members.
"""

from collections.abc import Collection
from datetime import date
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, select, true, update

from infra.database.changes import UNWATCHED
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from services.membership.importing.absences import (
    absent_condition,
    absent_in_unit_condition,
    known_to_fee_system_condition,
    matched_condition,
)
from services.membership.importing.chunks import Chunk
from services.membership.importing.details import chosen_columns
from services.membership.importing.findings import SKIP
from services.membership.importing.models import Import
from services.membership.importing.settling import settle_next_rows
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.fee_status import payment_recorded_condition
from services.membership.member_details.member import Member
from services.membership.register.fee_system.changes import UnsentChange

MARK_BATCH_SIZE = 2000


class Mark(NamedTuple):
    """A condition that selects members, and the values to give them."""

    condition: ColumnElement[bool]
    values: dict[str, date | None]


def compare_next(chunk: Chunk) -> bool:
    """After an import, update the fee system's queue, and flag the members whom the file lacks.

    Each call does one batch. Returns False when nothing is left.
    """
    fields = _fields_in_file(chunk)
    has_begun_marking = "marked_until" in chunk.details
    if not has_begun_marking:
        if settle_next_rows(chunk, fields):
            return True
        if chunk.upload.is_complete:
            _assume_departures(chunk)
    return _mark_next_members(chunk, _marks(chunk, fields))


def _fields_in_file(chunk: Chunk) -> set[str]:
    """Return the fields that the file has columns for.

    A column of amounts is left out if the uploader has answered that they are not payments.
    """
    answers = chunk.answers
    return {
        field
        for header, field in chosen_columns(chunk.details).items()
        if answers.get(f"paid_amount:{header}") != SKIP
    }


def _marks(chunk: Chunk, fields: Collection[str]) -> list[Mark]:
    """Return the changes to members' `filed_on` and `missing_since` that the file calls for."""
    upload = chunk.upload
    today = clock.today()
    has_fees = "paid_until" in fields
    marks = []
    if has_fees:
        marks.append(Mark(_first_filed_condition(upload), {"filed_on": today}))
    if has_fees or upload.is_complete:
        marks.append(Mark(_found_again_condition(chunk.tree, upload), {"missing_since": None}))
    # Only a file that is meant to list all of the unit's members shows that somebody is missing.
    if upload.is_complete:
        marks.append(Mark(_newly_missing_condition(chunk.tree, upload), {"missing_since": today}))
    return marks


def _mark_next_members(chunk: Chunk, marks: list[Mark]) -> bool:
    """Apply the marks to the next members in order of id. Returns True if more may remain.

    The batch limits the members who are examined, and not only those who are changed, because
    registrations wait while we look. To find that nobody is missing means to look at everybody.
    """
    if not marks:
        return False
    session = chunk.session
    marked_until = chunk.details.get("marked_until")
    batch_condition = Member.id > UUID(marked_until) if marked_until else true()
    following = select(Member.id).where(batch_condition).order_by(Member.id)
    if last_id := session.scalar(following.offset(MARK_BATCH_SIZE - 1).limit(1)):
        batch_condition &= Member.id <= last_id
        chunk.upload.update_details(chunk.vault, marked_until=str(last_id))
    for condition, values in marks:
        query = select(Member.id).where(batch_condition, condition).order_by(Member.id)
        if ids := session.scalars(query.with_for_update()).all():
            change = update(Member).where(Member.id.in_(ids)).values(values)
            session.execute(change, execution_options=UNWATCHED)
    return last_id is not None


def _first_filed_condition(upload: Import) -> ColumnElement[bool]:
    """SQL condition: this file is the first to show that the fee system knows the member.

    A member who has both a member number and a payment needs no such proof.
    """
    in_file_condition = matched_condition(upload, ImportRow.status != "rejected")
    needs_proof_condition = Member.member_number_index.is_(None) | ~payment_recorded_condition()
    return Member.filed_on.is_(None) & needs_proof_condition & in_file_condition


def _found_again_condition(tree: Tree, upload: Import) -> ColumnElement[bool]:
    in_unit_condition = subtree_condition(Member.unit, tree, upload.unit)
    return in_unit_condition & Member.missing_since.is_not(None) & ~absent_condition(upload)


def _newly_missing_condition(tree: Tree, upload: Import) -> ColumnElement[bool]:
    missing_condition = known_to_fee_system_condition(upload) & absent_in_unit_condition(
        tree, upload
    )
    return Member.missing_since.is_(None) & missing_condition


def _assume_departures(chunk: Chunk) -> None:
    """Assume that the fee system has received the departures of those whom the file omits.

    For example, Bo has left, and Samtal has told the fee system. A complete file no longer has Bo,
    so his "sent" changes become "assumed", which hides them from the fee system's queue.
    """
    in_unit_condition = subtree_condition(Member.unit, chunk.tree, chunk.upload.unit)
    gone = select(Member.id).where(
        in_unit_condition, Member.status == "left", absent_condition(chunk.upload)
    )
    chunk.session.execute(
        update(UnsentChange)
        .where(UnsentChange.status == "sent", UnsentChange.member_id.in_(gone))
        .values(status="assumed")
    )

"""Checks which of the changes made in Samtal have reached the fee system, by its imported file.

For example, Ada gets a new phone number in Samtal. That `UnsentChange` is "new", and becomes "sent"
when an officer downloads it for the fee system. The next file that has Ada settles it:

    the file has          the change
    the new number        is deleted, because it has arrived
    the old number        remains "sent", so officers still see it
    no phone column       is "assumed" to have arrived, and is hidden from officers
"""

from collections.abc import Collection

from sqlalchemy import case, select, update

from infra.programme.tree import Tree
from services.membership.importing.chunks import Chunk
from services.membership.importing.field_types import restore_row
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.rows.changes import differences
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData
from services.membership.register.fee_system.changes import (
    FORMER_IDENTITY,
    UnsentChange,
    delete_changes,
    details_of,
)

BATCH_SIZE = 200


def settle_next_rows(chunk: Chunk, file_fields: Collection[str]) -> bool:
    """Settle the changes of a batch of members. Returns True if more remain.

    `file_fields` are the fields that the file has a column for.
    """
    upload = chunk.upload
    query = (
        select(ImportRow, Member)
        .join(Member, Member.id == ImportRow.member_id)
        .where(
            upload.latest_attempt_condition(),
            ImportRow.position > upload.rows_settled,
            Member.status != "merged",
            ImportRow.member_id.in_(select(UnsentChange.member_id)),
        )
    )
    rows = chunk.session.execute(query.order_by(ImportRow.position).limit(BATCH_SIZE)).all()
    for row, member in rows:
        # No values are stored for a rejected row, for example, or after its member is erased.
        if values := row.read_content(chunk.vault)["values"]:
            _settle(chunk, member, restore_row(values), file_fields)
        upload.rows_settled = row.position
    return len(rows) == BATCH_SIZE


def _settle(chunk: Chunk, member: Member, row: RegisterRow, file_fields: Collection[str]) -> None:
    """Delete the member's unsent changes that the row shows have arrived, and update the others."""
    personal = chunk.vault.decrypt(member.personal)
    shown_fields = _shown_fields(chunk, row, file_fields)
    arrived_fields = shown_fields & _agreeing_fields(chunk.tree, member, personal, row)
    obsolete_entries = set()
    if personal.get("member_number"):
        # This entry in the queue is not a change. It holds an old name and e-mail address, by which
        # an import finds a member who has no number, so it is no longer needed.
        obsolete_entries.add(FORMER_IDENTITY)
    delete_changes(chunk.session, member.id, arrived_fields | obsolete_entries)
    _update_remaining_changes(chunk, member, shown_fields)


def _shown_fields(chunk: Chunk, row: RegisterRow, file_fields: Collection[str]) -> set[str]:
    """Return the fields for which the row shows what the fee system has, even if that is empty."""
    if chunk.upload.is_fees_only:
        return {"paid_until", "member_number"}.intersection(file_fields)
    # A row can have a value without a column for it, such as the unit in a branch's own file. And
    # every row shows whether the person counts as a member, which is the field "left_on".
    return {*file_fields, *row.member_fields, "left_on"}


def _update_remaining_changes(chunk: Chunk, member: Member, shown_fields: set[str]) -> None:
    """Mark each downloaded change as "sent" if the file contradicts it, or else as "assumed"."""
    # Another joining day is no contradiction, because a fee system may keep a day of its own, such
    # as that of the first payment.
    contradicted_condition = UnsentChange.field.in_(shown_fields - {"joined_on"})
    status = case((contradicted_condition, "sent"), else_="assumed")
    downloaded = (
        update(UnsentChange).filter_by(member_id=member.id).where(UnsentChange.status != "new")
    )
    chunk.session.execute(downloaded.values(status=status))


def _agreeing_fields(
    tree: Tree, member: Member, personal: PersonalData, row: RegisterRow
) -> set[str]:
    """Return the fields in which the row and the register agree, including by both being empty."""
    agreeing = row.member_fields.keys() - set(differences(member, personal, row))
    stored = details_of(member, personal) | {"left_on": member.left_on}
    agreeing |= {name for name, value in stored.items() if not value and not getattr(row, name)}
    # A row that names the branch agrees with a member of one of its associations.
    if row.unit and tree.within(member.unit, row.unit):
        agreeing.add("unit")
    # A row that says that the person has left agrees with a departure on any day.
    if row.has_left or row.reason:
        if member.left_on:
            agreeing.add("left_on")
        else:
            agreeing.discard("left_on")
    return agreeing

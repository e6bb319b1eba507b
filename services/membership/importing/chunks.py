"""Runs a chunk of an import's rows through the pipeline.

The pipeline (`import_rows`) matches each row, and creates or updates its member. It serves both the
preview, which rolls the changes back, and applying.

A chunk commits together with the import's progress, so a restart neither skips nor repeats a row.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property, partial
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import among_condition
from infra.programme.tree import Tree
from services.membership.importing.details import Details, chosen_columns
from services.membership.importing.field_types import restore_row
from services.membership.importing.files.meanings import MEANING_FIELDS
from services.membership.importing.findings import SKIP, Finding, Rejected
from services.membership.importing.models import Import
from services.membership.importing.rows.pipeline import import_rows
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.importing.stored_rows import ImportRow, RowContent
from services.membership.member_details.access_log import log_access
from services.membership.member_details.vault import Vault

PURPOSE = "Import of a register"
"""The reason shown in the access log of each member whose data the import reads."""

REGISTER_FIELDS = (
    "id", "member_number", "personal_number", "joined_on", "left_on", "paid_until",
    "unit", "association", "roles",
)  # fmt: skip
"""The fields that a register of members has, but a list of a newsletter's subscribers lacks."""


@dataclass(frozen=True)
class Chunk:
    """One transaction of an import. It must hold `lock_identities` and the lock on the import."""

    session: Session
    tree: Tree
    vault: Vault
    upload: Import

    @cached_property
    def details(self) -> Details:
        return self.upload.read_details(self.vault)

    @property
    def answers(self) -> dict[str, str]:
        return dict((self.details["choices"] or {})["answers"])

    def log_access(self, members: set[UUID], *, kind: str) -> None:
        """Write in these members' access logs that the uploader has learnt something about them."""
        log_access(self.session, who=self.upload.who, members=members, purpose=PURPOSE, what=kind)


def import_chunk(chunk: Chunk, contents: Mapping[int, RowContent]) -> list[WorkingRow]:
    """Import the rows, which are given by number, and return their results in the same order.

    A preview may return only the first rows, and leave the others for the next chunk.
    """
    upload = chunk.upload
    run = Run(
        chunk.session,
        chunk.tree,
        chunk.vault,
        partial(upload.uploader.can_access, chunk.tree),
        is_preview=upload.status == "previewing",
        is_fees_only=upload.is_fees_only,
        answers=chunk.answers,
        newcomer_question=_doubt_about_new_members(chunk),
        find_earlier_rows=partial(_find_earlier_rows, chunk, min(contents)),
    )
    rows = [
        WorkingRow(number, restore_row(content["values"])) for number, content in contents.items()
    ]
    for row in rows:
        is_rejected_by_reader = bool(contents[row.number]["problem"])
        if is_rejected_by_reader:
            row.status = "rejected"
        elif row.values.unit and not run.can_access(row.values.unit):
            # The reader has checked the row's unit too, but the unit may have moved since.
            row.reject(Rejected("other_unit", "unit", "Your rights do not reach the unit."))
    return import_rows(run, rows)


def _doubt_about_new_members(chunk: Chunk) -> Finding | None:
    """Return the question to ask before adding anybody, if the file may be a mailing list.

    For example, a file with only "Name", "Email" and "Unsubscribed" may list a newsletter's
    subscribers, who need not be members.
    """
    fields = set(chosen_columns(chunk.details).values())
    may_be_mailing_list = "email" in fields and fields.isdisjoint(REGISTER_FIELDS)
    if not may_be_mailing_list:
        return None
    # If the unit already has members, and the file has opt-outs or statuses, it was probably
    # uploaded to update those. Adding its other subscribers as members then needs an answer.
    has_statuses = any(field in MEANING_FIELDS for field in fields)
    needs_answer = chunk.upload.members > 0 and has_statuses
    return Finding("subscribers", "email", choices=["add", SKIP], is_open=needs_answer)


def _find_earlier_rows(chunk: Chunk, before: int, member_ids: set[UUID]) -> dict[UUID, int]:
    """Return the number of an accepted row, less than `before`, for each member who has one."""
    # Do not filter by import in SQL, because SQLite would then scan all of the import's rows.
    columns = (ImportRow.member_id, ImportRow.number, ImportRow.status)
    query = select(*columns, ImportRow.import_id, ImportRow.attempt)
    query = query.where(among_condition(chunk.session, ImportRow.member_id, member_ids))
    return {
        row.member_id: row.number
        for row in chunk.session.execute(query)
        if (row.import_id, row.attempt) == (chunk.upload.id, chunk.upload.attempt)
        and row.status != "rejected"
        and row.number < before
    }

"""Runs a chunk of an import's rows through the pipeline, and records their results.

The pipeline (`import_rows`) matches each row, and creates or updates its member. It serves both the
preview, which rolls the changes back, and applying.

A chunk commits together with the import's progress, so a restart neither skips nor repeats a row.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import describe_errors
from infra.database.queries import among_condition
from infra.programme.tree import Tree
from services.membership.importing.details import Details, chosen_columns
from services.membership.importing.files.meanings import MEANING_FIELDS
from services.membership.importing.findings import SKIP, Finding, Rejected
from services.membership.importing.models import Import
from services.membership.importing.register_row import restore_row
from services.membership.importing.rows.pipeline import import_rows
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.importing.stored_rows import ImportRow, RowContent, findings_of
from services.membership.importing.totals import id_of
from services.membership.member_details.access_log import log_access
from services.membership.member_details.matches import Erased
from services.membership.member_details.vault import Vault

PURPOSE = "Import of a register"
"""The reason shown in the access log of each member whose data the import reads."""

WRITING_STATUSES = ("created", "changed", "ended")

SPELLING_QUESTIONS = ("similar_unit", "related_unit", "paid_year", "capitals")
"""The causes of the questions about how to read a cell, such as a misspelt unit name."""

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
    """Import the rows, which are given by number, and return their results in the same order."""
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
    import_rows(run, rows)
    return rows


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


def with_result(content: RowContent, row: WorkingRow) -> RowContent:
    """Return the content to store for a row that has been through the pipeline.

    `content` comes from reading the cells. The pipeline's own findings become `later_findings`.
    """
    if content["problem"]:
        return content  # The reader has rejected the row, so the pipeline skipped it.
    is_erased_person = isinstance(row.problem, Erased)
    return RowContent(
        texts=[] if is_erased_person else content["texts"],
        values=content["values"] if _needs_values(row) else {},
        fields=row.fields,
        problem=describe_errors(row.problem.detail, row.problem.errors) if row.problem else None,
        findings=[finding for finding in content["findings"] if _still_matters(finding, row)],
        later_findings=[
            vars(finding) | {"choices": list(finding.choices)} for finding in row.findings
        ],
    )


def _needs_values(row: WorkingRow) -> bool:
    """Return whether a later step reads the row's parsed values. Otherwise they are not stored."""
    if row.status in WRITING_STATUSES:
        return True
    if row.problem:
        return False
    # An unchanged row is read again to settle its member's unsent changes, or to find a recruiter.
    return bool(row.has_unsent_changes or row.values.recruiter_number)


def _still_matters(finding: dict[str, Any], row: WorkingRow) -> bool:
    """Return whether to show a finding from reading the cells, now that the result is known."""
    if row.status == "rejected":
        # Keep the questions whose answer may get the row accepted, such as which unit "Lundd" is.
        # They have the doubtful text as their subject. An answer about a role cannot help.
        return bool(finding["subject"]) and finding["field"] != "roles"
    if row.status == "unchanged" and finding["cause"] in SPELLING_QUESTIONS:
        # The register agrees with the reading, so there is nothing to ask. But if the cell was
        # skipped, that may be why nothing changed, and the uploader must be able to reconsider.
        return bool(finding["answer"] == SKIP)
    return True


def result_columns(vault: Vault, content: RowContent, row: WorkingRow) -> dict[str, Any]:
    """Return the columns of the ImportRow that hold the row's result."""
    keys = {finding.key for finding in findings_of(content)}
    return {
        "status": row.status,
        "member_id": row.member_id,
        "content": vault.encrypt(content),
        "finding_ids": " ".join(id_of(vault, key) for key in keys),
    }

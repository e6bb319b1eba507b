"""Decides what to store about an imported row, once the pipeline has matched and imported it.

A row has findings from two stages. The reader, which sees only the file, finds for example that
"Lundd" is no unit. The pipeline, which sees the register, finds for example that a fee is outdated.
"""

from collections.abc import Iterable
from typing import Any

from infra.core.errors import describe_errors
from services.membership.importing.findings import SKIP
from services.membership.importing.rows.working_row import WorkingRow
from services.membership.importing.stored_rows import RowContent, findings_of
from services.membership.importing.totals import id_of
from services.membership.member_details.matches import Erased
from services.membership.member_details.vault import Vault

WRITING_STATUSES = ("created", "changed", "ended")

SPELLING_QUESTIONS = ("similar_unit", "related_unit", "merged_unit", "paid_year", "capitals")
"""The causes of the questions about how to read a cell, such as a misspelt unit name."""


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


def result_columns(
    vault: Vault, content: RowContent, row: WorkingRow, question_keys: Iterable[str] = ()
) -> dict[str, Any]:
    """Return the columns of the ImportRow that hold the row's result.

    `question_keys` belong to the questions about the whole file that concern this row.
    """
    keys = {*question_keys, *(finding.key for finding in findings_of(content))}
    return {
        "status": row.status,
        "member_id": row.member_id,
        "content": vault.encrypt(content),
        "finding_ids": " ".join(id_of(vault, key) for key in keys),
    }

"""Previews and applies an import's rows, a chunk at a time.

A chunk commits together with the import's progress, so a restart neither skips nor repeats a row.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import accumulate
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Problem, describe_errors
from infra.database import insert_all, update_all
from infra.database.idempotent_create import CreateResult
from infra.database.queries import is_among
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.tree import ROOT, Node, Tree
from services.membership.importing.comparison import Comparison, count_absent
from services.membership.importing.erasure import index_row
from services.membership.importing.files.findings import SKIP, Finding, Rejected
from services.membership.importing.files.items import PURPOSE
from services.membership.importing.files.meanings import MEANING_FIELDS
from services.membership.importing.files.member_rows import restore_row
from services.membership.importing.findings import add_row, id_of, without_personal_data
from services.membership.importing.member_numbers import MemberNumbers
from services.membership.importing.models import Details, Import, ImportRow, RowContent, findings_of
from services.membership.importing.queries import chosen_columns
from services.membership.importing.rows.fees_only import FeesImport
from services.membership.importing.rows.matching import Ambiguous
from services.membership.importing.rows.roles import ROLE_QUESTIONS
from services.membership.importing.rows.use_cases import RegisterImport, matched_ids
from services.membership.member_details.access_log import log_access
from services.membership.member_details.identities import Duplicate, Erased, Indexes
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import UnitRequest, register_unit
from services.membership.roles.holders import APPOINT_SCOPE

CHUNK_WEIGHT = 400
WEIGHTS = {"created": 1, "changed": 4, "ended": 4}
"""The relative cost of applying a row, by its status in the preview. Other statuses are skipped."""

WRITING_STATUSES = tuple(WEIGHTS)

CAUSES = {Erased: "removed", Ambiguous: "several_members", Duplicate: "several_members"}
"""The cause to report for a rejected row, by error class, if the error has no `cause` itself."""

READINGS = ("similar_unit", "related_unit", "paid_year", "capitals")
"""Questions to the uploader about what a cell means. Rows that change nothing skip them."""

WRONG_FEES = ("older_fee", "distant_fee")

MEMBERS_ONLY = (
    "id", "member_number", "personal_number", "joined_on", "left_on", "paid_until",
    "unit", "association", "roles",
)  # fmt: skip
"""A file with e-mail addresses, but none of these fields, may be a mailing list's subscribers."""

OUTDATED = "The register changed after the preview. Check the member, and import the row again."


class Result(NamedTuple):
    status: str
    member_id: UUID | None
    fields: list[str]
    problem: str | None = None
    is_erased: bool = False
    findings: Sequence[Finding] = ()
    indexes: Indexes | None = None
    has_unsent_changes: bool = False
    is_mailed: bool = False

    def exceeds_preview(self, row: ImportRow, previewed: RowContent) -> bool:
        is_previewed = self.status == row.status and set(self.fields) <= set(previewed["fields"])
        roles = _started_roles(Finding(**each) for each in previewed.get("later_findings", ()))
        return self.status in WRITING_STATUSES and not (
            is_previewed and _started_roles(self.findings) <= roles
        )

    def as_outdated(self) -> "Result":
        member_id = None if self.status == "created" else self.member_id
        return _rejected("outdated", member_id, self.fields, OUTDATED)


def _rejected(
    cause: str, member_id: UUID | None, fields: list[str], problem: str, detail: str = ""
) -> Result:
    return Result("rejected", member_id, fields, problem, findings=[Finding(cause, detail=detail)])


def _started_roles(findings: Iterable[Finding]) -> set[str]:
    return {
        each.detail for each in findings if each.cause in ROLE_QUESTIONS and each.answer != SKIP
    }


@dataclass(frozen=True)
class Chunk:
    """Previews or applies a batch of an import's rows in one transaction.

    The caller must hold `lock_identities` and the lock on the import.
    """

    session: Session
    tree: Tree
    vault: Vault
    upload: Import

    @cached_property
    def _details(self) -> Details:
        return self.upload.read_details(self.vault)

    @property
    def _numbers(self) -> MemberNumbers:
        return MemberNumbers(self.session, self.tree, self.vault, self.upload)

    def preview(self, rows: Sequence[dict[str, Any]]) -> None:
        """Work out what a batch of the file's rows would change, and store each row's result."""
        self._numbers.restore_zeros([row["content"]["values"] for row in rows])
        planned = {code: unit for row in rows for code, unit in row["new_units"].items()}
        with self.session.begin_nested() as savepoint:
            chunk = self._with_units(planned)
            results, matched = chunk._store([row["content"] for row in rows], preview=True)  # noqa: SLF001
            savepoint.rollback()
        self._log(matched, "duplicate")
        results = self._reject_repeated([row["number"] for row in rows], results)
        upload = self.upload
        stored: list[dict[str, Any]] = []
        totals, new_units = self._details["findings"], self._details["new_units"]
        for row, result in zip(rows, results, strict=True):
            content = _with_result(row["content"], result)
            add_row(totals, findings_of(content), person=row["person"])
            if result.status in WRITING_STATUSES:
                new_units |= row["new_units"]
            stored.append(
                {
                    "import_id": upload.id,
                    "attempt": upload.attempt,
                    "position": upload.rows_done + len(stored) + 1,
                    "number": row["number"],
                    **self._stored_values(content, result.status, result.member_id),
                    **index_row(self.vault, row["person"], result.indexes),
                }
            )
        insert_all(self.session, ImportRow, stored)
        upload.update_details(self.vault, findings=totals, new_units=new_units)
        upload.count(Counter(result.status for result in results))
        upload.count({"mailed": sum(result.is_mailed for result in results)})
        upload.rows_done = upload.rows_listed = upload.rows_done + len(rows)

    def finish_preview(self) -> None:
        upload = self.upload
        self._log(self._numbers.report_differing(), "duplicate")
        totals = upload.read_details(self.vault)["findings"].values()
        upload.open_questions = sum(each["first"]["is_open"] for each in totals)
        upload.wrong_fees = sum(
            each["rows"] for each in totals if each["first"]["cause"] in WRONG_FEES
        )
        upload.absent, upload.missing = count_absent(self.session, self.tree, upload)
        upload.status = "previewed"
        upload.has_leftovers |= upload.is_file_erased

    def _with_units(self, planned: dict[str, dict[str, str]]) -> "Chunk":
        """Insert the `planned` associations for a preview, and return a chunk that knows them."""
        common = {
            "kind": "association",
            "population": None,
            "open": True,
            "valid_from": clock.today(),
        }
        units: list[dict[str, Any]] = [
            {"code": code, **unit, **common}
            for code, unit in planned.items()
            if not self.tree.get(code)
        ]
        if not units:
            return self
        self.session.add_all(Unit(**unit, version=1) for unit in units)
        return replace(self, tree=Tree([*self.tree, *(Node(**unit) for unit in units)]))

    def create_units(self) -> None:
        """Create the new associations that the file names. The unit tree must be locked."""
        caller = self.upload.uploader
        for code, unit in self._details["new_units"].items():
            request = UnitRequest(
                code=code, name=unit["name"], kind="association", parent=unit["parent"]
            )
            if APPOINT_SCOPE in caller.scopes and caller.can_access(self.tree, request.parent):
                with suppress(Problem):
                    register_unit(self.session, self.tree, request)
        self.upload.update_details(self.vault, new_units={})

    def apply(self) -> None:
        """Apply the next batch of rows, checking each against the register as it is now."""
        upload, rows = self.upload, next_rows(self.session, self.upload)
        if not rows:
            upload.rows_done = upload.rows
            if not Comparison(self.session, self.tree, self.vault, upload).step():
                upload.status = "applied"
            return
        contents = [row.read_content(self.vault) for row in rows]
        counts = Counter[str]()
        counts.subtract(row.status for row in rows)
        # Detach the rows, because each savepoint that is rolled back would expire them.
        for row in rows:
            self.session.expunge(row)
        results = self._apply_as_previewed(rows, contents)
        totals, changes, relinked = self._details["findings"], [], []
        for row, before, result in zip(rows, contents, results, strict=True):
            member_id = result.member_id or row.member_id
            content = _with_result(before, result)
            if (result.status, content) != (row.status, before):
                add_row(totals, findings_of(before), -1)
                add_row(totals, findings_of(content))
                changes.append(
                    {"id": row.id, **self._stored_values(content, result.status, member_id)}
                )
            elif member_id != row.member_id:
                relinked.append({"id": row.id, "member_id": member_id})
        update_all(self.session, ImportRow, relinked, "member_id")
        update_all(
            self.session, ImportRow, changes, "status", "member_id", "content", "finding_ids"
        )
        if changes:
            upload.update_details(self.vault, findings=without_personal_data(totals))
        counts.update(result.status for result in results)
        upload.count(counts)
        upload.rows_done = rows[-1].position

    def _apply_as_previewed(
        self, rows: Sequence[ImportRow], contents: Sequence[RowContent]
    ) -> list[Result]:
        """Apply the rows, but reject any row that would change more than the preview showed."""
        results: dict[int, Result] = {}
        all_matched: set[UUID] = set()
        while remaining := [n for n in range(len(rows)) if n not in results]:
            with self.session.begin_nested() as savepoint:
                stored, matched = self._store([contents[n] for n in remaining], preview=False)
                all_matched |= matched
                new = dict(zip(remaining, stored, strict=True))
                if outdated := [
                    n for n in remaining if new[n].exceeds_preview(rows[n], contents[n])
                ]:
                    savepoint.rollback()
                    new = {n: new[n].as_outdated() for n in outdated}
            results |= new
        self._log(all_matched, "patch")
        return [results[n] for n in range(len(rows))]

    def _store(
        self, contents: Sequence[RowContent], *, preview: bool
    ) -> tuple[list[Result], set[UUID]]:
        """Import the rows. Returns their results, and the ids of the members that they matched."""
        caller = self.upload.uploader
        can_access = partial(caller.can_access, self.tree)
        answers = (self._details["choices"] or {})["answers"]
        kind = FeesImport if self.upload.is_fees_only else RegisterImport
        question = self._doubt_about_new_members()
        register = kind(self.session, self.tree, self.vault, can_access, preview, answers, question)
        results = [self._find_refusal(content) for content in contents]
        valid = [each for each, result in zip(contents, results, strict=True) if result is None]
        outcomes = register.store([restore_row(content["values"]) for content in valid])
        matched = matched_ids(outcomes)
        for outcome in outcomes:
            if isinstance(outcome.problem, Duplicate):
                matched |= outcome.problem.member_ids
        stored = (_result_of(register, n, outcome) for n, outcome in enumerate(outcomes))
        return [result or next(stored) for result in results], matched

    def _doubt_about_new_members(self) -> Finding | None:
        """Return the question to ask before adding anybody, if the file may be a mailing list."""
        fields = set(chosen_columns(self._details).values())
        if "email" not in fields or not fields.isdisjoint(MEMBERS_ONLY):
            return None
        # Such a file is probably read for its opt-outs, unless it is the unit's first.
        is_open = self.upload.members > 0 and not fields.isdisjoint(MEANING_FIELDS)
        return Finding("subscribers", "email", choices=["add", SKIP], is_open=is_open)

    def _find_refusal(self, content: RowContent) -> Result | None:
        if content["problem"]:
            return Result("rejected", None, content["fields"], content["problem"])
        # The reader has rejected the rows outside the import's unit, but units can move.
        reach = self.upload.who_unit or ""
        if reach != ROOT and not self.tree.within(content["values"].get("unit", reach), reach):
            return _rejected(
                "other_unit", None, ["unit"], "unit: Your rights do not reach the unit."
            )
        return None

    def _reject_repeated(self, numbers: list[int], results: list[Result]) -> list[Result]:
        """Reject each row that matches the same member as an earlier row of the file."""
        ids = {result.member_id for result in results if result.member_id}
        # Do not filter by import in SQL, because SQLite would then scan all of the import's rows.
        columns = (ImportRow.member_id, ImportRow.number, ImportRow.status)
        query = select(*columns, ImportRow.import_id, ImportRow.attempt)
        earlier = self.session.execute(
            query.where(is_among(self.session, ImportRow.member_id, ids))
        )
        first_rows = {
            row.member_id: row.number
            for row in earlier
            if (row.import_id, row.attempt) == (self.upload.id, self.upload.attempt)
            and row.status != "rejected"
        }
        for index, (number, result) in enumerate(zip(numbers, results, strict=True)):
            if result.member_id and result.status != "rejected":
                first = first_rows.setdefault(result.member_id, number)
                if first != number:
                    text = f"Row {first} is the same member. Keep one of them."
                    results[index] = _rejected(
                        "same_person", result.member_id, [], text, str(first)
                    )
        return results

    def _stored_values(
        self, content: RowContent, status: str, member_id: UUID | None
    ) -> dict[str, Any]:
        keys = {finding.key for finding in findings_of(content)}
        return {
            "status": status,
            "member_id": member_id,
            "content": self.vault.encrypt(content),
            "finding_ids": " ".join(id_of(self.vault, key) for key in keys),
        }

    def _log(self, members: set[UUID], what: str) -> None:
        log_access(self.session, who=self.upload.who, members=members, purpose=PURPOSE, what=what)


def _with_result(content: RowContent, result: Result) -> RowContent:
    findings = content["findings"]
    if result.status == "rejected" and not content["problem"]:
        # Keep only questions about units and words, since another answer may get the row accepted.
        findings = [each for each in findings if each["subject"] and each["field"] != "roles"]
    elif result.status == "unchanged":
        findings = [e for e in findings if e["cause"] not in READINGS or e["answer"] == SKIP]
    return RowContent(
        texts=[] if result.is_erased else content["texts"],
        values=content["values"]
        if result.status in WRITING_STATUSES or result.has_unsent_changes
        else {},
        fields=result.fields,
        problem=result.problem,
        findings=findings,
        later_findings=[vars(each) | {"choices": list(each.choices)} for each in result.findings],
    )


def _result_of(register: RegisterImport, n: int, outcome: CreateResult[Member]) -> Result:
    member_id = outcome.id if outcome.value else None
    if problem := outcome.problem:
        cause = problem.cause if isinstance(problem, Rejected) else CAUSES.get(type(problem))
        text = describe_errors(problem.detail, problem.errors)
        result = _rejected(cause or "refused", member_id, list(problem.errors), text)
        questions = problem.questions if isinstance(problem, Rejected) else ()
        return result._replace(
            is_erased=isinstance(problem, Erased), findings=[*result.findings, *questions]
        )
    result = Result(
        "unchanged",
        member_id,
        [],
        findings=register.findings.get(n, ()),
        indexes=register.row_indexes[n] if register.row_indexes else None,
        is_mailed=outcome.id in register.mailed,
    )
    if outcome.created:
        # The id can be derived from the personal number, so a preview must not show it.
        return result._replace(status="created", member_id=None if register.preview else member_id)
    if not outcome.changed:
        return result._replace(has_unsent_changes=member_id in register.stale_cells.replaced)
    status = "ended" if outcome.id in register.ended else "changed"
    return result._replace(status=status, fields=register.changed_fields[outcome.id])


def next_rows(session: Session, upload: Import) -> list[ImportRow]:
    """Lock and return the rows of the next chunk that applying the import has to write."""
    is_next = upload.has_row() & (ImportRow.position > upload.rows_done)
    query = select(ImportRow).where(is_next, ImportRow.status.in_(WRITING_STATUSES))
    # Lock the rows, so that our update cannot restore a row that is being erased.
    query = query.order_by(ImportRow.position).limit(CHUNK_WEIGHT).with_for_update()
    rows = session.scalars(query).all()
    totals = accumulate(WEIGHTS[row.status] for row in rows)
    return [row for row, total in zip(rows, totals, strict=True) if total <= CHUNK_WEIGHT]

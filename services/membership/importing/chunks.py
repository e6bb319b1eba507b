"""Previews and applies an import's rows, a chunk at a time.

A chunk commits together with the import's progress, so a restart neither skips nor repeats a row.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from itertools import accumulate
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import insert_all, update_all
from infra.database.idempotent_create import Outcome
from infra.errors import describe_errors
from infra.organisation.tree import ROOT, Tree
from services.membership.importing.erasure import index_row
from services.membership.importing.files.items import PURPOSE
from services.membership.importing.files.member_rows import restore_row
from services.membership.importing.models import Import, ImportRow, RowContent
from services.membership.importing.rows.use_cases import RegisterImport, matched_ids
from services.membership.member_details.access_log import log_access
from services.membership.member_details.identities import Duplicate, Erased
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault

CHUNK_WEIGHT = 200
WEIGHTS = {"created": 1, "changed": 4, "ended": 4}
"""The work of applying a row, by its status in the preview. Other rows are not applied."""


OUTDATED = "The register changed after the preview. Check the member, and import the row again."


class Result(NamedTuple):
    status: str
    member_id: UUID | None
    fields: list[str]
    problem: str | None = None
    is_erased: bool = False

    def exceeds(self, row: ImportRow, previewed: RowContent) -> bool:
        is_previewed = self.status == row.status and set(self.fields) <= set(previewed["fields"])
        return self.status in WEIGHTS and not is_previewed

    def as_outdated(self) -> "Result":
        member_id = None if self.status == "created" else self.member_id
        return Result("rejected", member_id, self.fields, OUTDATED)


@dataclass(frozen=True)
class Chunk:
    """One transaction's work. The caller must hold `lock_identities`, and the import's row lock."""

    session: Session
    tree: Tree
    vault: Vault
    upload: Import

    def preview(self, rows: Sequence[dict[str, Any]]) -> None:
        """Store the reader's next rows with their previewed results."""
        contents: list[RowContent] = [row["content"] for row in rows]
        with self.session.begin_nested() as savepoint:
            results, matched = self._store(contents, preview=True)
            savepoint.rollback()
        self._log(matched, "duplicate")
        results = self._reject_repeated([row["number"] for row in rows], results)
        upload = self.upload
        stored = [
            {
                "import_id": upload.id,
                "attempt": upload.attempt,
                "position": position,
                "number": row["number"],
                "status": result.status,
                "member_id": result.member_id,
                "content": self._encrypt(row["content"], result),
                **index_row(self.vault, row["person"]),
            }
            for position, (row, result) in enumerate(
                zip(rows, results, strict=True), start=upload.rows_done + 1
            )
        ]
        insert_all(self.session, ImportRow, stored)
        upload.count(Counter(result.status for result in results))
        upload.rows_done = upload.rows_listed = upload.rows_done + len(rows)

    def apply(self) -> None:
        """Apply the next rows. Each is compared again, since the register may have changed."""
        upload, rows = self.upload, self._next_rows()
        if not rows:
            upload.status, upload.rows_done = "applied", upload.rows
            return
        contents = [row.read_content(self.vault) for row in rows]
        counts = Counter[str]()
        counts.subtract(row.status for row in rows)
        # Otherwise each savepoint that is rolled back would expire them.
        for row in rows:
            self.session.expunge(row)
        results = self._apply_as_previewed(rows, contents)
        changes = []
        for row, content, result in zip(rows, contents, results, strict=True):
            is_same = (content["fields"], content["problem"]) == (result.fields, result.problem)
            encrypted = row.content if is_same else self._encrypt(content, result)
            member_id = result.member_id or row.member_id
            changed = {"status": result.status, "member_id": member_id, "content": encrypted}
            changes.append({"id": row.id, **changed})
        update_all(self.session, ImportRow, changes, "status", "member_id", "content")
        counts.update(result.status for result in results)
        upload.count(counts)
        upload.rows_done = rows[-1].position

    def _apply_as_previewed(
        self, rows: Sequence[ImportRow], contents: Sequence[RowContent]
    ) -> list[Result]:
        """Apply the rows, but reject those that would now do more than their preview said."""
        results: dict[int, Result] = {}
        all_matched: set[UUID] = set()
        while remaining := [n for n in range(len(rows)) if n not in results]:
            with self.session.begin_nested() as savepoint:
                stored, matched = self._store([contents[n] for n in remaining], preview=False)
                all_matched |= matched
                new = dict(zip(remaining, stored, strict=True))
                if outdated := [n for n in remaining if new[n].exceeds(rows[n], contents[n])]:
                    savepoint.rollback()
                    new = {n: new[n].as_outdated() for n in outdated}
            results |= new
        self._log(all_matched, "patch")
        return [results[n] for n in range(len(rows))]

    def _next_rows(self) -> list[ImportRow]:
        is_next = self.upload.has_row() & (ImportRow.position > self.upload.rows_done)
        query = select(ImportRow).where(is_next, ImportRow.status.in_(WEIGHTS))
        # The lock keeps an erasure from being overwritten.
        query = query.order_by(ImportRow.position).limit(CHUNK_WEIGHT).with_for_update()
        rows = self.session.scalars(query).all()
        totals = accumulate(WEIGHTS[row.status] for row in rows)
        return [row for row, total in zip(rows, totals, strict=True) if total <= CHUNK_WEIGHT]

    def _store(
        self, contents: Sequence[RowContent], *, preview: bool
    ) -> tuple[list[Result], set[UUID]]:
        """Return each row's result, and the ids of the matched members for the access log."""
        caller = self.upload.uploader
        reaches = partial(caller.reaches, self.tree)
        register = RegisterImport(self.session, self.tree, self.vault, reaches, preview)
        results = [self._find_refusal(content) for content in contents]
        valid = [each for each, result in zip(contents, results, strict=True) if result is None]
        outcomes = register.store([restore_row(content["values"]) for content in valid])
        matched = matched_ids(outcomes)
        for outcome in outcomes:
            if isinstance(outcome.problem, Duplicate):
                matched |= outcome.problem.member_ids
        stored = (_result_of(register, outcome) for outcome in outcomes)
        return [result or next(stored) for result in results], matched

    def _find_refusal(self, content: RowContent) -> Result | None:
        if content["problem"]:
            return Result("rejected", None, content["fields"], content["problem"])
        # The reader has rejected the rows outside the import's unit, but units can move.
        top = self.upload.who_unit or ""
        if top != ROOT and not self.tree.within(content["values"].get("unit", top), top):
            return Result("rejected", None, ["unit"], "unit: Your rights do not reach the unit.")
        return None

    def _reject_repeated(self, numbers: list[int], results: list[Result]) -> list[Result]:
        """Reject rows that match the same member as an earlier row, even by another number."""
        ids = {result.member_id for result in results if result.member_id}
        # With a filter on the import, SQLite would read all of its rows.
        earlier = self.session.scalars(select(ImportRow).where(ImportRow.member_id.in_(ids)))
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
                    results[index] = Result("rejected", result.member_id, [], text)
        return results

    def _encrypt(self, content: RowContent, result: Result) -> bytes:
        values = content["values"] if result.status in WEIGHTS else {}
        changed = {"values": values, "fields": result.fields, "problem": result.problem}
        texts = [] if result.is_erased else content["texts"]
        return self.vault.encrypt({**changed, "texts": texts})

    def _log(self, members: set[UUID], what: str) -> None:
        log_access(self.session, who=self.upload.who, members=members, purpose=PURPOSE, what=what)


def _result_of(register: RegisterImport, outcome: Outcome[Member]) -> Result:
    member, problem = outcome.thing, outcome.problem
    if outcome.created:
        # The id can be derived from the personal number, so a preview must not show it.
        return Result("created", None if register.preview else outcome.id, [])
    member_id = outcome.id if member else None
    if problem is not None:
        return Result(
            "rejected",
            member_id,
            list(problem.errors),
            describe_errors(problem.detail, problem.errors),
            is_erased=isinstance(problem, Erased),
        )
    if not outcome.changed:
        return Result("unchanged", member_id, [])
    status = "ended" if outcome.id in register.ended else "changed"
    return Result(status, member_id, register.changed_fields[outcome.id])

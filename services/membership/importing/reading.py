"""Has a file parsed by the reader, which is a subprocess, and stores what the reader sends back.

The reader runs twice for each import:

- While the import is "reading", it sends one message, which describes the file's table.
- The uploader then chooses the columns' fields. While the import is "previewing", the reader sends
  messages with validated rows, which are previewed here, a batch in each transaction.

The generators yield True after each short step, so that the service can stop between two steps.
"""

import time
from collections.abc import Callable, Generator, Iterator
from contextlib import closing
from dataclasses import asdict
from typing import Any

from infra.domain.file_parts import read_pieces
from infra.programme.tree import ROOT
from services.membership.importing.absences import count_absent
from services.membership.importing.chunks import Chunk
from services.membership.importing.details import chosen_columns, left_out_columns
from services.membership.importing.files.reader import NO_TABLE, Describe, Task, Validate
from services.membership.importing.jobs import ImportJob
from services.membership.importing.memory import recall
from services.membership.importing.pieces import ImportPiece, replace_file
from services.membership.importing.preview import finish_preview, preview_rows
from services.membership.importing.recruiters import link_next_recruiters
from services.membership.importing.rows.weights import CHUNK_WEIGHT
from services.membership.importing.stopping import fail_import
from services.membership.importing.totals import add_question
from services.membership.member_details.unit_versions import MERGED_UNITS
from services.membership.member_details.vault import Vault
from services.membership.roles.holders import APPOINT_SCOPE

MIN_PREVIEW_ROWS = 50
PREVIEW_SECONDS = 0.3
"""How long one preview transaction should take. The number of rows in it is adjusted to fit."""

Message = dict[str, Any] | None
"""A message from the reader, or None if the reader is still busy."""


RunReader = Callable[[Task, Iterator[bytes]], Generator[Message, None, None]]


def read_file(job: ImportJob, run_reader: RunReader) -> Iterator[bool]:
    """Run the reader, and handle its messages. Yields after each transaction."""
    vault = job.open_vault()
    task = _build_task(job, vault)
    pieces = read_pieces(job.database, vault, ImportPiece, ImportPiece.import_id == job.snapshot.id)
    with closing(run_reader(task, pieces)) as messages:
        yield from _handle_messages(job, messages)
    if job.snapshot.status == "previewing":
        while _link_recruiters(job):
            yield True
        # This reads the whole register, so it must not hold the lock that registrations wait for.
        with job.database.read_only() as session:
            absent, missing = count_absent(session, job.tree.get(session), job.snapshot)
        with job.open_chunk() as chunk:
            finish_preview(chunk, absent=absent, missing=missing)


def _handle_messages(job: ImportJob, messages: Iterator[Message]) -> Iterator[bool]:
    rows_received = 0
    batch_size = MIN_PREVIEW_ROWS
    for message in messages:
        rows = message.get("rows") if message else None
        if not rows:  # The reader is busy, or has sent something about the whole file.
            # Open a chunk even while the reader is busy, so that a cancellation is noticed.
            with job.open_chunk() as chunk:
                if message:
                    _store_table_or_problem(chunk, message)
            yield True
        while rows:
            batch = rows[:batch_size]
            count = len(batch)
            # If the service was restarted, the reader repeats rows that are already stored.
            is_stored = rows_received + len(batch) <= job.snapshot.rows_done
            if not is_stored:
                started = time.monotonic()
                count = _preview_batch(job, batch, rows_before=rows_received)
                rows_in_time = int(count / (time.monotonic() - started) * PREVIEW_SECONDS)
                batch_size = min(max(rows_in_time, MIN_PREVIEW_ROWS), CHUNK_WEIGHT)
            rows = rows[count:]
            rows_received += count
            yield True


def _preview_batch(job: ImportJob, batch: list[dict[str, Any]], rows_before: int) -> int:
    """Preview the batch, or as much as fits in a chunk. Returns how many of its rows are done."""
    with job.open_chunk() as chunk:
        # If the batch has rows 101 to 150, and another replica has stored 120, skip 20.
        already_stored = chunk.upload.rows_done - rows_before
        if new_rows := batch[already_stored:]:
            preview_rows(chunk, new_rows)
        return min(chunk.upload.rows_done - rows_before, len(batch))


def _link_recruiters(job: ImportJob) -> bool:
    """Look up a batch of the rows' recruiters. Returns False when there is no more to do."""
    with job.open_chunk() as chunk:
        return link_next_recruiters(chunk)


def _build_task(job: ImportJob, vault: Vault) -> Task:
    """Tell the reader to describe the table or, once columns are chosen, to validate it."""
    upload = job.snapshot
    details = upload.read_details(vault)
    with job.database.read_only() as session:
        tree = job.tree.get(session)
        remembered = recall(session, vault, upload.memory_key)["columns"]
        successors = dict(session.execute(MERGED_UNITS).all())
    step: Describe | Validate = Describe(name="describe", remembered=remembered)
    if choices := details.get("choices"):
        step = Validate(
            name="validate",
            remembered=remembered,
            columns=dict(chosen_columns(details)),
            left_out=left_out_columns(details, is_fees_only=upload.is_fees_only),
            answers=choices["answers"],
            may_create=APPOINT_SCOPE in upload.rights["scopes"] and not upload.is_fees_only,
            unit=None if upload.unit == ROOT else upload.unit,
            units=[asdict(node) | {"merged_into": successors.get(node.code)} for node in tree],
        )
    return Task(
        source="screened_copy" if details.get("is_screened") else "upload",
        file_name=details["name"],
        fields=upload.fields,
        layout=details.get("layout", {}),
        step=step,
    )


def _store_table_or_problem(chunk: Chunk, message: dict[str, Any]) -> None:
    upload = chunk.upload
    # The reader sends a copy of the file if it has removed people with protected details.
    if copy := message.get("copy"):
        replace_file(chunk.session, chunk.vault, upload, copy)
    if copy or upload.status == "reading":
        table = message.get("table", NO_TABLE)
        upload.update_details(chunk.vault, table=table)
        upload.rows = table.get("rows", 0)
        if "problem" in message:
            upload.update_details(chunk.vault, choices=None)  # They were for the former columns.
    if upload.status == "reading":
        upload.status = "read"
    if questions := message.get("questions"):
        totals = upload.read_details(chunk.vault)["findings"]
        for question in questions:
            add_question(totals, **question)
        upload.update_details(chunk.vault, findings=totals)
    if problem := message.get("problem"):
        fail_import(chunk.session, chunk.vault, upload, **problem)

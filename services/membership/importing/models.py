"""The tables of an import: its progress, the pieces of its file, and its rows.

An import's status normally moves from left to right. The uploader starts each "-ing" status, and
all but the upload are finished by a background job:

    uploading → reading → read → previewing → previewed → applying → applied

Until it is applied, it can also become "failed" or "cancelled". Before applying, the uploader can
go back to read or preview the file with other choices, which starts a new attempt.
"""

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any, NotRequired, TypedDict, Unpack
from uuid import UUID

from sqlalchemy import JSON, ColumnElement, ForeignKey, LargeBinary, String, Text, literal
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.errors import Conflict, Forbidden
from infra.database import Base, BigKey, UtcDateTime
from infra.database.change_log import ActorMixin
from infra.database.idempotent_create import Replayable
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.caller import Caller, Person
from services.membership.importing.findings import Finding
from services.membership.importing.register_row import FEE_FIELDS, FIELD_TYPES
from services.membership.importing.schemas import Status
from services.membership.importing.totals import Totals
from services.membership.member_details.access_log import actor_columns
from services.membership.member_details.permissions import PERSONAL_SCOPE
from services.membership.member_details.vault import Vault

REGISTER_SCOPES = (PERSONAL_SCOPE, "membership:write")
"""The scopes needed for any import but one's own file of fees."""

SHORT_RETENTION = timedelta(days=1)

MANY_ENDED_RATIO = 10
"""An import needs extra confirmation if it would end at least one in this many memberships."""

MANY_MISSING_RATIO = 5
"""A file is flagged as incomplete if it omits over one in this many of the expected members."""

WRONG_YEAR_RATIO = 10
"""Warn of a wrong year if at least one row in this many has an implausible paid-until date."""

MIN_WRONG_FEES = 3
"""Fewer implausible paid-until dates than this give no warning, however short the file is."""

FILE_ERASED = "The file was deleted, because a member was erased. Upload a current file."

REMEDIES = {
    "uploading": "Upload the rest of the file first.",
    "reading": "Wait until the file is read.",
    "read": "Confirm its columns and preview it first.",
    "previewing": "Wait for the preview.",
    "applying": "Wait until it is applied, or cancel it.",
}


class Details(TypedDict, total=False):
    """An import's details, which are encrypted because even a file name can name a person.

    `layout` and `choices` are the uploader's settings, and `table` describes the file's columns.
    `is_screened` is true if rows of people with a protected identity were removed from the file.
    `is_final` marks a failure that cannot be retried. `new_units` lists the associations to create.
    """

    name: str
    is_screened: bool
    is_final: bool
    layout: dict[str, Any]
    table: dict[str, Any]
    choices: dict[str, Any] | None
    problem: dict[str, Any] | None
    findings: Totals
    new_units: dict[str, dict[str, str]]


class RowContent(TypedDict):
    """The content of an imported row: its raw cells, its validated `values` and any problems.

    `findings` come from reading the cells, and `later_findings` from comparing with the register.
    """

    texts: list[str]
    values: dict[str, Any]
    fields: list[str]  # The fields that the row changes or, if it is rejected, its invalid fields.
    problem: str | None
    findings: list[dict[str, Any]]
    later_findings: NotRequired[list[dict[str, Any]]]


class Import(ActorMixin, Replayable):
    """An uploaded file of members, and the progress of importing it."""

    __tablename__ = "member_import"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    # The uploader's permissions, with which the background job runs.
    rights: Mapped[dict[str, Any]] = mapped_column(JSON)
    size: Mapped[int]
    details: Mapped[bytes] = mapped_column(LargeBinary)
    status: Mapped[Status] = mapped_column(String(10))
    # Rises each time the file is read again, so that a job can tell that its work is obsolete.
    attempt: Mapped[int]
    rows: Mapped[int]  # The number of rows in the file.
    rows_done: Mapped[int]  # The progress of the preview, and then, from 0 again, of applying it.
    # Only this many rows are shown. If applying stops, a job deletes the rows after them.
    rows_listed: Mapped[int]
    # The number of rows with each status, such as "created", and of the members who are "mailed".
    counts: Mapped[dict[str, int]] = mapped_column(JSON)
    # Of the unit's `members`, `absent` have no row in the file. Of those, `missing` were expected
    # to have one, because the fee system knows them.
    members: Mapped[int]
    missing: Mapped[int] = mapped_column(default=0)
    absent: Mapped[int] = mapped_column(default=0)
    # The number of rows whose fee is older than the register's, or years ahead.
    wrong_fees: Mapped[int] = mapped_column(default=0)
    open_questions: Mapped[int] = mapped_column(default=0)
    # The last rows that `settling.py` and `recruiters.py` have handled, where they continue.
    rows_settled: Mapped[int] = mapped_column(default=0)
    rows_linked: Mapped[int] = mapped_column(default=0)
    is_fees_only: Mapped[bool] = mapped_column(default=False)
    # The file is meant to list all of the unit's members.
    is_complete: Mapped[bool] = mapped_column(default=False)
    # The file or some rows may no longer be needed, so the job that deletes them should look.
    has_leftovers: Mapped[bool]
    # The file is to be deleted early, because a member was erased or the import cannot be retried.
    is_file_erased: Mapped[bool] = mapped_column(default=False)
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    applied_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)

    @classmethod
    def visible_condition(cls, caller: Caller, tree: Tree) -> ColumnElement[bool]:
        """SQL condition: the caller may see the import.

        The uploader may, and so may those who could import members in the uploader's unit. Higher
        units may not, because a file can hold more data than the register.
        """
        is_head_office = caller.unit == ROOT
        reached_condition = cls.who_unit.in_(tree.subtree(caller.unit)) | literal(is_head_office)
        uploader_condition = (cls.who == caller.subject) & reached_condition
        if not caller.scopes.issuperset(REGISTER_SCOPES):
            return uploader_condition & cls.is_fees_only
        return (cls.who_unit == caller.unit) | uploader_condition

    @property
    def fields(self) -> list[str]:
        """The member fields that the uploader can map the file's columns to."""
        return list(FEE_FIELDS if self.is_fees_only else FIELD_TYPES)

    @property
    def memory_key(self) -> str:
        """The key under which the uploader's choices are remembered for the unit's next import."""
        if self.is_fees_only:
            return f"{self.who_unit}/fees"
        return self.who_unit or ""

    @property
    def lacks_many(self) -> bool:
        """Whether the file omits over a fifth of the expected members, or half of all members."""
        in_file = self.members - self.absent
        expected = in_file + self.missing
        lacks_expected = self.missing * MANY_MISSING_RATIO > expected
        lacks_half = self.absent > 0 and self.absent >= in_file
        return lacks_expected or lacks_half

    @property
    def is_wrong_year(self) -> bool:
        return self.wrong_fees >= max(MIN_WRONG_FEES, self.rows / WRONG_YEAR_RATIO)

    @property
    def ends_many(self) -> bool:
        ended = self.counts.get("ended", 0)
        return ended > 0 and ended * MANY_ENDED_RATIO >= self.members

    @property
    def needs_file(self) -> bool:
        """Whether the file may still be read. Otherwise it is deleted, and no new attempt starts.

        Applying uses the stored rows, and not the file. `is_file_erased` only marks the file for
        deletion, which waits until the preview is finished or has failed.
        """
        if self.applied_at is not None or self.status == "cancelled":
            return False
        if self.is_file_erased:
            return self.status not in ("previewed", "failed")
        return True

    @property
    def uploader(self) -> Caller:
        """The uploader as a Caller, so that background jobs can act with their permissions."""
        person = None
        if claim := self.rights["person"]:
            # Some changes need a recently used passkey, which a job cannot ask for. The passkey is
            # therefore checked by the route that applies the import, and counts as just used here.
            person = Person.from_claim(self.who, claim | {"verified_at": clock.now().isoformat()})
        scopes = frozenset(self.rights["scopes"])
        return Caller(self.who, scopes, self.who_unit or "", expires=0, person=person)

    def continue_as(self, caller: Caller) -> None:
        """Raise Forbidden unless the caller is the uploader, and save their current permissions.

        Permissions apply to one unit, so those of a token for another unit are not saved.
        """
        if caller.subject != self.who:
            raise Forbidden("Only the uploader can continue an import. Upload the file yourself.")
        if caller.unit == self.who_unit:
            self.who_roles = actor_columns(caller.subject)["who_roles"]
            self.rights = rights_of(caller)

    def require(self, *statuses: str) -> None:
        if self.status not in statuses:
            raise self.wrong_status_error()

    def wrong_status_error(self) -> Conflict:
        remedy = REMEDIES.get(self.status, "Upload the file again.")
        return Conflict("wrong_import_status", f"The import's status is {self.status}. {remedy}")

    def discard_attempt(self, status: Status) -> None:
        """Discard any preview, and set the status, either to try again or to stop the import.

        The attempt's number rises, so a job that is still working on the old attempt stops.
        """
        if self.applied_at is not None:
            raise Conflict(
                "import_applied",
                "The import has begun to change the register. Upload the file again.",
            )
        if not self.needs_file and status in ("reading", "previewing"):
            raise Conflict(
                "import_file_unusable",
                "The file was unreadable, or a member was erased. Upload a new file.",
            )
        self.status = status
        self.attempt = self.attempt + 1
        self.has_leftovers = True
        self.rows_done = 0
        self.rows_listed = 0
        self.rows_linked = 0
        self.counts = {}
        self.missing = 0
        self.absent = 0
        self.wrong_fees = 0
        self.open_questions = 0

    def erase_file(self, *, may_stop: bool) -> None:
        """Mark the uploaded file for deletion, because a member who may be in it was erased.

        A finished preview can still be applied, since that needs no file. Any other import fails if
        `may_stop`, and otherwise gets one more day in which to finish.
        """
        if not self.needs_file:
            return
        if self.status != "previewed":
            if may_stop:
                self.discard_attempt("failed")
            else:
                self.expire_soon()
        self.is_file_erased = True
        self.has_leftovers = True

    def expire_soon(self) -> None:
        self.expires_at = min(self.expires_at, clock.now() + SHORT_RETENTION)

    def count(self, changes: Mapping[str, int]) -> None:
        """Add `changes`, such as {"created": 3, "rejected": -1}, to `counts`."""
        statuses = self.counts.keys() | changes.keys()
        self.counts = {
            status: self.counts.get(status, 0) + changes.get(status, 0) for status in statuses
        }

    def read_details(self, vault: Vault) -> Details:
        return vault.decrypt_as(Details, self.details)

    def update_details(self, vault: Vault, **changes: Unpack[Details]) -> None:
        self.details = vault.encrypt(self.read_details(vault) | changes)

    def latest_attempt_condition(self) -> ColumnElement[bool]:
        """SQL condition: the row comes from the most recent attempt to read this import's file."""
        return (ImportRow.import_id == self.id) & (ImportRow.attempt == self.attempt)

    def listed_row_condition(self) -> ColumnElement[bool]:
        return self.latest_attempt_condition() & (ImportRow.position <= self.rows_listed)


class PieceContent(TypedDict):
    base64: str


class ImportPiece(Base):
    """An encrypted piece of an uploaded file. `start` is its offset in bytes."""

    __tablename__ = "import_piece"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    import_id: Mapped[UUID] = mapped_column(ForeignKey("member_import.id"))
    start: Mapped[int]
    content: Mapped[bytes] = mapped_column(LargeBinary)


class ImportRow(Base):
    """A row of an imported file, with its previewed or applied result.

    `position` counts the rows from 1, and `number` is the row's number in the spreadsheet.
    `content` is an encrypted RowContent, and is empty once the member is erased. The `_index`
    columns are keyed hashes, by which an erasure finds a person's row that has no `member_id`.
    """

    __tablename__ = "import_row"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    import_id: Mapped[UUID] = mapped_column(ForeignKey("member_import.id"))
    attempt: Mapped[int]
    position: Mapped[int]
    number: Mapped[int]
    status: Mapped[str] = mapped_column(String(10))
    member_id: Mapped[UUID | None]
    content: Mapped[bytes] = mapped_column(LargeBinary)
    finding_ids: Mapped[str] = mapped_column(Text, server_default="")
    personal_number_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    member_number_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    name_email_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    name_phone_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    name_index: Mapped[bytes | None] = mapped_column(LargeBinary)

    def read_content(self, vault: Vault) -> RowContent:
        if self.content:
            return vault.decrypt_as(RowContent, self.content)
        return RowContent(
            texts=[],
            values={},
            fields=[],
            problem="The member was erased.",
            findings=[vars(Finding("removed"))],
        )


def findings_of(content: RowContent) -> list[Finding]:
    return [
        Finding(**finding) for finding in (*content["findings"], *content.get("later_findings", ()))
    ]


def rights_of(caller: Caller) -> dict[str, Any]:
    person = caller.person.as_claim() if caller.person else None
    return {"scopes": sorted(caller.scopes), "person": person}

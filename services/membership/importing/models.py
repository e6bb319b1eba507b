"""The table of imports, which follows each uploaded file from its upload until it is applied.

An import's status normally moves from left to right. The uploader starts each "-ing" status, and
all but the upload are finished by a background job:

    uploading → reading → read → previewing → previewed → applying → applied

Until it is applied, it can also become "failed" or "cancelled". Before applying, the uploader can
go back to read or preview the file with other choices, which starts a new attempt.
"""

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any, Unpack
from uuid import UUID

from sqlalchemy import JSON, ColumnElement, LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.errors import Conflict, Forbidden
from infra.database import UtcDateTime
from infra.database.change_log import ActorMixin
from infra.database.idempotent_create import Replayable
from infra.localisation import clock
from infra.security.caller import Caller, Person
from services.membership.importing.details import Details
from services.membership.importing.field_types import FEE_FIELDS, FIELD_TYPES
from services.membership.importing.schemas import Status
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.access_log import actor_columns
from services.membership.member_details.vault import Vault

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


class Import(ActorMixin, Replayable):
    """An uploaded file of members, and the progress of importing it."""

    __tablename__ = "member_import"

    # ActorMixin adds the uploader as `who`, and the unit of their token as `who_unit`.
    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))  # The unit that the members are imported into.
    # The uploader's permissions, with which the background job runs.
    rights: Mapped[dict[str, Any]] = mapped_column(JSON)
    size: Mapped[int]  # Of the file, in bytes.
    details: Mapped[bytes] = mapped_column(LargeBinary)
    status: Mapped[Status] = mapped_column(String(10))
    # Rises each time the file is read again, so that a job can tell that its work is obsolete.
    attempt: Mapped[int]
    rows: Mapped[int]  # The number of rows in the file.
    rows_done: Mapped[int]  # The progress of the preview, and then, from 0 again, of applying it.
    # How many rows the uploader can see. If applying is cancelled after 300 of 1,000 rows, this
    # becomes 300, and a job deletes the other 700.
    rows_listed: Mapped[int]
    # The number of rows with each status, such as "created", and of the members who are "mailed".
    counts: Mapped[dict[str, int]] = mapped_column(JSON)
    # Of the unit's `members`, `absent` have no row in the file. Of those, `missing` were expected
    # to have one, because the fee system knows them. Somebody who joined yesterday is only absent.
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
    is_file_marked_for_deletion: Mapped[bool] = mapped_column(default=False)
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    applied_at: Mapped[datetime | None] = mapped_column(UtcDateTime)  # When applying began.
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)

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

        Applying uses the stored rows, and not the file. A file that is marked for deletion is kept
        until the preview is finished or has failed.
        """
        if self.applied_at is not None or self.status == "cancelled":
            return False
        if self.is_file_marked_for_deletion:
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

    def require_uploader_and_save_rights(self, caller: Caller) -> None:
        """Raise Forbidden unless the caller is the uploader, and save their current permissions.

        Permissions apply to one unit, so those of a token for another unit are not saved.
        """
        if caller.subject != self.who:
            raise Forbidden("Only the uploader can continue an import. Upload the file yourself.")
        if caller.unit == self.who_unit:
            self.who_roles = actor_columns(caller.subject)["who_roles"]
            self.rights = rights_of(caller)

    def require_status(self, *statuses: str) -> None:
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

    def mark_file_for_erasure(self, *, may_stop: bool) -> None:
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
        self.is_file_marked_for_deletion = True
        self.has_leftovers = True

    def expire_soon(self) -> None:
        self.expires_at = min(self.expires_at, clock.now() + SHORT_RETENTION)

    def add_to_counts(self, changes: Mapping[str, int]) -> None:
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


def rights_of(caller: Caller) -> dict[str, Any]:
    person = caller.person.as_claim() if caller.person else None
    return {"scopes": sorted(caller.scopes), "person": person}

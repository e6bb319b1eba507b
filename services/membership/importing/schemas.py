"""The requests and responses of the routes for importing a file of members or fees."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from marshmallow.validate import Length

from infra.core.ids import new_id
from infra.programme.current import PROGRAMME
from infra.tables.encodings import Encoding, Reading
from infra.tables.errors import ProblemKind
from infra.validation.fields import ChoiceField, NewId, StrictInt, Text, UnitCode
from infra.validation.query_strings import Paging
from services.membership.importing.files.table_description import MAX_COLUMNS
from services.membership.importing.register_row import RowStatus

Status = Literal[
    "uploading",
    "reading",
    "read",
    "previewing",
    "previewed",
    "applying",
    "applied",
    "failed",
    "cancelled",
]


@dataclass(frozen=True, kw_only=True)
class ImportRequest:
    """A file of at most 30 MB that is about to be uploaded. `size` is in bytes.

    Rows without a unit belong to `unit`, and rows outside it are rejected. A file that
    `is_fees_only` changes only fees and exemptions, and fills in missing member numbers.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: str
    size: Annotated[int, StrictInt(1)]
    is_fees_only: bool = False


@dataclass(frozen=True, kw_only=True)
class LayoutRequest:
    """The sheet, header row and encoding of an uploaded file. Omitted values are detected."""

    id: NewId = field(default_factory=new_id)
    sheet: str | None = None
    header_row: Annotated[int | None, StrictInt(1, 1000)] = None
    encoding: Encoding | None = None


@dataclass(frozen=True, kw_only=True)
class PreviewRequest:
    """The settings with which to preview an import.

    `fields` has a member field for each column, in order, or null to skip the column. Without
    `fields`, the latest preview's fields and answers are kept, and `answers` is added to them.

    A preview can ask questions about unclear values in the file. `answers` maps a question's `key`
    to the chosen answer. An unanswered question gets the answer from the unit's previous import, or
    else the proposed answer.
    """

    id: NewId = field(default_factory=new_id)
    fields: Annotated[list[str | None] | None, Length(max=MAX_COLUMNS)] = None
    answers: Annotated[dict[Annotated[str, Text(max_length=400)], str], Length(max=1000)] = field(
        default_factory=dict
    )


@dataclass(frozen=True, kw_only=True)
class ApplyRequest:
    """The confirmations that are needed to apply an import.

    If the import's `ends_many` is true, set `ended` to the number of memberships that it ends. If
    its `is_wrong_year` is true, set `is_year_checked`.

    `is_complete` means that the file should have all members, so absent members are listed as
    missing. It defaults to true unless the import's `lacks_many` or `is_wrong_year` is true.
    """

    ended: int | None = None
    is_complete: bool | None = None
    is_year_checked: bool = False


@dataclass(frozen=True, kw_only=True)
class ImportCounts:
    """The number of an import's rows that have each status."""

    created: int
    changed: int
    ended: int
    rejected: int
    unchanged: int


@dataclass(frozen=True, kw_only=True)
class ImportProblem:
    """Why an import failed. `detail` says what to do, in English."""

    kind: Literal[ProblemKind, "rights_ended", "erased", "internal"]
    detail: str


@dataclass(frozen=True, kw_only=True)
class ImportResponse:
    """An import of a file of members. Poll it while it is `reading`, `previewing` or `applying`.

    `rows_done` of `rows` rows have been previewed or applied. `counts` are the preview's results,
    until applying replaces them with the real ones. If applying is cancelled or fails, the finished
    rows stay applied, and only they are counted and listed.

    `members` is the number of members in the unit, and `missing` counts those whom the file should
    have but lacks. `ends_many` warns that the file ends at least a tenth of the memberships, and
    `lacks_many` that it lacks over a fifth of the expected members, or half of all members.
    `is_wrong_year` warns that at least a tenth of the rows have a fee date that is earlier than the
    stored date, or years ahead. The import cannot be applied while it has `open_questions`.

    Only the uploader (`is_mine`) can continue the import. It is deleted at `expires_at`.
    """

    id: UUID
    unit: UnitCode
    name: str
    size: int
    part_bytes: int
    status: Status
    is_mine: bool
    created_at: datetime
    applied_at: datetime | None
    expires_at: datetime
    rows: int
    rows_done: int
    counts: ImportCounts
    mailed: int
    """How many members the preview would tell by mail that their membership has changed."""
    members: int
    ends_many: bool
    missing: int
    lacks_many: bool
    is_wrong_year: bool
    open_questions: int
    is_fees_only: bool
    is_complete: bool
    problem: ImportProblem | None


@dataclass(frozen=True, kw_only=True)
class ImportColumn:
    """A column of an imported file, with the member field that it maps to and example values."""

    name: str
    field: str | None
    examples: list[str]


@dataclass(frozen=True, kw_only=True)
class ImportTableResponse:
    """The table that was found in an uploaded file. `columns` is empty if none was found.

    `fields` lists the member fields that a column can map to. At least one column must map to one
    of the `key_fields`, and only `repeatable_fields` can have several columns.

    `sheets` is empty for a CSV file. `notes` says, in English, what is not imported. `answers`
    holds the uploader's answers to the latest preview's questions.

    If a CSV file is not Unicode, `readings` shows a few accented words in each possible encoding.
    If they are wrong in the one that `is_used`, read the file again in another. `chosen_encoding`
    is null as long as the encoding is only detected.
    """

    sheets: list[str]
    sheet: str | None
    header_row: int | None
    columns: list[ImportColumn]
    answers: dict[str, str]
    fields: list[str]
    key_fields: list[str]
    repeatable_fields: list[str]
    notes: list[str]
    readings: list[Reading]
    chosen_encoding: Encoding | None


@dataclass(frozen=True, kw_only=True)
class LanguageQuery:
    language: Annotated[str, ChoiceField(*PROGRAMME.languages)] = PROGRAMME.language
    """The language of the texts."""


@dataclass(frozen=True, kw_only=True)
class ImportExample:
    text: str
    rows: int


@dataclass(frozen=True, kw_only=True)
class ImportChoice:
    """An answer to a question. `consequence` says what it would mean for one person in the file."""

    value: str
    label: str
    consequence: str | None


@dataclass(frozen=True, kw_only=True)
class ImportFinding:
    """A question to the uploader, a warning or a rejection, about `rows` rows of an imported file.

    Use `id` to list those rows, and `key` to answer a question with one of its `choices`. A row
    with a warning is imported without the faulty cell. `examples` are the most common values.
    `is_wrong_column` suggests a wrongly mapped column, because most rows have the fault.

    A question that `is_open` has no safe default, and must be answered before the import is
    applied. Its `answer` is then only the guess that the preview used.
    """

    id: str
    key: str
    kind: Literal["question", "warning", "rejection"]
    field: str | None
    rows: int
    title: str
    about: str
    examples: list[ImportExample]
    more_examples: int
    is_wrong_column: bool
    choices: list[ImportChoice]
    answer: str | None
    is_open: bool


@dataclass(frozen=True, kw_only=True)
class ImportFindingsResponse:
    findings: list[ImportFinding]


@dataclass(frozen=True, kw_only=True)
class ImportRowsQuery(Paging, LanguageQuery):
    status: RowStatus | None = None
    finding: Annotated[str | None, Text(12, 12)] = None
    """List only the rows that have the warning, question or error with this `id`."""


@dataclass(frozen=True, kw_only=True)
class ImportRowResponse:
    """An imported row and its result. `number` is its row number in the spreadsheet.

    `values` holds its cells by field, and `roles` the roles that it would add. `fields` lists the
    fields that it changes or, if it is rejected, its invalid fields. A rejected row has a `problem`
    in English and `advice` in the requested language. `member_id` is null until the member exists.
    """

    number: int
    status: RowStatus
    member_id: UUID | None
    values: dict[str, str]
    fields: list[str]
    roles: list[str]
    problem: str | None
    advice: str | None

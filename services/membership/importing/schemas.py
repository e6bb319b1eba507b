from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from marshmallow.validate import Length

from infra.domain.programme.current import PROGRAMME
from infra.ids import new_id
from infra.spreadsheets.errors import ProblemKind
from infra.validation.fields import Count, NewId, Text, UnitCode, Word
from infra.validation.query_strings import Paging
from services.membership.importing.files.reader import MAX_COLUMNS

MAX_FILE_BYTES = 30_000_000
PART_BYTES = 1_500_000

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
RowStatus = Literal["created", "changed", "ended", "rejected", "unchanged"]
Encoding = Literal["utf-8-sig", "cp1252", "mac_roman", "cp850"]


@dataclass(frozen=True, kw_only=True)
class ImportRequest:
    """A file of at most 30 MB that is about to be uploaded. `size` is in bytes.

    Rows without a unit belong to `unit`, and rows outside it are rejected. A file that
    `is_fees_only` changes only current members' fees, and fills in missing member numbers.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: str
    size: Annotated[int, Count(1)]
    is_fees_only: bool = False


@dataclass(frozen=True, kw_only=True)
class FilePartRequest:
    """One part of the file in Base64: `part_bytes` bytes from `offset`, or fewer at the end."""

    offset: int
    content: Annotated[str, Text(high=PART_BYTES * 4 // 3)]


@dataclass(frozen=True, kw_only=True)
class LayoutRequest:
    """Where the table is in the file. Values that are null or left out are detected."""

    sheet: str | None = None
    header_row: Annotated[int | None, Count(1, 1000)] = None
    encoding: Encoding | None = None


@dataclass(frozen=True, kw_only=True)
class PreviewRequest:
    """The column mapping and answers for a preview.

    `fields` has a member field for each column, in order, or null to skip the column. `answers`
    maps a finding's `key` to a choice. Other questions get the unit's last answer, or else the
    proposed answer.
    """

    fields: Annotated[list[str | None], Length(max=MAX_COLUMNS)]
    answers: Annotated[dict[Annotated[str, Text(high=400)], str], Length(max=1000)] = field(
        default_factory=dict
    )


@dataclass(frozen=True, kw_only=True)
class ApplyRequest:
    """The confirmations that are needed to apply an import.

    If the import has `ends_many`, send the number of memberships that it ends as `ended`. If it has
    `is_wrong_year`, send `is_year_checked`. With `is_complete`, members who are not in the file are
    listed as missing. It defaults to true unless the import has `lacks_many` or `is_wrong_year`.
    """

    ended: int | None = None
    is_complete: bool | None = None
    is_year_checked: bool = False


@dataclass(frozen=True, kw_only=True)
class ImportCounts:
    """How many rows have each status. Each figure is the length of its list of rows."""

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
    """An import. Poll it while it is `reading`, `previewing` or `applying`.

    While previewing and applying, `rows_done` of `rows` are done. `counts` start as the preview's,
    and are updated with each applied row's real result. If an import is cancelled or fails while it
    is applied, its first `rows_done` rows stay applied, and only they are counted and listed.

    `members` is the unit's size at the preview, and `ends_many` is true if the file ends at least a
    tenth of those memberships. `missing` counts the members whom the fee system should know but the
    file lacks, and `lacks_many` is true if they are over a fifth. `is_wrong_year` is true if a
    tenth of the fees are older than Samtal's, or years ahead. `is_mine` is true for the uploader,
    who alone can continue. The import, its file and its rows are deleted at `expires_at`.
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
    members: int
    ends_many: bool
    missing: int
    lacks_many: bool
    is_wrong_year: bool
    is_fees_only: bool
    is_complete: bool
    problem: ImportProblem | None


@dataclass(frozen=True, kw_only=True)
class ImportColumn:
    """A column with its proposed or chosen field, and its first values while the file is kept."""

    name: str
    field: str | None
    examples: list[str]


@dataclass(frozen=True, kw_only=True)
class ImportTableResponse:
    """The table that was found in the file. `columns` is empty if none was found.

    `sheets` is empty for a CSV file. `fields` lists the choices for a column, and at least one
    column must have one of the `key_fields`. Only `repeatable_fields` can have several columns.
    `notes` lists what is not imported, in English. `answers` are those of the latest preview.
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


@dataclass(frozen=True, kw_only=True)
class LanguageQuery:
    language: Annotated[str, Word(*PROGRAMME.languages)] = PROGRAMME.language
    """The language of the texts."""


@dataclass(frozen=True, kw_only=True)
class ImportExample:
    text: str
    rows: int


@dataclass(frozen=True, kw_only=True)
class ImportChoice:
    value: str
    label: str


@dataclass(frozen=True, kw_only=True)
class ImportFinding:
    """A question, warning or rejection, with the number of `rows` that it applies to.

    Use `id` to list those rows, and `key` to answer a question with one of its `choices`. After a
    warning, the row is imported without the cell. `examples` are the most common values, while the
    file is kept. `is_wrong_column` says that most rows have the fault, so a column is probably
    mapped to the wrong field.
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


@dataclass(frozen=True, kw_only=True)
class ImportFindingsResponse:
    findings: list[ImportFinding]


@dataclass(frozen=True, kw_only=True)
class ImportRowsQuery(Paging, LanguageQuery):
    status: RowStatus | None = None
    finding: Annotated[str | None, Text(12, 12)] = None
    """Only the rows that have the finding with this `id`."""


@dataclass(frozen=True, kw_only=True)
class ImportRowResponse:
    """A row, numbered as in the spreadsheet. `values` are its cells by field, such as `name`.

    `fields` lists the changed fields, or a rejected row's invalid ones. `problem` says why
    the row is rejected, in English, and `advice` what to do, in the query's language.
    `roles` are those that the row would add, each with its unit.
    `member_id` is null until the member exists.
    """

    number: int
    status: RowStatus
    member_id: UUID | None
    values: dict[str, str]
    fields: list[str]
    roles: list[str]
    problem: str | None
    advice: str | None

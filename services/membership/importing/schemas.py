from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from marshmallow.validate import Length

from infra.ids import new_id
from infra.domain.programme.current import PROGRAMME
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
    """`part_bytes` bytes of the file from `offset`, or the rest of the file, in Base64."""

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
    """`fields` maps each column to a member field, in order. Null leaves a column out.

    `answers` has a choice for a finding's `key`. Other questions get the answer that the unit gave
    for its last file, or else the proposed one.
    """

    fields: Annotated[list[str | None], Length(max=MAX_COLUMNS)]
    answers: Annotated[dict[Annotated[str, Text(high=400)], str], Length(max=1000)] = field(
        default_factory=dict
    )


@dataclass(frozen=True, kw_only=True)
class ApplyRequest:
    """If the import `ends_many`, `ended` must repeat how many memberships it ends.

    An import that `is_wrong_year` needs `is_year_checked`. The members whom a file that
    `is_complete` lacks are listed as missing. By default, a file is complete unless it `lacks_many`
    or `is_wrong_year`.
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

    While previewing and applying, `rows_done` of `rows` are done. `counts` are the preview's, and
    each applied row then counts by its real result. If an import is cancelled or fails while it is
    applied, its first `rows_done` rows stay applied, and only they are counted and listed.

    `members` is how many members the unit had at the preview. `ends_many` is true if the file ends
    at least a tenth of them. `is_mine` is true for the uploader, who alone can continue.
    The file lacks `missing` members whom the fee system should have, and `lacks_many` if that is
    over a fifth. It `is_wrong_year` if a tenth of its fees are older than Samtal's, or years ahead.
    The import is deleted at `expires_at`, with its file and rows.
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
    """One cause, and how many `rows` have it. `id` lists those rows, and `key` takes an answer.

    A question's `answer` is one of its `choices`. A warning's cells are left out, and its people
    are imported. `examples` are the most common values, while the file is kept.
    `is_wrong_column` says that most rows have the fault, so a column probably has the wrong field.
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
